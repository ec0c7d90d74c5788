package analysis

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/finding"
)

// LongRunOperations is the minimum number of measured operations of a long run. A shorter run on a new cluster can miss
// a stall that comes every 10,000 entries, such as a snapshot.
const LongRunOperations = 12_000

// keptUpMin is the minimum fraction of the offered rate that a run must achieve to count as keeping up.
const keptUpMin = 0.99

// SteadyRuns returns the steady phase of each run. An arm with a single run stores only its total.
func SteadyRuns(arm *result.Arm) []result.SteadyRun {
	if s := arm.Steady; s != nil && len(arm.SteadyRuns) == 0 {
		run := result.SteadyRun{
			AchievedPerS:    s.AchievedPerS,
			Inflated:        s.Inflated,
			CommittedPerS:   s.CommittedPerS,
			Stalls:          s.Stalls,
			Disturbed:       s.Disturbed,
			PeakMemoryBytes: s.PeakMemoryBytes,
			DiskBytes:       s.DiskBytes,
		}
		metric.CopyLatencies(&run, s)
		return []result.SteadyRun{run}
	}

	return arm.SteadyRuns
}

// steadyPhase lists the fault-free time of an arm.
type steadyPhase struct {
	*lister
	runs, quietRuns []result.SteadyRun // with and without the disturbed time
	// overloads has the findings that the arm did not carry its load.
	overloads []result.Finding
}

func (l *lister) steady() {
	if l.arm.Steady == nil {
		return
	}

	p := steadyPhase{lister: l, runs: SteadyRuns(l.whole), quietRuns: SteadyRuns(l.arm)}
	p.overloads = slices.DeleteFunc(slices.Clone(l.findings), func(f result.Finding) bool {
		return f.Severity != result.SeverityOverload
	})

	p.throughput()
	for _, name := range steadyMetrics() {
		p.metric(name)
	}
	p.rates()

	// A stall in one of many runs barely moves their geometric mean, so a CI action needs the pooled p99 too.
	if len(p.runs) > 1 {
		all := l.series(metric.ResponseP99, "all operations")
		p99 := l.series(metric.ResponseP99, "")
		all.Summary = p99.Summary
		all.Entry = result.Entry{Name: "response p99 of all operations", Unit: metric.Micros, N: p99.Entry.N}
	}
}

// steadyMetrics returns the metrics of a steady phase, and then the other statistics of their distributions. It omits
// the throughput.
func steadyMetrics() (names []string) {
	var others []string
	for _, m := range metric.All() {
		if !m.In(metric.Steady) || m.Name == metric.Throughput {
			continue
		}
		names = append(names, m.Name)
		if m.Name == m.Family()+".p50" {
			for _, statistic := range metric.Statistics() {
				others = append(others, m.Family()+"."+statistic)
			}
		}
	}
	return append(names, slices.DeleteFunc(others, func(name string) bool { return slices.Contains(names, name) })...)
}

// throughput lists the rate of the runs. It is compared only if some arm was overloaded, because it otherwise repeats
// the offered rate.
func (p steadyPhase) throughput() {
	s := p.series(metric.Throughput, "")
	s.Thresholds = result.AnyThreshold
	s.Compared = slices.ContainsFunc(p.r.Summary.Findings, func(f result.Finding) bool {
		return f.Severity == result.SeverityOverload
	})
	s.Disturbed = s.Compared && p.quiet.Steady.Disturbed

	all := p.arm.Steady
	s.Summary = alone(result.Exactly(all.AchievedPerS))
	_, late := Committed(all)
	abandoned := slices.ContainsFunc(p.overloads, func(f result.Finding) bool { return f.Values[finding.Abandoned] == true })
	for i := range p.runs {
		run := &p.runs[i]
		rate := result.Exactly(run.AchievedPerS)
		keptUp := run.OfferedPerS > 0 && run.AchievedPerS >= keptUpMin*run.OfferedPerS
		switch {
		case !s.Compared:
		case late && committedMore(run.CommittedPerS, run.AchievedPerS):
			rate = result.Exactly(run.CommittedPerS)
			if !OnlyWrites(p.arm) { // the commits omit the reads
				rate = rate.AtLeast(result.ByOverload)
			}
		case len(p.overloads) == 0 || keptUp:
			rate = rate.AtLeast(result.ByOfferedRate)
		case abandoned: // operations that timed out were not counted
			rate = rate.AtLeast(result.ByOverload)
		}

		x := ofRun(i+1, rate, s.Compared && run.Disturbed)
		if !s.Compared && (all.DisturbedS > 0 || all.Disturbed) {
			x.Undisturbed.High = max(rate.High, undisturbedRateMax(all))
			x.Undisturbed.Cause = result.ByBusyHost
		}
		s.Samples = append(s.Samples, x)
	}
}

// undisturbedRateMax returns the highest rate that a steady phase can have had in its undisturbed time. Its stored rate
// covers all of the time.
func undisturbedRateMax(s *result.Steady) float64 {
	if s.Disturbed || s.DisturbedS >= s.DurationS {
		return s.OfferedPerS
	}
	return min(s.OfferedPerS, s.AchievedPerS*s.DurationS/(s.DurationS-s.DisturbedS))
}

// metric lists a latency or a size, for each run and for all of them together.
func (p steadyPhase) metric(name string) {
	family, _, _ := strings.Cut(name, ".")
	m := metric.Named(family)
	if _, n := readSteady(name, p.arm.Steady); n == 0 && m.PartOf != "" && !p.runsHave(name) {
		return // the load does not have both kinds of operations
	}

	s := p.series(name, "")
	s.Alias = aliasOf(p.arm, name)
	s.Thresholds = result.AnyThreshold
	s.Disturbed = p.quiet.Steady.Disturbed
	_, paired := Stopping(p.r, p.arm)
	recent := p.arm.Steady.StallUs > 0 // older results omit runs with send lag, and are compared by fewer metrics
	s.ToleratesLag = p.r.Summary.Sequential != nil || (paired && recent)
	later := name == metric.ResponseP90 || name == metric.ResponseP95 || name == metric.SlowestOf100
	s.Compared = metric.Named(name).Name == name && family != "service" && (recent || !later)
	if metric.Named(name).Tail {
		p.addStalls(s)
	}

	operations := 0
	for i := range p.runs {
		whole, n := readSteady(name, &p.runs[i])
		quiet, _ := readSteady(name, &p.quietRuns[i])
		operations += n
		s.Samples = append(s.Samples, result.Sample{
			Run:         i + 1,
			Whole:       p.ofRun(name, whole, &p.runs[i]),
			Undisturbed: p.ofRun(name, quiet, &p.runs[i]),
			Disturbed:   p.runs[i].Disturbed,
		})
	}

	whole, n := readSteady(name, p.whole.Steady)
	quiet, _ := readSteady(name, p.quiet.Steady)
	if len(p.overloads) == 0 || !m.Unit.IsTime() { // overload counts failed operations at their timeout
		s.Summary.Whole = p.bounded(name, whole, p.arm.Steady.Inflated)
		s.Summary.Undisturbed = p.bounded(name, quiet, p.arm.Steady.Inflated)
	}
	if n > 0 { // otherwise an earlier release stored only the runs over all of the time
		operations = n
	}
	for _, f := range metric.Steady.Family(family) {
		if f.Name == name && f.CI != "" {
			s.Entry = result.Entry{Name: f.CI, Unit: f.Unit, N: int64(operations)}
		}
	}
}

func (p steadyPhase) runsHave(name string) bool {
	return slices.ContainsFunc(p.runs, func(run result.SteadyRun) bool {
		_, n := readSteady(name, &run)
		return n > 0
	})
}

// readSteady returns a metric of a result.Steady or a result.SteadyRun, and its number of operations.
func readSteady(name string, record any) (r result.Reading, operations int) {
	family, statistic, _ := strings.Cut(name, ".")
	f := metric.Steady.Family(family)[0]
	if q, ok := f.Pointer(record).(*result.Quantiles); ok {
		return readOptional(statisticOf(*q, statistic), f.Unit), q.N
	}
	responses := metric.Steady.Family("response")[0].Pointer(record).(*result.Quantiles)
	return read(f, record), responses.N
}

// ofRun applies the bounds of a run to one of its numbers. A run with unacknowledged operations records them at their
// timeout, and has the time that they really waited only for the p50 and the p99 of all operations.
func (p steadyPhase) ofRun(name string, r result.Reading, run *result.SteadyRun) result.Reading {
	family, statistic, _ := strings.Cut(name, ".")
	at := slices.IndexFunc(p.overloads, func(f result.Finding) bool {
		return f.Run == max(1, run.Run) && f.Values[finding.WaitedP50] != nil
	})

	switch {
	case at < 0 || statistic == "" || !includesSendLag(family):
	case name == metric.ResponseP50 || name == metric.ResponseP99:
		key := finding.WaitedP50
		if name == metric.ResponseP99 {
			key = finding.WaitedP99
		}
		if waited, _ := p.overloads[at].Values[key].(float64); waited > 0 && r.Known() {
			r = result.Exactly(min(r.Value, waited))
		}
	default:
		r = result.Unknown()
	}
	return p.bounded(name, r, run.Inflated)
}

// includesSendLag reports whether a family of metrics is measured from the intended start of an operation.
func includesSendLag(family string) bool {
	m := metric.Named(family)
	return m.Unit.IsTime() && family != "service" && family != "commit"
}

// bounded applies the bounds of the steady phase to a number. inflated is as in result.Steady.
func (p steadyPhase) bounded(name string, r result.Reading, inflated string) result.Reading {
	family, statistic, _ := strings.Cut(name, ".")
	all := p.arm.Steady
	if !metric.Named(family).Unit.IsTime() {
		return r
	}
	if len(p.overloads) > 0 { // the commit latency too: it omits the writes that never committed
		return r.AtLeast(result.ByOverload)
	}

	if statistic == "" { // a measure of the tail
		statistic = "p99"
	}
	lag := orZero(statisticOf(all.SendLagUs, statistic))
	saturated := all.LoadLimited && (family == "service" || inflated == "p50")
	switch {
	case family == "commit": // it is measured at the leader
	case saturated || p.driverLimits(all.OfferedPerS):
		r = r.AtMost(result.ByClient)
	case family == "service":
	case finding.Inflates(inflated, statistic):
		r = r.AtMost(result.BySendLag)
	case (statistic == "p999" || statistic == "max") && finding.Material(lag, r.Value): // inflated ends at the p99
		r = r.DownTo(r.Value-lag, result.BySendLag)
	}

	if p.arm.Censored(name) {
		r = r.AtLeast(result.ByErrors)
	}
	return r
}

// addStalls adds what a comparison of the tails must know.
func (p steadyPhase) addStalls(s *result.Series) {
	s.Method.Stalls = p.arm.Steady.Stalls
	stopping, _ := Stopping(p.r, p.arm)
	s.Method.NeedsLong = stopping.Fixed || stopping.Precision > 0
	if !s.Method.NeedsLong || p.has(finding.StallDiscarded, func(result.Finding) bool { return true }) {
		return // no run can rule out a stall that was seen
	}

	for i := range p.runs {
		if p.runs[i].ResponseUs.N >= LongRunOperations {
			s.Method.Long = append(s.Method.Long, i+1)
		}
	}
}

// rates lists the response times at each rate of a load with steps.
func (p steadyPhase) rates() {
	if StepRates(p.arm) == nil {
		return
	}

	for i := range p.runs {
		run := &p.runs[i]
		for j := range p.arm.SteadyRates {
			step := &p.arm.SteadyRates[j]
			if step.Run != max(1, run.Run) {
				continue
			}

			for _, f := range metric.Steady.Family("response") {
				r := result.Unknown() // the step records unacknowledged operations at their timeout
				if step.NotOK == 0 {
					r = p.bounded(f.Name, read(f, step), run.Inflated)
				}

				s := p.series(f.Name, AtRate(step.RatePerS))
				s.Samples = append(s.Samples, ofRun(i+1, r, run.Disturbed))
				s.Compared = true
				s.Disturbed = p.quiet.Steady.Disturbed
				s.ToleratesLag = p.series(f.Name, "").ToleratesLag
				s.Entry.Name = fmt.Sprintf("steps of %g op/s / %s", step.RatePerS, f.CI)
				s.Entry.Unit = f.Unit
				s.Entry.N += int64(step.ResponseUs.N)
			}
		}
	}
}

// aliasOf returns the second name of a metric in an arm that has only writes or only reads, or "".
func aliasOf(arm *result.Arm, name string) string {
	for _, alias := range []string{"read_" + name, "write_" + name} {
		if family, _, _ := strings.Cut(alias, "."); Undivided(arm, family) != family {
			return alias
		}
	}
	return ""
}
