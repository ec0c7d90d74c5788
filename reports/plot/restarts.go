package plot

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"gonum.org/v1/plot/vg/draw"

	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/drawing"
)

// RestartPoint describes one server restart. Entries is the length of the log. AnswersUs and CaughtUs are the
// microseconds from the start command until the server opened its ports and until it caught up.
type RestartPoint struct {
	Arm                 string
	Entries             float64
	AnswersUs, CaughtUs float64
}

// Restarts plots restart time against log length.
func Restarts(name string, points []RestartPoint) Figure {
	d := drawing.NewData(describeRestarts(points), "arm", "log_entries", "answers_us", "caught_up_us")
	open := drawing.Series{Label: "ports open", Tint: drawing.Sky, Glyph: draw.RingGlyph{}}
	caught := drawing.Series{Label: "caught up", Tint: drawing.Orange, Glyph: draw.PyramidGlyph{}}
	for _, p := range points {
		d.Row(p.Arm, strconv.FormatFloat(p.Entries, 'f', 0, 64), p.AnswersUs, p.CaughtUs)
		open.Add(p.Entries, p.AnswersUs)
		caught.Add(p.Entries, p.CaughtUs)
	}
	title := fmt.Sprintf("Restart time after SIGKILL by log length (log scales; %d restarts)", len(points))
	return d.Figure(name, title, drawing.Lines{
		X:      drawing.Axis{Label: "entries in the log (log)", Unit: drawing.Count, Log: true, Ends: drawing.Tight, Pad: .6},
		Y:      drawing.Axis{Label: "time since the start command (log)", Unit: drawing.Microseconds, Log: true, Pad: .2},
		Panels: []drawing.Panel{{Series: []drawing.Series{open, caught}}},
	}.Draw)
}

func describeRestarts(points []RestartPoint) string {
	if len(points) == 0 {
		return "No restarts."
	}
	byEntries := func(a, b RestartPoint) int { return cmp.Compare(a.Entries, b.Entries) }
	shortest := slices.MinFunc(points, byEntries)
	longest := slices.MaxFunc(points, byEntries)
	return fmt.Sprintf("A dot for each restart. With %.0f entries a server had caught up %s after its start, with %.0f "+
		"after %s.", shortest.Entries, format.ShortDuration(shortest.CaughtUs), longest.Entries,
		format.ShortDuration(longest.CaughtUs))
}
