package model

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/quantity"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/stat"
	"github.com/raftmark/raftmark/reports/table"
)

// Value is one arm's value of a metric.
type Value struct {
	Label string
	X     float64
	Text  string
}

// Values holds one Value per arm. Arms without a value are omitted.
type Values []Value

// Values collects and formats a value for each arm. It skips the arms for which the callback returns nil.
func (s *Study) Values(of func(*Arm) *float64, text func(float64) string) (all Values) {
	for _, a := range s.Arms {
		if x := of(a); x != nil {
			all = append(all, Value{format.Arm(a.Label), *x, text(*x)})
		}
	}
	return all
}

// Median returns the median of values, or nil if there are none.
func Median(values []float64) *float64 {
	if len(values) == 0 {
		return nil
	}
	return new(stat.Sorted(values).OrderStatistic(.5))
}

// Ends returns the minimum and the maximum. v must not be empty.
func (v Values) Ends() (least, most Value) {
	sorted := slices.SortedStableFunc(slices.Values(v), func(a, b Value) int { return cmp.Compare(a.X, b.X) })
	return sorted[0], sorted[len(sorted)-1]
}

// Range formats the range of the values, such as "181 to 186 ms". It returns "" if v is empty.
func (v Values) Range() string {
	if len(v) == 0 {
		return ""
	}
	least, most := v.Ends()
	return format.Span(least.Text, " to ", most.Text)
}

// Range is like [Values.Range], but if some arms have no value, it also names the arms that the range covers.
func (s *Study) Range(v Values) string {
	if len(v) == 0 || len(v) == len(s.Arms) {
		return v.Range()
	}
	var labels []string
	for _, value := range v {
		labels = append(labels, value.Label)
	}
	return v.Range() + " (" + format.Named(labels, "arm") + ")"
}

// Number returns a headline number that lists each arm's value, or only the range if there are many arms. If v is
// empty, the number's Value is empty.
func (s *Study) Number(name string, v Values) page.Number {
	const labelMax = 20 // a longer label would not fit on a phone screen
	join := " · "
	labelled := len(s.Arms) > 1
	if len(v) > format.ListMax {
		least, most := v.Ends()
		v = Values{least, most}
		join = " to "
		labelled = max(len(least.Label), len(most.Label)) <= labelMax
	}

	var parts []string
	for _, value := range v {
		part, label := "*"+value.Text+"*", strings.ReplaceAll(value.Label, "*", "∗") // "*" is reserved for emphasis
		if labelled && (join == " to " || strings.ContainsAny(label, " 0123456789")) {
			part += " (" + label + ")"
		} else if labelled {
			part += " " + label
		}
		parts = append(parts, part)
	}

	return page.Number{Name: name, Value: strings.Join(parts, join)}
}

// Table returns an empty table whose first column is the arm. The given columns follow it. texts is the number of
// leading text columns among them; the rest are numeric.
func (s *Study) Table(caption string, texts int, columns ...string) *table.Table {
	return format.Table(caption, texts+1, append([]string{s.Calls.Axis}, columns...)...)
}

// Row adds a row for the arm to a table from [Study.Table].
func (a *Arm) Row(t *table.Table, cells ...table.Cell) {
	t.Add(append([]table.Cell{table.Of(a.Label)}, cells...)...)
}

// Runs returns a steady-state response time quantile for each run. It returns nil if any run lacks that quantile.
func (a *Arm) Runs(of func(result.Quantiles) *float64) (values []float64) {
	runs := a.QuotableRuns()
	if len(runs) == 0 && a.Steady != nil { // a single run
		runs = []result.SteadyRun{{ResponseUs: a.Steady.ResponseUs}}
	}
	for _, run := range runs {
		v := of(run.ResponseUs)
		if v == nil {
			return nil
		}
		values = append(values, *v)
	}
	return values
}

// Response returns a steady-state quantile of all runs pooled, as thresholds and exports do, or nil if there is none.
func (a *Arm) Response(of func(result.Quantiles) *float64) *float64 {
	if a.Steady == nil {
		return nil
	}
	return of(a.Steady.ResponseUs)
}

// Spread is [format.Spread] for a steady-state quantile. It is "" for an overloaded arm, whose latencies are bounds.
func (a *Arm) Spread(of func(result.Quantiles) *float64) string {
	if a.Overloaded {
		return ""
	}
	return format.Spread(a.Runs(of))
}

// Latencies returns each arm's [Arm.Response]. It marks bounds. For a single arm, it adds [WithDisturbed]; a range of
// arms leaves that to the caution about the host.
func (s *Study) Latencies(of func(result.Quantiles) *float64) (all Values) {
	for _, a := range s.Arms {
		if us := a.Response(of); us != nil {
			all = append(all, Value{format.Arm(a.Label), *us, format.Time(*us)})
			if a.Overloaded {
				all[len(all)-1].Text = format.AtLeast(*us)
			} else if a.Inflated(of) {
				all[len(all)-1].Text = "≤\u00a0" + format.Time(*us)
			}
			if len(s.Arms) == 1 {
				all[0].Text += WithDisturbed(us, of(a.Whole().Steady.ResponseUs))
			}
		}
	}
	return all
}

// WithDisturbed returns the suffix that adds a latency over all of the time to that of the undisturbed time. It is ""
// unless they differ by more than 25%.
func WithDisturbed(undisturbedUs, wholeUs *float64) string {
	if undisturbedUs == nil || wholeUs == nil || !finding.Diverge(*wholeUs, *undisturbedUs) {
		return ""
	}
	return " (" + format.Time(*wholeUs) + " with disturbed time)"
}

// Inflated reports whether a busy host, send lag or a late network lab inflated the arm's steady-state p50 or p99,
// which makes it an upper bound.
func (a *Arm) Inflated(of func(result.Quantiles) *float64) bool {
	statistic := "p99"
	if of(result.Quantiles{P50: new(float64)}) != nil {
		statistic = "p50"
	}
	return a.Steady != nil && a.Steady.Bounded(statistic)
}

// Rate returns the arm's offered rate: the configured rate if it is constant, and otherwise the measured mean. Random
// arrivals make the two differ slightly, and a report should quote only one of them.
func (a *Arm) Rate() float64 {
	text, _ := Flatten(a.Config)["load.rate"].(string)
	perS, ok := quantity.PerSecond(text)
	if ok && math.Abs(perS-a.Steady.OfferedPerS) < perS/10 && len(a.SteadySteps) == 0 {
		return perS
	}
	return a.Steady.OfferedPerS
}

// Latency returns the table cell for a response time, formatted as a lower bound if the arm is overloaded.
func (a *Arm) Latency(us *float64) table.Cell {
	switch {
	case us == nil:
		return format.Missing()
	case a.Overloaded:
		return table.Of(format.AtLeast(*us))
	default:
		return format.TimeCell(*us)
	}
}
