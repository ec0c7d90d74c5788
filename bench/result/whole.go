package result

import (
	"slices"

	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
)

// Whole returns a copy of the arm whose steady phases, closed loops, knees and outages cover all of the measured time.
// A gate passes only on these numbers. A number is absent if an earlier release stored it only without the disturbed
// time. The copy shares memory with a.
func (a *Arm) Whole() Arm {
	whole := *a
	whole.Steady = a.Steady.whole()
	whole.Saturation = a.Saturation.whole()

	whole.SteadyRuns = slices.Clone(a.SteadyRuns)
	for i, run := range whole.SteadyRuns {
		whole.SteadyRuns[i] = run.whole()
	}

	if len(a.QuotableClosedRuns()) < len(a.ClosedRuns) {
		whole.Closed = closedMedians(a.ClosedRuns)
	}
	return whole
}

// Undisturbed returns the arm's totals without the time, runs and trials that the host disturbed. A gate fails only on
// these numbers. If too little remains of a measurement, it stays, with Disturbed set. The copy shares memory with a.
func (a *Arm) Undisturbed() Arm {
	undisturbed := *a
	undisturbed.SteadyRuns = nil
	undisturbed.ClosedRuns = nil

	if s := a.Steady; s != nil {
		undisturbed.Steady = new(*s)
		undisturbed.Steady.Whole = nil
		undisturbed.Steady.Disturbed = s.Disturbed || s.mostlyDisturbed()
	}

	undisturbed.Faults = slices.Clone(a.Faults)
	for i, f := range undisturbed.Faults {
		undisturbed.Faults[i] = f.undisturbed()
	}
	return undisturbed
}

func (s *Steady) whole() *Steady {
	if s == nil || s.Whole == nil {
		return s
	}

	whole := *s
	whole.Whole = nil
	whole.Regions = s.Whole.Regions
	metric.CopyLatencies(&whole, s.Whole)
	return &whole
}

func (r SteadyRun) whole() SteadyRun {
	if w := r.Whole; w != nil {
		r.Whole = nil
		r.Regions = w.Regions
		metric.CopyLatencies(&r, w)
	}
	return r
}

// lowered reports whether the knee was sustained only without the disturbed time.
func (r *SaturationRun) lowered() bool {
	return r.KneePerS != nil && r.WholePerS != nil && *r.WholePerS < *r.KneePerS
}

func (s *Saturation) whole() *Saturation {
	if s == nil {
		return nil
	}

	whole := *s
	whole.Runs = slices.Clone(s.Runs)
	if len(s.WholeShares) > 0 {
		whole.Shares = s.WholeShares
	}

	var knees []float64
	lowered := false
	for i := range whole.Runs {
		run := &whole.Runs[i]
		if run.KneePerS == nil {
			continue
		}
		if run.lowered() {
			run.KneePerS = run.WholePerS
			run.Bound = BoundGenerator
			run.Cause = CauseHost
			lowered = true
		}
		knees = append(knees, *run.KneePerS)
	}

	if lowered {
		whole.Knee = Median(stats.MiddleOf(knees))
		whole.MaxPerS = *whole.Knee.Median
		whole.LowerBound = true
	}
	return &whole
}

func (s *FaultSummary) undisturbed() FaultSummary {
	undisturbed := *s
	if u := s.Undisturbed; u != nil && s.NoFailover == nil {
		undisturbed.Disturbed = false
		undisturbed.Trials = u.OutageMs.N
		undisturbed.OutageMs = u.OutageMs
		undisturbed.ReadOutageMs = u.ReadOutageMs
		undisturbed.OutageLowMs = u.OutageLowMs
		undisturbed.ReadOutageLowMs = u.ReadOutageLowMs
		undisturbed.LeaderlessMs = u.LeaderlessMs
		undisturbed.LatencyDebtOpS = u.LatencyDebtOpS
	}
	return undisturbed
}

// Whole returns a copy in which the p99 of the heartbeats and the p50 of the connections include the disturbed ones
// among the arm's rows. Such a quantile becomes an upper bound, because the samples of those rows are not kept.
func (x *Exchange) Whole(rows []ExchangeRow) *Exchange {
	whole := *x
	whole.Heartbeats = slices.Clone(x.Heartbeats)
	whole.Connections = slices.Clone(x.Connections)

	raise := func(quantile **float64, us float64) {
		if *quantile != nil {
			*quantile = new(max(**quantile, us))
		}
	}
	for _, row := range rows {
		for i, h := range whole.Heartbeats {
			if row.Disturbed() && row.Mode == ModeHeartbeat && row.Beside == h.Beside {
				raise(&whole.Heartbeats[i].RoundTripUs.P99, row.quantileOrMax(row.P99Us))
			}
		}
		for i, c := range whole.Connections {
			if row.Disturbed() && row.Mode == ModeConnect && row.Beside == c.How {
				raise(&whole.Connections[i].TookUs.P50, row.quantileOrMax(row.P50Us))
			}
		}
	}
	return &whole
}

// quantileOrMax returns a quantile of the row, or its maximum if the sample is too small for that quantile.
func (r *ExchangeRow) quantileOrMax(us float64) float64 {
	if us < 0 {
		return r.MaxUs
	}
	return us
}
