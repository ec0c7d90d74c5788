package run

import (
	"slices"

	"github.com/raftmark/raftmark/bench/fault"
	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/invariant"
	"github.com/raftmark/raftmark/loadgen"
)

// observing returns the observations, to which the caller adds. After finish, an addition would be lost.
func (r *Run) observing() *Measurement {
	invariant.Check(!r.finished, "run %d has finished: Procedure.Record must return its additions as Notes", r.Number)
	return &r.observed
}

// Report adds a finding about this run, with the default severity for its code.
func (r *Run) Report(code result.FindingCode, values finding.Values) {
	r.AddFindings(result.NewFinding(code, r.Number, values))
}

// AddFindings adds findings as they are.
func (r *Run) AddFindings(findings ...result.Finding) {
	m := r.observing()
	m.findings = append(m.findings, findings...)
}

// Findings returns the findings so far.
func (r *Run) Findings() []result.Finding { return slices.Clone(r.observed.findings) }

// RecordAction records an action on the cluster at the current time. kind is an event kind of package result.
func (r *Run) RecordAction(kind string, node uint64, note string) {
	r.AddAction(observe.Action{At: r.Clock.Now(), Node: node, Kind: kind, Note: note})
	r.markFault(kind, note)
}

// AddAction records an action that has its own time.
func (r *Run) AddAction(a observe.Action) {
	m := r.observing()
	m.Actions = append(m.Actions, a)
}

// Note records the steps of a fault as actions.
func (r *Run) Note(steps []fault.Step) {
	for _, s := range steps {
		r.AddAction(observe.Action{At: s.At, Node: s.Node, Kind: s.Kind, Note: s.Note})
	}
}

// Begin ends the current phase and starts a new one.
func (r *Run) Begin(phase string) {
	r.observing().phases.Begin(phase, r.Clock.Now())
	r.RecordAction(result.EventPhase, 0, phase)
	r.Progress.Phase(phase, 0, 0)
}

// EndPhase ends the current phase. The recorded time of the run ends at the last call.
func (r *Run) EndPhase() {
	m := r.observing()
	m.To = r.Clock.Now()
	m.phases.End(m.To)
}

// Steady returns the steady phase, once it has ended.
func (r *Run) Steady() hostwatch.Span {
	return hostwatch.Span{From: r.observed.SteadyFrom, To: r.observed.SteadyTo}
}

// AddStages adds the stage traces of a phase other than the steady one.
func (r *Run) AddStages(sample observe.StageSample, phase string) {
	r.observing().stages.Take(sample, r.Number, phase)
}

// CountErrors adds the errors of a load that has ended.
func (r *Run) CountErrors(load *loadgen.Trace) {
	m := r.observing()
	m.errors = append(m.errors, load.Reasons(0, loadgen.Forever))
}

// CountReads adds the results of the reads and the compare-and-sets in s. Those of a steady phase are already counted.
func (r *Run) CountReads(s loadgen.Stats) { r.observing().countReads(s) }

func (m *Measurement) countReads(s loadgen.Stats) {
	m.reads.Hits += s.Hits
	m.reads.Misses += s.Misses
	m.cas.Swapped += s.Swapped
	m.cas.Unswapped += s.Unswapped
}

// SetLoads sets the operations and the telemetry of a procedure that runs its own load generators.
func (r *Run) SetLoads(ops observe.Ops, recorded []Recorded) {
	m := r.observing()
	m.Ops = ops
	m.recorded = recorded
}
