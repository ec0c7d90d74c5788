package network

import (
	"fmt"
	"math"
	"slices"

	"github.com/raftmark/raftmark/bench/analysis/stacks"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
)

func (s *Study) mapFigure(name string, payload int64) page.Figure {
	measured := s.of(payload)
	f := s.compare(quicStack, payload)
	a := axesOf(measured)
	var cells []plot.DuelCell
	for _, c := range measured {
		quic := c.stack(quicStack)
		tcp := c.stack(s.plainTCP())
		if quic == nil || tcp == nil {
			continue
		}

		d := plot.DuelCell{
			Across:   slices.Index(a.rtts, c.rttUs),
			Up:       slices.Index(a.losses, c.loss),
			FirstUs:  math.NaN(),
			SecondUs: math.NaN(),
			Void:     c.stamp != "",
			Text:     "no ratio",
		}

		if k := f.in[c]; k.Ratio > 0 {
			first, second := stats.Shared(f.runs(quic), f.runs(tcp))
			d.FirstUs, d.SecondUs = first.Mean(), second.Mean()
			d.Estimate = plot.RatioRow{Ratio: k.Ratio, Low: k.Low, High: k.High}
			d.Text, d.Notes = fmt.Sprintf("%.2f", k.Ratio), []string{k.Bounds(), string(k.Outcome)}
			if k.NeedsLongRun {
				d.Notes = append(d.Notes, "needs a long run")
			}
			d.Ahead = map[stats.Outcome]plot.Ahead{stats.Better: plot.FirstAhead, stats.Worse: plot.SecondAhead}[k.Outcome]
		}

		if !d.Void && (quic.overloaded || tcp.overloaded) {
			// The ratio depends on the length of the runs, so the cell names the overloaded transport instead.
			d.FirstUs, d.SecondUs, d.Estimate = math.NaN(), math.NaN(), plot.RatioRow{}
			d.Text = "both"
			d.Notes = []string{"overloaded"}
			if !quic.overloaded {
				d.Text = "TCP"
			} else if !tcp.overloaded {
				d.Text = "QUIC"
			}
		}

		cells = append(cells, d)
	}

	what := fmt.Sprintf("%s latency, writes of %s", f.quantile, format.Size(int(payload)))
	options := a.options(name, what+": QUIC divided by "+words(s.plainTCP())+", with 95% confidence intervals")
	return page.Figure{
		Figure:  plot.DuelMap(plot.DuelOptions{ConfigOptions: options, First: "QUIC", Second: "TCP"}, cells),
		Finding: "QUIC/TCP ratio of " + what,
		Caption: "Intervals are uncorrected. An unconfirmed difference may be chance, given " + f.corrected() +
			". Latency is the response time that clients see, from the intended send time to the reply.",
		How: "Below 1 QUIC is faster, above 1 TCP is. Equivalent means that the interval lies within 10% of 1.",
		Not: "Other payloads and rates, links with little bandwidth, CPU cost, and networks between the measured ones.",
	}
}

// lightRatios returns the heat map of QUIC against TCP under the light load. A study with advice writes its files, but
// does not show it on the page.
func (s *Study) lightRatios() []plot.Figure {
	light := Study{payload: int64(s.measured(stacks.Light()).PayloadBytes)}
	light.cells = slices.DeleteFunc(slices.Clone(s.cells), func(c *cell) bool { return c.load != stacks.Light().Name })
	if len(light.of(light.payload)) == 0 {
		return nil
	}
	return []plot.Figure{light.mapFigure(mapName, light.payload).Figure}
}

// mapName is the base file name of the heat map.
const mapName = "quic-over-tcp"
