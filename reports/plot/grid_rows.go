package plot

import (
	"fmt"
	"html"
	"math"
	"strconv"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// GridRow is one metric in adjacent heat maps that share a colour scale.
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
func GridRows(o ConfigOptions, rows []GridRow) Figure {
	f := Figure{
		Name: o.Name, Title: o.Title,
		Alt:  fmt.Sprintf("Heat maps with %s as columns and %s as rows. ", o.Across.Words, o.Up.Words),
		rows: [][]string{{"quantity", "series", o.Across.Key, o.Up.Key, "value", "low", "high", "valid"}},
	}
	for _, r := range rows {
		for _, p := range r.Panels {
			f.Alt += fmt.Sprintf("%s, %s: ", r.Title, p.Label)
			var parts []string
			for _, c := range p.Cells {
				f.rows = append(f.rows, []string{r.Key, p.Label, amount(o.Across, c.Across), amount(o.Up, c.Up),
					numberOrNone(c.Value), numberOrNone(c.Low), numberOrNone(c.High), strconv.FormatBool(!c.Void)})
				parts = append(parts, c.Text)
			}
			f.Alt += strings.Join(parts, ", ") + ". "
		}
	}
	f.compose = func(s *sheet) {
		s.label(fmt.Sprintf("rows: %s; columns: %s", o.Up.Words, o.Across.Words))
		for _, r := range rows {
			s.gap(6)
			s.text("series", r.Title, textStyle(ink, textSize, true), 2)
			s.gridRow(o, r)
		}
	}
	return f
}

const gridRowHeight = vg.Length(26)

// gridRow adds heat maps side by side. They are stacked on a narrow page.
func (s *sheet) gridRow(o ConfigOptions, r GridRow) {
	least, most := math.Inf(1), 0.0
	for _, p := range r.Panels {
		for _, c := range p.Cells {
			least, most = min(least, c.shaded()), max(most, c.shaded())
		}
	}
	plots, labels := make([]*plot.Plot, len(r.Panels)), make([]string, len(r.Panels))
	for i, panel := range r.Panels {
		plots[i], labels[i] = gridPlot(o), panel.Label
		for _, c := range panel.Cells {
			fillCell(plots[i], c.Across, c.Up, purple.alpha(gridAlpha(c.shaded(), least, most)), c.Void)
			plots[i].Add(cellText(c.Across, c.Up, c.Text, nil, textSize, false))
		}
	}
	height := gridRowHeight*vg.Length(len(o.Up.Values)) + 22
	s.columns(labels, plots, max(2, len(plots)), height)
	s.rows[len(s.rows)-1].html = func() string { return s.beside(labels, plots, height) }
}

// shaded returns the value that decides the shade. A sample that is too small uses the middle of its range.
func (c GridCell) shaded() float64 {
	if math.IsNaN(c.Value) {
		return math.Sqrt(c.Low * c.High)
	}
	return c.Value
}

// amount returns an axis value without its unit, which is part of the CSV column name.
func amount(a ConfigAxis, i int) string {
	number, _, _ := strings.Cut(a.Values[i], " ")
	return number
}

// gridAlpha returns the opacity for a value, on a log scale or, if the minimum is zero, on a linear scale.
func gridAlpha(value, least, most float64) float64 {
	const palest, darkest = .08, .6 // the range in which text stays readable
	if least > 0 {
		return palest + (darkest-palest)*math.Log(value/least)/math.Log(max(most/least, configSpan))
	}
	return palest + (darkest-palest)*value/max(most, 1)
}

// beside returns the plots as HTML elements side by side. They are stacked on a narrow page.
func (s *sheet) beside(titles []string, plots []*plot.Plot, height vg.Length) string {
	var b strings.Builder
	b.WriteString("<div class=\"side\">\n")
	for i, p := range plots {
		own := func(c draw.Canvas) (left, right vg.Length) {
			data := p.DataCanvas(c)
			return data.Min.X, data.Max.X
		}
		fmt.Fprintf(&b, "<div>\n<p class=\"unit\">%s</p>\n%s</div>\n", html.EscapeString(titles[i]),
			elementOf(p, s.width/2, height, "", own))
	}
	b.WriteString("</div>\n")
	return b.String()
}
