package closedloop

import (
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/table"
)

// baselineOf returns the baseline (the replicated log without Raft) for an arm, or nil.
func (l *loops) baselineOf(a *model.Arm) (found *model.Arm) {
	for _, b := range l.Arms {
		switch {
		case a.Baseline() || a.System() == "" || !b.Baseline():
		case b.Name == strings.Replace(a.Name, "system="+a.System(), "system="+b.System(), 1):
			return b
		case found == nil && b.Settings()["nodes"] == a.Settings()["nodes"]:
			found = b // the baseline has no transport or log variants, so match on cluster size
		}
	}
	return found
}

// ratio divides an arm's value by that of its baseline. It returns nil if one of them is unknown or invalid.
func (l *loops) ratio(a *model.Arm, at point, name string) *float64 {
	b := l.baselineOf(a)
	if b == nil || a.Invalid || b.Invalid {
		return nil
	}

	own := l.value(a, at, name).Value
	base := l.value(b, at, name).Value
	if own == 0 || base == 0 {
		return nil
	}
	return new(own / base)
}

func (l *loops) baselineTable() *table.Table {
	t := l.Table("Each value divided by that of the baseline. The baseline is a simple replicated log without "+
		"Raft. It is a reference, not a limit.", 1, "load", "throughput", "p50", "p99", "CPU per op", "allocations per op")
	names := []string{metric.Throughput, metric.ServiceP50, metric.ServiceP99, metric.CPU, metric.Allocations}
	for _, at := range slices.Concat(l.points...) {
		for _, a := range l.Arms {
			if l.ratio(a, at, metric.Throughput) == nil {
				continue
			}

			cells := []table.Cell{table.Of(l.name(at))}
			for _, name := range names {
				cells = append(cells, format.Maybe(l.ratio(a, at, name), format.Factor))
			}
			a.Row(t, cells...)
		}
	}

	return t
}
