package format

import (
	"cmp"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/table"
)

// GateCell returns the cell for the outcome of a limit.
func GateCell(o result.GateOutcome) table.Cell {
	if o == result.GatePassed {
		return table.Cell{Text: string(o), Tone: table.Good}
	}
	return table.Cell{Text: string(o), Tone: table.Bad}
}

// WorstFirst returns the checks that failed, then the inconclusive ones, and then those that passed.
func WorstFirst(checks []result.Check) []result.Check {
	order := []result.GateOutcome{result.GateFailed, result.GateInconclusive, result.GatePassed}
	return slices.SortedStableFunc(slices.Values(checks), func(a, b result.Check) int {
		return cmp.Compare(slices.Index(order, a.Outcome), slices.Index(order, b.Outcome))
	})
}

// GateTable lists checks, worst first. label returns the display name of an arm.
func GateTable(checks []result.Check, label func(arm string) string) *table.Table {
	t := Table("Each threshold, and the value that it applies to.", 5, "threshold", "arm", "outcome", "measured", "detail")
	for _, c := range WorstFirst(checks) {
		where := label(c.Arm)
		if c.At != "" {
			where += ", " + c.At
		}

		detail := table.Of(CheckDetail(c))
		detail.Blank = detail.Text == ""
		t.Add(table.Of(c.Threshold), table.Of(where), GateCell(c.Outcome), CheckValue(c), detail)
	}
	return t
}

// CheckValue returns the cell for the measured value of a check.
func CheckValue(c result.Check) table.Cell {
	if c.Value == nil {
		return Absent("not measured")
	}
	return ValueCell(result.Value{Value: *c.Value, Unit: c.Unit, Bound: c.Bound})
}

// CheckDetail says by how much a check failed, as in "run 2 had 6.00 ms, 20% above the limit", or why it is
// inconclusive.
func CheckDetail(c result.Check) string {
	var second, excess string
	if c.Second != "" {
		second = c.Second + " had " + Quantity(c.SecondValue, c.Unit)
	}

	if share := c.Excess(); c.Outcome == result.GateFailed {
		switch {
		case c.Above && share > 0:
			excess = Percent(share) + " below the limit"
		case share >= 1:
			excess = Significant(1+share) + " times the limit"
		case share > 0:
			excess = Percent(share) + " above the limit"
		}
	}
	return strings.Join(Distinct(second, excess, c.Note), ", ")
}
