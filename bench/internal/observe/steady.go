package observe

import (
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/loadgen"
)

// steadyDrift and steadyDriftMin bound the latency drift of a steady phase. The median response times of its two halves
// must differ by less than a factor of steadyDrift, or by less than steadyDriftMin.
const (
	steadyDrift    = 2.0
	steadyDriftMin = 2 * time.Millisecond
)

// Steady pools the steady phases of an arm's runs, or other periods under the same load.
type Steady struct {
	Histograms *loadgen.Histograms // of all operations
	Duration   time.Duration
	acked      float64
	Runs       []result.SteadyRun
	findings   []result.Finding

	undisturbed  *loadgen.Histograms // of the operations that were due in undisturbed time
	disturbed    time.Duration
	tooDisturbed bool
	stallMin     time.Duration // the highest limit of the runs

	regions, undisturbedRegions []RegionTotals // of all periods

	withoutCPUWait *result.RunLatencies
}

// Pool returns the sum of the periods. A change to its Runs does not affect them.
func Pool(periods ...Period) *Steady {
	s := &Steady{Histograms: loadgen.NewHistograms(), undisturbed: loadgen.NewHistograms()}
	for i := range periods {
		p := &periods[i]
		s.Histograms.AddTotals(&p.All)
		s.Duration += p.Duration
		s.acked += p.Acked
		s.findings = append(s.findings, p.Findings...)

		s.undisturbed.AddTotals(&p.Undisturbed)
		s.disturbed += p.Disturbed
		s.stallMin = max(s.stallMin, p.StallMin)

		s.regions = append(s.regions, p.Regions...)
		s.undisturbedRegions = append(s.undisturbedRegions, p.UndisturbedRegions...)

		if p.Run != nil {
			run := *p.Run
			if run.Whole != nil {
				run.Whole = new(*run.Whole)
			}
			s.Runs = append(s.Runs, run)
		}
	}

	s.tooDisturbed = TooDisturbed(periods)
	s.withoutCPUWait = withoutCPUWait(periods)
	return s
}

// Quotable returns the histograms from which absolute numbers come.
func (s *Steady) Quotable() *loadgen.Histograms {
	if s.disturbed == 0 || s.tooDisturbed {
		return s.Histograms
	}
	return s.undisturbed
}

// waitedOf returns how long clients waited for the operations that were scheduled in [from, to) and sent.
func waitedOf(ops Ops, from, to time.Duration) (waited distribution) {
	for e := range ops.Due(from, to) {
		if e.Outcome != loadgen.Shed {
			waited.add(e.Done - e.Intended)
		}
	}
	return waited
}

// WaitedUs returns the quantile function of how long clients waited for the operations that were scheduled in
// [from, to) and sent, or nil if there are none.
func WaitedUs(ops Ops, from, to time.Duration) func(quantile float64) float64 {
	waited := waitedOf(ops, from, to)
	if waited.n == 0 {
		return nil
	}
	return func(q float64) float64 { return float64(waited.quantile(q)) }
}

// censoring returns the parameters of a finding about unacknowledged operations: whether any were abandoned, and the
// p50 and p99 of the time that clients waited.
func censoring(ops Ops, to time.Duration, waited distribution) finding.Values {
	values := finding.Values{}
	for e := range ops.Due(0, to) {
		if e.Outcome != loadgen.Shed && e.Outcome != loadgen.OK && e.Done < to {
			values[finding.Abandoned] = true
			break
		}
	}
	if waited.n > 0 {
		values[finding.WaitedP50], values[finding.WaitedP99] = waited.quantile(0.5), waited.quantile(0.99)
	}
	return values
}

// Summary returns the summary and the findings of all runs.
func (s *Steady) Summary() (*result.Steady, []result.Finding) {
	if s.Duration == 0 {
		return nil, []result.Finding{result.NewFinding(finding.NothingMeasured, 0, nil)}
	}

	sums := s.Sums()
	sums.DisturbedS, sums.Disturbed = s.disturbed.Seconds(), s.tooDisturbed
	quotable := (&result.Arm{SteadyRuns: s.Runs}).QuotableRuns()
	if sums.Disturbed {
		quotable = s.wholeRuns()
	}
	averageScalarLatencies(sums, quotable)
	sums.StallUs = float64(s.stallMin.Microseconds())

	if s.Quotable() != s.Histograms {
		sums.Whole = pooledLatencies(s.Histograms, s.regions, s.wholeRuns())
	}
	if s.disturbed > 0 && sums.Failed+sums.Unknown+sums.Shed > 0 {
		kept := s.undisturbed.Stats()
		sums.UndisturbedErrors = result.CountErrors(kept.OK, kept.Failed, kept.Unknown, kept.Shed)
	}

	sums.CommittedPerS = stats.MeanOfKnown(s.Runs, func(r result.SteadyRun) float64 { return r.CommittedPerS })
	for _, r := range s.Runs {
		sums.Stalls += r.Stalls
	}
	return sums, slices.Clone(s.findings)
}

// wholeRuns returns all runs, including their disturbed time.
func (s *Steady) wholeRuns() []result.SteadyRun {
	return (&result.Arm{SteadyRuns: s.Runs}).Whole().SteadyRuns
}

// pooledLatencies returns the latencies of several runs, whose operations h and regions hold.
func pooledLatencies(h *loadgen.Histograms, regions []RegionTotals, runs []result.SteadyRun) *result.RunLatencies {
	all := h.Stats()
	pooled := &result.RunLatencies{
		ResponseUs:      result.Quantiles(all.ResponseUs),
		ReadResponseUs:  result.Quantiles(all.ReadResponseUs),
		WriteResponseUs: result.Quantiles(all.WriteResponseUs),
		ServiceUs:       result.Quantiles(all.ServiceUs),
		Regions:         poolRegions(regions),
	}
	averageScalarLatencies(pooled, runs)
	return pooled
}

// averageScalarLatencies stores the mean of each scalar latency over the runs in *record.
func averageScalarLatencies(record any, runs []result.SteadyRun) {
	for _, f := range metric.ScalarLatencies() {
		valueOf := func(run result.SteadyRun) float64 {
			us, _ := f.Value(&run)
			return us
		}

		if f.Name == metric.TailMean { // unknown if any run was too short for it
			f.Set(record, stats.MeanOfAll(runs, valueOf))
		} else {
			f.Set(record, stats.MeanOfKnown(runs, valueOf))
		}
	}
}

// Sums returns the statistics of all windows combined. Counts and rates cover all of their time, and quantiles the time
// that [Steady.Quotable] selects.
func (s *Steady) Sums() *result.Steady {
	all := s.Histograms.Stats()
	quoted := s.Quotable().Stats()
	regions := s.regions
	if s.Quotable() == s.undisturbed {
		regions = s.undisturbedRegions
	}

	all.DurationS = s.Duration.Seconds()
	all.OfferedPerS = float64(all.Offered) / all.DurationS
	all.AchievedPerS = s.acked / all.DurationS
	return &result.Steady{
		DurationS:       all.DurationS,
		OfferedPerS:     all.OfferedPerS,
		AchievedPerS:    all.AchievedPerS,
		ResponseUs:      result.Quantiles(quoted.ResponseUs),
		ServiceUs:       result.Quantiles(quoted.ServiceUs),
		ReadResponseUs:  result.Quantiles(quoted.ReadResponseUs),
		WriteResponseUs: result.Quantiles(quoted.WriteResponseUs),
		Regions:         poolRegions(regions),
		SendLagUs:       result.Quantiles(quoted.SendLagUs),
		Inflated:        Inflated(s.findings),
		LoadLimited:     slices.ContainsFunc(s.findings, isLoadLimit),
		OK:              all.OK,
		Failed:          all.Failed,
		Unknown:         all.Unknown,
		Shed:            all.Shed,
		Held:            all.Held,
		WithoutCPUWait:  s.withoutCPUWait,
	}
}

// DriftOf compares the median response times of the two halves of a phase (see R6 in docs/contributing/rules.md). Each
// half has the same number of whole seconds. It returns nil if they agree.
func DriftOf(ops Ops, from, to time.Duration) []result.Finding {
	return driftOf(ops, from, from+(to-from).Truncate(time.Second), time.Second)
}

// driftOf is DriftOf with periods of the given length instead of seconds. It skips the periods without operations.
func driftOf(ops Ops, from, to, period time.Duration) []result.Finding {
	var starts []time.Duration // of the periods
	for e := range ops.Due(from, to) {
		if start := from + (e.Intended - from).Truncate(period); len(starts) == 0 || start != starts[len(starts)-1] {
			starts = append(starts, start)
		}
	}
	if len(starts) < 2 {
		return nil
	}

	half := len(starts) / 2
	first := BaselineOf(ops, from, starts[half]).P50
	second := BaselineOf(ops, starts[len(starts)-half], to).P50
	low := min(first, second)
	high := max(first, second)
	if high-low < steadyDriftMin || float64(high) < steadyDrift*float64(low) {
		return nil
	}

	return []result.Finding{
		result.NewFinding(finding.LatencyDrift, 0, finding.Values{"first_ms": first, "second_ms": second}),
	}
}

// Baseline holds the steady-phase statistics of a run, against which recovery is measured.
type Baseline struct {
	P50, P99 time.Duration
	PerS     float64
	// Accepted is a p99 that counts as recovered regardless of the steady phase: trial.recovered_p99.
	Accepted time.Duration

	farther [loadgen.OriginsMax]time.Duration // the median of each region of the clients, minus P50
}

// medianFor returns the median response time of the clients that sent an operation.
func (b *Baseline) medianFor(e *loadgen.Entry) time.Duration { return b.P50 + b.farther[e.Origin] }

// Limit returns the maximum p99 response time that counts as recovered.
func (b Baseline) Limit() time.Duration {
	return max(recoveredFactor*b.P99, b.P99+recoveredMargin, b.Accepted)
}

// BaselineOf computes the baseline from the operations scheduled in [from, to).
func BaselineOf(ops Ops, from, to time.Duration) Baseline {
	var responses distribution
	for e := range ops.Due(from, to) {
		responses.add(e.Response())
	}
	if responses.n == 0 {
		return Baseline{}
	}
	at := func(q float64) time.Duration { return time.Duration(responses.quantile(q)) * time.Microsecond }
	return Baseline{P50: at(0.5), P99: at(0.99), PerS: float64(responses.n) / (to - from).Seconds()}
}

// A p99 response time counts as recovered if it is within this factor or this margin of the steady-phase p99.
const (
	recoveredFactor = 2
	recoveredMargin = 10 * time.Millisecond
)
