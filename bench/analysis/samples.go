package analysis

import (
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/finding"
)

// Samples lists all that an arm measured. The table, the gates and the charts of their values know the shapes in which
// a result stores its runs only through this list, and take every bound from it.
func Samples(r *result.Result, arm *result.Arm) []*result.Series {
	l := lister{
		r:        r,
		arm:      arm,
		whole:    new(arm.Whole()),
		quiet:    new(arm.Undisturbed()),
		findings: r.Summary.FindingsOf(arm.Name),
		byKey:    map[Key]*result.Series{},
	}
	l.closed()
	l.saturation()
	l.steady()
	l.faults()
	l.exchange()
	l.peak()
	l.open()
	l.steps()
	l.errors()

	for _, s := range l.all {
		l.complete(s)
	}
	return append(l.all, regionalSamples(r, arm)...)
}

// lister collects the series of an arm in the order in which they are first named.
type lister struct {
	r *result.Result
	// arm is as stored. whole and quiet are that with and without the disturbed time.
	arm, whole, quiet *result.Arm
	findings          []result.Finding

	all   []*result.Series
	byKey map[Key]*result.Series
}

// series returns the series of a metric, and adds it if it is new.
func (l *lister) series(name, point string) *result.Series {
	key := Key{name, point}
	if l.byKey[key] == nil {
		s := &result.Series{Metric: name, Point: point, Summary: alone(result.Unknown())}
		if s.Unit = s.Definition().Unit; s.Unit.IsTime() {
			s.Unit = metric.Micros
		}
		l.byKey[key] = s
		l.all = append(l.all, s)
	}
	return l.byKey[key]
}

// complete adds what all series of an arm have in common.
func (l *lister) complete(s *result.Series) {
	s.Method.Stopping, s.Paired = Stopping(l.r, l.arm)
	s.Method.Final = l.r.Summary.Sequential != nil && slices.Contains(l.r.Summary.Sequential.Final, l.arm.Name)
	for _, f := range l.findings {
		if l.flatters(f, s) {
			s.Flattered = string(f.Code)
		}
	}

	// Waiting for a CPU widens a range. A busy host makes a number that depends on its speed worse, and leaves any
	// other alone.
	m := s.Definition()
	s.Disturbed = s.Disturbed && m.Timed()
	applyHost := func(x *result.Sample) {
		x.Whole = downToCPUWait(x.Whole, x.WithoutCPUWait)
		x.Undisturbed = downToCPUWait(x.Undisturbed, x.WithoutCPUWait)
		x.Disturbed = m.Timed() && (x.Disturbed || s.Disturbed)
		if x.Disturbed {
			x.Undisturbed = x.Whole.OrBetter(m, result.ByBusyHost)
		} else if !m.Timed() {
			x.Undisturbed = x.Whole
		}
	}
	for i := range s.Samples {
		applyHost(&s.Samples[i])
	}
	applyHost(&s.Summary)
}

// has reports whether the arm has a finding with the code, for which the condition holds.
func (l *lister) has(code string, holds func(result.Finding) bool) bool {
	return slices.ContainsFunc(l.findings, func(f result.Finding) bool { return string(f.Code) == code && holds(f) })
}

// driverLimits reports whether the client driver may be the bottleneck at a rate.
func (l *lister) driverLimits(perS float64) bool {
	return l.has(finding.DriverLimit, func(f result.Finding) bool {
		driverMax, _ := f.Values["limit"].(float64)
		return perS > finding.DriverShareMax*driverMax
	})
}

// alone returns a sample whose value does not differ in the undisturbed time.
func alone(r result.Reading) result.Sample { return result.Sample{Whole: r, Undisturbed: r} }

// ofRun returns the sample of a run that the host disturbed either wholly or not at all.
func ofRun(run int, r result.Reading, disturbed bool) result.Sample {
	return result.Sample{Run: run, Whole: r, Undisturbed: r, Disturbed: disturbed}
}

// read returns the value of a field in a record, in the unit of the table.
func read(f metric.Field, record any) result.Reading {
	v, ok := f.Value(record)
	if !ok || (v == 0 && !f.HigherIsBetter) { // 0 means that a time or a size was not measured
		return result.Unknown()
	}
	return result.Exactly(v * scaleOf(f.Unit))
}

// readOptional is like read for a stored statistic, which is nil if the sample is too small.
func readOptional(v *float64, unit metric.Unit) result.Reading {
	if v == nil {
		return result.Unknown()
	}
	return result.Exactly(*v * scaleOf(unit))
}

// scaleOf returns the factor that converts a stored number to the unit of the table.
func scaleOf(unit metric.Unit) float64 {
	if unit.IsTime() {
		return metric.Micros.InSecond() / unit.InSecond()
	}
	return 1
}

// statisticOf returns a statistic of a distribution, such as "p99", or nil if its sample is too small.
func statisticOf(q *result.Quantiles, name string) *float64 {
	return [...]*float64{q.Min, q.P50, q.P90, q.P95, q.P99, q.P999, q.Max}[slices.Index(metric.Statistics(), name)]
}

// between returns the range that the other statistics of a distribution give for one whose sample is too small.
func between(q *result.Quantiles, name string, unit metric.Unit) result.Reading {
	r := result.Unknown()
	above := false
	for _, other := range metric.Statistics() {
		above = above || other == name
		if v := readOptional(statisticOf(q, other), unit); v.Known() && above {
			r.High = min(r.High, v.Value)
		} else if v.Known() {
			r.Low = v.Value
		}
	}
	return r
}

func orZero(v *float64) float64 {
	if v == nil {
		return 0
	}
	return *v
}
