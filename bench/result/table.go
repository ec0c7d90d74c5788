package result

import (
	"math"
	"slices"

	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
)

// TableSchema is the schema version of a [Table] as JSON.
const TableSchema = "raftmark.table/1"

// Table holds the numbers of a result that pages, the terminal, comparisons, sites and CI files show. They only format
// it. Package analysis computes it.
type Table struct {
	Schema string `json:"schema"`
	Status Status `json:"status"`
	// Gate is absent if the scenario has no thresholds.
	Gate *Gate      `json:"gate,omitempty"`
	Arms []TableArm `json:"arms"`
	// Ratios compares quotable arms that differ in one axis, or that are alternatives under the same load and network.
	Ratios []Ratio `json:"ratios"`

	// Unverified is set if the safety checks did not cover all that was asked. No gate then passes.
	Unverified bool `json:"-"`
}

// TableArm holds the values of one arm. They may be quoted only if its status is.
type TableArm struct {
	Name   string  `json:"name"`
	Status Status  `json:"status"`
	Values []Value `json:"values"`
	// Details has the error rates, and the other numbers that the CI files track. Only the error rates have ratios.
	Details []Value `json:"details,omitempty"`

	// Series has the samples of all of those numbers, and of the statistics that only a threshold can name.
	Series []*Series `json:"-"`
}

// Limit says on which side of a value the truth lies.
type Limit string

// The kinds of values.
const (
	Exact   Limit = ""
	AtLeast Limit = "lower" // a lower bound, such as a latency under overload
	AtMost  Limit = "upper" // an upper bound, such as an outage under a sparse load
)

// Over returns the bound of a quotient, given those of its numerator and its denominator. ok is false if the true
// quotient can lie on either side.
func (l Limit) Over(denominator Limit) (bound Limit, ok bool) {
	switch denominator {
	case Exact:
		return l, true
	case AtLeast:
		return AtMost, l != AtLeast
	default:
		return AtLeast, l != AtMost
	}
}

// Value is the one number that represents a metric of an arm: the geometric mean of its runs or trials, over all of the
// measured time. If the arm left a comparison early, the mean is adjusted for the host's speed in the rounds that it
// missed.
type Value struct {
	Metric string `json:"metric"`       // see Effect
	At     string `json:"at,omitempty"` // the fault kind or load level, without the settings that are axes
	// Value is in Unit. Every time is in microseconds.
	Value float64     `json:"value"`
	Unit  metric.Unit `json:"unit"`
	Bound Limit       `json:"bound,omitempty"`
	// Cause is the reason for Bound.
	Cause BoundCause `json:"cause,omitempty"`
	// UpTo is set for a knee on a flat part of the curve. The result is then the range from Value to UpTo.
	UpTo float64 `json:"up_to,omitempty"`
	// Disturbed is set if a busy host is the reason for Bound.
	Disturbed bool `json:"disturbed,omitempty"`
	// Runs has the numbers of the runs or trials on which the value rests, and PerRun has their values.
	Runs   []int     `json:"runs"`
	PerRun []float64 `json:"per_run,omitempty"`
	// Pooled is set if not every run has a value of its own. Value is then the statistic of the arm's summary, such as a
	// percentile of the operations of all runs together, and has no ratio.
	Pooled bool `json:"pooled,omitempty"`
	// Adjusted is set if Value differs from the geometric mean of PerRun, because the arm missed rounds.
	Adjusted bool `json:"adjusted,omitempty"`
	// Undisturbed is the value without the time in which the host was busy. It is absent if that is the same.
	Undisturbed float64 `json:"undisturbed,omitempty"`
	// RoundTripsUs is what the emulated round trips alone would give for a write latency; see [WritePath]. It is the
	// lower end of a range if RoundTripsUpToUs is set.
	RoundTripsUs     float64 `json:"round_trips_us,omitempty"`
	RoundTripsUpToUs float64 `json:"round_trips_up_to_us,omitempty"`
	// Errors has the counts of an error rate.
	Errors ErrorCounts `json:"counts,omitzero"`

	// Series has the samples of the value.
	Series *Series `json:"-"`
	// Sample is PerRun with what a comparison must know about it.
	Sample stats.Group `json:"-"`
	// Point is At with the settings that are axes.
	Point string `json:"-"`
	// Entry is zero unless the CI files track the value.
	Entry Entry `json:"-"`
}

// Entry says how the CI files track a value.
type Entry struct {
	Name string      // follows the name of the arm
	Unit metric.Unit // the unit in the file
	N    int64       // the number of operations, trials or runs
}

// Definition returns the metric's row in the table of metrics.
func (v Value) Definition() metric.Metric { return metric.Named(v.Metric) }

// UndisturbedDiffers reports whether the undisturbed time gives a value outside of the margin of equivalence.
func (v Value) UndisturbedDiffers() bool {
	return v.Undisturbed > 0 && math.Abs(math.Log(v.Undisturbed/v.Value)) > math.Log1p(stats.DefaultMargin)
}

// Ratio is the value of arm To divided by that of arm From. The outcome rates To relative to From.
type Ratio struct {
	Metric string `json:"metric"`
	At     string `json:"at,omitempty"`
	From   string `json:"from"`
	To     string `json:"to"`
	Estimate
	// Imprecise is set if more rounds are needed to reach the precision of a budget, whatever the outcome.
	Imprecise bool `json:"imprecise,omitempty"`
	// Unranked says why the ratio compares the conditions of the arms, such as their election timeouts. The outcome is
	// then [NotRanked].
	Unranked string `json:"unranked,omitempty"`
	// CPUWait is set if that reason is the wait for a CPU, which concerns only this pair of arms.
	CPUWait bool `json:"-"`
}

// NotRanked is the outcome of a ratio that must not rank its arms.
const NotRanked = "not ranked"

// Arm returns the named arm, which has no values if the table lacks it.
func (t *Table) Arm(name string) TableArm {
	if i := slices.IndexFunc(t.Arms, func(a TableArm) bool { return a.Name == name }); i >= 0 {
		return t.Arms[i]
	}
	return TableArm{Name: name, Status: StatusInvalid}
}

// Value returns the arm's value of a metric.
func (a TableArm) Value(name, at string) (Value, bool) {
	for i := range a.Values {
		if v := &a.Values[i]; v.Metric == name && v.At == at {
			return *v, true
		}
	}
	return Value{}, false
}

// ValueOrDetail is like [TableArm.Value], but also looks among the details.
func (a TableArm) ValueOrDetail(name, at string) (Value, bool) {
	return TableArm{Values: slices.Concat(a.Values, a.Details)}.Value(name, at)
}

// Ratio returns a metric of arm to, divided by that of arm from, whichever of the two comes first in the table.
func (t *Table) Ratio(name, at, from, to string) (Ratio, bool) {
	for i := range t.Ratios {
		switch r := &t.Ratios[i]; {
		case r.Metric != name || r.At != at:
		case r.From == from && r.To == to:
			return *r, true
		case r.From == to && r.To == from:
			return r.Inverse(), true
		}
	}
	return Ratio{}, false
}

// Inverse returns the same comparison with the arms swapped.
func (r Ratio) Inverse() Ratio {
	reciprocal := func(v *float64) *float64 {
		if v == nil {
			return nil
		}
		return new(1 / *v)
	}

	r.From, r.To = r.To, r.From
	r.Ratio = 1 / r.Ratio
	r.Low, r.High = reciprocal(r.High), reciprocal(r.Low)
	switch stats.Outcome(r.Outcome) {
	case stats.Better:
		r.Outcome = string(stats.Worse)
	case stats.Worse:
		r.Outcome = string(stats.Better)
	default:
	}
	return r
}
