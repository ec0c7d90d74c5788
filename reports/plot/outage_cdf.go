package plot

import (
	"fmt"
	"math"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/drawing"
	"github.com/raftmark/raftmark/reports/stat"
)

// CDFArm holds the outages of one arm, in milliseconds.
type CDFArm struct {
	Label   string
	Outages stat.Sample
	Bound   result.Limit // set if some or all of the outages are only bounds
	// Control marks fault-free trials; they are drawn gray.
	Control bool
}

// OutageCDF draws the cumulative distribution of outages. The parameter named least is the minimum election timeout in
// milliseconds, which is drawn as a reference line, or 0 if it is unknown.
func OutageCDF(name, kind string, arms []CDFArm, least float64) Figure {
	d := drawing.NewData("Cumulative distribution of the outage. ", "arm", "control", "outage_ms", "share_of_trials",
		"bound")
	var panel drawing.Panel
	var faults []float64
	reach := []float64{least} // keep the reference line visible, even if all outages are much longer
	for _, arm := range arms {
		reach = append(reach, arm.Outages...)
		if !arm.Control {
			faults = append(faults, arm.Outages...)
		}
	}

	const axis = "outage: longest time without an acknowledged write"
	x := drawing.Axis{Label: axis + ", ms", Unit: drawing.Milliseconds, Pad: .02}
	scale := "ms"
	if needsLog(faults) {
		x = drawing.Axis{Label: axis + " (log)", Unit: drawing.Milliseconds, Log: true}
		scale = "log scale"
	}

	x, series := x.Fit(reach...), 0
	for _, arm := range arms {
		if len(arm.Outages) > 0 {
			d.Alt += describeOutages(arm.Label, arm.Outages)
		}
		for _, step := range arm.Outages.ECDF() {
			d.Row(arm.Label, arm.Control, step.X, step.P, arm.Bound)
		}
		s, band := drawing.Series{Tint: drawing.Rule}, math.NaN()
		if !arm.Control {
			s, band = drawing.Series{Style: drawing.ArmStyle(series, arm.Label), Band: .1}, stats.DKW(len(arm.Outages))
			series++
		}
		trials := format.Plural(len(arm.Outages), "trial")
		if arm.Bound != result.Exact {
			trials += fmt.Sprintf(", %s bound", arm.Bound)
		}
		s.Label = fmt.Sprintf("%s (%s)", arm.Label, trials)
		panel.Series = append(panel.Series, staircase(s, arm.Outages, x.Min, x.Max, band))
	}

	if least > 0 {
		panel.Refs = []drawing.Ref{drawing.Dashed(least, drawing.Muted, "minimum election timeout")}
	}

	title := fmt.Sprintf("Outage after %s: distribution over trials (%s; %s)", kind, scale, countsOf(arms))
	return d.Figure(name, title,
		drawing.Lines{X: x, Y: shareAxis("cumulative share of trials"), Panels: []drawing.Panel{panel}, Height: 285}.Draw)
}

func shareAxis(label string) drawing.Axis {
	return drawing.Axis{Label: label, Unit: drawing.Share, Max: 1, Count: 5}
}

// staircase adds the empirical CDF of a sample to s, as a step line from x = low to x = high. band is the half-width of
// the confidence band, or NaN for no band.
func staircase(s drawing.Series, sample stat.Sample, low, high, band float64) drawing.Series {
	s.Width = 2.25
	s.Add(low, 0)
	before := 0.0
	for _, step := range sample.ECDF() {
		if step.X > high {
			break
		}
		for _, share := range []float64{before, step.P} {
			s.AddInterval(max(step.X, low), share, share-band, share+band)
		}
		before = step.P
	}
	s.Add(high, before)
	return s
}

func countsOf(arms []CDFArm) string {
	same := true
	n := -1
	for _, arm := range arms {
		if arm.Control {
			continue
		}
		if n >= 0 && len(arm.Outages) != n {
			same = false
		}
		n = len(arm.Outages)
	}

	if same && n >= 0 {
		return format.Plural(n, "trial") + " each"
	}
	return "trial counts in the legend"
}
