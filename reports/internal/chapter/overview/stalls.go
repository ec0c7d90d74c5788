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

// stallsLabel follows the label of the row that counts the stalls.
const stallsLabel = " (stalls)"

// stallRow returns the index of the row that also counts the stalls, or -1. It is the first p99, whose noise comes
// mostly from a few stalls. Earlier releases did not count them.
func (s summary) stallRow() int {
	uncounted := func(a *model.Arm) bool { return a.Steady == nil || a.Steady.StallUs == 0 }
	return slices.IndexFunc(s.rows, func(r row) bool {
		isP99 := r.key.Name == metric.CommitP99 || r.key.Name == metric.ResponseP99
		return isP99 && r.key.At == "" && !slices.ContainsFunc(r.Arms, uncounted)
	})
}

// hasStalls reports whether the table counts any stall.
func (s summary) hasStalls() bool {
	i := s.stallRow()
	return i >= 0 && slices.ContainsFunc(s.rows[i].Arms, func(a *model.Arm) bool { return a.Steady.Stalls > 0 })
}

// addStalls extends the row's label and its value in each column.
func (r row) addStalls(cells []table.Cell, columns []string) {
	cells[0].Text += stallsLabel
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
