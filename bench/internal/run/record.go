package run

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/bench/check"
	"github.com/raftmark/raftmark/bench/internal/audit"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/nodesettings"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
)

// record takes the measurements of an arm's runs.
type record struct {
	*experiment.Arm
	clusterRecords
}

// clusterRecords is what runs on clusters append, in addition to [experiment.Records].
type clusterRecords struct {
	Runs       int // number of recorded runs
	Steady     []observe.Period
	Steps      []result.SteadyStep
	Rates      []result.SteadyStep
	Wire       wireCost         // network traffic of the steady phases
	Network    []result.Network // one per run
	Leaders    []result.RunLeader
	StageClock result.StageClock
	Recorded   []Recorded // see recordingsMax
	Safety     result.Safety
	Reads      result.ReadCounts
	CAS        result.CASCounts
	Usage      []result.NodeUsage
	Settings   nodesettings.Record

	Errors, SteadyErrors   observe.Errors
	Replies, SteadyReplies observe.Replies
}

func newRecord(arm *experiment.Arm) *record {
	a := &record{Arm: arm}
	a.Safety = result.Safety{Linearizable: "ok", Logs: "ok"}
	if scenario.Foreign(arm.Scenario) {
		a.Safety.Logs = "" // other systems do not expose their logs
	}
	return a
}

// take records a run, complete or not, and returns the labels of its operations. [experiment.Arm.Follow] must come
// first, because it sets the arm's clock, to which all other steps convert the run's clock.
func (a *record) take(m *Measurement, p Procedure) observe.Labels {
	// Round up to whole bins, so that the next run's bins are contiguous with these.
	bins := (m.To - m.From + observe.BinWidth - 1) / observe.BinWidth
	a.Follow(m.From, bins*observe.BinWidth)
	a.Clock = a.Clock.Dated(m.Number, m.wall)
	a.Runs++

	stages := m.stages
	if m.hasSteady() {
		a.recordSteady(m)
		stages.Rows = slices.Clone(stages.Rows)
		stages.MarkDisturbed(m.interferenceOnHost().Foreign)
	}

	a.recordSteps(m)
	a.recordReads(m)
	a.recordErrors(m)
	a.recordNodes(m)
	a.recordLeaders(m)
	a.recordChecks(m.checks)

	// The findings are stored in this order: those that Record adds to the arm itself, those about the stages, those of
	// the run, and those in the notes.
	notes := p.Record(m, a.Arm)
	a.recordStages(&stages)
	a.Findings = append(a.Findings, slices.Concat(m.findings, notes.Findings)...)

	if notes.Actions == nil {
		notes.Actions = m.Actions
	}
	a.recordEvents(m, notes.Actions)
	a.recordTelemetry(m)

	labels := observe.NewLabels(&m.phases, slices.Concat(m.windows(), notes.Windows))
	a.Timeline = append(a.Timeline, observe.Timeline(m.Ops, m.resolution(p), a.Clock, labels)...)
	return labels
}

// recordSteady adds the steady phase, from which Summarise takes the arm's latencies.
func (a *record) recordSteady(m *Measurement) {
	period := m.steadyPhase().Record(m.Number, m.Host)
	period.BoundCPUWait(m.Ops, m.withoutCPUWait, m.ClientRegions(), m.SteadyFrom, m.SteadyTo)
	period.Amend(m.committedPerS, m.inflated)
	a.Steady = append(a.Steady, period)
	a.Disturbed = observe.TooDisturbed(a.Steady)
}

// recordErrors adds the errors of a run's loads and of its final reads.
func (a *record) recordErrors(m *Measurement) {
	all := slices.Concat(m.errors, m.checks.Errors)
	a.Errors = append(a.Errors, all...)
	a.SteadyErrors = append(a.SteadyErrors, m.steadyErrors...)
	a.Replies.Add(m.Number, all)
	a.SteadyReplies.Add(m.Number, m.steadyErrors)
}

// recordNodes adds the nodes' settings, usage and network traffic.
func (a *record) recordNodes(m *Measurement) {
	for i := range m.started {
		a.Settings.Add(&m.started[i])
	}

	a.Usage = append(a.Usage, m.usage...)
	a.Wire.add(m.wire)
	if m.network != nil {
		a.Network = append(a.Network, *m.network)
	}
}

// recordStages adds the stage traces of a run.
func (a *record) recordStages(s *observe.StageRecord) {
	for _, row := range s.Rows {
		row.Arm = a.Name
		a.Stages = append(a.Stages, row)
	}

	for _, row := range s.Followers {
		row.Arm = a.Name
		a.Followers = append(a.Followers, row)
	}

	a.Findings = append(a.Findings, s.Findings...)
	if len(s.Rows) == 0 {
		return
	}

	c := &a.StageClock
	c.ErrorUs = max(c.ErrorUs, s.ClockErrorUs)
	c.Steps += s.Steps
	c.Disordered += s.Disordered
}

// recordEvents adds the nodes' events and the given actions, sorted by time.
func (a *record) recordEvents(m *Measurement, actions []observe.Action) {
	first := len(a.Events)
	a.Events = append(a.Events, result.Event{
		Arm:    a.Name,
		TimeUs: a.Clock.Us(m.From),
		Kind:   result.EventRun,
		Note:   fmt.Sprintf("run %d; the machine's clock reads %d us%s", m.Number, m.From.Microseconds(), m.keysNote()),
		Run:    m.Number,
		UnixUs: a.Clock.UnixUs(m.From),
	})

	for i := range m.Events {
		e := &m.Events[i]
		a.Events = append(a.Events, result.Event{
			Arm:    a.Name,
			TimeUs: a.Clock.Us(e.At),
			Node:   e.Node,
			Kind:   string(e.Event.Kind),
			Term:   uint64(e.Event.Term),
			Leader: uint64(e.Event.Leader),
			Index:  uint64(e.Event.Index),
			Peer:   uint64(e.Event.Peer),
			Note:   e.Note(),
			Run:    m.Number,
			UnixUs: (m.eventOnHost(i) + m.wall.Boot).Microseconds(),
		})
	}

	for _, act := range actions {
		a.Events = append(a.Events, result.Event{
			Arm:    a.Name,
			TimeUs: a.Clock.Us(act.At),
			Node:   act.Node,
			Kind:   act.Kind,
			Note:   act.Note,
			Run:    m.Number,
			UnixUs: a.Clock.UnixUs(act.At),
		})
	}
	slices.SortStableFunc(a.Events[first:], func(x, y result.Event) int { return cmp.Compare(x.TimeUs, y.TimeUs) })
}

// recordChecks adds the outcome of a run's safety checks.
func (a *record) recordChecks(checks audit.Outcome) {
	s := checks.Safety
	s.Linearizable = cmp.Or(s.Linearizable, string(check.VerdictUnknown)) // the run was not checked
	if !scenario.Foreign(a.Scenario) {
		s.Logs = cmp.Or(s.Logs, string(check.VerdictUnknown))
	}
	a.Safety = audit.Sum(a.Safety, s)

	for _, row := range checks.Chains {
		row.Arm = a.Name
		a.Chains = append(a.Chains, row)
	}
}
