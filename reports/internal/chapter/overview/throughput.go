package overview

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gonum.org/v1/plot/vg/draw"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/chart"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/internal/steady"
	"github.com/raftmark/raftmark/reports/page"
)

// sustained returns the rate that an arm sustained in a long attempt, or "" if no long attempt succeeded.
func sustained(a *model.Arm) string {
	switch s := a.Saturation; {
	case s == nil || s.MaxPerS == 0 || s.ConfirmS == 0:
		return ""
	case s.LowerBound:
		return "at least " + format.Offered(s.MaxPerS)
	default:
		return format.Offered(s.MaxPerS)
	}
}

// speed describes the sustained rate, and how far it can be trusted.
func (p Part) speed(d *page.Excerpt) {
	s := p.Arms[0].Saturation
	if s == nil {
		return
	}

	rough := len(s.Runs) == 1 && !s.LowerBound
	number := "throughput"
	if rough {
		number = "approximate throughput"
	}

	if rates := each(p.Arms, sustained); rates != "" {
		d.Title = p.sentence(fmt.Sprintf("the cluster sustains %s, for %g s with p99 within %s", rates, s.ConfirmS,
			format.Time(s.SLOP99Us)))
		d.Key = p.key(fmt.Sprintf("%s for %g s with p99 within %s", number, s.ConfirmS,
			format.Time(s.SLOP99Us)), p.Arms, sustained)
	}

	if rough {
		d.Lead = fmt.Sprintf("This is a rough estimate from one search, in steps of %.0f%%. On a shared host, a repeat "+
			"can end several steps higher or lower.", 100*(s.Step-1))
		if len(p.Arms) > 1 {
			d.Lead += " These numbers therefore do not rank the transports."
		}
	}

	d.Lead = strings.TrimSpace(strings.Join(append(steady.Carried(p.Study), d.Lead), " "))
	d.First = []page.Block{p.search(s)}
}

// search draws the p99 of the short and the long attempts against the offered rate.
func (p Part) search(s *result.Saturation) page.Block {
	d := chart.NewData("The p99 response time against the offered rate. ", "arm", "attempts", "rate_per_s", "p99_us")
	limit := chart.Dashed(s.SLOP99Us, chart.Danger, "limit "+format.Time(s.SLOP99Us))
	limit.Level = true
	panel := chart.Panel{Refs: []chart.Ref{limit}}
	for i, a := range p.Arms {
		for _, long := range []bool{false, true} {
			tint := chart.ArmTint(i, name(a))
			label := "short bursts"
			line := chart.Series{Style: chart.Style{Tint: tint, Width: 1.25, Dash: chart.SeriesDash(1)}}
			if long {
				label = fmt.Sprintf("up to %g s", s.ConfirmS)
				line.Style = chart.Style{Tint: tint, Width: 2, Glyph: draw.CircleGlyph{}, Radius: 3.5}
			}

			for _, r := range p.attempts(a, long) {
				d.Row(a.Name, label, r.RatePerS, r.P99Us)
				line.Add(r.RatePerS, r.P99Us)
			}

			if n := len(line.Points); n > 0 {
				line.Names = make([]string, n)
				line.Names[map[bool]int{false: n / 4, true: n - 1}[long]] = name(a) + ", " + label
			}
			panel.Series = append(panel.Series, line)
		}

		if rate := sustained(a); rate != "" {
			d.Sayf("%s sustains %s. ", name(a), rate)
			knee := chart.Dashed(a.Saturation.MaxPerS, chart.ArmTint(i, name(a)), "")
			if len(p.Arms) == 1 {
				knee.Text = "sustained"
			}
			panel.Refs = append(panel.Refs, knee)
		}
	}

	l := chart.Lines{
		X:      chart.Axis{Label: "offered rate, ops/s (log)", Unit: chart.Count, Log: true, Ends: chart.Tight, Pad: .1},
		Y:      chart.Axis{Label: "p99 response time (log)", Unit: chart.Microseconds, Log: true, Ends: chart.Steps},
		Panels: []chart.Panel{panel},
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
