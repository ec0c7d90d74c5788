package plot

import (
	"fmt"
	"math"
	"strings"

	"github.com/raftmark/raftmark/reports/internal/drawing"
)

// DuelOptions names the two systems and the axes of a [DuelMap].
type DuelOptions struct {
	ConfigOptions
	First, Second string // system names, such as "quic" and "tcp"; transports keep their usual colors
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
	Text              string   // cell text
	Notes             []string // small lines below the text
	Void              bool     // the measurement is invalid
	// Estimate is the latency ratio of the first system to the second, with its confidence interval, for the CSV file. If
	// it is zero, the ratio is FirstUs / SecondUs and has no interval.
	Estimate RatioRow
}

// ratio returns the latency of the first system divided by that of the second.
func (c DuelCell) ratio() float64 {
	if c.Estimate.Ratio != 0 {
		return c.Estimate.Ratio
	}
	return c.FirstUs / c.SecondUs
}

// duelSpan is the latency ratio at which a cell's color reaches full strength.
const duelSpan = 5

// The range of cell opacities in which text stays readable in light and dark mode.
const duelPalest, duelDarkest = .16, .6

// DuelMap shows which of two systems is faster in each cell of a grid. A cell has the color of the faster system, and
// is darker for a larger ratio. Inconclusive cells have no color, and invalid cells are hatched.
func DuelMap(o DuelOptions, cells []DuelCell) Figure {
	d := drawing.NewData(fmt.Sprintf("Heat map with %s as columns and %s as rows, showing the latency ratio of %s to %s. ",
		o.Across.Words, o.Up.Words, o.First, o.Second), o.Across.Key, o.Up.Key, strings.ToLower(o.First)+"_us",
		strings.ToLower(o.Second)+"_us", "ratio", "faster", "valid", "ratio_low", "ratio_high")
	names := map[Ahead]string{FirstAhead: o.First, SecondAhead: o.Second}
	styles := map[Ahead]drawing.Style{
		FirstAhead:  {Label: o.First + " faster", Tint: drawing.ArmTint(0, o.First), Box: true, Alpha: duelDarkest},
		SecondAhead: {Label: o.Second + " faster", Tint: drawing.ArmTint(1, o.Second), Box: true, Alpha: duelDarkest},
		NobodyAhead: {Label: "equivalent or inconclusive", Tint: drawing.Shade, Box: true},
	}

	panel := drawing.GridPanel{Title: o.Up.Words}
	used := map[Ahead]drawing.Style{}
	for _, c := range cells {
		var low, high string
		if c.Estimate.Low > 0 {
			low, high = drawing.Number(c.Estimate.Low), drawing.Number(c.Estimate.High)
		}

		d.Row(amount(o.Across, c.Across), amount(o.Up, c.Up), drawing.NumberOrNone(c.FirstUs),
			drawing.NumberOrNone(c.SecondUs), drawing.NumberOrNone(c.ratio()), names[c.Ahead], !c.Void, low, high)
		d.Sayf("%s and %s: %s", o.Across.Values[c.Across], o.Up.Values[c.Up], c.Text)
		cell := drawing.Cell{
			Across: c.Across,
			Up:     c.Up,
			Fill:   drawing.Shade.Light(),
			Text:   c.Text,
			Notes:  c.Notes,
			Void:   c.Void,
		}

		switch {
		case c.Void:
			d.Alt += ", not valid"
		case math.IsNaN(c.ratio()) && len(c.Notes) > 0:
			d.Alt += " " + strings.Join(c.Notes, " ")
		case c.Ahead == NobodyAhead:
			d.Alt += ", equivalent or inconclusive"
		}

		if !c.Void && c.Ahead != NobodyAhead {
			strength := 1.0
			if r := c.ratio(); !math.IsNaN(r) {
				strength = min(1, math.Abs(math.Log(r))/math.Log(duelSpan))
			}
			cell.Fill = styles[c.Ahead].Tint.Alpha(duelPalest + (duelDarkest-duelPalest)*strength)
			cell.Bold = true
		}

		d.Alt += ". "
		panel.Cells = append(panel.Cells, cell)
		if !c.Void {
			used[c.Ahead] = styles[c.Ahead]
		}
	}

	g := drawing.Grid{
		Across:   o.Across.Values,
		Up:       o.Up.Values,
		Label:    o.Across.Words,
		Panels:   []drawing.GridPanel{panel},
		Key:      []drawing.Style{used[FirstAhead], used[SecondAhead], used[NobodyAhead]},
		Row:      62,
		TextSize: drawing.TextSize + 4,
	}

	return d.Figure(o.Name, o.Title, g.Draw)
}

// amount returns an axis value without its unit, because the CSV column name already includes the unit.
func amount(a ConfigAxis, i int) string {
	number, _, _ := strings.Cut(a.Values[i], " ")
	return strings.TrimSuffix(number, "%")
}

// ConfigOptions names the two settings on the axes of a [DuelMap].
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
