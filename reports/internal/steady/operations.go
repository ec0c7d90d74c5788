package steady

import (
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/lookup"
	"github.com/raftmark/raftmark/reports/internal/model"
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
