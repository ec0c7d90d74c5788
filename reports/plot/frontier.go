package plot

import (
	"gonum.org/v1/plot/vg/draw"

	"github.com/raftmark/raftmark/reports/internal/drawing"
)

// FrontierPoint holds the outage and the fault-free election rate of one election timeout setting.
type FrontierPoint struct {
	Label    string
	OutageMs float64 // median outage
	// PerHour is the election rate. Low and High are its 95% confidence interval.
	PerHour, Low, High float64
}

// FrontierLine connects the points of one protocol variant.
type FrontierLine struct {
	Label  string
	Points []FrontierPoint
}

// FrontierPanel holds the lines for one definition of a spurious election.
type FrontierPanel struct {
	Title string
	Lines []FrontierLine
}

// Frontier draws failover time against the rate of elections without a fault. The lower left corner is best.
func Frontier(name, title string, panels [2]FrontierPanel) Figure {
	d := drawing.NewData("Median outage against elections per hour without a fault, both on log scales. ",
		"panel", "protocol", "setting", "outage_p50_ms", "elections_per_hour", "low", "high", "interval_unit")
	l := drawing.Lines{
		X: drawing.Axis{
			Label: "median time without a leader after a crash, ms (log)",
			Unit:  drawing.Plain,
			Log:   true,
			Ends:  drawing.Tight,
			Pad:   .7,
		},
		Y: drawing.Axis{
			Label: "elections per hour without a fault (log); bars: 95% confidence intervals",
			Unit:  drawing.Plain,
			Log:   true,
			Ends:  drawing.Tight,
			Pad:   .5,
		},
		Columns: 2,
		Height:  285,
	}

	for at, p := range panels {
		panel := drawing.Panel{Title: p.Title}
		for i, line := range p.Lines {
			t := drawing.SeriesTint(i)
			path := drawing.Series{Label: line.Label, Tint: t, Width: 1.5, Dash: drawing.SeriesDash(i)}
			some := drawing.Series{Style: dot(t, 4, 1)}
			none := drawing.Series{Tint: t, Radius: 4, Glyph: draw.RingGlyph{}} // zero rates
			for _, pt := range line.Points {
				d.Row(p.Title, line.Label, pt.Label, pt.OutageMs, pt.PerHour, pt.Low, pt.High, "1/h")
				if at == 0 {
					d.Sayf("%s, %s: %.0f ms, %.3g per hour. ", line.Label, pt.Label, pt.OutageMs, pt.PerHour)
				}
				path.AddInterval(pt.OutageMs, pt.PerHour, pt.Low, pt.High)
				path.Names = append(path.Names, pt.Label)
				if pt.PerHour == 0 {
					none.Add(pt.OutageMs, 0)
				} else {
					some.Add(pt.OutageMs, pt.PerHour)
				}
			}

			panel.Series = append(panel.Series, path, some, none)
		}

		l.Panels = append(l.Panels, panel)
	}

	return d.Figure(name, title, l.Draw)
}
