package analysis

import (
	"cmp"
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
			WithoutCPUWait:  s.WithoutCPUWait,
			Regions:         s.Regions,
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
	runs, storedRuns []result.SteadyRun // with and without the disturbed time
	// overloads has the findings that the arm did not carry its load.
	overloads []result.Finding
}

func (l *lister) steady() {
	if l.arm.Steady == nil {
		return
	}

	p := steadyPhase{lister: l, runs: SteadyRuns(l.whole), storedRuns: SteadyRuns(l.arm)}
	p.overloads = slices.DeleteFunc(slices.Clone(l.findings), func(f result.Finding) bool {
		return f.Severity != result.SeverityOverload
	})

	p.throughput()
	highest := l.arm.Steady.OfferedPerS
	for _, step := range l.arm.SteadyRates {
		highest = max(highest, step.RatePerS)
	}
	for _, m := range steadyMetrics {
		p.metric(p.withBounds(m, highest))
	}
	p.rates()

	// A stall in one of many runs barely moves their geometric mean, so a CI action needs the pooled p99 too.
	if len(p.runs) > 1 {
		all := l.series(metric.ResponseP99, allOperations)
		p99 := l.series(metric.ResponseP99, "")
		all.Summary = p99.Summary
		all.Entry = result.Entry{Name: "response p99 of all operations", Unit: metric.Micros, N: p99.Entry.N}
	}
}

// steadyMetrics has the metrics of a steady phase, and then the other statistics of their distributions. It omits the
// throughput.
var steadyMetrics = func() (all []steadyMetric) {
	var names, others []string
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

	others = slices.DeleteFunc(others, func(name string) bool { return slices.Contains(names, name) })
	for _, name := range append(names, others...) {
		all = append(all, steadyMetricNamed(name))
	}
	return all
}()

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
	abandoned := slices.ContainsFunc(p.overloads, func(f result.Finding) bool {
		return f.Values[finding.Abandoned] == true
	})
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

// steadyMetric is a latency or a size of the steady phase.
type steadyMetric struct {
	name, family, statistic string
	field                   metric.Field // the first of its family
	entry                   string       // its name in the CI files, if they track it
	// censored and driverLimited are the bounds that apply to all of its samples.
	censored, driverLimited bool
}

// withBounds sets the bounds of a metric whose operations were offered at up to perS.
func (p steadyPhase) withBounds(m steadyMetric, perS float64) steadyMetric {
	m.censored = p.has(finding.NotAcknowledged, func(f result.Finding) bool {
		return f.Values[finding.At] == nil && f.Values[finding.AfterFault] == nil && p.censors(f, m.name)
	})
	m.driverLimited = p.driverLimits(perS)
	return m
}

func steadyMetricNamed(name string) steadyMetric {
	family, statistic, _ := strings.Cut(name, ".")
	fields := metric.Steady.Family(family)
	m := steadyMetric{name: name, family: family, statistic: statistic, field: fields[0]}
	if i := slices.IndexFunc(fields, func(f metric.Field) bool { return f.Name == name }); i >= 0 {
		m.entry = fields[i].CI
	}
	return m
}

// read returns the metric in a result.Steady or a result.SteadyRun, and the size of its distribution if it has one.
func (m steadyMetric) read(record any) (r result.Reading, n int) {
	if q, ok := m.field.Pointer(record).(*result.Quantiles); ok {
		return readOptional(statisticOf(q, m.statistic), m.field.Unit), q.N
	}
	return read(m.field, record), 0
}

// includesSendLag reports whether the metric is measured from the intended start of an operation.
func (m steadyMetric) includesSendLag() bool {
	return m.field.Unit.IsTime() && m.family != "service" && m.family != "commit"
}

// metric lists a latency or a size, for each run and for all of them together.
func (p steadyPhase) metric(m steadyMetric) {
	name := m.name
	samples := make([]result.Sample, len(p.runs))
	operations := 0
	for i := range p.runs {
		run := &p.runs[i]
		whole, n := m.read(run)
		samples[i] = ofRun(i+1, p.ofRun(m, whole, run), run.Disturbed)
		if stored := &p.storedRuns[i]; stored.Whole != nil || len(p.runs) == 1 {
			quiet, _ := m.read(stored)
			samples[i].Undisturbed = p.ofRun(m, quiet, run)
		}
		samples[i].WithoutCPUWait = m.withoutCPUWait(run, run.WithoutCPUWait)

		if m.statistic == "" {
			n = run.ResponseUs.N
		}
		operations += n
	}

	whole, n := m.read(p.whole.Steady)
	quiet, _ := m.read(p.quiet.Steady)
	operations = cmp.Or(n, operations) // an earlier release stored only the runs over all of the time
	if operations == 0 && m.field.PartOf != "" {
		return // the load does not have both kinds of operations
	}

	s := p.series(name, "")
	s.Samples = samples
	if len(p.overloads) == 0 || !m.field.Unit.IsTime() { // overload counts failed operations at their timeout
		s.Summary.Whole = p.bounded(m, whole, p.arm.Steady.Inflated)
		s.Summary.Undisturbed = p.bounded(m, quiet, p.arm.Steady.Inflated)
		s.Summary.WithoutCPUWait = m.withoutCPUWait(p.whole.Steady, p.whole.Steady.WithoutCPUWait)
		if quiet.Known() && !whole.Known() { // an earlier release stored it only without the disturbed time
			s.Summary.Whole = rangeOf(samples)
		}
	}
	s.Alias = p.aliasOf(m)
	s.Thresholds = result.AnyThreshold
	s.Disturbed = p.quiet.Steady.Disturbed
	s.ToleratesLag = p.toleratesLag()

	inOlderResults := name != metric.ResponseP90 && name != metric.ResponseP95 && name != metric.SlowestOf100
	s.Compared = metric.Named(name).Name == name && m.family != "service" && (inOlderResults || !p.older())
	if metric.Named(name).Tail {
		p.addStalls(s)
	}
	if m.entry != "" {
		s.Entry = result.Entry{Name: m.entry, Unit: m.field.Unit, N: int64(operations)}
	}
}

// rangeOf returns the range of the runs, in which a statistic of their pooled operations lies.
func rangeOf(runs []result.Sample) result.Reading {
	r := result.Reading{Low: runs[0].Whole.Low, High: runs[0].Whole.High}
	for _, run := range runs {
		r.Low = min(r.Low, run.Whole.Low)
		r.High = max(r.High, run.Whole.High)
	}
	return r
}

// older reports whether the arm comes from a release that did not count stalls. Its ratios stay as they were published.
func (p steadyPhase) older() bool { return p.arm.Steady.StallUs == 0 }

func (p steadyPhase) toleratesLag() bool {
	_, paired := Stopping(p.r, p.arm)
	return p.r.Summary.Sequential != nil || (paired && !p.older())
}

// ofRun applies the bounds of a run to one of its numbers. A run with unacknowledged operations records them at their
// timeout, and has the time that they really waited only for the p50 and the p99 of all operations.
func (p steadyPhase) ofRun(m steadyMetric, r result.Reading, run *result.SteadyRun) result.Reading {
	at := slices.IndexFunc(p.overloads, func(f result.Finding) bool {
		return f.Run == max(1, run.Run) && f.Values[finding.WaitedP50] != nil
	})

	switch {
	case at < 0 || m.statistic == "" || !m.includesSendLag():
	case m.name == metric.ResponseP50 || m.name == metric.ResponseP99:
		key := finding.WaitedP50
		if m.name == metric.ResponseP99 {
			key = finding.WaitedP99
		}
		if waited, _ := p.overloads[at].Values[key].(float64); waited > 0 && r.Known() {
			r = result.Exactly(min(r.Value, waited))
		}
	default:
		r = result.Unknown()
	}
	return p.bounded(m, r, run.Inflated)
}

// bounded applies the bounds of the steady phase to a number. inflated is as in result.Steady.
func (p steadyPhase) bounded(m steadyMetric, r result.Reading, inflated string) result.Reading {
	if !r.Known() || !m.field.Unit.IsTime() {
		return r
	}
	if len(p.overloads) > 0 { // the commit latency too: it omits the writes that never committed
		return r.AtLeast(result.ByOverload)
	}

	all := p.arm.Steady
	statistic := cmp.Or(m.statistic, "p99") // any other measure of the tail
	saturated := all.LoadLimited && (m.family == "service" || inflated == "p50")
	switch {
	case m.family == "commit": // it is measured at the leader
	case saturated || m.driverLimited:
		r = r.AtMost(result.ByClient)
	case !m.includesSendLag():
	case finding.Inflates(inflated, statistic):
		r = r.AtMost(result.BySendLag)
	case statistic == "p999" || statistic == "max": // inflated ends at the p99
		if lag := orZero(statisticOf(&all.SendLagUs, statistic)); finding.Material(lag, r.Value) {
			r = r.DownTo(r.Value-lag, result.BySendLag)
		}
	}

	if m.censored {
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
				m := p.withBounds(steadyMetricNamed(f.Name), step.RatePerS)
				r := result.Unknown() // the step records unacknowledged operations at their timeout
				if step.NotOK == 0 {
					r = p.bounded(m, read(f, step), run.Inflated)
				}
				x := ofRun(i+1, r, run.Disturbed)
				x.WithoutCPUWait = m.withoutCPUWait(step, step.WithoutCPUWait)

				s := p.series(f.Name, AtRate(step.RatePerS))
				s.Samples = append(s.Samples, x)
				s.Compared = true
				s.Disturbed = p.quiet.Steady.Disturbed
				s.ToleratesLag = p.toleratesLag()
				s.Entry.Name = fmt.Sprintf("steps of %g op/s / %s", step.RatePerS, f.CI)
				s.Entry.Unit = f.Unit
				s.Entry.N += int64(step.ResponseUs.N)
			}
		}
	}
}

// aliasOf returns the second name of a response time in a load that has only writes or only reads, or "".
func (p steadyPhase) aliasOf(m steadyMetric) string {
	switch {
	case m.family != "response" || p.arm.Steady.ReadResponseUs.N > 0:
		return ""
	case OnlyWrites(p.arm):
		return "write_" + m.name
	case loadSetting(p.arm, "read_share") == "1":
		return "read_" + m.name
	default:
		return ""
	}
}
