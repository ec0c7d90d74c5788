package steady

import (
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/reports/internal/lookup"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
)

// PercentileValues returns an arm's p50 and p99 in the result's table, given the names of these metrics.
func PercentileValues(s *model.Study, a *model.Arm, p50, p99 string) []plot.PercentileValue {
	values := []plot.PercentileValue{{Q: .5, Value: value(s, a, p50)}, {Q: .99, Value: value(s, a, p99)}}
	return slices.DeleteFunc(values, func(v plot.PercentileValue) bool { return v.Value.Value == 0 })
}

// PercentilesLegend explains the marks of a chart by percentile. It calls the measured operations by the given noun.
func PercentilesLegend(s *model.Study, operations string) string {
	if !slices.ContainsFunc(s.Arms, func(a *model.Arm) bool { return len(a.SteadyRuns) > 1 }) {
		return "A line has all " + operations + ", and a dot is the value in the table."
	}
	return fmt.Sprintf("A dot is the value in the table, which is the %s of the runs if each has that percentile, and a "+
		"bar is their range. A line pools the %s of all runs, so one slow run can lift it above its dot.", lookup.Mean(s),
		operations)
}

// Percentiles returns the response times of an arm's steady state, over all of the measured time.
func Percentiles(s *model.Study, a *model.Arm) plot.SpectrumArm {
	line := plot.SpectrumArm{Label: a.Label, Values: PercentileValues(s, a, metric.ResponseP50, metric.ResponseP99)}
	if st := a.Whole().Steady; st != nil && st.ResponseUs.P50 != nil {
		line.Response = answered(st, s.Curve(a, "response", st.ResponseUs))
		line.Service = s.Curve(a, "service", st.ServiceUs)
	}
	return line
}

// answered removes the percentiles that only represent the timeout of the operations without a response.
func answered(st *result.Steady, line []plot.Percentile) []plot.Percentile {
	share := 1 - float64(st.Failed+st.Unknown+st.Shed)/float64(max(1, st.ResponseUs.N))
	return slices.DeleteFunc(line, func(p plot.Percentile) bool { return p.Q > share })
}

// operationsFigure plots the percentiles of reads and of writes. It is empty unless a load had both.
func operationsFigure(s *model.Study) page.Block {
	reads := plot.SpectrumPanel{Label: "Reads"}
	writes := plot.SpectrumPanel{Label: "Writes"}
	for _, a := range s.Arms {
		if !mixed(a) {
			continue
		}

		st := a.Whole().Steady
		reads.Arms = append(reads.Arms, plot.SpectrumArm{
			Label:    a.Label,
			Response: model.StoredPercentiles(st.ReadResponseUs),
			Values:   PercentileValues(s, a, metric.ReadResponseP50, metric.ReadResponseP99),
		})
		writes.Arms = append(writes.Arms, plot.SpectrumArm{
			Label:    a.Label,
			Response: model.StoredPercentiles(st.WriteResponseUs),
			Values:   PercentileValues(s, a, metric.WriteResponseP50, metric.WriteResponseP99),
		})
	}

	return page.Figure{
		Figure: plot.Spectrum("percentiles-by-operation", []plot.SpectrumPanel{reads, writes}),
		Caption: "Response time of reads and of writes by percentile; each panel has its own scale. " +
			PercentilesLegend(s, "operations") + " An operation without a response counts as its timeout.",
	}
}
