package steady

import (
	"iter"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/lookup"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
	"github.com/raftmark/raftmark/reports/table"
)

// Operations names the two kinds of operation, in the order in which reports list them.
func Operations() [2]string { return [2]string{"read", "write"} }

// OperationTable returns an empty table for [OperationRows]. The given text columns precede the operation.
func OperationTable(s *model.Study, caption string, columns ...string) *table.Table {
	return s.Table(caption, len(columns)+1, append(columns, "operation", "n", "p50", "p90", "p99", "p99.9", "max")...)
}

// OperationRows adds a row for the reads and one for the writes, if the load had both.
func OperationRows(t *table.Table, a *model.Arm, read, write result.Quantiles, cells ...table.Cell) {
	for i, q := range []result.Quantiles{read, write} {
		if q.N > 0 {
			a.Row(t, slices.Concat(cells, []table.Cell{table.Of(Operations()[i])}, Quantiles(a, q))...)
		}
	}
}

// mixed reports whether the arm's steady phase separates reads from writes.
func mixed(a *model.Arm) bool { return a.Steady != nil && a.Steady.ReadResponseUs.N > 0 }

// OperationHeadline is [Headline] for reads and writes separately. It is narrow enough for the console.
func OperationHeadline(s *model.Study) *table.Table {
	names := [2][]string{
		{metric.ReadResponseP50, metric.ReadResponseP99}, {metric.WriteResponseP50, metric.WriteResponseP99},
	}
	t := s.Table("Steady state by operation. "+estimator(s, slices.Concat(names[:]...)...)+derived(s), 1,
		"operation", "p50", "p99", "max")
	for _, a := range s.Arms {
		if !mixed(a) {
			continue
		}

		st := a.Whole().Steady
		for i, pooled := range []result.Quantiles{st.ReadResponseUs, st.WriteResponseUs} {
			p99 := lookup.Cell(value(s, a, names[i][1]))
			if pooled.P99 == nil {
				p99 = format.Absent("too few")
			}
			a.Row(t, table.Of(Operations()[i]), lookup.Cell(value(s, a, names[i][0])), p99, a.Latency(pooled.Max))
		}
	}

	return t
}

// derived returns a note if the split of any arm lacks operations, because it comes from the interval log.
func derived(s *model.Study) string {
	if slices.ContainsFunc(s.Arms, func(a *model.Arm) bool {
		return mixed(a) && a.Steady.ReadResponseUs.N+a.Steady.WriteResponseUs.N != a.Steady.ResponseUs.N
	}) {
		return " The split comes from the interval log, without up to 250 ms at either end of a run."
	}
	return ""
}

// operationsFigure plots the percentiles of reads and of writes. It returns nil unless a load had both.
func operationsFigure(s *model.Study) (page.Block, error) {
	if !slices.ContainsFunc(s.Arms, mixed) {
		return nil, nil
	}

	histograms, err := s.SteadyHistograms()
	panels := []plot.SpectrumPanel{{Label: "Reads"}, {Label: "Writes"}}
	for _, a := range s.Arms {
		h := histograms[a.Name]
		if h == nil || !mixed(a) {
			continue
		}
		for i, buckets := range []iter.Seq2[int64, int64]{h.Read.ForEachBucket, h.Write.ForEachBucket} {
			n := int([]int64{h.Read.TotalCount(), h.Write.TotalCount()}[i])
			line := plot.SpectrumArm{Label: a.Label, N: n, Response: percentiles(buckets, n)}
			if n >= stats.MinSample(.5) {
				panels[i].Arms = append(panels[i].Arms, line)
			}
		}
	}

	figure := plot.Spectrum("percentiles-by-operation",
		slices.DeleteFunc(panels, func(p plot.SpectrumPanel) bool { return len(p.Arms) == 0 }))
	return page.Figure{
		Figure: figure,
		Caption: "Response time of reads and of writes by percentile, all runs pooled; each panel has its own scale. An " +
			"operation without a response counts as its timeout.",
	}, err
}

// percentiles returns the line of a histogram with n values, whose buckets are in ascending order.
func percentiles(buckets iter.Seq2[int64, int64], n int) (line []plot.Percentile) {
	qs := plot.SpectrumQuantiles(n)
	seen := 0
	for us, count := range buckets {
		for seen += int(count); len(qs) > 0 && stats.Rank(n, qs[0]) <= seen; qs = qs[1:] {
			line = append(line, plot.Percentile{Q: qs[0], Us: float64(us)})
		}
	}
	return line
}
