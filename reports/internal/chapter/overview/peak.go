package overview

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/internal/analysis"
	"github.com/raftmark/raftmark/internal/view/format"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
)

// peak describes the throughput of each transport in a closed loop, at the load where it is highest.
func (p Part) peak(d *page.Excerpt) {
	var levels []string
	for _, a := range p.Arms {
		if len(a.Closed) > 0 {
			levels = append(levels, format.Plural(analysis.Peak(&a.Arm).Proposers, "client"))
		}
	}
	clients := "the clients"
	sameLevel := len(format.Distinct(levels...)) == 1
	if sameLevel {
		clients = levels[0]
	}

	var bars []plot.Bar
	texts := map[*model.Arm]string{}
	for _, a := range p.Arms {
		best := analysis.Peak(&a.Arm)
		bar := plot.Bar{Label: name(a)}
		disturbed := false
		for _, point := range slices.Concat(a.QuotableClosedRuns()...) {
			if point.Proposers == best.Proposers {
				bar.Runs = append(bar.Runs, point.PerS)
				disturbed = point.Disturbed
			}
		}

		if len(bar.Runs) == 0 {
			continue
		}

		bar.Value = *model.Median(bar.Runs)
		bars = append(bars, bar)
		texts[a] = format.Ops(bar.Value)
		if disturbed {
			texts[a] = "at least " + texts[a]
		}
		if !sameLevel {
			texts[a] += " (" + format.Plural(best.Proposers, "client") + ")"
		}
	}

	rate := func(a *model.Arm) string { return texts[a] }
	d.Key = p.key("peak throughput of "+clients+" in a closed loop"+p.peakTerms(), p.Arms, rate)
	d.Title = p.sentence(fmt.Sprintf("without a latency limit, %s in a closed loop reach a peak of %s",
		clients, cmp.Or(each(p.Arms, rate), "nothing")))
	var ratios []string
	for _, pair := range [][2]string{{"tcp", "tls"}, {"tls", "quic"}} {
		if c, ok := p.ratio(analysis.Throughput, pair[0], pair[1]); ok {
			ratios = append(ratios, strings.ToUpper(pair[1]+" ÷ "+pair[0])+" is "+c.Brief())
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
