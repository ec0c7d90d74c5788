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

// record accumulates the measurements of an arm's runs.
type record struct {
	*experiment.Arm
	steady     *observe.Steady
	steps      []result.SteadyStep
	rates      []result.SteadyStep
	wire       wireCost         // network traffic of the steady phases
	network    []result.Network // one per run
	leaders    []result.RunLeader
	stageClock *result.StageClock // nil if no stages were traced
	recorded   []Recorded
	safety     result.Safety
	reads      result.ReadCounts
	cas        result.CASCounts
	usage      []result.NodeUsage
	settings   nodesettings.Record
	runs       int // number of recorded runs

	errors, steadyErrors   observe.Errors
	replies, steadyReplies observe.Replies
}

func newRecord(arm *experiment.Arm) *record {
	a := &record{Arm: arm, steady: observe.NewSteady(), safety: result.Safety{Linearizable: "ok", Logs: "ok"}}
	if scenario.Foreign(arm.Scenario) {
		a.safety.Logs = "" // other systems do not expose their logs
	}
	a.steady.Moves = scenario.Moves(arm.Scenario.Load)
	return a
}

// take records a run, complete or not, and returns the labels of its operations. [experiment.Arm.Follow] must come
// first, because it sets the arm's clock, to which all other steps convert the run's clock.
func (a *record) take(m *Measurement, p Procedure) observe.Labels {
	// Round up to whole bins, so that the next run's bins are contiguous with these.
	bins := (m.To - m.From + observe.BinWidth - 1) / observe.BinWidth
	a.Follow(m.From, bins*observe.BinWidth)
	a.Clock = a.Clock.Dated(m.Number, m.wall)
	a.runs++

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

// recordSteady adds the operations of the steady phase to the arm's histograms, from which Summarise takes its
// latencies.
func (a *record) recordSteady(m *Measurement) {
	a.steady.Host = m.Host
	a.steady.Add(m.Number, m.steadyPhase())
	a.steady.Amend(m.committedPerS, m.inflated)
	a.Disturbed = a.steady.Disturbed()
}

// recordErrors adds the errors of a run's loads and of its final reads.
func (a *record) recordErrors(m *Measurement) {
	all := slices.Concat(m.errors, m.checks.Errors)
	a.errors = append(a.errors, all...)
	a.steadyErrors = append(a.steadyErrors, m.steadyErrors...)
	a.replies.Add(m.Number, all)
	a.steadyReplies.Add(m.Number, m.steadyErrors)
}

// recordNodes adds the nodes' settings, usage and network traffic.
func (a *record) recordNodes(m *Measurement) {
	for i := range m.started {
		a.settings.Add(&m.started[i])
	}

	a.usage = append(a.usage, m.usage...)
	a.wire.add(m.wire)
	if m.network != nil {
		a.network = append(a.network, *m.network)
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
	if a.stageClock == nil {
		a.stageClock = &result.StageClock{}
	}

	c := a.stageClock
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
	a.safety = audit.Sum(a.safety, s)

	for _, row := range checks.Chains {
		row.Arm = a.Name
		a.Chains = append(a.Chains, row)
	}
}
