package plot

import (
	"fmt"
	"html"
	"math"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/reports/internal/drawing"
)

// Slowest plots the maximum response time over the whole run, with a mark at each fault. The HTML version is zoomable.
func Slowest(name, title string, arms []TimelineArm) Figure {
	d := drawing.NewData("Maximum response time over time, one panel per arm. "+describeTimeline(arms),
		"arm", "start_s", "width_s", "slowest_us")
	l := drawing.Lines{X: secondsAxis(timelineEnd(arms)), Y: logTime(""), Height: 118}
	_, symbol, _ := timeUnit(l.X.Max)
	l.X.Label = ""
	l.X.Count = 10
	l.X.Suffix = " " + symbol

	for i, arm := range arms {
		s := drawing.Series{Tint: drawing.ArmTint(i, arm.Label), Width: 1.25}
		for _, pt := range arm.Points {
			d.Row(arm.Label, pt.StartS, pt.WidthS, drawing.NumberOrNone(pt.HighUs))
			s.Add(pt.StartS+pt.WidthS/2, pt.HighUs)
		}

		p := drawing.Panel{
			Series:     []drawing.Series{s},
			Marks:      []drawing.Mark{faultHeads(arm.Faults)},
			Attributes: slowestData(arm, l.X.Max),
			Refs:       maintenanceLines(arm),
		}

		if len(arms) > 1 {
			p.Title = arm.Label
			p.Tint = s.Tint
		}
		l.Panels = append(l.Panels, p)
	}

	return d.Figure(name, title, l.Draw)
}

// slowestData returns the HTML data attributes that the zoom script reads: the run's length in seconds, and each
// column's maximum response time in microseconds. A column without one is "w" in the warm-up, "0" if no operation got
// a response, and empty if the load did not run.
func slowestData(arm TimelineArm, length float64) string {
	if len(arm.Points) == 0 {
		return ""
	}
	width := arm.Points[0].WidthS
	values := make([]string, int(length/width+.5))
	for _, pt := range arm.Points {
		switch at := int(pt.StartS/width + .5); {
		case at >= len(values):
		case !math.IsNaN(pt.HighUs):
			values[at] = strconv.Itoa(int(pt.HighUs))
		case pt.Warmup:
			values[at] = "w"
		case !math.IsNaN(pt.OfferedPS):
			values[at] = "0"
		}
	}
	return fmt.Sprintf(" data-arm=\"%s\" data-length=\"%s\" data-width=\"%s\" data-us=\"%s\"", html.EscapeString(
		arm.Label),
		drawing.Number(length), drawing.Number(width), strings.Join(values, ","))
}
