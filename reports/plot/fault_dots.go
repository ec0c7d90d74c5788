package plot

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/drawing"
	"github.com/raftmark/raftmark/reports/stat"
)

// FaultRow holds the outages of all trials of one fault kind, in milliseconds. Outages has one sample per arm, in
// legend order.
type FaultRow struct {
	Kind    string
	Outages []stat.Sample
	// Values has the outage of each arm in the result's table. The control has none.
	Values []result.Value
	// Control marks fault-free trials.
	Control bool
}

// words returns the row's label.
func (r FaultRow) words() string {
	if r.Control {
		return "no fault"
	}
	return strings.ReplaceAll(r.Kind, "-", " ")
}

// all returns the outages of all arms.
func (r FaultRow) all() stat.Sample { return stat.Sorted(slices.Concat(r.Outages...)) }

// FaultDots draws one row per fault kind, sorted by median outage, with a dot per trial and a tick at each arm's
// value. The parameter named least is the minimum election timeout in milliseconds, or 0 if it differs between arms.
func FaultDots(name string, arms []string, rows []FaultRow, least float64) Figure {
	rows = slices.DeleteFunc(slices.Clone(rows), func(r FaultRow) bool { return len(r.all()) == 0 })
	slices.SortStableFunc(rows, func(a, b FaultRow) int {
		return cmp.Compare(a.all().OrderStatistic(.5), b.all().OrderStatistic(.5))
	})
	d := drawing.NewData("One row of dots per fault type, shortest outage first. ", "fault", "arm", "outage_ms",
		"value_ms", "bound")
	dots := drawing.Rows{X: drawing.Axis{Unit: drawing.Milliseconds, Log: true}, Striped: true, Lane: 10, Gap: 10}
	for i, arm := range arms {
		dots.Key = append(dots.Key,
			drawing.Style{Label: arm, Tint: drawing.ArmTint(i, arm), Glyph: drawing.SeriesGlyph(i), Radius: 2.8, Alpha: .8})
	}

	var panel drawing.RowPanel
	for _, r := range rows {
		d.Alt += describeOutages(r.Kind, r.all())
		row := drawing.Row{
			Label: fmt.Sprintf("%s (%d)", r.words(), len(r.all())),
			Lanes: make([]drawing.Lane, len(r.Outages)),
		}
		for i, outages := range r.Outages {
			var v result.Value
			if i < len(r.Values) {
				v = r.Values[i]
			}
			for _, ms := range outages {
				d.Row(r.Kind, arms[i], ms, drawing.NumberOrNone(valueMs(v)), v.Bound)
			}
			style := dots.Key[i].With("")
			if r.Control {
				style.Tint = drawing.Rule
			}
			row.Lanes[i].Add(style, outages...)
			row.Lanes[i].Items = append(row.Lanes[i].Items, tick(valueMs(v), v.Bound))
		}

		panel.Rows = append(panel.Rows, row)
	}

	dots.Panels, dots.Key = []drawing.RowPanel{panel}, append(dots.Key, drawing.Median("geometric mean"))
	if least > 0 {
		timeout := drawing.Dashed(least, drawing.Muted, "")
		timeout.Label = "minimum election timeout, " + format.ShortDuration(1e3*least)
		dots.Refs = []drawing.Ref{timeout}
	}
	return d.Figure(name, "Outage by fault type (dot: trial; tick: geometric mean; log scale)", dots.Draw)
}
