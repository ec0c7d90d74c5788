package plot

import (
	"fmt"
	"math"
	"strings"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/raftmark/raftmark/reports/internal/drawing"
	"github.com/raftmark/raftmark/reports/stat"
)

// ElectionLine holds the leaderless time of each trial of one configuration, in milliseconds. +Inf means that no leader
// was elected.
type ElectionLine struct {
	Label string
	Times stat.Sample
	Marks []PaperMark
}

// PaperMark is a value that the Raft paper reports for a configuration. A statistic that is not a quantile, such as the
// mean, is drawn on the x axis.
type PaperMark struct {
	What    string // p50, mean, max, min
	ValueMs float64
}

// ElectionPanel is one of the two panels of [Elections].
type ElectionPanel struct {
	Title         string
	Lines         []ElectionLine
	LowMs, HighMs float64 // range of the time axis
	EndMs         float64 // the time limit of a trial
	Log           bool
	TimesLabel    string // label of the time axis
}

// Elections draws distributions of the time without a leader in two panels, which are stacked on a narrow screen.
func Elections(name, title string, panels [2]ElectionPanel) Figure {
	d := drawing.NewData("Cumulative distributions of the time without a leader. "+describeElections(panels),
		"panel", "line", "time_ms", "share_of_trials")
	l := drawing.Lines{Y: shareAxis(""), Columns: 2, Height: 285}
	var keys [2][]drawing.Style
	var paper []drawing.Style
	for at, p := range panels {
		panel := drawing.Panel{
			Title: p.Title,
			X: &drawing.Axis{
				Label: p.TimesLabel,
				Unit:  drawing.Plain,
				Log:   p.Log,
				Min:   p.LowMs,
				Max:   p.HighMs,
				Count: 6,
			},
		}

		var marks []drawing.Series // appended last, so that they are drawn on top of the lines
		for i, line := range p.Lines {
			for _, step := range line.Times.ECDF() {
				if !math.IsInf(step.X, 0) {
					d.Row(p.Title, line.Label, step.X, step.P)
				}
			}

			s := drawing.Series{Tint: drawing.SeriesTint(i), Dash: drawing.SeriesDash(i)}
			panel.Series = append(panel.Series, staircase(s, line.Times, p.LowMs, min(p.HighMs, p.EndMs), math.NaN()))
			label := fmt.Sprintf("%s (%d trials)", line.Label, len(line.Times))
			if low, ok := line.Times.Min(); ok && math.IsInf(low, 0) {
				label = fmt.Sprintf("%s (%d trials, all > %g s)", line.Label, len(line.Times), p.EndMs/1000)
			}
			keys[at] = append(keys[at], s.With(label))

			for _, m := range line.Marks {
				what, height, glyph := m.look()
				mark := drawing.Series{Tint: s.Tint, Radius: 5.5, Glyph: glyph}
				mark.Add(m.ValueMs, height)
				marks, paper = append(marks, mark), append(paper, drawing.Style{Label: what, Tint: drawing.Muted, Glyph: glyph})
			}
		}

		panel.Series = append(panel.Series, marks...)
		l.Panels = append(l.Panels, panel)
	}

	return d.Figure(name, title, func(s *drawing.Sheet) {
		s.Label("cumulative share of trials")
		for i, key := range keys {
			s.Heading(panels[i].Title, drawing.Ink)
			s.Key(key...)
		}
		s.Gap(4)
		l.Draw(s)
		s.Key(paper...)
	})
}

func describeElections(panels [2]ElectionPanel) string {
	var text strings.Builder
	for _, p := range panels {
		text.WriteString(p.Title + ": ")
		for i, l := range p.Lines {
			if i > 0 {
				text.WriteString("; ")
			}
			text.WriteString(l.Label)
			if low, ok := l.Times.Min(); ok && !math.IsInf(low, 0) {
				fmt.Fprintf(&text, " from %.0f ms", low)
			}
			if high, ok := l.Times.Max(); ok && !math.IsInf(high, 0) {
				fmt.Fprintf(&text, " to %.0f ms", high)
			}
		}
		text.WriteString(". ")
	}

	return text.String()
}

// look returns the legend label, the vertical position and the glyph of the mark.
func (m PaperMark) look() (label string, height float64, glyph outline) {
	const onAxis = .03
	switch m.What {
	case "p50": // drawn as a diamond
		return "paper: median", .5, outline{{{X: -1.2}, {Y: 1.2}, {X: 1.2}, {Y: -1.2}, {X: -1.2}, {Y: .2}}}
	case "max": // drawn as a square
		return "paper: maximum", 1, outline{{{X: -1, Y: -1}, {X: -1, Y: 1}, {X: 1, Y: 1}, {X: 1, Y: -1}, {X: -1.2, Y: -1}}}
	case "mean": // drawn as a triangle
		return "paper: mean (on the axis)", onAxis, outline{{{X: -1, Y: -.9}, {Y: 1}, {X: 1, Y: -.9}, {X: -1.2, Y: -.9}}}
	default: // drawn as a right-pointing arrow
		return "paper: lower bound", onAxis,
			outline{{{Y: -1}, {Y: 1}}, {{}, {X: 3}}, {{X: 2, Y: .8}, {X: 3}, {X: 2, Y: -.8}}}
	}
}

// outline is a glyph made of polylines, stroked about as thick as the chart's lines. Coordinates are multiples of the
// glyph radius.
type outline [][]vg.Point

// DrawGlyph implements draw.GlyphDrawer.
func (o outline) DrawGlyph(c *draw.Canvas, style draw.GlyphStyle, at vg.Point) {
	for _, stroke := range o {
		var path []vg.Point
		for _, p := range stroke {
			path = append(path, at.Add(p.Scale(style.Radius)))
		}
		c.StrokeLines(draw.LineStyle{Color: style.Color, Width: 2}, path)
	}
}
