package result

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
)

// Reading is a measured number, and the range in which its true value lies.
type Reading struct {
	Value     float64 // 0 if there is none to quote
	Low, High float64
	Cause     BoundCause // why the range is wider than Value
}

// Exactly returns a reading without a bound.
func Exactly(x float64) Reading { return Reading{Value: x, Low: x, High: x} }

// Unknown returns the reading of a number that was not measured.
func Unknown() Reading { return Reading{High: math.Inf(1)} }

// Known reports whether there is a value to quote.
func (r Reading) Known() bool { return r.Value > 0 || r.High == 0 }

// AtLeast returns the reading as a lower bound. Nothing remains of one that was only an upper bound.
func (r Reading) AtLeast(cause BoundCause) Reading {
	if r.Known() {
		r.Value = r.Low
		r.High = math.Inf(1)
		r.Cause = cause
	}
	return r
}

// AtMost returns the reading as an upper bound.
func (r Reading) AtMost(cause BoundCause) Reading { return r.DownTo(0, cause) }

// DownTo returns the reading as an upper bound of a value that is no lower than low.
func (r Reading) DownTo(low float64, cause BoundCause) Reading {
	if low < r.Low {
		r.Low = max(0, low)
		r.Cause = r.Cause.or(cause)
	}
	return r
}

// OrBetter returns the reading as a bound of a metric whose true value can only be better.
func (r Reading) OrBetter(m metric.Metric, cause BoundCause) Reading {
	if m.HigherIsBetter {
		return r.AtLeast(cause)
	}
	return r.AtMost(cause)
}

// Waiting for a CPU is material for a latency if it can have added more than CPUWaitMinUs microseconds, and more than
// the fraction CPUWaitShareMin.
const (
	CPUWaitMinUs    = 1200
	CPUWaitShareMin = 0.03
)

// Bound says on which side of the value the truth lies. It ignores an immaterial wait for a CPU, which still counts in
// ratios and gates.
func (r Reading) Bound() Limit {
	switch {
	case !r.Known():
		return Exact
	case r.High > r.Value:
		return AtLeast
	case r.Cause == ByCPUWait && r.Value-r.Low <= max(CPUWaitMinUs, CPUWaitShareMin*r.Value):
		return Exact
	case r.Low < r.Value:
		return AtMost
	default:
		return Exact
	}
}

// Sample is one number of a [Series].
type Sample struct {
	Run         int     // the run or trial, from 1; 0 for a statistic of all of them
	Whole       Reading // over all of the measured time
	Undisturbed Reading // without the time in which the host was busy
	// Disturbed is set if too little of its time was undisturbed. Undisturbed is then the whole reading, as a bound.
	Disturbed bool
	// WithoutCPUWait is the minimum that a latency would have if no process had waited for a CPU, or 0 if that does not
	// apply. The readings include it. A ratio keeps it even if it tolerates the run's send lag.
	WithoutCPUWait float64
}

// Coverage says which thresholds apply to a series.
type Coverage int

// The kinds of coverage.
const (
	NoThreshold    Coverage = iota
	AnyThreshold            // every threshold on the metric, unless it names another point
	NamedThreshold          // only a threshold that names the point
)

// Series has all samples of one metric of an arm, at one load level or fault kind. Values, ratios, gates and the CI
// files are computed from it, and from nothing else that a result stores. Every time is in microseconds.
type Series struct {
	Metric string
	// Alias is a second name, such as write_response.p99 for the response.p99 of a load without reads.
	Alias string
	Point string // as in Value
	Unit  metric.Unit

	Samples []Sample // one per run or trial
	// Summary is the statistic that the arm stores for all of them: that of the pooled operations, or the median.
	Summary Sample
	// Disturbed is set if too little undisturbed time remains in the whole series.
	Disturbed bool
	// Flattered is the code of a warning by which the samples may be too good. They then pass no gate.
	Flattered string
	// Errors has the counts of an error rate.
	Errors ErrorCounts

	// Method has all that a comparison must know, except for the samples. Their rounds count only if Paired is set.
	Method stats.Group
	Paired bool
	// ToleratesLag is set if a ratio takes a minority of runs with send lag as they are, because omitting them would
	// select runs by their latency. The value is still a bound.
	ToleratesLag bool

	Compared bool // it has ratios, and regression limits apply to it
	// Supplement is set if its ratios widen the interval of no other metric, and have no effects.
	Supplement bool
	Thresholds Coverage
	Entry      Entry

	// Value is its entry in the table, and Quoted is that number as a sample. Value.Metric is empty if it has none.
	Value  Value
	Quoted Sample
}

// Definition returns the metric's row in the table of metrics, or that of its family if it has none.
func (s *Series) Definition() metric.Metric {
	if m := metric.Named(s.Metric); m.Name != "" {
		return m
	}
	family, _, _ := strings.Cut(s.Metric, ".")
	return metric.Named(family)
}

// Runs is a selection of the samples of a series, as a comparison takes them.
type Runs struct {
	stats.Group
	Numbers []int // of the runs or trials that have a value
	// Missing counts those without one. Omitting them may bias the others.
	Missing int
	// Disturbed is set if a busy host makes the values only bounds.
	Disturbed bool
	// Typical is their geometric mean, with the bounds of the samples.
	Typical Reading
}

// Complete reports whether every run has a value.
func (r Runs) Complete() bool { return len(r.Values) > 0 && r.Missing == 0 }

// Whole returns the runs over all of the measured time. A gate passes only on these.
func (s *Series) Whole() Runs { return s.runs(s.Samples, func(x Sample) Reading { return x.Whole }) }

// Undisturbed returns the runs without the time in which the host was busy. A gate fails only on these. If too little
// remains, it returns all of them, with Disturbed set.
func (s *Series) Undisturbed() Runs {
	kept := slices.DeleteFunc(slices.Clone(s.Samples), func(x Sample) bool { return x.Disturbed })
	if s.Disturbed || len(kept) == 0 {
		whole := s.Whole()
		whole.Disturbed = len(s.Samples) > 0
		return whole
	}

	runs := s.runs(kept, func(x Sample) Reading { return x.Undisturbed })
	if s.Definition().Timed() {
		runs.Stalls = 0 // they are counted over all of the time
	}
	return runs
}

// ErrorRateMin is the error rate that a comparison takes for any lower one, so that a few errors against none do not
// give an infinite ratio.
const ErrorRateMin = 1e-4

func (s *Series) runs(samples []Sample, of func(Sample) Reading) Runs {
	lagged := 0
	for _, x := range samples {
		if of(x).Cause == BySendLag {
			lagged++
		}
	}
	tolerated := s.ToleratesLag && 2*lagged <= len(samples)

	runs := Runs{Group: s.Method}
	readings := make([]Reading, 0, len(samples))
	for _, x := range samples {
		r := of(x)
		switch {
		case s.Unit == metric.Fraction:
			r = Exactly(max(r.Value, ErrorRateMin))
		case r.Cause == BySendLag && tolerated:
			r = Exactly(r.Value).DownTo(cmp.Or(x.WithoutCPUWait, r.Value), ByCPUWait)
		case r.Cause == BySendLag && s.Point == "": // the pooled operations give a closer bound
			r = Unknown()
		}

		if r.Value <= 0 {
			runs.Missing++
			continue
		}
		readings = append(readings, r)
		runs.Values = append(runs.Values, r.Value)
		runs.Numbers = append(runs.Numbers, x.Run)
	}

	if s.Paired {
		runs.Rounds = runs.Numbers
	}
	runs.Long = slices.DeleteFunc(slices.Clone(runs.Long), func(n int) bool { return !slices.Contains(runs.Numbers, n) })
	runs.summarize(readings)
	if tolerated && lagged > 0 && !runs.LowerBound {
		runs.Typical = runs.Typical.AtMost(BySendLag)
	}
	return runs
}

// summarize sets Typical and the bounds of the group.
func (r *Runs) summarize(readings []Reading) {
	if len(readings) == 0 {
		r.Typical = Unknown()
		return
	}

	// Equal values must give exactly that value, which may be the limit of a threshold.
	r.Typical = Exactly(min(max(r.Mean(), slices.Min(r.Values)), slices.Max(r.Values)))
	var logSlack, highest float64
	var slackCause BoundCause
	for _, x := range readings {
		highest = max(highest, x.High)
		if x.High > x.Value {
			r.LowerBound = true
			r.Typical.Cause = x.Cause
		}
		if x.Low < x.Value {
			logSlack += math.Log(x.Value/x.Low) / float64(len(readings))
			slackCause = x.Cause.or(slackCause)
		}
	}

	if logSlack > 0 {
		r.Slack = math.Exp(logSlack)
		r.Typical = r.Typical.DownTo(r.Typical.Value/r.Slack, slackCause)
	}
	if r.LowerBound {
		r.Typical.High = highest
	}
}
