package observe

import (
	"time"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/bench/result/outage"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen"
)

// Attempted reports whether an operation that can end an outage was due in [from, to).
func (o Observations) Attempted(from, to time.Duration) bool {
	for e := range o.Ops.Due(from, to) {
		if e.Kind.Writes() == (o.Writes != nil) {
			return true
		}
	}
	return false
}

// Idle returns how much shorter than gap the true outage of [from, to] can be, because of the time between the
// operations that test it. gap is the result of [Observations.Outage] for that range, and may have been closed.
func (o Observations) Idle(gap Gap, from, to time.Duration) time.Duration {
	from = min(from, gap.From)
	to = max(to, gap.To)

	var attempts []outage.Attempt
	for e := range o.Ops.InFlight(from, to+1) {
		if e.Kind.Writes() != (o.Writes != nil) {
			continue
		}
		a := outage.Attempt{Start: e.Intended, Ack: outage.Unacknowledged}
		if e.Outcome == loadgen.OK {
			a.Ack = e.Done
		}
		attempts = append(attempts, a)
	}
	return gap.without(outage.Observed(attempts, from, to))
}

// without returns the length of the gap minus the observed time, and at least 0.
func (g Gap) without(observed time.Duration) time.Duration { return max(0, g.To-g.From-observed) }

// Coarse reports whether the idle time makes the gap only an upper bound of the outage.
func (g Gap) Coarse(idle time.Duration) bool {
	return outage.Coarse(Milliseconds(g.To-g.From-idle), Milliseconds(g.To-g.From))
}

// LowerBounds returns the distributions of the outages and read outages of a fault kind without their idle time.
func LowerBounds(trials []result.Trial, kind string) (outages, readOutages result.Quantiles) {
	return QuantilesOf(analysis.OutageBounds(trials, kind, metric.Outage).LowsMs),
		QuantilesOf(analysis.OutageBounds(trials, kind, metric.ReadOutage).LowsMs)
}

// CoarseOutages returns a warning for each fault kind whose median outage is only an upper bound.
func CoarseOutages(trials []result.Trial, faults []result.FaultSummary) (findings []result.Finding) {
	for _, f := range faults {
		if s := analysis.OutageBounds(trials, f.Kind, metric.Outage); f.NoFailover == nil && s.Coarse(.5) {
			low, high := s.Quantile(.5)
			findings = append(findings,
				result.NewFinding(finding.OutageCoarse, 0, finding.Values{"kind": f.Kind, "low_ms": low, "high_ms": high}))
		}
	}
	return findings
}
