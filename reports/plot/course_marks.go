package plot

import (
	"fmt"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/drawing"
)

// markGroup holds event marks that are too close together to be labeled separately.
type markGroup struct {
	at    float64 // position on the compressed axis
	text  string
	after string // labels of the later marks, with their delays after the first mark
	order bool

	lines  []string // lines of the label; the first is bold
	inline bool     // whether the text in the after field fits on the first line
	width  vg.Length
	left   vg.Length // approximate distance from the y axis
	lane   int       // row of the label's last line, counted from the bottom
}

// Marks that are closer together than markGroupGap are grouped. markLeft is the approximate width of the y axis. A
// mark's line extends by markReach below the label strip, so that it connects to the line in the panel.
const (
	markGroupGap = vg.Length(16)
	markLeft     = vg.Length(52)
	markPad      = vg.Length(10)
	markReach    = vg.Length(12)
)

func (g *markGroup) style() draw.LineStyle {
	if g.order {
		return drawing.Muted.Line(1)
	}
	return drawing.Rule.Line(.75, 3, 2)
}

// groupMarks merges nearby marks and assigns rows to the labels, so that no label covers the line of a later mark.
func groupMarks(s *drawing.Sheet, a axis, marks []CourseMark) []*markGroup {
	unit := float64(s.Width-2*drawing.Margin-markLeft) / a.length // approximate sheet units per second
	var groups []*markGroup
	first := 0.0
	for _, m := range marks {
		at := a.at(m.AtS)
		n := len(groups)
		if n == 0 || (at-groups[n-1].at)*unit > float64(markGroupGap) {
			groups = append(groups, &markGroup{at: at, text: m.Text, order: m.Order})
			first = m.AtS
			continue
		}
		g := groups[n-1]
		g.order = g.order || m.Order
		if g.after != "" {
			g.after += ", "
		}
		g.after += fmt.Sprintf("%s +%s", m.Text, format.TimeMs(1e3*(m.AtS-first)))
	}

	for i, g := range slices.Backward(groups) {

		data := s.Width - 2*drawing.Margin - markLeft
		at := vg.Length(g.at * unit)
		breakLabel(g, data-at-markPad)
		g.left = min(at, data-g.width) // shift the label left if it would overflow the right edge
		for _, later := range groups[i+1:] {
			if later.left < g.left+g.width+markPad {
				g.lane = max(g.lane, later.lane+len(later.lines))
			}
		}
	}

	return groups
}

func markStyles() (text, after draw.TextStyle) {
	text = drawing.Text(drawing.Ink, drawing.TextSize-1, true)
	after = drawing.Text(drawing.Muted, drawing.TextSize-1, false)
	text.YAlign, after.YAlign = draw.YCenter, draw.YCenter
	return text, after
}

// breakLabel wraps a group's label to the available width.
func breakLabel(g *markGroup, room vg.Length) {
	const least = vg.Length(70)
	text, after := markStyles()
	room = max(room, least)
	g.lines = drawing.Wrap(g.text, text, room)
	g.inline = len(g.lines) == 1 && text.Width(g.text)+markPad/2+after.Width(g.after) <= room
	if g.after != "" && !g.inline {
		g.lines = append(g.lines, drawing.Wrap(g.after, after, room)...)
	}
	for i, line := range g.lines {
		g.width = max(g.width, lineStyle(i).Width(line))
	}
	if g.inline {
		g.width += markPad/2 + after.Width(g.after)
	}
}

// lineStyle returns the text style of line i of a label.
func lineStyle(i int) draw.TextStyle {
	text, after := markStyles()
	if i == 0 {
		return text
	}
	return after
}

const laneHeight = drawing.TextSize * 1.35

func markStripHeight(groups []*markGroup) vg.Length {
	lanes := 0
	for _, g := range groups {
		lanes = max(lanes, g.lane+len(g.lines))
	}
	return laneHeight*vg.Length(lanes) + 4
}

// markStrip returns a plot that shows each label at the top of its mark's vertical line.
func markStrip(a axis, groups []*markGroup) *plot.Plot {
	p := drawing.Bare(0, a.length)
	for _, g := range groups {
		p.Add(drawing.Mark(func(c *draw.Canvas, x, _ func(float64) vg.Length) {
			at := x(g.at)
			top := c.Min.Y + laneHeight*vg.Length(g.lane+len(g.lines))
			c.StrokeLine2(g.style(), at, c.Min.Y-markReach, at, top-2)
			left := min(at+4, c.Max.X-g.width)
			for i, line := range g.lines {
				c.FillText(lineStyle(i), vg.Point{X: left, Y: top - laneHeight*(vg.Length(i)+.5)}, line)
			}
			if text, after := markStyles(); g.inline {
				c.FillText(after, vg.Point{X: left + text.Width(g.text) + markPad/2, Y: top - laneHeight*.5}, g.after)
			}
		}))
	}

	return p
}

// markLines draws each mark's vertical line through the panel below the label strip.
func markLines(groups []*markGroup) drawing.Mark {
	return func(c *draw.Canvas, x, _ func(float64) vg.Length) {
		for _, g := range groups {
			c.StrokeLine2(g.style(), x(g.at), c.Min.Y, x(g.at), c.Max.Y)
		}
	}
}
