package plot

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/internal/view/chart"
	"github.com/raftmark/raftmark/internal/view/chart/svg"
	"github.com/raftmark/raftmark/reports/stat"
)

// WaitRow holds the outage of each trial of an arm.
type WaitRow struct {
	Label string
	Waits []Wait
}

// Link is the hyperlink of a mark.
type Link = svg.Link

// Wait is the outage of one trial.
type Wait struct {
	Ms float64
	Link
}

// Band is a labeled range of the axis, in milliseconds. It is omitted if High is 0.
type Band struct {
	Low, High float64
	Label     string
}

// WaitDots plots outages with one row per arm, a dot per trial and a tick at the median. The median of a small sample
// is labeled with the sample size.
func WaitDots(name, title string, band Band, rows []WaitRow) Figure {
	d := chart.NewData("One dot per trial, in milliseconds. ", "arm", "wait_ms")
	d.Linked = true
	var panel chart.RowPanel
	var all []float64
	for i, r := range rows {
		var lane chart.Lane
		var sample stat.Sample
		style := dot(chart.ArmTint(i, r.Label), 5, .75)
		for _, w := range slices.SortedStableFunc(slices.Values(r.Waits), func(a, b Wait) int {
			return cmp.Compare(a.Ms, b.Ms)
		}) {
			d.Row(r.Label, w.Ms)
			sample = append(sample, w.Ms)
			lane.Items = append(lane.Items, chart.Item{Style: style, From: w.Ms, To: w.Ms, Link: w.Link})
		}

		all = append(all, sample...)
		if len(sample) > 0 {
			d.Alt += describeOutages(r.Label, sample)
			p50 := sample.OrderStatistic(.5)
			caption := fmt.Sprintf("median %.0f ms", p50)
			if len(sample) < stats.MinSample(.5) {
				caption += fmt.Sprintf(" (n = %d)", len(sample))
			}
			lane.Items = append(lane.Items, chart.Item{Style: chart.Median(""), From: p50, To: p50, Caption: caption})
		}

		panel.Rows = append(panel.Rows, chart.Row{Label: r.Label, Lanes: []chart.Lane{lane}})
	}

	dots := chart.Rows{
		X:      chart.Axis{Unit: chart.Milliseconds, Log: needsLog(all), Count: 6, Suffix: " ms"},
		Panels: []chart.RowPanel{panel},
		Lane:   22,
		Gap:    32,
	}

	if band.High > 0 {
		dots.Refs = []chart.Ref{chart.Band(band.Low, band.High, band.Label)}
	}
	return d.Figure(name, title, dots.Draw)
}

// describeOutages returns the alt text for a non-empty sample.
func describeOutages(label string, ms stat.Sample) string {
	return fmt.Sprintf("%s: %d trials from %.0f to %.0f ms. ", label, len(ms), ms[0], ms[len(ms)-1])
}

// linearSpread is the maximum ratio of the longest outage to the median for which a linear axis is used.
const linearSpread = 8

// needsLog reports whether one outage is so long that a linear axis would compress all others.
func needsLog(outages []float64) bool {
	sample := stat.Sorted(outages)
	most, ok := sample.Max()
	return ok && sample[0] > 0 && most > linearSpread*sample.OrderStatistic(.5)
}

// CDFArm holds the outages of one arm, in milliseconds.
type CDFArm struct {
	Label   string
	Outages stat.Sample
	// Control marks fault-free trials; they are drawn gray.
	Control bool
}

// OutageCDF draws the cumulative distribution of outages. The parameter named least is the minimum election timeout in
// milliseconds, which is drawn as a reference line, or 0 if it is unknown.
func OutageCDF(name, kind string, arms []CDFArm, least float64) Figure {
	d := chart.NewData("Cumulative distribution of the outage. ", "arm", "control", "outage_ms", "share_of_trials")
	var panel chart.Panel
	var faults []float64
	reach := []float64{least} // keep the reference line visible, even if all outages are much longer
	for _, arm := range arms {
		reach = append(reach, arm.Outages...)
		if !arm.Control {
			faults = append(faults, arm.Outages...)
		}
	}

	const axis = "outage: longest time without an acknowledged write"
	x := chart.Axis{Label: axis + ", ms", Unit: chart.Milliseconds, Pad: .02}
	scale := "ms"
	if needsLog(faults) {
		x = chart.Axis{Label: axis + " (log)", Unit: chart.Milliseconds, Log: true}
		scale = "log scale"
	}

	x, series := x.Fit(reach...), 0
	for _, arm := range arms {
		if len(arm.Outages) > 0 {
			d.Alt += describeOutages(arm.Label, arm.Outages)
		}
		for _, step := range arm.Outages.ECDF() {
			d.Row(arm.Label, arm.Control, step.X, step.P)
		}
		s, band := chart.Series{Style: chart.Style{Tint: chart.Rule}}, math.NaN()
		if !arm.Control {
			s, band = chart.Series{Style: chart.ArmStyle(series, arm.Label), Band: .1}, stats.DKW(len(arm.Outages))
			series++
		}
		s.Label = fmt.Sprintf("%s (%d trials)", arm.Label, len(arm.Outages))
		panel.Series = append(panel.Series, staircase(s, arm.Outages, x.Min, x.Max, band))
	}

	if least > 0 {
		panel.Refs = []chart.Ref{chart.Dashed(least, chart.Muted, "minimum election timeout")}
	}

	title := fmt.Sprintf("Outage after %s: distribution over trials (%s; %s)", kind, scale, countsOf(arms))
	return d.Figure(name, title,
		chart.Lines{X: x, Y: shareAxis("cumulative share of trials"), Panels: []chart.Panel{panel}, Height: 285}.Draw)
}

func shareAxis(label string) chart.Axis {
	return chart.Axis{Label: label, Unit: chart.Share, Max: 1, Count: 5}
}

// staircase adds the empirical CDF of a sample to s, as a step line from x = low to x = high. band is the half-width of
// the confidence band, or NaN for no band.
func staircase(s chart.Series, sample stat.Sample, low, high, band float64) chart.Series {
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
		return fmt.Sprintf("%d trials each", n)
	}
	return "trial counts in the legend"
}
