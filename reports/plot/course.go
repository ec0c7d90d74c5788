package plot

import (
	"fmt"
	"math"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/raftmark/raftmark/reports/internal/drawing"
)

// CourseRun is one run of an operational scenario, such as a membership change under load. Times are seconds since the
// start of the first control segment, a period of undisturbed load.
type CourseRun struct {
	Label   string
	LengthS float64
	// P50Us and P99Us hold the response time quantiles of the operations scheduled in each time bin, or NaN if the bin has
	// too few operations. MidWidthS and TailWidthS are the respective bin widths.
	P50Us, P99Us                      []float64
	MidWidthS, TailWidthS, SlowWidthS float64
	// Slowest holds the slowest operation scheduled in each interval of SlowWidthS.
	Slowest   []SlowOperation
	BaseP99Us float64     // p99 of the first control segment; 0 if unknown
	Segments  []NamedSpan // a span with Plain set is a control segment
	Marks     []CourseMark
	Leaders   []Lane
	Members   []NamedSpan // a span with Plain set is a non-joint configuration
	// OriginS is the time that the axis labels as 0.
	OriginS float64
	// Zoom is an interval to magnify in a separate panel, titled with Zoom.Label. It may be nil.
	Zoom *CourseRun
	// Cut is an interval to collapse into a narrow band. It may be nil.
	Cut *NamedSpan
}

// SlowOperation is the slowest operation in a time bin. AtS is its intended start, and Us its response time.
type SlowOperation struct {
	AtS, Us float64
	NotOK   bool
}

// NamedSpan is a labeled time interval.
type NamedSpan struct {
	Span
	Name  string
	Plain bool
}

// CourseMark is a labeled point in time. It marks a benchmark command if Order is set, and a cluster event otherwise.
type CourseMark struct {
	AtS   float64
	Text  string
	Order bool
}

// Course plots response times during an operational scenario, and marks its steps.
func Course(name, title string, r CourseRun) Figure {
	d := drawing.NewData("Response time over time, with marks: ", "what", "start_s", "width_s", "us", "text")
	columns := func(what string, values []float64, width, origin float64) {
		for i, us := range values {
			d.Row(what, float64(i)*width-origin, width, us, "")
		}
	}
	columns("p50", r.P50Us, r.MidWidthS, 0)
	columns("p99", r.P99Us, r.TailWidthS, 0)
	for _, slow := range r.Slowest {
		d.Row("slowest", slow.AtS, r.SlowWidthS, slow.Us, map[bool]string{true: "not ok"}[slow.NotOK])
	}

	if z := r.Zoom; z != nil {
		columns("zoom p50", z.P50Us, z.MidWidthS, z.OriginS)
		for _, slow := range z.Slowest {
			d.Row("zoom slowest", slow.AtS-z.OriginS, z.SlowWidthS, slow.Us, "")
		}
	}

	for _, m := range r.Marks {
		d.Row("mark", m.AtS, 0, "", m.Text)
		d.Sayf("%s at %.1f s; ", m.Text, m.AtS)
	}
	return d.Figure(name, title, r.draw)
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

// ticks returns about count ticks, labeled with the uncompressed time.
func (a axis) ticks(count int) plot.Ticker {
	step := drawing.NiceStep(a.length / float64(count))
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
		ticks = append(ticks, plot.Tick{Value: a.at(t), Label: drawing.Decimal(i*step+0, step)})
	}
	return ticks
}

func (a axis) span(s Span) Span { return Span{FromS: a.at(s.FromS), ToS: a.at(s.ToS)} }

func (r CourseRun) draw(s *drawing.Sheet) {
	key := []drawing.Style{
		{Label: fmt.Sprintf("p50 per %.1f s", r.MidWidthS), Tint: drawing.Ink},
		{Label: fmt.Sprintf("p99 per %.1f s", r.TailWidthS), Tint: drawing.Purple},
		dot(drawing.Muted, 0, 1).With(fmt.Sprintf("maximum per %.0f ms", r.SlowWidthS*1000)),
	}

	if r.BaseP99Us > 0 {
		key = append(key, drawing.Dashed(0, drawing.Purple, "").With("p99 before the first step"))
	}
	key = append(key, drawing.Style{Label: "control period", Tint: drawing.Shade, Box: true})
	if slices.ContainsFunc(r.Slowest, func(o SlowOperation) bool { return o.NotOK }) {
		key = append(key, cross("no response (time of giving up)"))
	}

	s.Key(key...)
	s.Gap(4)
	var leaders []NamedSpan
	for _, l := range r.Leaders {
		leaders = append(leaders, NamedSpan{Span: l.Span, Name: fmt.Sprint(l.Node), Plain: true})
	}

	a := newAxis(r)
	note := "seconds since the start of the first control period"
	strips := []drawing.Strip{a.strip("leader (node)", leaders)}
	if len(r.Members) > 1 {
		strips = append(strips, a.strip("members (+ learner, → joint)", r.Members))
	}

	r.drawPanel(s, 250, strips)
	if r.Cut != nil {
		note += "; hatched: " + r.Cut.Name + " and the pause after it, omitted"
	}

	s.Label(note)
	if z := r.Zoom; z != nil {
		s.Gap(10)
		s.Heading(z.Label, drawing.Ink)
		s.Label(fmt.Sprintf("p50 per %.0f ms, maximum per %.0f ms", z.MidWidthS*1000, z.SlowWidthS*1000))
		z.drawPanel(s, 210, nil)
	}
}

// drawPanel adds the strip of mark labels and, below it, the response time panel.
func (r CourseRun) drawPanel(s *drawing.Sheet, height vg.Length, strips []drawing.Strip) {
	a := newAxis(r)
	groups := groupMarks(s, a, r.Marks)
	s.Panel(markStrip(a, groups), markStripHeight(groups))
	p := drawing.Panel{Marks: []drawing.Mark{a.hatchCut, markLines(groups)}, Strips: strips}
	for _, g := range r.Segments {
		if span := a.span(g.Span); g.Plain { // label only control segments; in the others, mark lines would cross the label
			p.Refs, p.Marks = append(p.Refs, drawing.Band(span.FromS, span.ToS, "")), append(p.Marks, segmentName(span, g.Name))
		}
	}

	if r.BaseP99Us > 0 {
		p.Refs = append(p.Refs, drawing.Ref{Style: drawing.Dashed(0, drawing.Purple, "").Style, At: r.BaseP99Us, Level: true})
	}

	dots, crosses := drawing.Series{Style: dot(drawing.Muted, 1.4, .45)}, drawing.Series{Style: cross("")}
	for _, slow := range r.Slowest {
		switch {
		case a.inCut(slow.AtS):
		case slow.NotOK:
			crosses.Add(a.at(slow.AtS), slow.Us)
		default:
			dots.Add(a.at(slow.AtS), slow.Us)
		}
	}

	p.Series = []drawing.Series{
		dots, a.columns(r.P99Us, r.TailWidthS, drawing.Purple), a.columns(r.P50Us, r.MidWidthS, drawing.Ink), crosses,
	}
	drawing.Lines{
		X:      drawing.Axis{Max: a.length, Ticks: a.ticks(12), NoGrid: true},
		Y:      logTime(""),
		Panels: []drawing.Panel{p},
		Height: height,
	}.Draw(s)
}

// segmentName writes the name of a segment in its upper left corner, if it fits.
func segmentName(span Span, name string) drawing.Mark {
	text := drawing.Text(drawing.Muted, drawing.TextSize-1, false)
	return func(c *draw.Canvas, x, _ func(float64) vg.Length) {
		left := x(span.FromS)
		right := x(span.ToS)
		if right-left > text.Width(name)+6 {
			c.FillText(text, vg.Point{X: left + 4, Y: c.Max.Y - 3}, name)
		}
	}
}

// columns returns a line through the centre of each time bin. Bins without a value or inside the cut become gaps.
func (a axis) columns(us []float64, width float64, tint drawing.Tint) drawing.Series {
	s := drawing.Series{Tint: tint}
	for i, v := range us {
		t := (float64(i) + .5) * width
		if a.inCut(t) {
			v = math.NaN()
		}
		s.Add(a.at(t), v)
	}
	return s
}

// hatchCut is a drawing.Mark that hatches the omitted period.
func (a axis) hatchCut(c *draw.Canvas, x, _ func(float64) vg.Length) {
	if a.cut == nil {
		return
	}
	left := x(a.at(a.cut.FromS))
	right := x(a.at(a.cut.ToS))
	for y := c.Min.Y - (right - left); y < c.Max.Y; y += 7 {
		c.StrokeLines(drawing.Rule.Line(.75), c.ClipLinesXY([]vg.Point{{X: left, Y: y}, {X: right, Y: y + right - left}})...)
	}
}

// strip returns a strip of the spans. Spans with Plain set alternate between two colors, and the others are dark.
func (a axis) strip(label string, spans []NamedSpan) drawing.Strip {
	strip := drawing.Strip{Label: label}
	plains := 0
	for _, named := range spans {
		fill := drawing.Ink.Alpha(.7)
		if named.Plain {
			fill = []drawing.Tint{drawing.Sky, drawing.Green}[plains%2].Alpha(.4)
			plains++
		}
		strip.Segments = append(strip.Segments, a.span(named.Span).segment(named.Name, fill))
	}
	return strip
}
