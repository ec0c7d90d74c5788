package drawing

import (
	"fmt"
	"html"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// inColumns lays out plots in a grid with the given number of columns. The grid scrolls on a narrow screen.
func (s *Sheet) inColumns(titles []string, plots []*plot.Plot, columns int, height vg.Length) {
	for from := 0; from < len(plots); from += columns {
		to := min(from+columns, len(plots))
		s.columns(titles[from:to], plots[from:to], columns, height)
		s.Gap(4)
	}
}

// columns adds a row of equally sized plots with titles. The row is divided into count columns.
func (s *Sheet) columns(titles []string, plots []*plot.Plot, count int, height vg.Length) {
	style := Text(Ink, TextSize, true)
	lineHeight := style.Font.Size * 1.35
	const between = vg.Length(10)
	labels, below := make([]string, len(plots)), vg.Length(0)
	for i, p := range plots {
		labels[i] = axisLabelOf(p)
		if labels[i] != "" {
			below = axisLine
		}
	}

	s.add(row{
		height: height + below + lineHeight,
		draw: func(c draw.Canvas) {
			foot := c.Min.Y + below
			c.Min.Y = foot
			width := (c.Max.X - c.Min.X - between*vg.Length(count-1)) / vg.Length(count)
			left, right, bottom := vg.Length(0), vg.Length(0), vg.Length(0) // the largest margins around the data areas
			for _, p := range plots {
				box := draw.Canvas{Canvas: c.Canvas, Max: vg.Point{X: width, Y: height}}
				data := p.DataCanvas(box)
				left = max(left, data.Min.X)
				right = max(right, width-data.Max.X)
				bottom = max(bottom, data.Min.Y)
			}

			for i, p := range plots {
				at := c.Min.X + vg.Length(i)*(width+between)
				box := draw.Canvas{
					Canvas: c.Canvas,
					Min:    vg.Point{X: at, Y: c.Min.Y},
					Max:    vg.Point{X: at + width, Y: c.Min.Y + height},
				}
				data := p.DataCanvas(box)
				box.Min.X += at + left - data.Min.X
				box.Max.X -= right - (at + width - data.Max.X)
				box.Min.Y += c.Min.Y + bottom - data.Min.Y
				drawPlot(p, box)
				c.FillText(style, vg.Point{X: at + left, Y: c.Max.Y}, titles[i])
				axisLabel(&c, labels[i], at+left, at+width-right, foot)
			}
		},
	})
}

// beside renders the plots as side-by-side HTML elements, which stack vertically on a narrow screen.
func (s *Sheet) beside(titles []string, plots []*plot.Plot, height vg.Length) string {
	var b strings.Builder
	b.WriteString("<div class=\"side\">\n")
	for i, p := range plots {
		own := func(c draw.Canvas) (left, right vg.Length) {
			data := p.DataCanvas(c)
			return data.Min.X, data.Max.X
		}
		fmt.Fprintf(&b, "<div>\n<p class=\"unit\">%s</p>\n%s</div>\n", html.EscapeString(titles[i]),
			elementOf(p, s.Width/2, height, "", own))
	}
	b.WriteString("</div>\n")
	return b.String()
}
