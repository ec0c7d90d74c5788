package plot

import (
	"fmt"
	"html"
	"math"
	"strconv"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/raftmark/raftmark/reports/stat"
)

// TimelineArm is the timeline of one arm. Times are seconds since its start.
type TimelineArm struct {
	Label  string
	Points []TimelinePoint
	Faults []TimelineFault
	Steady []Span // the measured phases without faults
	Lanes  []Lane // the leaders
}

// TimelinePoint is a time interval of an arm, drawn as one column.
type TimelinePoint struct {
	StartS, WidthS float64
	// MidUs is the median of the bins' p50, and HighUs the maximum latency. Both are NaN if no operation completed.
	MidUs, HighUs float64
	// Rates in the interval, in operations per second.
	OfferedPS, OKPS, NotOKPS float64
}

// TimelineFault is the time at which a fault took effect.
type TimelineFault struct {
	AtS     float64
	Control bool // a fault-free trial
}

// Span is a time interval.
type Span struct{ FromS, ToS float64 }

// Lane is an interval with one leader.
type Lane struct {
	Span
	Node uint64
	Term uint64
}

// LatencyTimeline plots each arm's response time over time, and marks the faults and leaders.
func LatencyTimeline(name string, arms []TimelineArm) Figure {
	f := Figure{
		Name:  name,
		Title: "Response time over time: p50 and maximum (log), with faults and leaders",
		Alt:   "Response time over time. " + describeTimeline(arms),
		rows:  timelineRows(arms),
	}
	f.compose = func(s *sheet) { composeLatency(s, arms) }
	return f
}

// ThroughputTimeline plots the offered and acknowledged rates over time.
func ThroughputTimeline(name string, arms []TimelineArm) Figure {
	f := Figure{
		Name:  name,
		Title: "Offered and achieved throughput over time",
		Alt:   "Offered and acknowledged rates over time. " + describeTimeline(arms),
		rows:  timelineRows(arms),
	}
	f.compose = func(s *sheet) { composeThroughput(s, arms) }
	return f
}

func timelineRows(arms []TimelineArm) [][]string {
	rows := [][]string{{"arm", "start_s", "width_s", "p50_median_us", "max_us", "offered_per_s", "ok_per_s",
		"not_ok_per_s"}}
	for _, arm := range arms {
		for _, pt := range arm.Points {
			rows = append(rows, []string{arm.Label, number(pt.StartS), number(pt.WidthS), number(pt.MidUs), number(pt.HighUs),
				number(pt.OfferedPS), number(pt.OKPS), number(pt.NotOKPS)})
		}
	}
	return rows
}

func describeTimeline(arms []TimelineArm) string {
	text := ""
	for _, arm := range arms {
		faults := 0
		for _, f := range arm.Faults {
			if !f.Control {
				faults++
			}
		}
		text += fmt.Sprintf("%s: %d faults. ", arm.Label, faults)
	}
	return text
}

// timelineX configures an x axis that covers all arms.
func timelineX(p *plot.Plot, arms []TimelineArm) {
	p.X.Min, p.X.Max = 0, 1
	for _, arm := range arms {
		for _, pt := range arm.Points {
			p.X.Max = max(p.X.Max, pt.StartS+pt.WidthS)
		}
	}
	p.X.Tick.Marker = linear(12, plain)
}

// timelineGround shades the steady phases and marks the faults.
func timelineGround(p *plot.Plot, arm TimelineArm) {
	for _, span := range arm.Steady {
		p.Add(rectangle(span.FromS, span.ToS, math.Inf(-1), math.Inf(1), shade.light))
	}
	addGrid(p, true, false)
	for _, fault := range arm.Faults {
		style := danger.line(1)
		style.Color = danger.alpha(.45)
		if fault.Control {
			style = rule.line(.75, 2, 2)
		}
		if len(arm.Faults) <= faultLinesMax {
			p.Add(vertical(fault.AtS, style, "", draw.TextStyle{}))
		}
	}
	p.Add(faultHeads(arm.Faults))
}

// faultLinesMax is the maximum number of faults that get full-height lines. More lines would hide the data.
const faultLinesMax = 40

// faultHeads marks faults at the top edge of a panel with arrowheads, or with ticks if there are too many.
func faultHeads(faults []TimelineFault) mark {
	return func(c *draw.Canvas, x, _ func(float64) vg.Length) {
		for _, fault := range faults {
			at := x(fault.AtS)
			switch {
			case fault.Control:
			case len(faults) <= faultLinesMax:
				arrowHead(c, at)
			case c.ContainsX(at):
				c.StrokeLine2(danger.line(1), at, c.Max.Y+1, at, c.Max.Y-5)
			}
		}
	}
}

// arrowHead draws a downward arrowhead at the top edge of a panel.
func arrowHead(c *draw.Canvas, at vg.Length) {
	if c.ContainsX(at) {
		c.FillPolygon(danger.light, []vg.Point{
			{X: at - 4, Y: c.Max.Y + 1}, {X: at + 4, Y: c.Max.Y + 1}, {X: at, Y: c.Max.Y - 6},
		})
	}
}

// arrowDown is the legend glyph for arrowHead.
type arrowDown struct{}

// DrawGlyph implements draw.GlyphDrawer.
func (arrowDown) DrawGlyph(c *draw.Canvas, style draw.GlyphStyle, at vg.Point) {
	c.FillPolygon(style.Color, []vg.Point{
		{X: at.X - 4, Y: at.Y + 4}, {X: at.X + 4, Y: at.Y + 4}, {X: at.X, Y: at.Y - 4},
	})
}

func timelineKey(arms []TimelineArm, lines ...keyEntry) []keyEntry {
	key := append(lines, keyEntry{label: "steady phase", tint: shade, box: true})
	broken, control := false, false
	for _, arm := range arms {
		for _, fault := range arm.Faults {
			broken, control = broken || !fault.Control, control || fault.Control
		}
	}
	if broken {
		key = append(key, keyEntry{label: "fault", tint: danger, glyph: arrowDown{}})
	}
	if control {
		key = append(key, keyEntry{label: "no fault", tint: rule, dash: []vg.Length{2, 2}})
	}
	return key
}

func composeLatency(s *sheet, arms []TimelineArm) {
	s.key(timelineKey(arms, keyEntry{label: "p50", tint: ink}, keyEntry{label: "slowest", tint: ink, alpha: paleLine})...)
	low, high := math.Inf(1), 0.0
	for _, arm := range arms {
		for _, pt := range arm.Points {
			if pt.MidUs > 0 {
				low, high = min(low, pt.MidUs), max(high, pt.HighUs)
			}
		}
	}
	low, high = logBounds(low, high)
	for i, arm := range arms {
		p := newPlot()
		timelineX(p, arms)
		logTime(&p.Y, low, high)
		timelineGround(p, arm)
		var mid, top []point
		for _, pt := range arm.Points {
			x := pt.StartS + pt.WidthS/2
			mid, top = append(mid, point{x, pt.MidUs}), append(top, point{x, pt.HighUs})
		}
		look := armTint(i, arm.Label)
		faint := look.line(1)
		faint.Color = look.alpha(.55)
		p.Add(line(top, faint), line(mid, look.line(1.75)))
		s.gap(4)
		s.heading(arm.Label, armTint(i, arm.Label))
		s.label("response time by completion (log)")
		if i == len(arms)-1 {
			p.X.Label.Text = "seconds since the start"
		}
		s.panel(p, 170)
		if len(arm.Lanes) > 0 {
			s.label("leader (node; each change is a new term)")
			s.panel(laneStrip(p.X.Max, arm.Lanes), 20)
		}
	}
}

// laneStrip draws the leaders in a strip as wide as the panel above.
func laneStrip(end float64, lanes []Lane) *plot.Plot {
	var all []stretch
	for _, lane := range lanes {
		name := "n" + strconv.FormatUint(lane.Node, 10)
		all = append(all, stretch{lane.Span, name, seriesTint(int(lane.Node) + 1).alpha(.45)})
	}
	return strip(0, end, all)
}

// ratePeaks returns the highest rate and the median offered rate.
func ratePeaks(arms []TimelineArm) (high, offered float64) {
	var due []float64
	for _, arm := range arms {
		for _, pt := range arm.Points {
			if !math.IsNaN(pt.OKPS) {
				due, high = append(due, pt.OfferedPS), max(high, pt.OfferedPS, pt.OKPS)
			}
		}
	}
	if len(due) > 0 {
		offered = stat.Sorted(due).OrderStatistic(.5)
	}
	return high, offered
}

func composeThroughput(s *sheet, arms []TimelineArm) {
	s.key(timelineKey(arms, keyEntry{label: "acknowledged (coloured)", tint: ink},
		keyEntry{label: "offered", tint: rule},
		keyEntry{label: "failed, unknown or shed", tint: danger, box: true})...)
	high, offered := ratePeaks(arms)
	for i, arm := range arms {
		p := newPlot()
		timelineX(p, arms)
		p.Y.Min, p.Y.Max = 0, rateTop(high, offered)
		p.Y.Tick.Marker = linear(4, grouped)
		timelineGround(p, arm)
		var starts, due, ok []float64
		width := 0.0
		for _, pt := range arm.Points {
			starts, width = append(starts, pt.StartS), pt.WidthS
			due, ok = append(due, pt.OfferedPS), append(ok, pt.OKPS)
			if pt.NotOKPS > 0 {
				p.Add(rectangle(pt.StartS, pt.StartS+pt.WidthS, 0, pt.NotOKPS, danger.light))
			}
		}
		p.Add(line(stepped(starts, due, width), rule.line(1.25)), line(stepped(starts, ok, width),
			armTint(i, arm.Label).line(1.5)))
		s.gap(4)
		s.heading(arm.Label, armTint(i, arm.Label))
		s.label("ops/s" + cutOff(high, offered))
		if i == len(arms)-1 {
			p.X.Label.Text = "seconds since the start"
		}
		s.panel(p, 160)
	}
}

// Slowest plots the maximum response time over the whole run, with a mark at each fault. It can be zoomed in a page.
func Slowest(name, title string, arms []TimelineArm) Figure {
	f := Figure{
		Name: name, Title: title,
		Alt:  "Maximum response time over time, one panel per arm. " + describeTimeline(arms),
		rows: [][]string{{"arm", "start_s", "width_s", "slowest_us"}},
	}
	for _, arm := range arms {
		for _, pt := range arm.Points {
			f.rows = append(f.rows, []string{arm.Label, number(pt.StartS), number(pt.WidthS), numberOrNone(pt.HighUs)})
		}
	}
	f.compose = func(s *sheet) { composeSlowest(s, arms) }
	return f
}

func composeSlowest(s *sheet, arms []TimelineArm) {
	low, high := math.Inf(1), 0.0
	for _, arm := range arms {
		for _, pt := range arm.Points {
			if pt.HighUs > 0 {
				low, high = min(low, pt.HighUs), max(high, pt.HighUs)
			}
		}
	}
	low, high = logBounds(low, high)
	for i, arm := range arms {
		p := newPlot()
		timelineX(p, arms)
		p.X.Tick.Marker = plot.TickerFunc(func(low, high float64) []plot.Tick {
			ticks := linear(10, plain)(low, high)
			ticks[len(ticks)-1].Label += " s"
			return ticks
		})
		logTime(&p.Y, low, high)
		addGrid(p, true, false)
		p.Add(faultHeads(arm.Faults))
		var points []point
		for _, pt := range arm.Points {
			points = append(points, point{pt.StartS + pt.WidthS/2, pt.HighUs})
		}
		p.Add(line(points, armTint(i, arm.Label).line(1.25)))
		if len(arms) > 1 {
			s.heading(arm.Label, armTint(i, arm.Label))
		}
		s.add(row{height: 118, panels: []*plot.Plot{p}, data: slowestData(arm, p.X.Max)})
	}
}

// slowestData returns the attributes for the page's script: the length in seconds, and each column's maximum in
// microseconds.
func slowestData(arm TimelineArm, length float64) string {
	if len(arm.Points) == 0 {
		return ""
	}
	width := arm.Points[0].WidthS
	values := make([]string, int(length/width+.5))
	for _, pt := range arm.Points {
		if at := int(pt.StartS/width + .5); at < len(values) && !math.IsNaN(pt.HighUs) {
			values[at] = strconv.Itoa(int(pt.HighUs))
		}
	}
	return fmt.Sprintf(" data-arm=\"%s\" data-length=\"%s\" data-width=\"%s\" data-us=\"%s\"", html.EscapeString(
		arm.Label),
		number(length), number(width), strings.Join(values, ","))
}
