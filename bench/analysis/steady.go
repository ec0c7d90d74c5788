package analysis

import (
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/finding"
)

func stallDiscarded(f result.Finding) bool { return f.Code == finding.StallDiscarded }

// LongRunOperations is the minimum number of measured operations of a long run. A shorter run on a new cluster can miss
// a stall that comes every 10,000 entries, such as a snapshot.
const LongRunOperations = 12_000

// longRounds returns those of the rounds in which the arm's steady phase was long.
func longRounds(arm *result.Arm, rounds []int) []int {
	runs := wholeRuns(arm)
	return slices.DeleteFunc(slices.Clone(rounds), func(round int) bool {
		return runs[round-1].ResponseUs.N < LongRunOperations
	})
}

// keptUpMin is the minimum fraction of the offered rate that a run must achieve to count as keeping up.
const keptUpMin = 0.99

// SteadyRuns returns the steady phase of each run. An arm with a single run stores only its total.
func SteadyRuns(arm *result.Arm) []result.SteadyRun {
	if s := arm.Steady; s != nil && len(arm.SteadyRuns) == 0 {
		run := result.SteadyRun{
			AchievedPerS:  s.AchievedPerS,
			Inflated:      s.Inflated,
			CommittedPerS: s.CommittedPerS,
			Stalls:        s.Stalls,
			Disturbed:     s.Disturbed,
		}
		metric.CopyLatencies(&run, s)
		return []result.SteadyRun{run}
	}

	return arm.SteadyRuns
}

// wholeRuns is like [SteadyRuns], with latencies that cover the disturbed time too.
func wholeRuns(arm *result.Arm) []result.SteadyRun { return SteadyRuns(new(arm.Whole())) }

func (ms *metrics) addSteady(r *result.Result, arm *result.Arm) {
	if arm.Steady == nil {
		return
	}

	arm = new(arm.Whole())
	runs := SteadyRuns(arm)

	// Compare throughput only if some arm was overloaded. Otherwise it just equals the offered rate.
	limited := false
	overloaded := false
	abandoned := false
	byRun := map[int]finding.Values{}
	for _, f := range r.Summary.Findings {
		limited = limited || f.Severity == result.SeverityOverload
		if f.Severity == result.SeverityOverload && f.Arm == arm.Name {
			overloaded = true
			abandoned = abandoned || f.Values[finding.Abandoned] == true
			if f.Values[finding.WaitedP50] != nil {
				byRun[f.Run] = f.Values
			}
		}
	}

	// Among many rounds, some have send lag in their tail. Omitting those would select rounds by their latency, so they
	// stay unless they are the majority.
	inflated := slices.DeleteFunc(slices.Clone(runs), func(run result.SteadyRun) bool { return run.Inflated == "" })
	_, paired := Stopping(r, arm)
	paired = r.Summary.Sequential != nil || (paired && arm.Steady.StallUs > 0) // older results in slices omit them
	tolerated := paired && 2*len(inflated) <= len(runs)
	for i, run := range runs {
		ms.round = i + 1
		if tolerated {
			run.Inflated = ""
		}

		if _, late := Committed(arm.Steady); limited && late && committedMore(run.CommittedPerS, run.AchievedPerS) {
			m := ms.add(metric.Throughput, "", run.CommittedPerS)
			m.LowerBound = m.LowerBound || !OnlyWrites(arm)
		} else if limited { // only a lower bound if the run kept up, or if timed-out operations were not counted
			m := ms.add(metric.Throughput, "", run.AchievedPerS)
			keptUp := run.AchievedPerS >= keptUpMin*run.OfferedPerS
			m.LowerBound = m.LowerBound || !overloaded || abandoned || (keptUp && run.OfferedPerS > 0)
		}

		known := func(response *float64, name string) float64 { // caps censored values at the time actually waited
			if waited, ok := byRun[max(1, run.Run)][name].(float64); ok && waited > 0 {
				return min(orZero(response), waited)
			}
			return orZero(response)
		}

		if finding.Inflates(run.Inflated, "p99") && !overloaded { // an inflated p99 is only an upper bound
			run.ResponseUs.P99 = nil
			for _, f := range metric.ScalarLatencies() {
				f.Set(&run, 0)
			}
		}
		if run.Inflated == "p50" && !overloaded {
			run.ResponseUs.P50 = nil
		}

		ms.add(metric.ResponseP50, "", known(run.ResponseUs.P50, finding.WaitedP50)).LowerBound = overloaded
		ms.add(metric.ResponseP99, "", known(run.ResponseUs.P99, finding.WaitedP99)).LowerBound = overloaded
		ms.add(metric.TailMean, "", run.TailMeanUs).LowerBound = overloaded
		censored := byRun[max(1, run.Run)] != nil
		ms.addParts(&run, overloaded, censored)
		ms.addRates(arm, &run, overloaded)

		if arm.Steady.StallUs > 0 { // older results are compared without these
			ms.addScalarLatencies(&run, overloaded)
			ms.addQuantile(Key{Name: metric.ResponseP90}, run.ResponseUs.P90, &run, overloaded, censored)
			ms.addQuantile(Key{Name: metric.ResponseP95}, run.ResponseUs.P95, &run, overloaded, censored)
		}
	}

	ms.addUncorrected(arm)
}

// addUncorrected adds the secondary metrics of the steady phase that need no correction for overload or send lag.
func (ms *metrics) addUncorrected(arm *result.Arm) {
	for _, f := range metric.Steady.Fields() {
		if !f.Secondary || f.ScalarLatency() || f.PartOf != "" {
			continue
		}
		for i := range arm.SteadyRuns {
			ms.round = i + 1
			ms.addField(f, "", &arm.SteadyRuns[i])
		}
		if len(arm.SteadyRuns) == 0 {
			ms.addField(f, "", arm.Steady)
		}
	}
}

// addScalarLatencies adds a run's scalar latencies, except for the tail mean, which older results have too.
func (ms *metrics) addScalarLatencies(run *result.SteadyRun, overloaded bool) {
	for _, f := range metric.ScalarLatencies() {
		if f.Name != metric.TailMean {
			ms.addField(f, "", run).LowerBound = overloaded
		}
	}
}

// addParts adds the response times of the reads and of the writes.
func (ms *metrics) addParts(run *result.SteadyRun, overloaded, censored bool) {
	for _, f := range metric.Steady.Fields() {
		if f.PartOf != "" {
			v, _ := f.Value(run)
			ms.addQuantile(Key{Name: f.Name}, &v, run, overloaded, censored)
		}
	}
}

// addQuantile adds a quantile of a run's response times. A censored run has none: it records failed operations at their
// timeout, and the time actually waited is stored only for p50 and p99 of all operations.
func (ms *metrics) addQuantile(k Key, us *float64, run *result.SteadyRun, overloaded, censored bool) {
	_, statistic, _ := strings.Cut(k.Name, ".")
	if censored || (!overloaded && finding.Inflates(run.Inflated, statistic)) {
		us = nil
	}
	ms.add(k.Name, k.At, orZero(us)).LowerBound = overloaded
}
