package analysis

import (
	"cmp"
	"slices"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/bench/result/outage"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/stats"
)

// OutageBounds returns the bounds of the metric "outage" or "read_outage" in one arm's trials of a fault kind. The
// sample is empty for other metrics, and for the control, which exists to measure the gaps of the load.
func OutageBounds(trials []result.Trial, kind, name string) (s outage.Sample) {
	for i := range trials {
		switch t := &trials[i]; {
		case t.Kind != kind || kind == faultkind.NoOp:
		case name == metric.Outage:
			s.Add(t.OutageMs, t.OutageIdleMs)
		case name == metric.ReadOutage && t.ReadOutageMs > 0:
			s.Add(t.ReadOutageMs, t.ReadOutageIdleMs)
		}
	}
	return s
}

// trialsOf returns the arm's trials of a fault kind.
func (l *lister) trialsOf(kind string) (trials []result.Trial) {
	for i := range l.r.Trials {
		if t := &l.r.Trials[i]; t.Arm == l.arm.Name && t.Kind == kind {
			trials = append(trials, *t)
		}
	}
	return trials
}

// faults lists the trials of each kind of fault, and the statistics over them.
func (l *lister) faults() {
	for i := range l.arm.Faults {
		fault := &l.arm.Faults[i]
		trials := l.trialsOf(fault.Kind)
		for _, f := range metric.Fault.Fields() {
			l.addTrials(fault, &l.quiet.Faults[i], f, trials)
		}
		if faultkind.TraitsOf(fault.Kind).Region && fault.Under != nil && fault.NoFailover == nil {
			l.addRegionLoss(fault)
		}
	}
}

// addTrials lists one metric of a fault kind: its trials under the plain name, and then each statistic over them.
func (l *lister) addTrials(fault, quiet *result.FaultSummary, f metric.Field, trials []result.Trial) {
	n := f.Pointer(fault).(*result.Quantiles).N
	coverage := result.AnyThreshold
	expected := faultkind.ElectionFollows(fault.Kind) && (!f.Optional || fault.NoFailover != nil)
	if n == 0 && !expected && f.Name != metric.Outage {
		coverage = result.NoThreshold
	} else if fault.Kind == faultkind.NoOp {
		coverage = result.NamedThreshold
	}

	typical := l.series(f.Name, fault.Kind)
	typical.Thresholds = coverage
	typical.Disturbed = quiet.Disturbed
	typical.Summary = l.statisticOfTrials(fault, quiet, f, "p50")
	if fault.Kind != faultkind.NoOp {
		typical.Compared = true
		typical.Samples = l.readTrials(fault, f, trials)
	}
	if typical.Whole().Complete() { // the median has its own entry
		typical.Entry = result.Entry{Name: fault.Kind + " / " + f.CI, Unit: f.Unit, N: int64(n)}
	}

	for _, statistic := range metric.Statistics() {
		s := l.series(f.Name+"."+statistic, fault.Kind)
		s.Disturbed = quiet.Disturbed
		s.Summary = l.statisticOfTrials(fault, quiet, f, statistic)
		if statistic != "p50" { // a threshold on that applies to the typical trial
			s.Thresholds = coverage
		}
		if statistic == "p50" || statistic == "p95" {
			s.Entry = result.Entry{Name: fault.Kind + " / " + f.CI + " " + statistic, Unit: f.Unit, N: int64(n)}
		}
	}
}

func (l *lister) readTrials(fault *result.FaultSummary, f metric.Field, trials []result.Trial) (all []result.Sample) {
	coarse := OutageBounds(trials, fault.Kind, f.Name).Coarse(.5)
	for i := range trials {
		t := &trials[i]
		r := read(f, t)
		switch {
		case f.Optional && !r.Known():
			continue
		case t.NoFailoverMs > 0 && f.Name == metric.Outage:
			r = result.Exactly(t.NoFailoverMs * scaleOf(f.Unit)).AtLeast(result.ByNoFailover)
		case t.NoFailoverMs > 0: // the stored value includes the time that the benchmark waited
			r = result.Unknown()
		case coarse && f.Name == metric.Outage:
			r = r.DownTo(r.Value-t.OutageIdleMs*scaleOf(f.Unit), result.BySparseLoad)
		case coarse:
			r = r.DownTo(r.Value-t.ReadOutageIdleMs*scaleOf(f.Unit), result.BySparseLoad)
		}
		number := max(t.Trial, i+1) // paired trials have the same
		all = append(all, ofRun(number, l.boundedByFault(fault, f, r), t.DisturbedMs > 0 && fault.Undisturbed != nil))
	}
	return all
}

// boundedByFault applies the bounds that concern all trials of a kind.
func (l *lister) boundedByFault(fault *result.FaultSummary, f metric.Field, r result.Reading) result.Reading {
	ofKind := func(about result.Finding) bool { return about.Values[finding.Fault] == fault.Kind }
	isOutage := f.Name == metric.Outage || f.Name == metric.ReadOutage
	switch {
	case f.Name == metric.Outage && fault.OutageLowerBound:
		return r.AtLeast(result.ByOldOutage)
	case isOutage && slices.ContainsFunc(l.trialsOf(fault.Kind), result.Trial.OutageMayBeStall):
		return r.AtMost(result.ByOldStall)
	case f.Name == metric.LatencyDebt && l.has(finding.NotRecovered, ofKind):
		return r.AtLeast(result.ByNoRecovery)
	case isOutage && finding.Material(l.outageLagUs(), 1000*orZero(cmp.Or(fault.OutageMs.P50, fault.OutageMs.Min))):
		return r.DownTo(r.Value-l.outageLagUs(), result.BySendLag)
	default:
		return r
	}
}

// outageLagUs returns the highest p99 send lag that may have lengthened the arm's outages, or 0.
func (l *lister) outageLagUs() (highest float64) {
	for _, f := range l.findings {
		if lag, _ := f.Values["lag_us"].(float64); f.Values[finding.BoundsOutage] == true {
			highest = max(highest, lag)
		}
	}
	return highest
}

// statisticOfTrials returns a statistic of one metric over the trials of a fault kind.
func (l *lister) statisticOfTrials(fault, quiet *result.FaultSummary, f metric.Field, statistic string) result.Sample {
	// The result has no statistics if a trial had no failover. Its length is a lower bound of the maximum, and of every
	// statistic if no trial had a failover.
	if none := fault.NoFailover; none != nil {
		r := result.Unknown()
		r.Cause = result.ByNoFailover
		lasted := f.Name == metric.Outage || f.Name == metric.Leaderless
		if lasted && (statistic == "max" || none.Trials == fault.Trials) {
			r.Low = none.WithinMs * scaleOf(f.Unit)
		}
		return alone(r)
	}

	readFrom := func(s *result.FaultSummary) result.Reading {
		value := statisticOf(f.Pointer(s).(*result.Quantiles), statistic)
		r := readOptional(value, f.Unit)
		if low := statisticOf(new(s.LowerBounds(f.Name)), statistic); outage.CoarseStatistic(low, value) {
			r = r.DownTo(*low*scaleOf(f.Unit), result.BySparseLoad)
		}
		return l.boundedByFault(fault, f, r)
	}

	x := result.Sample{Whole: readFrom(fault), Undisturbed: readFrom(quiet)}
	if x.Whole.Known() && !x.Undisturbed.Known() {
		x.Undisturbed = between(f.Pointer(quiet).(*result.Quantiles), statistic, f.Unit)
	}
	return x
}

// addRegionLoss lists the response times while a region was lost. They pool the operations of all trials.
func (l *lister) addRegionLoss(fault *result.FaultSummary) {
	for _, f := range slices.Concat(metric.Steady.Family("response"), metric.Steady.Family("write_response")) {
		m := steadyMetricNamed(f.Name)
		r, n := m.read(fault.Under)
		if l.driverLimits(fault.Under.OfferedPerS) {
			r = r.AtMost(result.ByClient)
		}
		s := l.series(f.Name, fault.Kind)
		s.Summary = alone(r)
		s.Summary.WithoutCPUWait = m.withoutCPUWait(fault.Under, fault.Under.WithoutCPUWait)
		s.Disturbed = fault.Disturbed
		s.Entry = result.Entry{Name: fault.Kind + " / " + f.CI, Unit: f.Unit, N: int64(n)}
	}
}

// stepDuration names the time that a step of an operational scenario took.
const stepDuration = "duration"

// steps lists the duration and the metrics of each step of an operational scenario.
func (l *lister) steps() {
	for _, step := range result.StepsOf(l.arm) {
		var outages outage.Sample
		for _, run := range step.Runs {
			outages.Add(run.OutageMs, run.OutageIdleMs)
		}

		add := func(name, entry string, unit metric.Unit, of func(*result.Step) (float64, bool)) {
			s := l.series(name, "step="+step.Name)
			s.Unit = metric.Micros
			var us []float64
			for _, run := range step.Runs {
				v, ok := of(run)
				if !ok {
					continue
				}
				r := result.Exactly(v * scaleOf(unit))
				if name == metric.Outage && outages.Coarse(.5) {
					r = r.DownTo(r.Value-run.OutageIdleMs*scaleOf(unit), result.BySparseLoad)
				}
				us = append(us, r.Value)
				s.Samples = append(s.Samples, ofRun(len(us), r, false))
			}

			if len(us) > 0 {
				s.Summary = alone(result.Exactly(stats.Median(slices.Sorted(slices.Values(us)))))
				s.Entry = result.Entry{Name: "step " + step.Name + " / " + entry, Unit: unit, N: int64(len(us))}
			}
		}

		add(stepDuration, stepDuration, metric.Micros, func(s *result.Step) (float64, bool) { return s.TookUs(), true })
		for _, f := range metric.Step.Fields() {
			add(f.Name, f.CI, f.Unit, func(s *result.Step) (float64, bool) { return f.Value(s) })
		}
	}
}
