package plot

import (
	"fmt"
	"image/color"
	"math"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/raftmark/raftmark/reports/internal/drawing"
	"github.com/raftmark/raftmark/reports/stat"
)

// TimelineArm is the timeline of one arm. Times are seconds since its start.
type TimelineArm struct {
	Label  string
	Points []TimelinePoint
	Faults []TimelineFault
	Steady []Span // the measured phases without faults
	Lanes  []Lane // leadership intervals
	// MaintenanceS has the start of each maintenance task, such as a compaction.
	MaintenanceS []float64
}

// TimelinePoint is a time interval of an arm, drawn as one column.
type TimelinePoint struct {
	StartS, WidthS float64
	// MidUs is the median of the bins' p50, and HighUs the maximum latency. Both are NaN if no operation completed.
	MidUs, HighUs float64
	// Rates in the interval, in operations per second.
	OfferedPS, OKPS, NotOKPS float64
	Warmup                   bool // the interval overlaps a warm-up
}

// TimelineFault is the time at which a fault took effect.
type TimelineFault struct {
	AtS     float64
	Control bool // a fault-free trial
}

// Span is a time interval.
type Span struct{ FromS, ToS float64 }

// Lane is a time interval during which one node was the leader.
type Lane struct {
	Span
	Node uint64
	Term uint64
}

// LatencyTimeline plots each arm's response time during the run, and marks the faults and leaders.
func LatencyTimeline(name string, arms []TimelineArm) Figure {
	l := timeline(arms, logTime("response time by completion (log)"), 165,
		drawing.Style{Label: "p50", Tint: drawing.Ink}, drawing.Style{Label: "slowest", Tint: drawing.Ink, Alpha: .4})
	for i, arm := range arms {
		p := &l.Panels[i]
		top := drawing.Series{Tint: p.Tint, Width: 1, Alpha: .55}
		mid := drawing.Series{Tint: p.Tint}
		for _, pt := range arm.Points {
			top.Add(pt.StartS+pt.WidthS/2, pt.HighUs)
			mid.Add(pt.StartS+pt.WidthS/2, pt.MidUs)
		}
		leaders := drawing.Strip{Label: "leader (node; each change is a new term)"}
		for _, lane := range arm.Lanes {
			leaders.Segments = append(leaders.Segments,
				lane.segment(fmt.Sprintf("n%d", lane.Node), drawing.SeriesTint(int(lane.Node)+1).Alpha(.45)))
		}
		p.Series = []drawing.Series{top, mid}
		p.Strips = []drawing.Strip{leaders}
	}

	return timelineData("Response time over time. ", arms).Figure(name,
		"Response time over time: p50 and maximum (log), with faults and leaders", l.Draw)
}

func (s Span) segment(name string, fill color.Color) drawing.Segment {
	return drawing.Segment{From: s.FromS, To: s.ToS, Name: name, Fill: fill}
}

// ThroughputTimeline plots the offered and acknowledged rates over time.
func ThroughputTimeline(name string, arms []TimelineArm) Figure {
	high, offered := ratePeaks(arms)
	l := timeline(arms, rateAxis("ops/s", high, offered), 155,
		drawing.Style{Label: "acknowledged (colored)", Tint: drawing.Ink})
	for i, arm := range arms {
		notOK := drawing.Series{Label: "failed, unknown or shed", Tint: drawing.Danger, Box: true}
		due := drawing.Series{Label: "offered", Tint: drawing.Rule, Width: 1.25}
		ok := drawing.Series{Tint: l.Panels[i].Tint, Width: 1.5}
		for _, pt := range arm.Points {
			for _, x := range []float64{pt.StartS, pt.StartS + pt.WidthS} {
				due.Add(x, pt.OfferedPS)
				ok.Add(x, pt.OKPS)
			}
			notOK.Boxes = append(notOK.Boxes, drawing.Box{Left: pt.StartS, Right: pt.StartS + pt.WidthS, Top: pt.NotOKPS})
		}
		l.Panels[i].Series = []drawing.Series{notOK, due, ok}
	}

	return timelineData("Offered and acknowledged rates over time. ", arms).Figure(name,
		"Offered and achieved throughput over time", l.Draw)
}

// ratePeaks returns the highest rate and the median offered rate.
func ratePeaks(arms []TimelineArm) (high, offered float64) {
	var due []float64
	for _, arm := range arms {
		for _, pt := range arm.Points {
			if !math.IsNaN(pt.OKPS) {
				due = append(due, pt.OfferedPS)
				high = max(high, pt.OfferedPS, pt.OKPS)
			}
		}
	}
	if len(due) > 0 {
		offered = stat.Sorted(due).OrderStatistic(.5)
	}
	return high, offered
}

func timelineData(alt string, arms []TimelineArm) *drawing.Data {
	d := drawing.NewData(alt+describeTimeline(arms),
		"arm", "start_s", "width_s", "p50_median_us", "max_us", "offered_per_s", "ok_per_s", "not_ok_per_s")
	for _, arm := range arms {
		for _, pt := range arm.Points {
			d.Row(arm.Label, pt.StartS, pt.WidthS, pt.MidUs, pt.HighUs, pt.OfferedPS, pt.OKPS, pt.NotOKPS)
		}
	}
	return d
}

func describeTimeline(arms []TimelineArm) string {
	var text strings.Builder
	for _, arm := range arms {
		faults := 0
		for _, f := range arm.Faults {
			if !f.Control {
				faults++
			}
		}
		fmt.Fprintf(&text, "%s: %d faults. ", arm.Label, faults)
	}
	return text.String()
}

// secondsAxis returns the time axis of a run that ends at end. Its values are seconds. The ticks of a long run are
// labeled in minutes or hours.
func secondsAxis(end float64) drawing.Axis {
	a := drawing.Axis{Label: "seconds since the start", Unit: drawing.Plain, Max: max(end, 1), Count: 12, NoGrid: true}
	if name, _, seconds := timeUnit(end); seconds > 1 {
		ticks := drawing.LinearTicks(a.Count, drawing.Decimal)(0, end/seconds)
		for i := range ticks {
			ticks[i].Value *= seconds
		}
		a.Label, a.Ticks = name+" since the start", plot.ConstantTicks(ticks)
	}
	return a
}

// timeUnit returns the unit of the time axis of a run that ends at end.
func timeUnit(end float64) (name, symbol string, seconds float64) {
	switch {
	case end > 3*3600:
		return "hours", "h", 3600
	case end > 30*60:
		return "minutes", "min", 60
	}
	return "seconds", "s", 1
}

// timelineEnd returns the latest end time over all arms.
func timelineEnd(arms []TimelineArm) (end float64) {
	for _, arm := range arms {
		for _, pt := range arm.Points {
			end = max(end, pt.StartS+pt.WidthS)
		}
	}
	return end
}

// timeline returns a chart with one panel per arm that marks its steady phases and faults. The caller adds the series.
func timeline(arms []TimelineArm, y drawing.Axis, height vg.Length, key ...drawing.Style) drawing.Lines {
	l := drawing.Lines{X: secondsAxis(timelineEnd(arms)), Y: y, Height: height}
	l.Key = append(key, drawing.Style{Label: "steady phase", Tint: drawing.Shade, Box: true})
	for i, arm := range arms {
		p := drawing.Panel{
			Title: arm.Label,
			Tint:  drawing.ArmTint(i, arm.Label),
			Marks: []drawing.Mark{faultHeads(arm.Faults)},
		}
		for _, span := range arm.Steady {
			p.Refs = append(p.Refs, drawing.Band(span.FromS, span.ToS, ""))
		}

		p.Refs = append(p.Refs, maintenanceLines(arm)...)
		for _, fault := range arm.Faults {
			line := drawing.Style{Label: "no fault", Tint: drawing.Rule, Width: .75, Dash: []vg.Length{2, 2}}
			if !fault.Control {
				line, l.Key = drawing.Style{Tint: drawing.Danger, Width: 1, Alpha: .45}, append(l.Key, faultStyle())
			}
			if len(arm.Faults) <= faultLinesMax {
				p.Refs = append(p.Refs, drawing.Ref{Style: line, At: fault.AtS})
			}
		}

		l.Panels = append(l.Panels, p)
	}

	return l
}

// maintenanceLines returns a dashed line for each maintenance task.
func maintenanceLines(arm TimelineArm) (lines []drawing.Ref) {
	style := drawing.Style{Label: "maintenance", Tint: drawing.Ink, Width: .75, Alpha: .6, Dash: []vg.Length{4, 2}}
	for _, at := range arm.MaintenanceS {
		lines = append(lines, drawing.Ref{Style: style, At: at})
	}
	return lines
}

// faultLinesMax is the maximum number of faults that get full-height lines. More lines would hide the data.
const faultLinesMax = 40

// faultStyle returns the legend entry for faultHeads.
func faultStyle() drawing.Style {
	return drawing.Style{Label: "fault", Tint: drawing.Danger, Glyph: drawing.ArrowDown{}}
}

// faultHeads marks faults at the top edge of a panel with arrowheads, or with ticks if there are too many.
func faultHeads(faults []TimelineFault) drawing.Mark {
	return func(c *draw.Canvas, x, _ func(float64) vg.Length) {
		for _, fault := range faults {
			switch at := x(fault.AtS); {
			case fault.Control || !c.ContainsX(at):
			case len(faults) <= faultLinesMax:
				drawing.ArrowDown{}.DrawGlyph(c, draw.GlyphStyle{Color: drawing.Danger.Light()}, vg.Point{X: at, Y: c.Max.Y - 3})
			default:
				c.StrokeLine2(drawing.Danger.Line(1), at, c.Max.Y+1, at, c.Max.Y-5)
			}
		}
	}
}
