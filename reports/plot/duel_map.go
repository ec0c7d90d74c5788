package plot

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
)

// DuelOptions names the two systems and the axes of a [DuelMap].
type DuelOptions struct {
	ConfigOptions
	First, Second string // such as "quic" and "tcp", which keep their usual colours
}

// Ahead identifies which of two systems is significantly faster.
type Ahead int

// The outcomes of a comparison.
const (
	NobodyAhead Ahead = iota
	FirstAhead
	SecondAhead
)

// DuelCell compares the two systems at the position (Across, Up).
type DuelCell struct {
	Across, Up int
	// FirstUs and SecondUs are the two latencies; NaN if the operation failed.
	FirstUs, SecondUs float64
	Ahead             Ahead
	Text              string   // cell text; defaults to the ratio
	Notes             []string // small lines below the text
	Void              bool     // the measurement is invalid
	// Estimate is the ratio of the first to the second with its interval, for the data file. The zero value means FirstUs
	// / SecondUs without an interval.
	Estimate RatioRow
}

// ratio returns the latency of the first side divided by that of the second.
func (c DuelCell) ratio() float64 {
	if c.Estimate.Ratio != 0 {
		return c.Estimate.Ratio
	}
	return c.FirstUs / c.SecondUs
}

func (c DuelCell) text() string {
	if c.Text != "" || math.IsNaN(c.ratio()) {
		return c.Text
	}
	return times(c.ratio())
}

// times formats a ratio: 0.31, 1.2 or 14.
func times(ratio float64) string {
	switch {
	case ratio >= 9.95:
		return fmt.Sprintf("%.0f", ratio)
	case ratio >= 1.095:
		return fmt.Sprintf("%.1f", ratio)
	default:
		return fmt.Sprintf("%.2f", ratio)
	}
}

// Border is a line segment in grid coordinates, in which cell 0 extends from 0 to 1.
type Border struct{ Across0, Up0, Across1, Up1 float64 }

// duelSpan is the ratio at which the colour is strongest.
const duelSpan = 5

// DuelMap shows which of two systems is faster in each cell of a grid. A cell has the colour of the faster system, and
// is darker for a larger ratio. An inconclusive cell has no colour, and an invalid one is hatched. even is the
// break-even line.
func DuelMap(o DuelOptions, cells []DuelCell, even []Border) Figure {
	f := Figure{
		Name: o.Name, Title: o.Title,
		Alt: fmt.Sprintf("Heat map with %s as columns and %s as rows, showing the latency ratio of %s to %s. ",
			o.Across.Words, o.Up.Words, o.First, o.Second),
		rows: [][]string{{
			o.Across.Key, o.Up.Key, strings.ToLower(o.First) + "_us", strings.ToLower(o.Second) + "_us", "ratio", "faster",
			"valid", "ratio_low", "ratio_high",
		}},
	}
	names := map[Ahead]string{FirstAhead: o.First, SecondAhead: o.Second}
	for _, c := range cells {
		var low, high string
		if c.Estimate.Low > 0 {
			low, high = number(c.Estimate.Low), number(c.Estimate.High)
		}
		f.rows = append(f.rows, []string{
			amount(o.Across, c.Across), amount(o.Up, c.Up), numberOrNone(c.FirstUs), numberOrNone(c.SecondUs),
			numberOrNone(c.ratio()), names[c.Ahead], strconv.FormatBool(!c.Void), low, high,
		})
		f.Alt += fmt.Sprintf("%s and %s: %s", o.Across.Values[c.Across], o.Up.Values[c.Up], c.text())
		switch {
		case c.Void:
			f.Alt += ", not valid"
		case c.Ahead == NobodyAhead:
			f.Alt += ", equivalent or inconclusive"
		}
		f.Alt += ". "
	}
	f.compose = func(s *sheet) { o.compose(s, cells, even) }
	return f
}

func (o DuelOptions) tint(a Ahead) tint {
	if a == FirstAhead {
		return armTint(0, o.First)
	}
	return armTint(1, o.Second)
}

func (o DuelOptions) compose(s *sheet, cells []DuelCell, even []Border) {
	some := func(is func(DuelCell) bool) bool { return slices.ContainsFunc(cells, is) }
	var key []keyEntry
	for _, side := range []struct {
		ahead Ahead
		name  string
	}{{FirstAhead, o.First}, {SecondAhead, o.Second}} {
		if some(func(c DuelCell) bool { return c.Ahead == side.ahead && !c.Void }) {
			key = append(key, keyEntry{label: side.name + " faster", tint: o.tint(side.ahead), box: true, alpha: duelDarkest})
		}
	}
	if some(func(c DuelCell) bool { return c.Ahead == NobodyAhead && !c.Void }) {
		key = append(key, keyEntry{label: "equivalent or inconclusive", tint: shade, box: true})
	}
	if some(func(c DuelCell) bool { return c.Void }) {
		key = append(key, keyEntry{label: "not valid", tint: rule, glyph: hatchGlyph{}})
	}
	if len(even) > 0 {
		key = append(key, keyEntry{label: "break-even", tint: ink, width: evenWidth})
	}
	s.key(key...)
	s.label(o.Up.Words)
	p := gridPlot(o.ConfigOptions)
	p.X.Label.Text = o.Across.Words
	for _, c := range cells {
		o.draw(p, c)
	}
	for _, b := range even {
		p.Add(line([]point{{b.Across0, b.Up0}, {b.Across1, b.Up1}}, ink.line(evenWidth)))
	}
	s.panel(p, duelRow*vg.Length(len(o.Up.Values))+40)
}

const (
	duelRow                 = vg.Length(62)
	duelPalest, duelDarkest = .16, .6 // opacities that keep text readable in both themes
	evenWidth               = vg.Length(3.5)
)

func (o DuelOptions) draw(p *plot.Plot, c DuelCell) {
	fill := shade.light
	if c.Ahead != NobodyAhead && !c.Void {
		strength := 1.0
		if r := c.ratio(); !math.IsNaN(r) {
			strength = min(1, math.Abs(math.Log(r))/math.Log(duelSpan))
		}
		fill = o.tint(c.Ahead).alpha(duelPalest + (duelDarkest-duelPalest)*strength)
	}
	fillCell(p, c.Across, c.Up, fill, c.Void)
	p.Add(cellText(c.Across, c.Up, c.text(), c.Notes, textSize+4, c.Ahead != NobodyAhead && !c.Void))
}
