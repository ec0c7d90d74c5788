package settings

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/reports/internal/show"
	"github.com/raftmark/raftmark/reports/internal/study"
	"github.com/raftmark/raftmark/reports/label"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
	"github.com/raftmark/raftmark/reports/stat"
)

// configGrid is where each arm stands when the arms are the combinations of two settings.
type configGrid struct {
	across, up plot.ConfigAxis
	places     map[string][2]int // by the arm's name: the places of its values on across and up
}

// configCellsMin is how many arms a map is worth drawing for: two settings of two values fit in a table.
const configCellsMin = 6

// grid returns the grid that the arms span; false when they are no combinations of exactly two settings.
func grid(s *study.Study) (g configGrid, ok bool) {
	g.places = map[string][2]int{}
	for _, a := range s.Arms {
		first, second, two := strings.Cut(a.Name, ",")
		upKey, up, ok1 := strings.Cut(first, "=")
		acrossKey, across, ok2 := strings.Cut(second, "=")
		if !two || !ok1 || !ok2 || strings.Contains(second, ",") {
			return g, false
		}
		if len(g.places) == 0 {
			g.up.Key, g.across.Key = upKey, acrossKey
			g.up.Words, g.across.Words = label.Axis(upKey), label.Axis(acrossKey)
		}
		if g.up.Key != upKey || g.across.Key != acrossKey {
			return g, false
		}
		g.places[a.Name] = [2]int{placeOf(&g.across, across), placeOf(&g.up, up)}
	}
	return g, len(g.places) >= configCellsMin && len(g.across.Values) > 1 && len(g.up.Values) > 1
}

// placeOf returns where a value stands on an axis; a new one is put at its end.
func placeOf(axis *plot.ConfigAxis, value string) int {
	if i := slices.Index(axis.Values, value); i >= 0 {
		return i
	}
	axis.Values = append(axis.Values, value)
	return len(axis.Values) - 1
}

// panel is one quantity of all arms that have it, the median over what of returns for each run.
func (g configGrid) panel(s *study.Study, q Quantity) (plot.ConfigPanel, bool) {
	p := plot.ConfigPanel{Title: q.Title, Unit: q.Unit}
	for _, a := range s.Arms {
		values := stat.Sorted(slices.DeleteFunc(q.Of(a), func(v float64) bool { return !(v > 0) })) // NaN too
		if n := len(values); n > 0 {
			at := g.places[a.Name]
			p.Cells = append(p.Cells, plot.ConfigCell{
				Across: at[0], Up: at[1], Value: values.OrderStatistic(.5), Low: values[0], High: values[n-1],
			})
		}
	}
	return p, len(p.Cells) > 1
}

// Quantity is what a map shows of each arm.
type Quantity struct {
	Title string
	Unit  plot.Unit
	Of    func(*study.Arm) []float64 // a value a run, or a trial
}

// Map is the map of two settings (P10); nothing when the arms do not differ in exactly two.
func Map(s *study.Study, quantities []Quantity) page.Block {
	if f, ok := Figure(s, quantities); ok {
		return f
	}
	return nil
}

// Figure is Map; false without one.
func Figure(s *study.Study, quantities []Quantity) (page.Figure, bool) {
	g, ok := grid(s)
	if !ok {
		return page.Figure{}, false
	}
	var panels []plot.ConfigPanel
	for _, q := range quantities {
		if p, ok := g.panel(s, q); ok {
			panels = append(panels, p)
		}
	}
	if len(panels) == 0 {
		return page.Figure{}, false
	}
	return page.Figure{
		Figure: plot.ConfigMap(plot.ConfigOptions{
			Name: "config-map",
			Title: fmt.Sprintf("%s against %s, medians over runs or trials (log shade)", show.Titled(g.up.Words),
				g.across.Words),
			Across: g.across, Up: g.up,
		}, panels),
		Caption: fmt.Sprintf("Each cell is one of %d settings: the median over its runs, or over the trials of a fault, "+
			"and below it the lowest and the highest. The stronger the colour, the more; equal ratios are equal steps of "+
			"shade, and a panel's shades span a factor of two or, when its cells differ by more, what they differ by.",
			len(g.places)),
		How: "Look along a row and along a column: where the shade stays, the setting does not matter. Two cells differ " +
			"only when their ranges part; if their ranges overlap, the comparison is inconclusive.",
		Not: "Settings between those that were measured, and what the best pair is under another load: a setting that " +
			"costs nothing here may bind where messages travel longer.",
	}, true
}
