package overview

import (
	"cmp"
	"slices"
	"strings"

	"gonum.org/v1/plot/vg/draw"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/drawing"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
)

// value returns an arm's value in the part's table, if it may be quoted.
func (p Part) value(a *model.Arm, key analysis.Key) (result.Value, bool) {
	arm := p.Results.Arm(a.Name)
	v, ok := arm.Value(key.Name, key.At)
	return v, ok && arm.Status.Quotable()
}

// has reports whether any arm has a value of a metric.
func (p Part) has(key analysis.Key) bool {
	return slices.ContainsFunc(p.Arms, func(a *model.Arm) bool { return p.text(a, key) != "" })
}

// text formats an arm's value, or returns "" if it has none.
func (p Part) text(a *model.Arm, key analysis.Key) string {
	if v, ok := p.value(a, key); ok {
		return format.Stated(v)
	}
	return ""
}

// number returns a key number with the value of each arm.
func (p Part) number(title string, key analysis.Key) page.Number {
	var values []string
	var legend format.Legend
	for _, a := range p.Arms {
		if v, ok := p.value(a, key); ok {
			values = append(values, "*"+format.Value(v)+"* "+strings.ReplaceAll(name(a), "*", "∗")+format.UndisturbedRemark(v))
			legend.Add(name(a), v)
		}
	}
	return page.Number{Name: p.sentence(title), Value: strings.Join(values, " · "), Legend: legend.String()}
}

// bars is a chart of one metric, with a bar for the value of each arm, and a dot for each run on which that rests.
type bars struct {
	id, title, axis string
	caption         string // follows the explanation of the bars
	key             analysis.Key
	// absent, if set, says why an arm has no bar, or returns "".
	absent func(*model.Arm) string
}

func (b bars) of(p Part) page.Block {
	const labelMax = 20 // a longer label does not fit next to its bar on a phone

	rows := drawing.Rows{X: drawing.Axis{Label: b.axis, Unit: drawing.Count, Pad: .25, Count: 4}, Lane: 18, Gap: 10}
	d := drawing.NewData("One bar per arm, and a dot per run. ", "panel", "arm", "run", "value")
	var panel drawing.RowPanel
	for i, a := range p.Arms {
		row := drawing.Row{Label: name(a)}
		lane := drawing.Lane{Tint: drawing.Muted}
		if b.absent != nil {
			lane.Text = b.absent(a)
		}

		if v, ok := p.value(a, b.key); ok && lane.Text == "" {
			if v.Unit == metric.Micros {
				rows.X.Unit = drawing.Microseconds
			}

			tint := drawing.ArmTint(i, row.Label)
			row.Value = format.Value(v)
			lane.AddRange(drawing.Style{Tint: tint, Box: true, Alpha: .4}, 0, v.Value)
			lane.Add(drawing.Style{Tint: tint, Glyph: draw.CircleGlyph{}, Radius: 2.5}, v.PerRun...)
			d.Row("", a.Name, "geometric mean", v.Value)
			for k, value := range v.PerRun {
				d.Row("", a.Name, v.Runs[k], value)
			}
		} else {
			lane.Text = cmp.Or(lane.Text, "not measured")
		}

		d.Sayf("%s: %s. ", row.Label, row.Value+lane.Text)
		row.Lanes = []drawing.Lane{lane}
		rows.Above = rows.Above || len(row.Label) > labelMax
		panel.Rows = append(panel.Rows, row)
	}

	rows.Panels = []drawing.RowPanel{panel}
	return page.Figure{
		Figure:  d.Figure(b.id, b.title, rows.Draw),
		Caption: sentences("A dot is one run or trial, and a bar is their geometric mean.", b.caption),
	}
}
