package result

import (
	"cmp"
	"maps"
	"slices"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/stats"
)

// deriveWhole sets Steady.Whole and SaturationRun.WholePerS where an earlier release omitted disturbed time without
// storing them.
func (r *Result) deriveWhole() {
	partial := map[string]*RunLatencies{}
	for i := range r.Summary.Arms {
		arm := &r.Summary.Arms[i]
		r.deriveWholeKnees(arm)
		if s := arm.Steady; s != nil && s.DisturbedS > 0 && !s.Disturbed && s.Whole == nil {
			s.Whole = &RunLatencies{CommitUs: r.wholeCommits(arm.Name)}
			runs := arm.Whole().SteadyRuns
			s.Whole.TailMeanUs = meanOfRuns(runs, func(run SteadyRun) float64 { return run.TailMeanUs })
			s.Whole.SlowestOf100Us = meanOfRuns(runs, func(run SteadyRun) float64 { return run.SlowestOf100Us })
			partial[arm.Name] = s.Whole
		}
	}

	spans := r.steadySpans()
	maps.DeleteFunc(spans, func(name string, _ []period) bool { return partial[name] == nil })
	histograms, _ := r.histogramsIn(spans) // without them, the response times stay unknown
	for name, h := range histograms {
		both := hdrhistogram.New(1, histogramMaxUs, histogramDigits)
		h.Read.MergeInto(both)
		h.Write.MergeInto(both)

		whole := partial[name]
		whole.ResponseUs = Quantiles(stats.OrderOfHistogram(both))
		whole.ReadResponseUs, whole.WriteResponseUs = h.quantiles()
	}
}

// meanOfRuns returns the mean of a value over the runs, or 0 if a run lacks it.
func meanOfRuns(runs []SteadyRun, of func(SteadyRun) float64) (mean float64) {
	for _, run := range runs {
		if of(run) == 0 {
			return 0
		}
		mean += of(run) / float64(len(runs))
	}
	return mean
}

// boundedBy replaces pooled latencies that could not be derived with upper bounds: those of the worst run.
func (s *Steady) boundedBy(runs []SteadyRun) *Steady {
	if s == nil || s.DisturbedS == 0 {
		return s
	}

	bounded := *s
	for pooled, of := range map[*Quantiles]func(SteadyRun) Quantiles{
		&bounded.ResponseUs:      func(run SteadyRun) Quantiles { return run.ResponseUs },
		&bounded.ReadResponseUs:  func(run SteadyRun) Quantiles { return run.ReadResponseUs },
		&bounded.WriteResponseUs: func(run SteadyRun) Quantiles { return run.WriteResponseUs },
		&bounded.CommitUs:        func(run SteadyRun) Quantiles { return run.CommitUs },
	} {
		if pooled.N > 0 {
			continue
		}
		for _, run := range runs {
			if q := of(run); q.Max != nil {
				pooled.N += q.N
				pooled.P50 = new(max(*cmp.Or(pooled.P50, new(0.0)), *cmp.Or(q.P50, q.Max)))
				pooled.P99 = new(max(*cmp.Or(pooled.P99, new(0.0)), *cmp.Or(q.P99, q.Max)))
				bounded.Disturbed = true
			}
		}
	}
	return &bounded
}

// wholeCommits returns the commit latency of all traced writes of an arm's steady phases.
func (r *Result) wholeCommits(arm string) Quantiles {
	var us []float64
	for i := range r.Stages {
		row := &r.Stages[i]
		if row.Arm == arm && (row.Phase == "steady" || row.Phase == "disturbed") && row.AnsweredUs >= 0 {
			us = append(us, float64(row.AnsweredUs))
		}
	}
	return Quantiles(stats.OrderOf(us))
}

// deriveWholeKnees finds the highest rate of each search that an attempt sustained without omitting time.
func (r *Result) deriveWholeKnees(arm *Arm) {
	omits := func(f Finding) bool { return f.Code == finding.MeasuredAgain && f.Values["replaced_s"] != nil }
	if arm.Saturation == nil || !slices.ContainsFunc(r.Summary.FindingsOf(arm.Name), omits) {
		return
	}

	for i := range arm.Saturation.Runs {
		run := &arm.Saturation.Runs[i]
		if run.KneePerS == nil || run.WholePerS != nil {
			continue
		}

		highest := 0.0
		for j := range r.Saturation {
			row := &r.Saturation[j]
			decides := row.Phase == SaturationSearch && row.ConfirmS == arm.Saturation.ConfirmS
			if decides && row.Arm == arm.Name && row.Run == run.Run && row.Outcome == OutcomeHeld && !row.omitsTime() {
				highest = max(highest, row.RatePerS)
			}
		}
		run.WholePerS = new(min(highest, *run.KneePerS))
	}
}

// omitsTime reports whether the attempt's operations cover less than its window.
func (r *SaturationRow) omitsTime() bool {
	const roundingUs = 1000
	return 1e6*float64(r.N)/r.OfferedPerS < float64(r.ToUs-r.FromUs-roundingUs)
}
