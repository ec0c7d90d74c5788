package plot

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/raftmark/raftmark/reports/stat"
)

// ServerOptions names the servers and settings of [ServerWaits]. Rows refer to them by index.
type ServerOptions struct {
	Name, Title string
	Servers     []string // from top to bottom
	Versions    []string // server versions, shown only in the large panel
	Settings    []string
}

// ServerPanel holds the outages for one fault kind.
type ServerPanel struct {
	Kind, Title string
	Rows        []ServerRow
}

// ServerRow holds the trials of one server with one of the settings.
type ServerRow struct {
	Server, Settings int
	Ms               stat.Sample
	// Endless counts the censored outages at the end of Ms, which lasted at least as long as the fault.
	Endless int
	Lost    int64 // lost acknowledged writes
	Void    bool  // the measurement is invalid
}

// ServerWaits draws a dot per trial and a row per server and setting, on one time scale. The first fault kind takes the
// full width and shows its medians. The others appear below it in small panels.
func ServerWaits(o ServerOptions, panels []ServerPanel) Figure {
	f := Figure{
		Name: o.Name, Title: o.Title, Alt: "Outages: one dot per trial, one row per system. ",
		rows: [][]string{{"fault", "server", "settings", "trial_by_length", "wait_ms", "ended", "valid"}},
	}
	low, high := math.Inf(1), 0.0
	for _, p := range panels {
		f.Alt += p.Title + ": "
		var parts []string
		for _, r := range p.Rows {
			for i, ms := range r.Ms {
				f.rows = append(f.rows, []string{
					p.Kind, o.Servers[r.Server], o.Settings[r.Settings], fmt.Sprint(i + 1), number(ms),
					fmt.Sprint(i < len(r.Ms)-r.Endless), fmt.Sprint(!r.Void),
				})
				if ms > 0 { // a log axis cannot show zero
					low, high = min(low, ms), max(high, ms)
				}
			}
			if len(r.Ms) > 0 {
				parts = append(parts, o.Servers[r.Server]+", "+o.Settings[r.Settings]+" "+r.middle())
			}
		}
		f.Alt += strings.Join(parts, "; ") + ". "
	}
	low, high = stepBounds(1e3*low, 1e3*high)
	f.compose = func(s *sheet) { composeServers(s, o, panels, [2]float64{low, high}) }
	return f
}

// middle formats the median, as a lower bound if at least half of the outages did not end.
func (r ServerRow) middle() string {
	text := microseconds(roundTo3(1e3 * r.Ms.OrderStatistic(.5)))
	if 2*r.Endless >= len(r.Ms) {
		text = "> " + text
	}
	return text
}

func composeServers(s *sheet, o ServerOptions, panels []ServerPanel, bounds [2]float64) {
	var key []keyEntry
	for i, settings := range o.Settings {
		key = append(key, keyEntry{label: settings, tint: seriesTint(i), glyph: settingsGlyph(i)})
	}
	key = append(key, keyEntry{label: "median", tint: ink, glyph: upright{}})
	rows := slices.Concat(rowsOf(panels)...)
	if slices.ContainsFunc(rows, func(r ServerRow) bool { return r.Void }) {
		key = append(key, keyEntry{label: "not valid", tint: muted, glyph: draw.RingGlyph{}})
	}
	if slices.ContainsFunc(rows, func(r ServerRow) bool { return r.Endless > 0 }) {
		key = append(key, keyEntry{label: "until the fault ended, or longer", tint: muted, glyph: rightward{}})
	}
	s.key(key...)
	if len(panels) == 0 {
		return
	}
	s.gap(4)
	s.text("series", panels[0].Title+countOf(panels[0]), textStyle(ink, textSize+1, true), 2)
	first := serverRows{ServerOptions: o, panel: panels[0], bounds: bounds, lane: 16, radius: 4, first: true}
	s.panel(first.plot(true), first.height())
	if len(panels) > 1 {
		s.gap(8)
		s.text("series", "Other faults"+countOf(panels[1:]...), textStyle(ink, textSize+1, true), 4)
		s.smallServers(o, panels[1:], bounds)
	}
}

// smallServers adds a row of small panels, with the servers in the same order as above. In an image, only the first
// panel names the servers. In a page, the panels may be stacked, so each one names them.
func (s *sheet) smallServers(o ServerOptions, panels []ServerPanel, bounds [2]float64) {
	var titles []string
	var bare, named []*plot.Plot
	var height vg.Length
	for _, p := range panels {
		small := serverRows{ServerOptions: o, panel: p, bounds: bounds, lane: 12, radius: 2.8}
		titles, height = append(titles, p.Title), small.height()
		bare, named = append(bare, small.plot(len(bare) == 0)), append(named, small.plot(true))
	}
	style := textStyle(ink, textSize-1, false)
	titleHeight := style.Font.Size * 1.35
	s.add(row{height: height + titleHeight, draw: func(c draw.Canvas) {
		const between = vg.Length(14)
		left, right := s.dataEnds(draw.Canvas{Canvas: c.Canvas, Rectangle: vg.Rectangle{
			Min: vg.Point{X: c.Min.X - margin, Y: c.Min.Y}, Max: vg.Point{X: c.Max.X + margin, Y: c.Max.Y},
		}})
		width := (right - left - between*vg.Length(len(bare)-1)) / vg.Length(len(bare))
		for i, p := range bare {
			from := left + vg.Length(i)*(width+between)
			box := draw.Canvas{Canvas: c.Canvas, Rectangle: vg.Rectangle{
				Min: vg.Point{X: from, Y: c.Min.Y}, Max: vg.Point{X: from + width, Y: c.Min.Y + height},
			}}
			if i == 0 { // include the server names
				box.Min.X = c.Min.X
			}
			data := p.DataCanvas(box)
			box.Min.X -= data.Min.X - from
			box.Max.X += from + width - data.Max.X
			p.Draw(box)
			c.FillText(style, vg.Point{X: from, Y: c.Max.Y}, titles[i])
		}
	}, html: func() string { return s.beside(titles, named, height) }})
}

func rowsOf(panels []ServerPanel) (all [][]ServerRow) {
	for _, p := range panels {
		all = append(all, p.Rows)
	}
	return all
}

// countOf returns a title suffix with the number of trials per row.
func countOf(panels ...ServerPanel) string {
	least, most := math.MaxInt, 0
	for _, r := range slices.Concat(rowsOf(panels)...) {
		if n := len(r.Ms); n > 0 {
			least, most = min(least, n), max(most, n)
		}
	}
	switch {
	case most == 0:
		return ""
	case least < most:
		return fmt.Sprintf(" (%d to %d trials each)", least, most)
	case most == 1:
		return " (one trial each)"
	default:
		return fmt.Sprintf(" (%d trials each)", most)
	}
}

// serverRows draws the rows of one panel.
type serverRows struct {
	ServerOptions
	panel  ServerPanel
	bounds [2]float64 // in microseconds
	lane   vg.Length  // height of a row
	radius vg.Length
	first  bool // the large panel, which labels the medians
}

func (r serverRows) height() vg.Length {
	return r.lane*vg.Length(len(r.Servers))*(vg.Length(len(r.Settings))+.7) + 24
}

func (r serverRows) plot(named bool) *plot.Plot {
	p := newPlot()
	logTime(&p.X, r.bounds[0], r.bounds[1])
	if !r.first {
		p.X.Tick.Marker = plot.TickerFunc(fewDurations)
		p.X.Tick.Label.Font.Size = textSize - 2
	}
	p.Y.Min, p.Y.Max = -.5, float64(len(r.Servers))-.5
	names := plot.ConstantTicks{}
	for i, name := range r.Servers {
		at := float64(len(r.Servers) - 1 - i)
		if versions := r.first && i < len(r.Versions) && r.Versions[i] != ""; versions {
			names = append(names, plot.Tick{Value: at + .18, Label: name}, plot.Tick{Value: at - .18, Label: r.Versions[i]})
		} else if named {
			names = append(names, plot.Tick{Value: at, Label: name})
		}
		if i%2 == 1 {
			p.Add(rectangle(r.bounds[0], r.bounds[1], at-.5, at+.5, shade.light))
		}
	}
	p.Y.Tick.Marker = names
	p.Y.Tick.Label.Color = ink.light
	addGrid(p, false, true)
	for i := range r.Servers {
		rows := slices.DeleteFunc(slices.Clone(r.panel.Rows), func(row ServerRow) bool {
			return row.Server != i || len(row.Ms) == 0
		})
		slices.SortFunc(rows, func(a, b ServerRow) int { return cmp.Compare(a.Settings, b.Settings) })
		middle := float64(len(r.Servers) - 1 - i)
		for k, row := range rows {
			p.Add(r.row(row, middle, float64(len(rows)-1)/2-float64(k)))
		}
		if len(rows) == 0 {
			p.Add(mark(func(c *draw.Canvas, _, y func(float64) vg.Length) {
				text := textStyle(muted, textSize-2, false)
				text.YAlign = draw.YCenter
				c.FillText(text, vg.Point{X: c.Min.X + 6, Y: y(middle)}, "not measured")
			}))
		}
	}
	return p
}

// row draws the trials of a row. lanes is its offset above the centre of the server's band.
func (r serverRows) row(row ServerRow, middle, lanes float64) mark {
	return func(c *draw.Canvas, x, y func(float64) vg.Length) {
		tint, shape := seriesTint(row.Settings), settingsGlyph(row.Settings)
		at := y(middle) + r.lane*vg.Length(lanes)
		place := func(ms float64) vg.Length { return x(max(r.bounds[0], 1e3*ms)) }
		for i, ms := range row.Ms {
			style := draw.GlyphStyle{Color: tint.alpha(.75), Radius: r.radius, Shape: shape}
			if i >= len(row.Ms)-row.Endless {
				style.Shape = rightward{}
			} else if row.Void {
				style.Shape, style.Color = draw.RingGlyph{}, tint.light
			}
			c.DrawGlyphNoClip(style, vg.Point{X: place(ms), Y: at})
		}
		if !row.Void {
			p50 := place(row.Ms.OrderStatistic(.5))
			c.StrokeLine2(ink.line(2), p50, at-r.lane*.46, p50, at+r.lane*.46)
		}
		r.write(c, row, at, place(row.Ms[0])-r.radius-5, place(row.Ms[len(row.Ms)-1])+r.radius+5)
	}
}

// write writes the median and the lost writes next to the dots. Two separate texts would overlap on a narrow page.
func (r serverRows) write(c *draw.Canvas, row ServerRow, at, left, right vg.Length) {
	var words []string
	if r.first && !row.Void {
		words = append(words, row.middle())
	}
	look, size := ink, textSize-1
	if row.Lost > 0 {
		words, look = append(words, fmt.Sprintf("%d lost", row.Lost)), danger
	}
	if !r.first {
		size -= 2
	}
	style, place := textStyle(look, size, true), right
	style.YAlign = draw.YCenter
	if c.Max.X-right < left-c.Min.X && c.Max.X-right < 110 {
		style.XAlign, place = draw.XRight, left
	}
	c.FillText(style, vg.Point{X: place, Y: at}, strings.Join(words, ", "))
}

// fewDurations is logDuration for a small panel. It labels only every second decade of a wide range, and omits the
// labels near the ends, which would collide with the next panel.
func fewDurations(low, high float64) []plot.Tick {
	ticks := logDuration(low, high)
	decades := math.Log10(high / low)
	for i := range ticks {
		share := math.Log10(ticks[i].Value/low) / decades
		exponent := int(math.Round(math.Log10(ticks[i].Value)))
		if decades > 2 && (share < .1 || share > .9 || decades > 3 && exponent%2 == 0) {
			ticks[i].Label = ""
		}
	}
	return ticks
}

// settingsGlyph returns the shape for a setting. It avoids squares: a page merges them, which hides their number.
func settingsGlyph(i int) draw.GlyphDrawer {
	if i == 0 {
		return draw.CircleGlyph{}
	}
	return lozenge{}
}

// lozenge is a glyph: a filled diamond.
type lozenge struct{}

// DrawGlyph implements draw.GlyphDrawer.
func (lozenge) DrawGlyph(c *draw.Canvas, style draw.GlyphStyle, pt vg.Point) {
	r := style.Radius * 1.25
	c.FillPolygon(style.Color, []vg.Point{
		{X: pt.X - r, Y: pt.Y}, {X: pt.X, Y: pt.Y + r}, {X: pt.X + r, Y: pt.Y}, {X: pt.X, Y: pt.Y - r},
	})
}

// rightward is a triangle that marks a lower bound.
type rightward struct{}

// DrawGlyph implements draw.GlyphDrawer.
func (rightward) DrawGlyph(c *draw.Canvas, style draw.GlyphStyle, pt vg.Point) {
	c.FillPolygon(style.Color, []vg.Point{
		{X: pt.X - style.Radius, Y: pt.Y - style.Radius}, {X: pt.X - style.Radius, Y: pt.Y + style.Radius},
		{X: pt.X + style.Radius, Y: pt.Y},
	})
}
