package overview

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/chart"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
)

// highest is an arm's closed loop at the level with the highest throughput.
type highest struct {
	clients   int
	runs      []float64 // the throughput of each
	disturbed bool
}

func peakOf(a *model.Arm) highest {
	peak := analysis.Peak(&a.Arm)
	best := highest{clients: peak.Proposers, disturbed: peak.Disturbed}
	for _, point := range slices.Concat(a.QuotableClosedRuns()...) {
		if point.Proposers == best.clients {
			best.runs = append(best.runs, point.PerS)
		}
	}
	return best
}

// rate returns the median throughput, rounded like the label of its bar.
func (h highest) rate() string { return barLabel(*model.Median(h.runs)) }

// barLabel formats a throughput with three significant digits.
func barLabel(perS float64) string { return format.Grouped(int64(math.Round(chart.Round3(perS)))) }

// peakLevels returns the distinct numbers of clients at which the arms have their peaks, in ascending order.
func (p Part) peakLevels() (levels []int) {
	if p.valid() {
		for _, a := range p.Arms {
			if len(a.Closed) > 0 {
				levels = append(levels, peakOf(a).clients)
			}
		}
	}
	slices.Sort(levels)
	return slices.Compact(levels)
}

// peakClients names the clients with which the arms have their peaks.
func (p Part) peakClients() string {
	switch levels := p.peakLevels(); len(levels) {
	case 0:
		return "the clients"
	case 1:
		return clientCount(levels[0])
	default:
		return format.Grouped(int64(levels[0])) + " to " + clientCount(levels[len(levels)-1])
	}
}

func clientCount(n int) string {
	if n == 1 {
		return "1 client"
	}
	return format.Grouped(int64(n)) + " clients"
}

// peak describes the throughput of each transport in a closed loop, at the load where it is highest.
func (p Part) peak(d *page.Excerpt) {
	var bars []plot.Bar
	texts := map[*model.Arm]string{}
	for _, a := range p.Arms {
		best := peakOf(a)
		if len(best.runs) == 0 {
			continue
		}

		bars = append(bars, plot.Bar{Label: name(a), Value: *model.Median(best.runs), Runs: best.runs})
		texts[a] = best.rate() + " ops/s"
		if best.disturbed {
			texts[a] = "at least " + texts[a]
		}
		if len(p.peakLevels()) > 1 {
			texts[a] += " (" + clientCount(best.clients) + ")"
		}
	}

	clients := p.peakClients()
	rate := func(a *model.Arm) string { return texts[a] }
	d.Key = p.key("peak throughput of "+clients+" in a closed loop"+p.peakTerms(), p.Arms, rate)
	d.Title = p.sentence(fmt.Sprintf("without a latency limit, %s in a closed loop reach a peak of %s",
		clients, cmp.Or(each(p.Arms, rate), "nothing")))

	var ratios []string
	for _, x := range chain(p.transports()) {
		if c, ok := p.ratio(metric.Throughput, x); ok && p.onFirstScreen == "" {
			ratios = append(ratios, x.String()+" is "+c.Brief())
		}
	}
	if len(ratios) > 0 {
		d.Lead = format.Listed(ratios) + ". A 95% confidence interval that includes 1 is inconclusive."
	}
	d.First = []page.Block{page.Figure{
		Figure:  plot.Bars("peak", "Peak throughput on a small state", "ops/s", []plot.BarPanel{{Bars: bars}}),
		Caption: "A bar is the median over runs, and a dot is one run.",
	}}
}
