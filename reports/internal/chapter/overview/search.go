package overview

import (
	"cmp"
	"fmt"
	"slices"

	"gonum.org/v1/plot/vg/draw"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/drawing"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/internal/steady"
	"github.com/raftmark/raftmark/reports/page"
)

func kneeKey() analysis.Key { return analysis.Key{Name: metric.Throughput, At: analysis.Knee} }

// knee describes the maximum rate within a latency limit, and how far it can be trusted.
func (p Part) knee() content {
	s := p.Arms[0].Saturation
	if s == nil {
		return content{}
	}

	c := content{
		metrics: []analysis.Key{kneeKey()},
		load:    "with p99 within " + format.Time(s.SLOP99Us),
		lead:    sentences(steady.Carried(p.Study)...),
		charts:  []page.Block{p.search(s)},
	}
	if s.ConfirmS > 0 {
		c.load += fmt.Sprintf(" for %g s", s.ConfirmS)
	}
	c.rows = []row{{p, kneeKey(), "throughput, p99 ≤ " + format.Time(s.SLOP99Us), "Maximum " + c.load + "."}}

	if p.searchIsHeadline {
		c.lead = sentences(c.lead, "This overview has the method of an earlier release. Newer ones give the mean of a "+
			"closed loop over 30 s with scattered keys, which is not comparable with this number.")
	}
	if len(s.Runs) == 1 && !s.LowerBound && s.Runs[0].FlatToPerS == 0 {
		c.lead = sentences(c.lead, fmt.Sprintf("This is a rough estimate from one search, in steps of %.0f%%. On a shared "+
			"host, a repeat can end several steps higher or lower.", 100*(s.Step-1)))
	}
	return c
}

// search draws the p99 of the short and the long attempts against the offered rate.
func (p Part) search(s *result.Saturation) page.Block {
	d := drawing.NewData("The p99 response time against the offered rate. ", "arm", "attempts", "rate_per_s", "p99_us",
		"bound")
	limit := drawing.Dashed(s.SLOP99Us, drawing.Danger, "limit "+format.Time(s.SLOP99Us))
	limit.Level = true
	panel := drawing.Panel{Refs: []drawing.Ref{limit}}
	for i, a := range p.Arms {
		for _, long := range []bool{false, true} {
			tint := drawing.ArmTint(i, name(a))
			label := "short bursts"
			line := drawing.Series{Tint: tint, Width: 1.25, Dash: drawing.SeriesDash(1)}
			if long {
				label = fmt.Sprintf("up to %g s", s.ConfirmS)
				line.Style = drawing.Style{Tint: tint, Width: 2, Glyph: draw.CircleGlyph{}, Radius: 3.5}
			}

			for _, r := range p.attempts(a, long) {
				d.Row(a.Name, label, r.RatePerS, r.P99Us, "")
				line.Add(r.RatePerS, r.P99Us)
			}

			if n := len(line.Points); n > 0 {
				line.Names = make([]string, n)
				line.Names[map[bool]int{false: n / 4, true: n - 1}[long]] = name(a) + ", " + label
			}
			panel.Series = append(panel.Series, line)
		}

		if v, ok := p.value(a, kneeKey()); ok {
			d.Row(a.Name, "knee", v.Value, "", v.Bound)
			d.Sayf("%s sustains %s. ", name(a), format.Value(v))
			knee := drawing.Dashed(v.Value, drawing.ArmTint(i, name(a)), "")
			if len(p.Arms) == 1 {
				knee.Text = "sustained"
			}
			if v.Bound != result.Exact {
				knee.Label = fmt.Sprintf("sustained %s: %s bound", over(a), v.Bound)
			}
			panel.Refs = append(panel.Refs, knee)
		}
	}

	l := drawing.Lines{
		X: drawing.Axis{
			Label: "offered rate, ops/s (log)",
			Unit:  drawing.Count,
			Log:   true,
			Ends:  drawing.Tight,
			Pad:   .1,
		},
		Y:      drawing.Axis{Label: "p99 response time (log)", Unit: drawing.Microseconds, Log: true, Ends: drawing.Steps},
		Panels: []drawing.Panel{panel},
		Height: 230,
	}

	return page.Figure{
		Figure: d.Figure("sustained-rate", "Latency against offered load", l.Draw),
		Caption: "Short attempts find the rate at which the long load starts. That load also meets flushes, " +
			"compactions and snapshots, and its rate is lowered after each miss. A point is the worst attempt " +
			"at its rate. Attempts that are invalid, or in which operations failed, are omitted.",
	}
}

// attempts returns the worst of an arm's short or long attempts at each rate, sorted by rate.
func (p Part) attempts(a *model.Arm, long bool) []result.SaturationRow {
	rows := slices.DeleteFunc(slices.Clone(p.Saturation), func(r result.SaturationRow) bool {
		return r.Arm != a.Name || r.Phase != result.SaturationSearch || r.Outcome == result.OutcomeInvalid ||
			r.ConfirmS > 0 != long || r.P99Us <= 0 || r.OK < r.N
	})
	slices.SortFunc(rows, func(x, y result.SaturationRow) int {
		return cmp.Or(cmp.Compare(x.RatePerS, y.RatePerS), cmp.Compare(y.P99Us, x.P99Us))
	})
	return slices.CompactFunc(rows, func(x, y result.SaturationRow) bool { return x.RatePerS == y.RatePerS })
}
