package overview

import (
	"cmp"
	"slices"

	"gonum.org/v1/plot/vg/draw"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/drawing"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
)

// medianTrial returns the trial of an arm's main fault that has the median outage, or nil.
func (p Part) medianTrial(a *model.Arm) *result.Trial {
	trials := slices.DeleteFunc(slices.Clone(p.Trials), func(t result.Trial) bool {
		return t.Arm != a.Name || t.Kind != p.mainFault()
	})
	if len(trials) == 0 {
		return nil
	}
	slices.SortFunc(trials, func(x, y result.Trial) int { return cmp.Compare(x.OutageMs, y.OutageMs) })
	return &trials[len(trials)/2]
}

// aroundFault draws the throughput and the latency over time, around each arm's median trial. It uses the timeline,
// which every published copy has.
func (p Part) aroundFault() []page.Block {
	const points, beforeUs, afterMinUs = 60, 250_000, 600_000
	const operationsMin = 10 // per point; fewer would show the random arrivals instead of the throughput

	trials := map[*model.Arm]*result.Trial{}
	afterUs := int64(afterMinUs)
	for _, a := range p.Arms {
		axes, _ := analysis.Axes(a.Name)
		isTwin := model.Hints(a) && len(axes) > 1 && slices.Contains(axes, "disconnect_hints") // as up to 0.6.0
		if t := p.medianTrial(a); t != nil && !isTwin {
			trials[a] = t
			afterUs = max(afterUs, int64(1.3*1000*t.OutageMs), (t.RecoverUs-t.CommandUs)*6/5)
		}
	}

	var rates, latencies drawing.Panel
	var offered float64
	for i, a := range p.Arms {
		t := trials[a]
		if t == nil {
			continue
		}

		bins := slices.DeleteFunc(slices.Clone(p.Timeline), func(b result.TimelineBin) bool {
			return b.Arm != a.Name || b.StartUs < t.CommandUs-beforeUs || b.StartUs >= min(t.EndUs, t.CommandUs+afterUs)
		})
		style := drawing.Style{Label: name(a), Tint: drawing.ArmTint(i, name(a)), Dash: drawing.SeriesDash(len(rates.Series))}
		rate := drawing.Series{Style: style}
		latency := drawing.Series{Style: style}
		latency.Glyph, latency.Radius = draw.CircleGlyph{}, 2 // a line would omit an interval between two empty ones

		if len(bins) == 0 {
			continue
		}

		pointUs := max((beforeUs+afterUs)/points, int64(operationsMin*1e6/max(1, a.Rate())))
		for group := range slices.Chunk(bins, int(max(1, pointUs/max(1, bins[0].WidthUs)))) {
			var ok, widthUs, maxUs int64
			for _, b := range group {
				ok += b.OK
				widthUs += b.WidthUs
				maxUs = max(maxUs, b.MaxUs)
			}
			ms := float64(group[0].StartUs+widthUs/2-t.CommandUs) / 1000
			rate.Add(ms, 1e6*float64(ok)/float64(max(1, widthUs)))
			if ok > 0 && maxUs > 0 {
				latency.Add(ms, float64(maxUs))
			}
		}

		offered = slices.Max(append(analysis.StepRates(&a.Arm), offered, a.Rate()))
		rates.Series, latencies.Series = append(rates.Series, rate), append(latencies.Series, latency)
	}

	if len(rates.Series) == 0 {
		return nil
	}

	fault := faultNoun(p.mainFault())
	figure := func(id, title, caption string, panel drawing.Panel, y drawing.Axis) page.Block {
		panel.Refs = []drawing.Ref{drawing.Dashed(0, drawing.Danger, fault)}
		l := drawing.Lines{
			X:      drawing.Axis{Label: "ms since the " + fault, Unit: drawing.Count, Symbol: "ms", Ends: drawing.Tight},
			Y:      y,
			Panels: []drawing.Panel{panel},
			Height: 130,
		}
		return page.Figure{Figure: p.withArmNames(l.Figure(id, title, title+".", "arm", "ms")), Caption: caption}
	}

	return []page.Block{
		figure("kill-throughput", "Throughput around a leader "+fault, "The "+fault+" with the median outage, at "+
			p.Arms[0].Offered()+". A peak after the election consists of operations that waited.", rates,
			rateAxis(rates, offered)),
		figure("kill-latency", "Latency around a leader "+fault, "The slowest operation that completed in each interval.",
			latencies, drawing.Axis{
				Label: "maximum response time (log)",
				Unit:  drawing.Microseconds,
				Log:   true,
				Ends:  drawing.Steps,
			}),
	}
}

// rateAxis returns an axis that ends at about twice the offered rate. The backlog is served in a burst, which would
// otherwise flatten the drop to zero. If the axis cuts off that burst, its label gives the peak.
func rateAxis(rates drawing.Panel, offered float64) drawing.Axis {
	var peak float64
	for _, s := range rates.Series {
		for _, point := range s.Points {
			peak = max(peak, point.Y)
		}
	}

	axis := drawing.Axis{Label: "acknowledged ops/s", Unit: drawing.PerSecond, Limit: 2 * offered, Count: 4}.Fit(peak)
	if peak > axis.Max {
		axis.Label += " (peak of " + format.Ops(peak) + " cut off)"
	}
	return axis
}
