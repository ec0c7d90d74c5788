package plot

import (
	"fmt"
	"strings"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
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
	Instead string // replaces the path if the operation is not served
	Waits   []PathWait
}

// PathWait is the number of fsyncs or round trips in series, with its confidence interval.
type PathWait struct {
	Disk             bool // fsyncs; otherwise round trips
	Count, Low, High float64
	// Boxes is the nearest whole number. Unless Whole is set, the data do not support it, and the interval is drawn.
	Boxes int
	Whole bool
}

const (
	pathHeight   = vg.Length(27)
	pathLeft     = vg.Length(122) // the labels' width
	pathNumbers  = vg.Length(170) // the numbers' width
	pathBoxWidth = vg.Length(74)
	pathGap      = vg.Length(10)
	// pathBoxesMax boxes of each kind fit in a row. More are drawn as one box with their number.
	pathBoxesMax = 2
)

// CriticalPaths draws each operation as a line from its request to its reply, with a box for each wait.
func CriticalPaths(groups []PathGroup) Figure {
	f := Figure{
		Name:  "critical-path",
		Title: "Critical path: fsyncs and round trips between nodes that a request waits for (order not measured)",
		Alt:   "One line per operation, with a box for each wait in series.",
		rows:  [][]string{{"system", "operation", "wait", "count", "low", "high"}},
	}
	for _, g := range groups {
		for _, r := range g.Rows {
			f.Alt += fmt.Sprintf(" %s, %s: %s%s.", g.Label, r.Label, r.Instead, r.numbers())
			for _, w := range r.Waits {
				f.rows = append(f.rows, []string{g.Label, r.Label, w.noun(), number(w.Count), number(w.Low), number(w.High)})
			}
		}
	}
	f.compose = func(s *sheet) {
		for _, g := range groups {
			s.gap(8)
			s.text("series", g.Label, textStyle(ink, textSize, true), 0)
			if g.Warning != "" {
				s.text("unit", g.Warning, textStyle(danger, textSize, false), 0)
			}
			for _, r := range g.Rows {
				s.add(row{height: pathHeight, draw: r.draw})
			}
		}
	}
	return f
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
	write := func(x vg.Length, t tint, align draw.XAlignment, words string) vg.Length {
		style := textStyle(t, textSize-1, false)
		style.XAlign, style.YAlign = align, draw.YCenter
		c.FillText(style, vg.Point{X: x, Y: y}, words)
		return style.Width(words)
	}
	write(c.Min.X, ink, draw.XLeft, r.Label)
	x := c.Min.X + pathLeft
	if r.Instead != "" {
		write(x, muted, draw.XLeft, r.Instead)
		return
	}
	arrow := func() {
		c.StrokeLine2(rule.line(1), x, y, x+pathGap, y)
		x += pathGap + 5
		c.FillPolygon(rule.light, []vg.Point{{X: x - 5, Y: y - 3}, {X: x, Y: y}, {X: x - 5, Y: y + 3}})
	}
	x += write(x, muted, draw.XLeft, "request") + 4
	for _, w := range r.Waits {
		t, fill, width := sky, 0.45, pathBoxWidth
		if w.Disk {
			t = orange
		}
		if !w.Whole {
			fill = 0.12
		}
		if !w.Whole || w.Boxes > pathBoxesMax {
			width = pathBoxesMax*pathBoxWidth + pathGap + 5
		}
		for _, text := range w.boxes() {
			arrow()
			low, high := y-pathHeight/2+3, y+pathHeight/2-3
			c.FillPolygon(t.alpha(fill),
				[]vg.Point{{X: x, Y: low}, {X: x + width, Y: low}, {X: x + width, Y: high}, {X: x, Y: high}})
			write(x+width/2, ink, draw.XCenter, text)
			x += width
		}
	}
	arrow()
	write(x+4, muted, draw.XLeft, "reply")
	write(c.Max.X-pathNumbers, muted, draw.XLeft, r.numbers())
}
