package overview

import (
	"slices"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/table"
	"github.com/raftmark/raftmark/transport/transportkind"
)

// pair is two transports. Its ratios divide side by base.
type pair struct{ base, side string }

func (x pair) String() string { return format.Words(x.side + " ÷ " + x.base) }

// chain pairs each transport with the one before it, as the headline family does.
func chain(transports []string) (pairs []pair) {
	for i := 1; i < len(transports); i++ {
		pairs = append(pairs, pair{transports[i-1], transports[i]})
	}
	return pairs
}

// encryption says if the ratios of a pair include the cost of encryption.
func (x pair) encryption() string {
	if transportkind.Named(x.base).Encrypted == transportkind.Named(x.side).Encrypted {
		return ""
	}
	if transportkind.Named(x.base).Encrypted {
		x.base, x.side = x.side, x.base
	}
	return format.Words(x.side + " is encrypted and " + x.base + " is not.")
}

// transports returns the transports that the part compares, including those of invalid arms. It ignores the arms with
// disconnect hints.
func (p Part) transports() []string {
	if p.Study == nil {
		return nil
	}

	return transportsOf(unhinted(p.Stored().Arms))
}

// transportsOf returns the transport of each arm, or nil unless the arms differ only in that.
func transportsOf(arms []*model.Arm) []string {
	return overview.Transports(format.DistinctOf(arms, func(a *model.Arm) string { return a.Name }))
}

// unhinted returns the arms without disconnect hints, or all arms if there is no such arm.
func unhinted(arms []*model.Arm) []*model.Arm {
	if plain := slices.DeleteFunc(slices.Clone(arms), model.Hints); len(plain) > 0 {
		return plain
	}
	return arms
}

// arm returns the valid arm of one of the part's [Part.transports], or nil.
func (p Part) arm(name string) *model.Arm {
	i := slices.Index(p.transports(), name)
	if !p.valid() || i < 0 {
		return nil
	}

	if a := unhinted(p.Stored().Arms)[i]; !a.Invalid {
		return a
	}
	return nil
}

// plain returns the valid arms among the [unhinted] ones.
func (p Part) plain() []*model.Arm {
	return slices.DeleteFunc(slices.Clone(unhinted(p.Stored().Arms)), func(a *model.Arm) bool { return a.Invalid })
}

// ratio compares a metric of two transports.
func (p Part) ratio(name string, x pair) (c stats.Comparison, ok bool) {
	base := p.arm(x.base)
	side := p.arm(x.side)
	if base == nil || side == nil {
		return stats.Comparison{}, false
	}
	if name != metric.Outage && name != metric.Throughput && (base.Overloaded || side.Overloaded) {
		return stats.Comparison{}, false // its latencies are only lower bounds
	}
	return p.armRatio(name, base, side)
}

// armRatio returns a metric of the arm side, divided by that of the arm base. A closed loop is compared at its peak.
func (p Part) armRatio(name string, base, side *model.Arm) (c stats.Comparison, ok bool) {
	if len(side.Closed) > 0 {
		return analysis.PeakRatio(p.Result, &base.Arm, &side.Arm, name)
	}
	return analysis.Ratios(p.Result, base.Name, side.Name)(keyOf(side, name))
}

// ratios compares the latencies of the transports. It omits the metric that the first screen has, if any. The size of
// the second family allows for [overview.OtherLatenciesMax] rows besides the commit p50.
func (p Part) ratios() *table.Table {
	pairs := chain(p.transports())
	columns := []string{"latency"}
	for _, x := range pairs {
		columns = append(columns, x.String())
	}

	t := format.Table("The mean ratio over runs, with its 95% confidence interval. An interval that includes 1 is "+
		"inconclusive.", 1, columns...)
	if p.Summary.Families != nil {
		t.Caption = "Ratios of the second family, with 95% confidence intervals. They are corrected for more comparisons " +
			"than the headline ratios. An interval that includes 1 is inconclusive."
	}

	rows := [][2]string{{"response p50", metric.ResponseP50}, {"response p99", metric.ResponseP99}}
	if p.Arms[0].Steady.WriteResponseUs.N > 0 {
		rows = [][2]string{
			{"write p50", metric.WriteResponseP50}, {"write p99", metric.WriteResponseP99}, {"read p50", metric.ReadResponseP50},
		}
	}

	commit := [][2]string{{"commit p50", metric.CommitP50}, {"commit p99", metric.CommitP99}}
	if p.Arms[0].Steady.StallUs > 0 { // one stall can set the p99 of a short run, so its ratio says little
		commit = commit[:1]
		rows = slices.DeleteFunc(rows, func(row [2]string) bool { return !metric.Named(row[1]).Robust })
		rows = append(rows, [2]string{"p90", metric.ResponseP90}, [2]string{"slowest of 100", metric.SlowestOf100})
	}

	for _, row := range append(commit, rows...) {
		if row[1] == p.onFirstScreen {
			continue
		}

		cells := []table.Cell{table.Of(row[0])}
		found := false
		for _, x := range pairs {
			cell := format.Missing()
			if c, ok := p.ratio(row[1], x); ok {
				cell = table.Of(c.Brief())
				found = true
			}
			cells = append(cells, cell)
		}
		if found {
			t.Add(cells...)
		}
	}

	return t
}
