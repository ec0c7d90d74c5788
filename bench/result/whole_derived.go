package result

import (
	"cmp"
	"maps"
	"slices"
	"sort"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/stats"
)

// deriveWhole sets Steady.Whole and SaturationRun.WholePerS where an earlier release omitted disturbed time without
// storing them.
func (r *Result) deriveWhole() {
	partial := map[string]*Steady{}
	for i := range r.Summary.Arms {
		arm := &r.Summary.Arms[i]
		r.deriveWholeKnees(arm)
		if s := arm.Steady; s != nil && s.DisturbedS > 0 && !s.Disturbed && s.Whole == nil {
			s.Whole = &RunLatencies{CommitUs: r.wholeCommits(arm.Name)}
			runs := arm.Whole().SteadyRuns
			s.Whole.TailMeanUs = stats.MeanOfAll(runs, func(run SteadyRun) float64 { return run.TailMeanUs })
			s.Whole.SlowestOf100Us = stats.MeanOfKnown(runs, func(run SteadyRun) float64 { return run.SlowestOf100Us })
			partial[arm.Name] = s
		}
	}

	spans := r.steadySpans()
	maps.DeleteFunc(spans, func(name string, _ []period) bool { return partial[name] == nil })
	within, _ := r.histogramsIn(spans) // without them, the response times stay unknown
	around, _ := r.histogramsAround(spans)
	for name, outer := range around {
		if inner := within[name]; inner != nil {
			partial[name].Whole.setResponses(inner.OperationHistograms, outer)
		}
	}

	for _, s := range partial {
		if s.mostlyDisturbed() {
			s.quoteWhole()
		}
	}
}

// mostlyDisturbed reports whether too little undisturbed time remains. An earlier release accepted 10 s of a
// measurement of any length.
func (s *Steady) mostlyDisturbed() bool {
	return s.DurationS-s.DisturbedS < finding.UndisturbedMin*s.DurationS
}

// quoteWhole replaces the latencies with those of all of the time, where these are known. Whole stays set, so that no
// gate passes on the others.
func (s *Steady) quoteWhole() {
	s.Disturbed = true
	s.ResponseUs = cmp.Or(s.Whole.ResponseUs, s.ResponseUs)
	s.ReadResponseUs = cmp.Or(s.Whole.ReadResponseUs, s.ReadResponseUs)
	s.WriteResponseUs = cmp.Or(s.Whole.WriteResponseUs, s.WriteResponseUs)
	s.CommitUs = cmp.Or(s.Whole.CommitUs, s.CommitUs)
	s.TailMeanUs = cmp.Or(s.Whole.TailMeanUs, s.TailMeanUs)
	s.SlowestOf100Us = cmp.Or(s.Whole.SlowestOf100Us, s.SlowestOf100Us)
}

// histogramsAround sums, for each arm, the intervals that overlap one of its periods.
func (r *Result) histogramsAround(spans map[string][]period) (map[string]OperationHistograms, error) {
	arms := map[string]OperationHistograms{}
	if len(spans) == 0 {
		return arms, nil
	}
	for name := range spans {
		arms[name] = newOperationHistograms()
	}

	for i, err := range r.Intervals() {
		if err != nil {
			return nil, err
		}
		own := spans[i.Arm]
		run := sort.Search(len(own), func(n int) bool { return own[n].toUs > i.From.Microseconds() })
		if run < len(own) && own[run].fromUs < i.To.Microseconds() {
			arms[i.Arm].add(i)
		}
	}
	return arms, nil
}

// setResponses sets upper bounds for the response times of operations that include inner, and are included in outer.
func (l *RunLatencies) setResponses(inner, outer OperationHistograms) {
	reads := inner.Read.TotalCount()
	writes := inner.Write.TotalCount()

	l.ResponseUs = quantilesOfSlowest(reads+writes, outer.Read, outer.Write)
	if reads > 0 && writes > 0 {
		l.ReadResponseUs = quantilesOfSlowest(reads, outer.Read)
		l.WriteResponseUs = quantilesOfSlowest(writes, outer.Write)
	}
}

// quantilesOfSlowest returns the quantiles of the n highest values. No subset of at least n values has higher ones.
func quantilesOfSlowest(n int64, parts ...*hdrhistogram.PackedHistogram) Quantiles {
	all := hdrhistogram.New(1, histogramMaxUs, histogramDigits)
	for _, part := range parts {
		part.MergeInto(all)
	}

	slowest := hdrhistogram.New(1, histogramMaxUs, histogramDigits)
	for _, bar := range slices.Backward(all.Distribution()) {
		if count := min(bar.Count, n-slowest.TotalCount()); count > 0 {
			_ = slowest.RecordValues(bar.From, count) // both histograms have the same range
		}
	}
	return Quantiles(stats.OrderOfHistogram(slowest))
}

// noteBounds adds the warning for each number that is only a bound, if an earlier release did not consider it one.
func (r *Result) noteBounds() {
	for i := range r.Summary.Arms {
		arm := &r.Summary.Arms[i]
		note := func(what string) {
			same := func(f Finding) bool { return f.Code == finding.OnlyBounds && f.Values["what"] == what }
			if !slices.ContainsFunc(r.Summary.FindingsOf(arm.Name), same) {
				r.addFinding(arm, NewFinding(finding.OnlyBounds, 0, finding.Values{"what": what}))
			}
		}

		if s := arm.Steady; s != nil && s.Disturbed && s.Whole != nil {
			note("latency")
		}
		if tooFewUndisturbed(arm.ClosedRuns) {
			note("throughput")
		}
	}
}

// wholeCommits returns the commit latency of all traced writes of an arm's steady phases.
func (r *Result) wholeCommits(arm string) Quantiles {
	var us []float64
	for i := range r.Stages {
		row := &r.Stages[i]
		if row.Arm == arm && row.SteadyCommit() {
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
