package plot

import (
	"fmt"
	"math"

	"github.com/raftmark/raftmark/reports/internal/chart"
)

// ConfigOptions names the two settings on the axes of a [ConfigMap].
type ConfigOptions struct {
	Name, Title string
	Across, Up  ConfigAxis
}

// ConfigAxis is a setting and its values, in the order in which they are drawn.
type ConfigAxis struct {
	Key    string // column name in the CSV
	Words  string // label in the chart
	Values []string
}

// ConfigPanel holds one metric for all combinations of the two settings. A combination without a cell was not measured
// and is left blank.
type ConfigPanel struct {
	Title string
	Unit  Unit
	Cells []ConfigCell
}

// ConfigCell is the metric at the zero-based position (Across, Up), with the minimum and maximum over its runs.
type ConfigCell struct {
	Across, Up       int
	Value, Low, High float64
}

// ConfigMap draws a heat map of each metric over two settings, with the value printed in each cell.
func ConfigMap(o ConfigOptions, panels []ConfigPanel) Figure {
	d := chart.NewData(fmt.Sprintf("Heat map with %s as columns and %s as rows. ", o.Across.Words, o.Up.Words),
		"panel", o.Across.Key, o.Up.Key, "value", "low", "high")
	grids := make([]chart.Grid, len(panels))
	for i, p := range panels {
		var cells []chart.Cell
		for _, c := range p.Cells {
			d.Row(p.Title, o.Across.Values[c.Across], o.Up.Values[c.Up], c.Value, c.Low, c.High)
			cell := chart.Cell{Across: c.Across, Up: c.Up, Value: c.Value, Text: chart.Format(p.Unit, c.Value), Bold: true}
			if c.Low < c.High {
				cell.Detail = chart.Format(p.Unit, c.Low) + "–" + chart.Format(p.Unit, c.High)
			}
			cells = append(cells, cell)
		}

		least, most := extremes(p.Cells)
		d.Sayf("%s: from %s at %s to %s at %s. ", p.Title, chart.Format(p.Unit, least.Value), o.pair(least),
			chart.Format(p.Unit, most.Value), o.pair(most))
		grids[i] = chart.Grid{
			Across:   o.Across.Values,
			Up:       o.Up.Values,
			Label:    o.Across.Words,
			Panels:   []chart.GridPanel{{Cells: cells}},
			Row:      48,
			TextSize: chart.TextSize + 1,
		}
	}

	return d.Figure(o.Name, o.Title, func(s *chart.Sheet) {
		s.Label(o.axes())
		for i, g := range grids {
			s.Heading(panels[i].Title, chart.Ink)
			g.Draw(s)
		}
	})
}

func (o ConfigOptions) axes() string {
	return fmt.Sprintf("rows: %s; columns: %s", o.Up.Words, o.Across.Words)
}

// pair describes the two setting values of a cell.
func (o ConfigOptions) pair(c ConfigCell) string {
	return fmt.Sprintf("%s %s, %s %s", o.Across.Words, o.Across.Values[c.Across], o.Up.Words, o.Up.Values[c.Up])
}

// extremes returns the cells with the minimum and the maximum.
func extremes(cells []ConfigCell) (least, most ConfigCell) {
	least.Value, most.Value = math.Inf(1), math.Inf(-1)
	for _, c := range cells {
		if c.Value < least.Value {
			least = c
		}
		if c.Value > most.Value {
			most = c
		}
	}
	return least, most
}
