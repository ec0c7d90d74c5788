package drawing

import (
	"math"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/drawing/svg"
)

// Rows draws dots, intervals and bars in labeled rows, along one numeric axis. The legend lists the labeled items.
type Rows struct {
	X       Axis // the axis label appears below the last panel
	Panels  []RowPanel
	Refs    []Ref
	Key     []Style   // additional legend entries
	Lane    vg.Length // height of a lane
	Gap     vg.Length // space between rows
	Columns int       // panels per row; only a single column adapts to the width of the page
	Above   bool      // draw each label above its row, so that the data can use the full screen width
	OwnX    bool      // each panel has its own range
	Striped bool      // shade every second row
}

// RowPanel is one plot of [Rows].
type RowPanel struct {
	Title string
	Rows  []Row
}

// Row is a labeled group of lanes. All rows of a panel have the same height.
type Row struct {
	Label string
	Value string // written at the right edge
	Lanes []Lane
}

// Lane is a horizontal track of items within a [Row].
type Lane struct {
	Items []Item
	Text  string // written next to the items, or at the left edge if there are none
	Tint  Tint   // text color
}

// Item is a glyph at To, or a bar or line from From to To. Values outside the axis range are clamped to it. An item
// with a NaN value is omitted.
type Item struct {
	Style
	From, To float64
	Shift    float64      // vertical offset of a glyph, as a fraction of the lane height
	Caption  string       // written below a glyph, in the gap between the rows
	Bound    result.Limit // a bound gets an arrow from To towards the true value
	Link     svg.Link
	Joined   bool // draw a thin connector from the end of the bar to the next row
}

// Add appends a glyph for each value.
func (l *Lane) Add(s Style, values ...float64) {
	for _, v := range values {
		l.Items = append(l.Items, Item{Style: s, From: v, To: v})
	}
}

// AddRange appends a bar if s.Box is set, and a line otherwise.
func (l *Lane) AddRange(s Style, from, to float64) {
	l.Items = append(l.Items, Item{Style: s, From: from, To: to})
}

// Median returns the style of the tick that marks a median. The tick spans the height of its lane.
func Median(label string) Style { return Style{Label: label, Tint: Ink, Glyph: upright{}} }

// Line heights of row labels, band labels and tick labels.
const (
	labelLine = vg.Length(17)
	bandLine  = vg.Length(18)
	tickLine  = vg.Length(24)
)

// Draw adds the legend and the panels to a sheet.
func (r Rows) Draw(s *Sheet) {
	var key, bounds []Style
	most := 0
	for _, panel := range r.Panels {
		most = max(most, len(panel.Rows))
		for item := range panel.items {
			key = append(key, item.Style)
			bounds = append(bounds, boundKey(item.Bound, rightwards))
		}
	}

	key = slices.Concat(key, r.Key, bounds)
	for _, ref := range r.Refs {
		key = append(key, ref.Style)
	}

	s.Key(key...)
	shared := r.fit(r.Panels...)
	columns := min(len(r.Panels), max(1, r.Columns))
	var titles []string
	var plots []*plot.Plot
	var height vg.Length
	for i, panel := range r.Panels {
		x := shared
		if r.OwnX {
			x = r.fit(panel)
		}
		if i+columns < len(r.Panels) { // not the bottom panel of its column
			x.Label = ""
		}

		if columns == 1 {
			if panel.Title != "" {
				s.Gap(4)
			}
			s.Heading(panel.Title, Ink)
			s.Panel(r.plot(panel, x, len(panel.Rows)))
			continue
		}

		p, own := r.plot(panel, x, most)
		titles, plots, height = append(titles, panel.Title), append(plots, p), max(height, own)
	}

	s.inColumns(titles, plots, columns, height)
}

// items yields the items of all rows.
func (p RowPanel) items(yield func(Item) bool) {
	for _, row := range p.Rows {
		for _, lane := range row.Lanes {
			for _, item := range lane.Items {
				if !yield(item) {
					return
				}
			}
		}
	}
}

func (r Rows) fit(panels ...RowPanel) Axis {
	var values []float64
	for _, ref := range r.Refs {
		values = append(values, ref.values()...)
	}
	for _, panel := range panels {
		for item := range panel.items {
			values = append(values, item.From, item.To)
		}
	}
	return r.X.Fit(values...)
}

// plot returns the plot of a panel with space for count rows, and its height. One unit on the y axis is about one
// typographic point.
func (r Rows) plot(panel RowPanel, x Axis, count int) (*plot.Plot, vg.Length) {
	lanes := 1
	label := vg.Length(0)
	for _, row := range panel.Rows {
		lanes = max(lanes, len(row.Lanes))
	}

	if r.Above {
		label = labelLine
	}

	each := label + r.Lane*vg.Length(lanes) + r.Gap
	height := each * vg.Length(max(1, count))
	y := Axis{Max: float64(height), NoGrid: true}
	if slices.ContainsFunc(r.Refs, func(ref Ref) bool { return ref.Box && ref.Text != "" }) {
		y.Max += float64(bandLine)
	}

	p := newFrame(x, y)
	for i := 1; r.Striped && i < len(panel.Rows); i += 2 {
		top := height - each*vg.Length(i)
		p.Add(boxes([]Box{{x.Min, x.Max, float64(top - each), float64(top)}}, Shade.Light()))
	}

	addBackground(p, x, y, r.Refs)
	names := plot.ConstantTicks{{Label: "     "}} // leaves space for the left half of the first x label
	for i, row := range panel.Rows {
		middle := height - each*(vg.Length(i)+.5) - label/2
		for k, lane := range row.Lanes {
			at := middle + r.Lane*(vg.Length(len(row.Lanes)-1)/2-vg.Length(k))
			p.Add(r.lane(lane, x, float64(at), float64(each)))
		}
		if r.Above {
			middle += (r.Lane*vg.Length(lanes) + label) / 2
		}
		p.Add(r.texts(row, float64(middle)))
		names = append(names, r.names(row, float64(middle))...)
	}

	p.Y.Tick.Marker, p.Y.Tick.Label.Color = names, Ink.Light()
	if x.Hidden {
		return p, vg.Length(y.Max) + 8
	}
	return p, vg.Length(y.Max) + tickLine
}

// names returns the y axis ticks that label a row.
func (r Rows) names(row Row, at float64) []plot.Tick {
	if r.Above {
		return nil
	}
	return []plot.Tick{{Value: at, Label: format.Arm(row.Label)}}
}

// texts draws the value of a row, and also its label if r.Above is set.
func (r Rows) texts(row Row, at float64) Mark {
	return func(c *draw.Canvas, _, y func(float64) vg.Length) {
		if r.Above {
			write(c, centred(Ink, TextSize, false, draw.XLeft), vg.Point{X: c.Min.X + 2, Y: y(at)}, format.Arm(row.Label))
		}
		write(c, centred(Ink, TextSize-1, true, draw.XRight), vg.Point{X: c.Max.X, Y: y(at)}, row.Value)
	}
}

// lane draws a lane at y = at. pitch is the vertical distance between rows.
func (r Rows) lane(lane Lane, axis Axis, at, pitch float64) Mark {
	return func(c *draw.Canvas, x, y func(float64) vg.Length) {
		left := c.Max.X
		right := c.Min.X
		for _, item := range lane.Items {
			if math.IsNaN(item.From + item.To) {
				continue
			}
			from := x(axis.clamp(item.From))
			to := x(axis.clamp(item.To))
			item.draw(c, from, to, y(at), r.Lane)
			drawBound(c, Ink, vg.Point{X: to, Y: y(at)}, item.Bound, rightwards)
			if item.Joined {
				c.StrokeLine2(draw.LineStyle{Color: item.Tint.Alpha(.35), Width: .75}, to, y(at), to, y(at-pitch))
			}
			left = min(left, from, to)
			right = max(right, from, to)
		}

		// Scale the font with the lane height. A narrow screen has space for only one label per lane.
		size := min(max(r.Lane-3, TextSize-3), TextSize-1)
		space := r.Lane/2 + 1
		style := centred(lane.Tint, size, lane.Tint != Muted, draw.XLeft)
		place := right + space
		if free := c.Max.X - place; len(lane.Items) > 0 && free < left-space-c.Min.X && free < 110 {
			style.XAlign = draw.XRight
			place = left - space
		}
		write(c, style, vg.Point{X: place, Y: y(at)}, lane.Text)
	}
}

func (item Item) draw(c *draw.Canvas, from, to, y, lane vg.Length) {
	switch half := lane * .46; {
	case item.Glyph != nil:
		if item.Glyph == (upright{}) {
			item.Radius = half
		}
		svg.Linked(c, item.Link, func() {
			c.DrawGlyphNoClip(item.glyph(), vg.Point{X: to, Y: y + lane*vg.Length(item.Shift)})
		})
		write(c, centred(Ink, TextSize-1, true, draw.XCenter), vg.Point{X: to, Y: y - half - 7}, item.Caption)
	case !item.Box:
		c.StrokeLine2(item.line(), from, y, to, y)
	case to-from < 2: // a hairline keeps a very short bar visible
		c.StrokeLine2(draw.LineStyle{Color: item.color(), Width: 1}, from, y-half, from, y+half)
	default:
		c.FillPolygon(item.color(), Corners(Around((from+to)/2, y, (to-from)/2, half))[:4])
	}
}
