package plot

import (
	"fmt"
	"math"
	"strings"

	"github.com/raftmark/raftmark/internal/view/chart"
)

// GridRow shows one metric as side-by-side heat maps that share a color scale.
type GridRow struct {
	Key    string // name in the CSV, including the unit
	Title  string
	Panels []GridPanel
}

// GridPanel is the heat map of one of the compared systems.
type GridPanel struct {
	Label string
	Cells []GridCell
}

// GridCell is the metric at the position (Across, Up).
type GridCell struct {
	Across, Up int
	Value      float64 // NaN if the sample was too small
	Low, High  float64 // the observed range or the confidence interval of Value
	Text       string  // cell text
	Void       bool    // the measurement is invalid
}

// GridRows draws several metrics over the same two settings. A darker cell has a larger value.
//
// Deprecated: No report uses it any more. [ConfigMap] and [DuelMap] draw metrics over two settings.
func GridRows(o ConfigOptions, rows []GridRow) Figure {
	d := chart.NewData(fmt.Sprintf("Heat maps with %s as columns and %s as rows. ", o.Across.Words, o.Up.Words),
		"quantity", "series", o.Across.Key, o.Up.Key, "value", "low", "high", "valid")
	grids := make([]chart.Grid, len(rows))
	for i, r := range rows {
		grids[i] = chart.Grid{Across: o.Across.Values, Up: o.Up.Values, Row: 26, Beside: true}
		for _, p := range r.Panels {
			panel := chart.GridPanel{Title: p.Label}
			var texts []string
			for _, c := range p.Cells {
				d.Row(r.Key, p.Label, amount(o.Across, c.Across), amount(o.Up, c.Up), chart.NumberOrNone(c.Value),
					chart.NumberOrNone(c.Low), chart.NumberOrNone(c.High), !c.Void)
				cell := chart.Cell{Across: c.Across, Up: c.Up, Value: c.shaded(), Text: c.Text, Void: c.Void}
				texts, panel.Cells = append(texts, c.Text), append(panel.Cells, cell)
			}
			d.Sayf("%s, %s: %s. ", r.Title, p.Label, strings.Join(texts, ", "))
			grids[i].Panels = append(grids[i].Panels, panel)
		}
	}

	return d.Figure(o.Name, o.Title, func(s *chart.Sheet) {
		s.Label(o.axes())
		for i, g := range grids {
			s.Gap(6)
			s.Heading(rows[i].Title, chart.Ink)
			g.Draw(s)
		}
	})
}

// shaded returns the value that determines the cell's shade. If the sample was too small for a Value, it returns the
// geometric mean of Low and High.
func (c GridCell) shaded() float64 {
	if math.IsNaN(c.Value) {
		return math.Sqrt(c.Low * c.High)
	}
	return c.Value
}

// amount returns an axis value without its unit, because the CSV column name already includes the unit.
func amount(a ConfigAxis, i int) string {
	number, _, _ := strings.Cut(a.Values[i], " ")
	return strings.TrimSuffix(number, "%")
}
