package plot

import (
	"fmt"
	"strings"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/raftmark/raftmark/reports/internal/drawing"
)

// PathGroup holds the critical paths of one system.
type PathGroup struct {
	Label   string
	Warning string // optional
	Rows    []PathRow
}

// PathRow is the critical path of one operation.
type PathRow struct {
	Label   string
	Instead string // text shown instead of the path if the system does not serve the operation
	Waits   []PathWait
}

// PathWait is the measured number of sequential fsyncs or round trips, with its confidence interval.
type PathWait struct {
	Disk             bool // true for fsyncs, false for round trips
	Count, Low, High float64
	// Boxes is Count rounded to an integer. Whole reports whether the measurement is consistent with that integer. If
	// Whole is false, the chart shows the confidence interval instead.
	Boxes int
	Whole bool
}

const (
	pathHeight   = vg.Length(27)
	pathLeft     = vg.Length(122) // width of the label column
	pathNumbers  = vg.Length(170) // width of the number column
	pathBoxWidth = vg.Length(74)
	pathGap      = vg.Length(10)
	// pathBoxesMax is the maximum number of boxes per kind of wait. A larger count is drawn as a single labeled box.
	pathBoxesMax = 2
)

// CriticalPaths draws each operation as a line from request to reply, with a box for each fsync or round trip.
func CriticalPaths(groups []PathGroup) Figure {
	d := drawing.NewData("One line per operation, with a box for each wait in series.",
		"system", "operation", "wait", "count", "low", "high")
	for _, g := range groups {
		for _, r := range g.Rows {
			d.Sayf(" %s, %s: %s%s.", g.Label, r.Label, r.Instead, r.numbers())
			for _, w := range r.Waits {
				d.Row(g.Label, r.Label, w.noun(), w.Count, w.Low, w.High)
			}
		}
	}

	const title = "Critical path: fsyncs and round trips between nodes that a request waits for (order not measured)"
	return d.Figure("critical-path", title, func(s *drawing.Sheet) {
		for _, g := range groups {
			s.Gap(8)
			s.Text("series", g.Label, drawing.Text(drawing.Ink, drawing.TextSize, true), 0)
			s.Text("unit", g.Warning, drawing.Text(drawing.Danger, drawing.TextSize, false), 0)
			for _, r := range g.Rows {
				s.Custom(pathHeight, r.draw)
			}
		}
	})
}

func (w PathWait) noun() string {
	if w.Disk {
		return "fsync"
	}
	return "round trip"
}

func (r PathRow) numbers() string {
	var parts []string
	for _, w := range r.Waits {
		parts = append(parts, fmt.Sprintf("%.2f %ss", w.Count, w.noun()))
	}
	return strings.Join(parts, ", ")
}

// boxes returns the text of each box.
func (w PathWait) boxes() (texts []string) {
	switch {
	case !w.Whole:
		return []string{fmt.Sprintf("%.1f to %.1f %ss", max(0, w.Low), max(0, w.High), w.noun())}
	case w.Boxes > pathBoxesMax:
		return []string{fmt.Sprintf("%d × %s", w.Boxes, w.noun())}
	}
	for range w.Boxes {
		texts = append(texts, w.noun())
	}
	return texts
}

func (r PathRow) draw(c draw.Canvas) {
	y := c.Min.Y + pathHeight/2
	write := func(x vg.Length, t drawing.Tint, align draw.XAlignment, words string) vg.Length {
		style := drawing.Text(t, drawing.TextSize-1, false)
		style.XAlign = align
		style.YAlign = draw.YCenter
		c.FillText(style, vg.Point{X: x, Y: y}, words)
		return style.Width(words)
	}
	write(c.Min.X, drawing.Ink, draw.XLeft, r.Label)

	x := c.Min.X + pathLeft
	if r.Instead != "" {
		write(x, drawing.Muted, draw.XLeft, r.Instead)
		return
	}

	arrow := func() {
		c.StrokeLine2(drawing.Rule.Line(1), x, y, x+pathGap, y)
		x += pathGap + 5
		c.FillPolygon(drawing.Rule.Light(), []vg.Point{{X: x - 5, Y: y - 3}, {X: x, Y: y}, {X: x - 5, Y: y + 3}})
	}

	x += write(x, drawing.Muted, draw.XLeft, "request") + 4
	for _, w := range r.Waits {
		t := drawing.Sky
		fill := 0.45
		width := pathBoxWidth
		if w.Disk {
			t = drawing.Orange
		}
		if !w.Whole {
			fill = 0.12
		}
		if !w.Whole || w.Boxes > pathBoxesMax {
			width = pathBoxesMax*pathBoxWidth + pathGap + 5
		}

		for _, text := range w.boxes() {
			arrow()
			low := y - pathHeight/2 + 3
			high := y + pathHeight/2 - 3
			c.FillPolygon(t.Alpha(fill),
				[]vg.Point{{X: x, Y: low}, {X: x + width, Y: low}, {X: x + width, Y: high}, {X: x, Y: high}})
			write(x+width/2, drawing.Ink, draw.XCenter, text)
			x += width
		}
	}

	arrow()
	write(x+4, drawing.Muted, draw.XLeft, "reply")
	write(c.Max.X-pathNumbers, drawing.Muted, draw.XLeft, r.numbers())
}
