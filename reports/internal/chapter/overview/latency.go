package overview

import (
	"cmp"
	"fmt"
	"strings"

	"gonum.org/v1/plot"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/chart"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/table"
)

// commit returns the commit latency of an arm: from a proposal to its reply, at the leader.
func commit(a *model.Arm) result.Quantiles { return a.StagesUs["answered"] }

// atMost marks a time as an upper bound if the host was too busy to measure it.
func atMost(disturbed bool, time string) string {
	if disturbed {
		return "at most " + time
	}
	return time
}

// latency describes how long a commit takes, what it consists of, and how the transports differ.
func (p Part) latency(d *page.Excerpt) {
	a := p.Arms[0]
	if a.Steady == nil {
		return
	}

	at := "at " + format.Offered(a.Rate()) + ", "
	if commit(a).P50 != nil {
		text := at + "the median commit takes " + medianCommit(a) + " " + over(a)
		if typical := divide(a, groupTypical); typical.total() > 0 {
			text += ", and its largest part is " + typical.largest()
		}
		d.Title = p.sentence(text)
		d.Key = p.key("median commit latency at "+format.Offered(a.Rate()), p.Arms, medianCommit)
	} else if times := each(p.Arms, medianResponse); times != "" { // no write was traced
		d.Title = p.sentence(at + "the p50 response time is " + times)
		d.Key = p.key("median response time at "+format.Offered(a.Rate()), p.Arms, medianResponse)
	}

	if p.onFirstScreen == "" {
		d.Lead = strings.Join(format.DistinctOf(chain(p.transports()), pair.encryption), " ")
	}
	if commit(a).N > 0 {
		d.First = []page.Block{p.percentiles(), p.breakdown()}
	}
	d.First = append(d.First, page.Table{Table: p.latencies()}, page.Table{Table: p.ratios()})
}

func medianCommit(a *model.Arm) string {
	if a.Steady == nil || commit(a).P50 == nil {
		return ""
	}
	return atMost(a.Steady.Disturbed, format.Time(*commit(a).P50)) +
		model.WithDisturbed(a.Steady.CommitUs.P50, a.Whole().Steady.CommitUs.P50)
}

func medianResponse(a *model.Arm) string {
	if a.Steady == nil || a.Steady.ResponseUs.P50 == nil {
		return ""
	}
	return atMost(a.Steady.Disturbed, a.Latency(a.Steady.ResponseUs.P50).Text) +
		model.WithDisturbed(a.Steady.ResponseUs.P50, a.Whole().Steady.ResponseUs.P50)
}

func (p Part) latencies() *table.Table {
	t := format.Table("A commit is timed at the leader, a write and a read at the client. The runs are pooled, so one "+
		"stall can dominate a tail. ≤ marks an upper bound.", 1, "latency", "p50", "p99", "p99.9")
	for _, row := range []struct {
		name string
		of   func(*model.Arm) result.Quantiles
	}{
		{"commit", commit},
		{"write", func(a *model.Arm) result.Quantiles { return a.Steady.WriteResponseUs }},
		{"read", func(a *model.Arm) result.Quantiles { return a.Steady.ReadResponseUs }},
		{"response", func(a *model.Arm) (undivided result.Quantiles) {
			if a.Steady.WriteResponseUs.N == 0 {
				return a.Steady.ResponseUs
			}
			return undivided
		}},
	} {
		for _, a := range p.Arms {
			if a.Steady == nil || row.of(a).N == 0 {
				continue
			}

			q := row.of(a)
			cells := []table.Cell{table.Of(row.name + ", " + name(a))}
			for i, us := range []*float64{q.P50, q.P99, q.P999} {
				cells = append(cells, latencyCell(a, row.name == "commit", []string{"p50", "p99", "p999"}[i], us))
			}

			t.Add(cells...)
		}
	}

	return t
}

// latencyCell formats a quantile of an arm's steady phase, and marks a bound.
func latencyCell(a *model.Arm, ofCommit bool, statistic string, us *float64) table.Cell {
	switch {
	case us == nil:
		return format.Absent("too few")
	case ofCommit && !a.Steady.Disturbed && !a.Overloaded: // timed at the leader, without send lag
		return format.TimeCell(*us)
	case !a.Overloaded && a.Steady.Bounded(statistic):
		return table.Of("≤ " + format.Duration(*us))
	}
	return a.Latency(us)
}

// percentiles draws the commit latency of each arm against the percentile.
func (p Part) percentiles() page.Block {
	d := chart.NewData("Commit latency against percentile, one line per arm. ", "arm", "quantile", "us")
	var panel chart.Panel
	for i, a := range p.Arms {
		var sample stats.Weighted
		for k := range p.Stages {
			if row := &p.Stages[k]; row.Arm == a.Name && row.Phase == "steady" && row.AnsweredUs >= 0 {
				sample.Add(float64(row.AnsweredUs), 1)
			}
		}

		line := chart.Series{Style: chart.Style{Label: name(a), Tint: chart.ArmTint(i, name(a))}}
		for _, pt := range model.Percentiles(&sample) {
			if pt.Q >= .1 && pt.Q < .9991 {
				d.Row(a.Name, fmt.Sprintf("%.6f", pt.Q), pt.Us)
				line.Add(1/(1-pt.Q), max(pt.Us, 1))
			}
		}

		if us := commit(a).P50; us != nil {
			d.Sayf("%s: p50 %s. ", name(a), format.Time(*us))
		}
		panel.Series = append(panel.Series, line)
	}

	l := chart.Lines{
		X: chart.Axis{
			Label: "percentile",
			Log:   true,
			Ends:  chart.Tight,
			Ticks: plot.ConstantTicks{
				{Value: 2, Label: "p50"}, {Value: 10, Label: "p90"}, {Value: 100, Label: "p99"}, {Value: 1e3, Label: "p99.9"},
			},
		},
		Y:         chart.Axis{Label: "commit latency (log)", Unit: chart.Microseconds, Log: true, Ends: chart.Steps},
		Panels:    []chart.Panel{panel},
		Height:    250,
		EndLabels: true,
	}

	return page.Figure{
		Figure: d.Figure("commit-percentiles", "Commit latency by percentile", l.Draw),
		Caption: "The traced writes of all runs, " + cmp.Or(each(p.Arms, func(a *model.Arm) string {
			return format.Grouped(int64(commit(a).N))
		}), "none") + ". A line ends at the highest percentile for which its sample is large enough.",
	}
}
