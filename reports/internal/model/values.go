package model

import (
	"cmp"
	"math"
	"slices"
	"strings"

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

// Rate returns the arm's offered rate: the configured rate if it is constant, and otherwise the measured mean, which
// only scales charts. Random arrivals make the two differ slightly, and a report should quote only one of them.
func (a *Arm) Rate() float64 {
	text, _ := Flatten(a.Config)["load.rate"].(string)
	perS, ok := quantity.PerSecond(text)
	scatter := 5 * math.Sqrt(perS/a.Steady.DurationS) // of Poisson arrivals, which is large in a short run
	if ok && math.Abs(perS-a.Steady.OfferedPerS) < max(perS/10, scatter) && len(a.SteadySteps) == 0 {
		return perS
	}
	return a.Steady.OfferedPerS
}

// Offered names the arm's offered rate. A load that changes has its configured rates instead of their mean, such as
// "300 and 1,500 ops/s".
func (a *Arm) Offered() string {
	var rates []float64
	for i := range a.SteadySteps {
		rates = append(rates, a.SteadySteps[i].RatePerS)
	}
	slices.Sort(rates)
	rates = slices.Compact(rates)

	join := " to "
	if len(rates) == 2 {
		join = " and "
	}
	if settings := a.Settings(); settings["load.schedule"] == "ramp" {
		from, _ := quantity.PerSecond(settings["load.rate"])
		to, _ := quantity.PerSecond(settings["load.ramp_to"])
		rates = []float64{from, to}
	}

	if len(rates) == 0 {
		return format.Offered(a.Rate())
	}
	return format.Span(format.Offered(rates[0]), join, format.Offered(rates[len(rates)-1]))
}

// RateChanges reports whether the arm's load has steps or a ramp.
func (a *Arm) RateChanges() bool {
	return len(a.SteadySteps) > 0 || a.Settings()["load.schedule"] == "ramp"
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
