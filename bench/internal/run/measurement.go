package run

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/internal/audit"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/internal/validity"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/server"
)

// Measurement is everything that one run has observed. It is read-only: it ends the run, and is the only input of the
// recording.
//
// Its times use two clocks. The host's clock is [Run.Clock]. The run's clock equals it, except for an open loop in
// slices. There it is the stitched clock, which omits the time between the slices.
type Measurement struct {
	Scenario scenario.Scenario
	Number   int
	keys     string // see Run.keys
	paired   bool   // see Run.Paired

	// These fields use the run's clock. From is the same on both clocks.
	From, To             time.Duration
	SteadyFrom, SteadyTo time.Duration // zero without a steady phase
	Ops                  observe.Ops   // without the preload; nil if no load has ended
	withoutCPUWait       observe.Ops   // Ops, each shortened by its wait for a CPU; nil unless that was watched
	Events               []observe.Event
	Actions              []observe.Action
	phases               observe.PhaseLog
	wall                 observe.Wall
	steady               loadgen.Stats // of Ops in the steady phase; the summary has its own histograms

	// Host has the host's samples, on the host's clock. In slices, it has a single sample, which spans the stitched
	// steady phase and lists only pauses. Those keep the host's clock, so only their lengths may be used.
	Host *hostwatch.Meter

	// These fields always use the host's clock.
	Closed    hostwatch.Span // the levels of a closed loop, which has no steady phase
	window    hostwatch.Span // the generator's window, for the steps of a load, which never runs in slices
	stages    observe.StageRecord
	telemetry *Telemetry  // of the steady phase, unless it is already in recorded
	recorded  []Recorded  // telemetry for the diagnosis
	sliced    *slicedHost // nil unless the run's clock is stitched

	// The remaining fields have no timestamps, except for the witness of a violation, which counts from From.
	self          *loadgen.Self // of the generator's process since the warm-up; nil unless the main load has ended
	committedPerS float64       // in the steady phase; 0 if unknown
	wire          wireCost      // network traffic of the steady phase
	network       *result.Network
	led           []uint64 // see Run.leaders
	reads         result.ReadCounts
	cas           result.CASCounts
	errors        observe.Errors // of all loads
	steadyErrors  observe.Errors
	usage         []result.NodeUsage
	started       []server.Status // of raftmark nodes, when the cluster became ready
	checks        audit.Outcome

	findings  []result.Finding
	inflated  []result.Finding // late packets or the load's own limit inflated the steady phase's latencies
	abandoned []result.Finding // interference that aborted the run after its steady phase
}

// snapshot returns what the run has observed so far. It is not stitched: unlike in the result of [Run.finish], all of
// its times are on the host's clock.
func (r *Run) snapshot() Measurement {
	m := r.observed
	m.Scenario = r.Scenario
	m.Number = r.Number
	m.keys = r.keys
	m.paired = r.Paired
	m.Host = r.Host
	m.window.From, m.window.To = r.window.Window()
	m.telemetry = r.telemetry
	if r.generator != nil {
		m.self = r.generator.Self()
	}
	return m
}

// finish ends the run, and returns its measurement. The run accepts no further observations.
func (r *Run) finish() *Measurement {
	r.finished = true
	m := r.snapshot()
	m.checks = r.checker.Outcome()
	if r.cpuWait != nil {
		m.withoutCPUWait = m.Ops.Shortened(r.cpuWait.Added)
	}
	r.telemetry = nil // the nodes' journals are large, and a run in slices keeps only their digest

	stitch := func(t turnTimes, loaded time.Duration) {
		if len(t.slices) > 0 { // the nodes' journals use the host's clock, so they need the operations before stitching
			digest := m.telemetry.digest(m.Ops, m.SteadyFrom, m.SteadyTo, loaded, r.Cluster.Pauses())
			m.recorded = append(slices.Clip(m.recorded), digest)
			m.telemetry = nil
		}
		m = m.stitched(t)
	}
	if r.sliced != nil {
		stitch(r.sliced.turnTimes, r.sliced.loaded)
	} else if r.turns != nil {
		stitch(r.turns.times(r.Steady()), 0)
	}

	if m.Ops != nil {
		m.steady = m.Ops.Stats(m.SteadyFrom, m.SteadyTo)
	}
	if m.hasSteady() {
		m.countReads(m.steady)
	}
	return &m
}

// ClientRegions returns the regions of the clients, if there are several.
func (m *Measurement) ClientRegions() observe.ClientRegions {
	return scenario.ClientRegions(m.Scenario)
}

// hasSteady reports whether the run has measured a steady phase, or a part of it.
func (m *Measurement) hasSteady() bool { return m.SteadyTo > m.SteadyFrom }

// windows returns the steady phase and the steps of its load, on the run's clock.
func (m *Measurement) windows() (windows []observe.Window) {
	if !m.hasSteady() {
		return nil
	}
	for i, step := range m.steps() {
		span := hostwatch.Span{From: m.window.From + step.From, To: m.window.From + step.To}
		windows = append(windows, observe.Window{Span: span, Step: i + 1})
	}
	steady := hostwatch.Span{From: m.SteadyFrom, To: m.SteadyTo}
	return append(windows, observe.Window{Span: steady, Phase: observe.PhaseSteady})
}

// eventOnHost returns the time of m.Events[i] on the host's clock.
func (m *Measurement) eventOnHost(i int) time.Duration {
	if m.sliced != nil {
		return m.sliced.events[i].At
	}
	return m.Events[i].At
}

// Period returns the record and the statistics of the operations that were scheduled in [from, to).
func (m *Measurement) Period(from, to time.Duration) (observe.Period, loadgen.Stats) {
	period, stats := observe.PeriodOf(m.Ops, from, to)
	period.Regions = m.ClientRegions().Totals(m.Ops, from, to)
	period.BoundCPUWait(m.Ops, m.withoutCPUWait, m.ClientRegions(), from, to)
	return period, stats
}

// steadyPhase returns the steady phase on the run's clock.
func (m *Measurement) steadyPhase() observe.SteadyPhase {
	p := observe.SteadyPhase{
		Ops:          m.Ops,
		Regions:      m.ClientRegions(),
		From:         m.SteadyFrom,
		To:           m.SteadyTo,
		Self:         m.self,
		Interference: m.interferenceOnHost(),
		OneOfRounds:  m.paired && m.Scenario.Runs > 1,
		Moves:        scenario.Moves(m.Scenario.Load),
		Drained:      m.Scenario.Load.Steps.Drained(min(m.SteadyTo-m.SteadyFrom, time.Duration(m.Scenario.Steady))),
	}
	if m.sliced != nil {
		p.Interference = p.Interference.Convert(m.sliced.kept.At)
	}
	return p
}

// interferenceOnHost returns the interference with the steady phase, on the host's clock.
func (m *Measurement) interferenceOnHost() hostwatch.Interference {
	if m.sliced != nil {
		return m.sliced.interference
	}
	return m.InterferenceBetween(m.SteadyFrom, m.SteadyTo)
}

// Waited returns the time for which the run had waited for other arms before a time on the host's clock. The run's
// clock omits it.
func (m *Measurement) Waited(before time.Duration) time.Duration {
	if m.sliced == nil {
		return 0
	}
	return before - m.sliced.kept.At(before)
}

// WholeHost returns all samples of the host, on the host's clock, even if the run's clock is stitched.
func (m *Measurement) WholeHost() *hostwatch.Meter {
	if m.sliced != nil {
		return m.sliced.meter
	}
	return m.Host
}

// InterferenceBetween returns the interference that can have affected a period. Both use the host's clock.
func (m *Measurement) InterferenceBetween(from, to time.Duration) hostwatch.Interference {
	return m.WholeHost().Between(from-2*hostwatch.Margin, to+2*hostwatch.Margin).Interference()
}

// hostUntil returns the host's samples from the start of the steady phase to the given time, on the host's clock. For a
// run in slices, they end with its last turn, and cover the turns of all arms.
func (m *Measurement) hostUntil(to time.Duration) hostwatch.Window {
	if m.sliced != nil {
		return m.sliced.samples
	}
	return m.Host.Between(m.SteadyFrom, to)
}

// resolution returns how much detail is stored of the run.
func (m *Measurement) resolution(p Procedure) observe.Resolution {
	return observe.NewResolution(&m.phases, p.KeepsAllOps, m.From, m.To).CutAt(m.wall.Stitch)
}

// steadySummary describes the steady phase in one line, with the latencies that were recorded for it.
func (m *Measurement) steadySummary(recorded result.SteadyRun) string {
	s := m.steady
	s.ResponseUs = loadgen.Quantiles(recorded.ResponseUs)
	text := experiment.Summary(s)
	if recorded.Whole != nil {
		text += " (undisturbed time)"
	}

	if perS, ok := analysis.Committed(&result.Steady{
		OfferedPerS:   s.OfferedPerS,
		AchievedPerS:  s.AchievedPerS,
		CommittedPerS: m.committedPerS,
		Failed:        s.Failed,
		Unknown:       s.Unknown,
	}); ok {
		text = fmt.Sprintf("committed %.0f/s, acknowledged in time %s", perS, text)
	}
	return text
}

// needsLogs reports whether the user needs the servers' logs to understand the run: an operation of the steady phase
// failed, or a finding other than measurement noise makes the run invalid.
func (m *Measurement) needsLogs(findings []result.Finding) bool {
	pinned := m.Scenario.Safety != nil // followers refuse the operations of pinned clients
	findings = validity.Judge(findings, validity.Conditions{Scenario: m.Scenario})
	return (!pinned && m.steady.NotOK() > 0) || slices.ContainsFunc(findings, func(f result.Finding) bool {
		return f.Severity == result.SeverityInvalid && !f.Noise()
	})
}

// faultFree returns the measured time under load: the steady phase, or the levels of a closed loop.
func (m *Measurement) faultFree() hostwatch.Span {
	return cmp.Or(m.Closed, hostwatch.Span{From: m.SteadyFrom, To: m.SteadyTo})
}
