package plot

import (
	"fmt"
	"math"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// CourseRun is one run of an operational scenario. Times are seconds since the start of the first control segment.
type CourseRun struct {
	Label   string
	LengthS float64
	// P50Us and P99Us cover the operations scheduled in each column; NaN if there were too few.
	P50Us, P99Us                      []float64
	MidWidthS, TailWidthS, SlowWidthS float64
	// Slowest holds the slowest operation scheduled in each interval of SlowWidthS.
	Slowest   []SlowOperation
	BaseP99Us float64     // p99 of the first control segment; 0 if unknown
	Segments  []NamedSpan // Plain marks a control segment
	Marks     []CourseMark
	Leaders   []Lane
	Members   []NamedSpan // Plain marks a non-joint configuration
	// OriginS is the time that the axis labels as 0.
	OriginS float64
	// Zoom is an interval to enlarge in a separate panel with its Label, or nil.
	Zoom *CourseRun
	// Cut is an interval to collapse to a narrow band, or nil.
	Cut *NamedSpan
}

// SlowOperation is one operation, at its intended start.
type SlowOperation struct {
	AtS, Us float64
	NotOK   bool
}

// NamedSpan is a labelled time interval.
type NamedSpan struct {
	Span
	Name  string
	Plain bool
}

// CourseMark is a labelled instant. With Order, it is an action of the benchmark; otherwise it is an event of the
// cluster.
type CourseMark struct {
	AtS   float64
	Text  string
	Order bool
}

// Course plots response times during an operational scenario, and marks its steps.
func Course(name, title string, r CourseRun) Figure {
	f := Figure{
		Name: name, Title: title, Alt: describeCourse(r),
		rows: [][]string{{"what", "start_s", "width_s", "us", "text"}},
	}
	for i, us := range r.P50Us {
		f.rows = append(f.rows, []string{"p50", number(float64(i) * r.MidWidthS), number(r.MidWidthS), number(us), ""})
	}
	for i, us := range r.P99Us {
		f.rows = append(f.rows, []string{"p99", number(float64(i) * r.TailWidthS), number(r.TailWidthS), number(us), ""})
	}
	for _, slow := range r.Slowest {
		text := ""
		if slow.NotOK {
			text = "not ok"
		}
		f.rows = append(f.rows, []string{"slowest", number(slow.AtS), number(r.SlowWidthS), number(slow.Us), text})
	}
	if r.Zoom != nil {
		for i, us := range r.Zoom.P50Us {
			at := float64(i)*r.Zoom.MidWidthS - r.Zoom.OriginS
			f.rows = append(f.rows, []string{"zoom p50", number(at), number(r.Zoom.MidWidthS), number(us), ""})
		}
		for _, slow := range r.Zoom.Slowest {
			f.rows = append(f.rows, []string{"zoom slowest", number(slow.AtS - r.Zoom.OriginS), number(r.Zoom.SlowWidthS),
				number(slow.Us), ""})
		}
	}
	for _, m := range r.Marks {
		f.rows = append(f.rows, []string{"mark", number(m.AtS), "0", "", m.Text})
	}
	f.compose = func(s *sheet) { composeCourse(s, r) }
	return f
}

func describeCourse(r CourseRun) string {
	text := "Response time over time, with marks: "
	for _, m := range r.Marks {
		text += fmt.Sprintf("%s at %.1f s; ", m.Text, m.AtS)
	}
	return text
}

// cutWidth is the share of the chart's width that an omitted period takes.
const cutWidth = .05

// axis maps seconds to positions, compressing the omitted period.
type axis struct {
	cut    *NamedSpan
	origin float64
	length float64 // length after compression
	shrunk float64 // width of the cut after compression
}

func newAxis(r CourseRun) axis {
	a := axis{cut: r.Cut, length: r.LengthS, origin: r.OriginS}
	if a.cut == nil || a.cut.ToS-a.cut.FromS <= 0 {
		a.cut = nil
		return a
	}
	kept := r.LengthS - (a.cut.ToS - a.cut.FromS)
	a.shrunk = min(a.cut.ToS-a.cut.FromS, cutWidth*kept)
	a.length = kept + a.shrunk
	return a
}

func (a axis) at(t float64) float64 {
	switch {
	case a.cut == nil || t <= a.cut.FromS:
		return t
	case t >= a.cut.ToS:
		return t - (a.cut.ToS - a.cut.FromS) + a.shrunk
	default:
		return a.cut.FromS + (t-a.cut.FromS)/(a.cut.ToS-a.cut.FromS)*a.shrunk
	}
}

func (a axis) inCut(t float64) bool { return a.cut != nil && t > a.cut.FromS && t < a.cut.ToS }

// ticks returns about count ticks, labelled with the uncompressed time.
func (a axis) ticks(count int) plot.Ticker {
	step := niceStep(a.length / float64(count))
	end := a.length
	if a.cut != nil {
		end += a.cut.ToS - a.cut.FromS - a.shrunk
	}
	var ticks plot.ConstantTicks
	for i := math.Ceil(-a.origin/step - 1e-9); i*step+a.origin <= end+1e-9; i++ {
		t := i*step + a.origin
		if a.inCut(t) {
			continue
		}
		ticks = append(ticks, plot.Tick{Value: a.at(t), Label: plain(i*step+0, step)})
	}
	return ticks
}

func (a axis) span(s Span) Span { return Span{FromS: a.at(s.FromS), ToS: a.at(s.ToS)} }

func composeCourse(s *sheet, r CourseRun) {
	a := newAxis(r)
	key := []keyEntry{
		{label: fmt.Sprintf("p50 per %.1f s", r.MidWidthS), tint: ink},
		{label: fmt.Sprintf("p99 per %.1f s", r.TailWidthS), tint: purple},
		{
			label: fmt.Sprintf("maximum per %.0f ms", r.SlowWidthS*1000), tint: muted,
			glyph: draw.CircleGlyph{},
		},
	}
	if r.BaseP99Us > 0 {
		key = append(key, keyEntry{label: "p99 before the first step", tint: purple, dash: []vg.Length{2, 3}})
	}
	key = append(key, keyEntry{label: "control period", tint: shade, box: true})
	if slices.ContainsFunc(r.Slowest, func(o SlowOperation) bool { return o.NotOK }) {
		key = append(key, keyEntry{label: "no response (time of giving up)", tint: danger, glyph: draw.CrossGlyph{}})
	}
	s.key(key...)
	s.gap(4)
	groups := groupMarks(s, a, r.Marks)
	s.panel(markStrip(s, a, groups), markStripHeight(s, groups))
	s.panel(coursePanel(a, r, groups), 250)
	if len(r.Leaders) > 0 {
		s.label("leader (node)")
		s.panel(courseStrip(a, leaderSpans(r.Leaders)), 20)
	}
	if len(r.Members) > 1 {
		s.label("members (+ learner, → joint)")
		s.panel(courseStrip(a, r.Members), 20)
	}
	s.text("unit", "seconds since the start of the first control period"+cutNote(r), textStyle(muted, textSize,
		false), 2)
	if r.Zoom != nil {
		composeZoom(s, *r.Zoom)
	}
}

// composeZoom adds a panel that magnifies a part of the run.
func composeZoom(s *sheet, r CourseRun) {
	a := newAxis(r)
	s.gap(10)
	s.heading(r.Label, ink)
	s.label(fmt.Sprintf("p50 per %.0f ms, maximum per %.0f ms", r.MidWidthS*1000, r.SlowWidthS*1000))
	groups := groupMarks(s, a, r.Marks)
	s.panel(markStrip(s, a, groups), markStripHeight(s, groups))
	s.panel(coursePanel(a, r, groups), 210)
}

func cutNote(r CourseRun) string {
	if r.Cut == nil {
		return ""
	}
	return fmt.Sprintf("; hatched: %s and the pause after it, omitted", r.Cut.Name)
}

// coursePanel draws the response times.
func coursePanel(a axis, r CourseRun, groups []*markGroup) *plot.Plot {
	p := newPlot()
	p.X.Min, p.X.Max = 0, a.length
	p.X.Tick.Marker = a.ticks(12)
	low, high := courseBounds(r)
	logTime(&p.Y, low, high)
	for _, g := range r.Segments {
		if span := a.span(g.Span); g.Plain {
			p.Add(rectangle(span.FromS, span.ToS, math.Inf(-1), math.Inf(1), shade.light))
		}
	}
	addGrid(p, true, false)
	addCut(p, a)
	if r.BaseP99Us > 0 {
		p.Add(line([]point{{0, r.BaseP99Us}, {a.length, r.BaseP99Us}}, purple.line(1, 2, 3)))
	}
	p.Add(markLines(groups))
	for _, g := range r.Segments {
		if !g.Plain {
			continue // the lines of the marks would cross the name
		}
		p.Add(segmentName(a.span(g.Span), g.Name))
	}
	var dots, crosses []point
	for _, slow := range r.Slowest {
		pt := point{a.at(slow.AtS), max(low, slow.Us)}
		if a.inCut(slow.AtS) {
			continue
		}
		if slow.NotOK {
			crosses = append(crosses, pt)
		} else {
			dots = append(dots, pt)
		}
	}
	p.Add(glyphs(dots, draw.GlyphStyle{Color: muted.alpha(.45), Radius: 1.4, Shape: draw.CircleGlyph{}}))
	p.Add(line(a.columns(r.P99Us, r.TailWidthS), purple.line(1.75)),
		line(a.columns(r.P50Us, r.MidWidthS), ink.line(1.75)))
	p.Add(glyphs(crosses, draw.GlyphStyle{Color: danger.light, Radius: 3, Shape: draw.CrossGlyph{}}))
	return p
}

// segmentName writes the name of a segment in its upper left corner, if it fits.
func segmentName(span Span, name string) mark {
	text := textStyle(muted, textSize-1, false)
	return func(c *draw.Canvas, x, _ func(float64) vg.Length) {
		left, right := x(span.FromS), x(span.ToS)
		if right-left > text.Width(name)+6 {
			c.FillText(text, vg.Point{X: left + 4, Y: c.Max.Y - 3}, name)
		}
	}
}

func courseBounds(r CourseRun) (low, high float64) {
	low = math.Inf(1)
	for _, us := range r.P50Us {
		if us > 0 {
			low, high = min(low, us), max(high, us)
		}
	}
	a := newAxis(r)
	for _, slow := range r.Slowest {
		if !a.inCut(slow.AtS) {
			high = max(high, slow.Us)
		}
	}
	return logBounds(low, high)
}

// columns returns a point at the centre of each column. Columns without a value or inside the cut become gaps.
func (a axis) columns(us []float64, width float64) []point {
	var points []point
	for i, v := range us {
		t := (float64(i) + .5) * width
		if a.inCut(t) {
			v = math.NaN()
		}
		points = append(points, point{a.at(t), v})
	}
	return points
}

// addCut hatches the band of a cut.
func addCut(p *plot.Plot, a axis) {
	if a.cut == nil {
		return
	}
	span := a.span(a.cut.Span)
	p.Add(mark(func(c *draw.Canvas, x, _ func(float64) vg.Length) {
		left, right := x(span.FromS), x(span.ToS)
		style := rule.line(.75)
		for y := c.Min.Y - (right - left); y < c.Max.Y; y += 7 {
			from, to := vg.Point{X: left, Y: y}, vg.Point{X: right, Y: y + (right - left)}
			c.StrokeLines(style, c.ClipLinesXY([]vg.Point{from, to})...)
		}
	}))
}

func leaderSpans(lanes []Lane) []NamedSpan {
	var spans []NamedSpan
	for _, l := range lanes {
		spans = append(spans, NamedSpan{Span: l.Span, Name: fmt.Sprintf("%d", l.Node), Plain: true})
	}
	return spans
}

// courseStrip alternates two colours. Spans that are not plain are dark.
func courseStrip(a axis, spans []NamedSpan) *plot.Plot {
	var all []stretch
	plains := 0
	for _, named := range spans {
		look := ink.alpha(.7)
		if named.Plain {
			look = []tint{sky, green}[plains%2].alpha(.4)
			plains++
		}
		all = append(all, stretch{a.span(named.Span), named.Name, look})
	}
	return strip(0, a.length, all)
}
