package closedloop

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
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

// ratios divides each run's value for an arm by the baseline's value in the same run. It returns nil if the two have
// different numbers of runs, or if one is invalid.
func (l *loops) ratios(a *model.Arm, at point, of quantity) (ratios []float64) {
	if b := l.baselineOf(a); b != nil && !a.Invalid && !b.Invalid {
		own := runs(a, at, of)
		base := runs(b, at, of)
		for i := 0; len(own) == len(base) && i < len(own); i++ {
			ratios = append(ratios, own[i]/base[i])
		}
	}
	return ratios
}

func (l *loops) baselineTable() *table.Table {
	t := l.Table("Ratio to the baseline of the same run: median (range). The baseline is a simple replicated log without "+
		"Raft. It is a reference, not a limit.", 1, "load", "throughput", "p50", "p99", "CPU per op", "allocations per op")
	for _, at := range slices.Concat(l.points...) {
		for _, a := range l.Arms {
			if len(l.ratios(a, at, throughput)) == 0 {
				continue
			}

			cells := []table.Cell{table.Of(l.name(at))}
			for _, of := range []quantity{
				throughput, p50, p99, func(p result.ClosedPoint) float64 { return p.CPUUsPerOp },
				func(p result.ClosedPoint) float64 { return p.AllocsPerOp },
			} {
				ratios := l.ratios(a, at, of)
				cell := format.Maybe(model.Median(ratios), func(x float64) string { return fmt.Sprintf("%.2f", x) })
				if len(ratios) > 1 {
					cell.Text += fmt.Sprintf(" (%.2f–%.2f)", slices.Min(ratios), slices.Max(ratios))
				}
				cells = append(cells, cell)
			}

			a.Row(t, cells...)
		}
	}

	return t
}
