package plot

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/drawing"
	"github.com/raftmark/raftmark/reports/stat"
)

// WaitRow holds the outage of each trial of an arm.
type WaitRow struct {
	Label string
	Waits []Wait
	Value result.Value // the arm's outage in the result's table; without one, the arm gets no tick
}

// Wait is the outage of one trial.
type Wait struct {
	Ms    float64
	Bound result.Limit
	Link
}

// Band is a labeled range of the axis, in milliseconds. It is omitted if High is 0.
type Band struct {
	Low, High float64
	Label     string
}

// WaitDots plots outages with one row per arm, a dot per trial and a tick at the arm's outage.
func WaitDots(name, title string, band Band, rows []WaitRow) Figure {
	d := drawing.NewData("One dot per trial, in milliseconds. ", "arm", "wait_ms", "value_ms", "bound")
	d.Linked = true
	var panel drawing.RowPanel
	var all []float64
	for i, r := range rows {
		var lane drawing.Lane
		var sample stat.Sample
		style := dot(drawing.ArmTint(i, r.Label), 5, .75)
		for _, w := range slices.SortedStableFunc(slices.Values(r.Waits), func(a, b Wait) int {
			return cmp.Compare(a.Ms, b.Ms)
		}) {
			d.Row(r.Label, w.Ms, drawing.NumberOrNone(valueMs(r.Value)), r.Value.Bound)
			sample = append(sample, w.Ms)
			lane.Items = append(lane.Items, drawing.Item{Style: style, From: w.Ms, To: w.Ms, Bound: w.Bound, Link: w.Link})
		}

		all = append(all, sample...)
		if len(sample) > 0 {
			d.Alt += describeOutages(r.Label, sample)
		}
		value := tick(valueMs(r.Value), r.Value.Bound)
		value.Caption = format.Value(r.Value)
		lane.Items = append(lane.Items, value)

		panel.Rows = append(panel.Rows, drawing.Row{Label: r.Label, Lanes: []drawing.Lane{lane}})
	}

	dots := drawing.Rows{
		X:      drawing.Axis{Unit: drawing.Milliseconds, Log: needsLog(all), Count: 6, Suffix: " ms"},
		Panels: []drawing.RowPanel{panel},
		Lane:   22,
		Gap:    32,
	}

	if band.High > 0 {
		dots.Refs = []drawing.Ref{drawing.Band(band.Low, band.High, band.Label)}
	}
	return d.Figure(name, title, dots.Draw)
}

// describeOutages returns the alt text for a non-empty sample.
func describeOutages(label string, ms stat.Sample) string {
	return fmt.Sprintf("%s: %s from %.0f to %.0f ms. ", label, format.Plural(len(ms), "trial"), ms[0], ms[len(ms)-1])
}

// linearSpread is the maximum ratio of the longest outage to the median for which a linear axis is used.
const linearSpread = 8

// needsLog reports whether one outage is so long that a linear axis would compress all others.
func needsLog(outages []float64) bool {
	sample := stat.Sorted(outages)
	most, ok := sample.Max()
	return ok && sample[0] > 0 && most > linearSpread*sample.OrderStatistic(.5)
}
