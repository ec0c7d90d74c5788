package effects

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg/draw"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/chart"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
)

// percentile is a percentile of the response time at which arms are compared.
type percentile struct {
	name   string
	metric string
	oneIn  float64 // its place on the axis
}

func percentiles() []percentile {
	return []percentile{
		{"p50", metric.ResponseP50, 2}, {"p90", metric.ResponseP90, 10}, {"p95", metric.ResponseP95, 20},
		{"p99", metric.ResponseP99, 100},
	}
}

// byPercentile returns the ratio of a pair at each percentile, up to the first that is unknown. It returns nothing for
// a result that compares no p90.
func (e *Effects) byPercentile(d duel) (ratios []stats.Comparison) {
	for _, p := range percentiles() {
		c, ok := e.compare(analysis.Key{Name: p.metric}, d)
		if !ok || c.Low == 0 || math.IsInf(c.High, 1) {
			break
		}
		ratios = append(ratios, c)
	}
	if len(ratios) < 2 {
		return nil
	}
	return ratios
}

// decidedAt returns the percentile up to which a pair is decided without a gap, or "".
func (e *Effects) decidedAt(d duel) (upTo string) {
	for i, c := range e.byPercentile(d) {
		if c.Outcome == stats.Inconclusive {
			break
		}
		upTo = percentiles()[i].name
	}
	return upTo
}

// decidedUpTo says up to which percentile each pair is decided. It returns "" if none is.
func (e *Effects) decidedUpTo(duels []duel, name func(string) string) string {
	var clauses []string
	for _, d := range duels {
		if upTo := e.decidedAt(d); upTo != "" {
			clauses = append(clauses, upTo+" for "+name(d.to)+" ÷ "+name(d.from))
		}
	}
	if len(clauses) == 0 {
		return ""
	}
	return "Decided up to " + format.Listed(clauses) + "."
}

// PercentilePlot draws the ratio of each pair against the percentile, for the last environment. It returns nil unless
// the arms were compared round by round.
func (e *Effects) PercentilePlot() page.Block {
	groups := e.environments()
	arms := groups[len(groups)-1]
	if analysis.Method(e.result) == "" || e.mixed(arms) {
		return nil
	}

	duels := e.duels(analysis.Key{Name: metric.ResponseP50}, arms)
	name := e.namer(arms)
	data := chart.NewData("The ratio of the response times against the percentile. ",
		"pair", "percentile", "ratio", "low", "high")
	same := chart.Dashed(1, chart.Muted, "")
	same.Level = true

	var panels []chart.Panel
	var pairs [][]stats.Comparison
	var ticks plot.ConstantTicks
	for _, p := range percentiles() {
		ticks = append(ticks, plot.Tick{Value: p.oneIn, Label: p.name})
	}

	for _, d := range duels {
		pair := name(d.to) + " ÷ " + name(d.from)
		line := chart.Series{
			Band: 0.2,
			Style: chart.Style{
				Tint:   chart.ArmTint(slices.Index(arms, d.to), name(d.to)),
				Width:  2,
				Glyph:  draw.CircleGlyph{},
				Radius: 3,
			},
		}

		ratios := e.byPercentile(d)
		pairs = append(pairs, ratios)
		for i, c := range ratios {
			data.Row(pair, percentiles()[i].name, c.Ratio, c.Low, c.High)
			line.AddInterval(percentiles()[i].oneIn, c.Ratio, c.Low, c.High)
			line.Names = append(line.Names, fmt.Sprintf("%.2f", c.Ratio))
		}

		if len(line.Points) > 0 {
			title := pair + ": inconclusive"
			if upTo := e.decidedAt(d); upTo != "" {
				title = pair + ": decided up to " + upTo
			}
			panels = append(panels, chart.Panel{Title: title, Series: []chart.Series{line}, Refs: []chart.Ref{same}})
		}
	}

	if len(panels) == 0 {
		return nil
	}

	decided := e.decidedUpTo(duels, name)
	data.Sayf("%s", decided)
	stalls := strings.TrimPrefix(e.stalls(arms), e.StallCaution())
	lines := chart.Lines{
		X:      chart.Axis{Label: "percentile", Log: true, Ends: chart.Tight, Pad: .15, Ticks: ticks},
		Y:      ratioAxis(pairs),
		Panels: panels,
		Height: 130,
	}

	return page.Figure{
		Figure: data.Figure("ratio-by-percentile", "Ratio by percentile"+e.scope(arms), lines.Draw),
		Caption: strings.Join(format.Distinct(decided, "The band is the 95% confidence interval. A percentile is "+
			"decided if its band excludes 1, or lies within 10% of it. An inconclusive percentile can extend beyond "+
			"the axis.", stalls), " "),
	}
}

// ratioAxis returns an axis for the ratios of pairs by percentile. It covers the margin of equivalence, the medians and
// all that is decided. One stall can widen the interval of a tail tenfold, so the rest gets only a limited space.
func ratioAxis(pairs [][]stats.Comparison) chart.Axis {
	const (
		spaceShare = 0.15 // on each side, as a share of the covered range
		narrow     = 5    // the span below which a log axis has too few ticks of its own
	)

	low := 1 / (1 + stats.DefaultMargin)
	high := 1 + stats.DefaultMargin
	for _, ratios := range pairs {
		for i, c := range ratios {
			if i == 0 || c.Outcome != stats.Inconclusive {
				low = min(low, c.Low)
				high = max(high, c.High)
			}
		}
	}

	space := math.Pow(high/low, spaceShare)
	axis := chart.Axis{Label: "ratio (log)", Unit: chart.Plain, Log: true, Min: low / space, Max: high * space}
	if axis.Max/axis.Min < narrow {
		axis.Ticks = chart.LinearTicks(5, chart.Decimal)
	}
	return axis
}

// stallsOf returns the number of an arm's stalls.
func (e *Effects) stallsOf(arm string) int {
	if i := slices.IndexFunc(e.arms, func(a *model.Arm) bool { return a.Name == arm && a.Steady != nil }); i >= 0 {
		return e.arms[i].Steady.Stalls
	}
	return 0
}

// StallCaution returns the counts of stalls if an arm of the last environment had any, because no ratio shows them.
func (e *Effects) StallCaution() string {
	groups := e.environments()
	arms := groups[len(groups)-1]
	if !slices.ContainsFunc(arms, func(arm string) bool { return e.stallsOf(arm) > 0 }) {
		return ""
	}
	return e.stalls(arms)
}

// stalls states how often the arms stalled, and which stalls the measurement can have missed. It returns "" if the
// result has no counts.
func (e *Effects) stalls(names []string) string {
	subject, counts, observedS := e.stallCounts(names)
	if counts == "" {
		return ""
	}

	unseen := math.Floor(10*stats.UnseenPeriod(observedS)) / 10
	return fmt.Sprintf("%s, in %s s per arm: %s A stall that is rarer than one in %g s can go unseen.", subject,
		format.About(observedS, math.Round), counts, unseen)
}

// stallCounts returns what counts as a stall, how often the arms stalled, and the shortest observed time of an arm.
func (e *Effects) stallCounts(names []string) (subject, text string, observedS float64) {
	arms := slices.DeleteFunc(slices.Clone(e.arms), func(a *model.Arm) bool {
		return !slices.Contains(names, a.Name) || a.Steady == nil || a.Steady.StallUs == 0 || a.Overloaded
	})
	if len(arms) < 2 {
		return "", "", 0
	}

	name := e.namer(names)
	observed := math.Inf(1)
	total := 0
	var counts []string
	var limitUs float64
	for _, a := range arms {
		observed = min(observed, a.Steady.DurationS)
		total += a.Steady.Stalls
		limitUs = max(limitUs, a.Steady.StallUs)
		if a.Steady.Stalls > 0 || len(arms) <= duelsMax {
			counts = append(counts, fmt.Sprintf("%d with %s", a.Steady.Stalls, name(a.Name)))
		}
	}

	if total == 0 {
		counts = []string{"none"}
	}

	text = strings.TrimSpace(format.Listed(counts) + ". " + e.stallsMoreOften(arms, name))
	return "Stalls of " + format.Time(limitUs) + " or more", text, observed
}

// stallsMoreOften names the arms that stalled in significantly more rounds than another one.
func (e *Effects) stallsMoreOften(arms []*model.Arm, name func(string) string) (text string) {
	byRound := func(a *model.Arm) (counts []int) {
		for _, run := range a.SteadyRuns {
			counts = append(counts, run.Stalls)
		}
		return counts
	}

	for _, a := range arms {
		i := slices.IndexFunc(arms, func(other *model.Arm) bool {
			return stats.MoreOften(byRound(other), byRound(a), len(arms)*(len(arms)-1)/2)
		})
		if i >= 0 {
			text += name(a.Name) + " stalls more often than " + name(arms[i].Name) + ". "
		}
	}
	return text
}
