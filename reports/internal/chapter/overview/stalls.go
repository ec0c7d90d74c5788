package overview

import (
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/table"
)

// stallRow returns the index of the row that also counts the stalls, or -1. It is the first p99, whose noise comes
// mostly from a few stalls. Earlier releases did not count them.
func (s summary) stallRow() int {
	uncounted := func(a *model.Arm) bool { return a.Steady == nil || a.Steady.StallUs == 0 }
	return slices.IndexFunc(s.rows, func(r row) bool {
		isP99 := r.key.Name == metric.CommitP99 || r.key.Name == metric.ResponseP99
		return isP99 && r.key.At == "" && !slices.ContainsFunc(r.Arms, uncounted)
	})
}

// addStalls extends the row's label and its value in each column.
func (r row) addStalls(cells []table.Cell, columns []string) {
	cells[0].Text += " (stalls)"
	for i, column := range columns {
		if len(r.values([]string{column})) > 0 {
			cells[1+i].Text += fmt.Sprintf(" (%d)", r.arm(column).Steady.Stalls)
		}
	}
}

func stallsNote() string {
	return fmt.Sprintf("In a stall, an operation takes at least %s and %d times the median.",
		format.Time(float64(result.StallMin.Microseconds())), result.StallMedians)
}
