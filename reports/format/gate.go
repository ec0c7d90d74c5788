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

func worstFirst() []result.GateOutcome {
	return []result.GateOutcome{result.GateFailed, result.GateInconclusive, result.GatePassed}
}

// WorstFirst returns the checks that failed, then the inconclusive ones, and then those that passed.
func WorstFirst(checks []result.Check) []result.Check {
	order := worstFirst()
	return slices.SortedStableFunc(slices.Values(checks), func(a, b result.Check) int {
		return cmp.Compare(slices.Index(order, a.Outcome), slices.Index(order, b.Outcome))
	})
}

// GateTable lists checks, worst first. label returns the display name of an arm.
func GateTable(checks []result.Check, label func(arm string) string) *table.Table {
	t := Table("Thresholds and measured values.", 5, "threshold", "arm", "outcome", "measured", "detail")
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
		second = c.Second + " had " + Mark(c.SecondBound) + Quantity(c.SecondValue, c.Unit)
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

// checksShownMax is the number of checks on a first screen.
const checksShownMax = 6

// MainChecks selects the checks for a first screen, worst first. The check of each threshold that is furthest from
// passing has priority, so that the many arms of one threshold do not hide another threshold.
func MainChecks(checks []result.Check) []result.Check {
	if len(checks) <= checksShownMax {
		return WorstFirst(checks)
	}
	byExcess := slices.SortedStableFunc(slices.Values(checks), func(a, b result.Check) int {
		return cmp.Compare(b.Excess(), a.Excess())
	})

	var firsts, others []result.Check
	seen := map[string]bool{}
	for _, c := range WorstFirst(byExcess) {
		if seen[c.Threshold] {
			others = append(others, c)
		} else {
			firsts = append(firsts, c)
		}
		seen[c.Threshold] = true
	}
	return WorstFirst(append(firsts, others...)[:checksShownMax])
}

// CheckCounts counts the checks by outcome: "5 checks: 1 failed and 4 passed".
func CheckCounts(checks []result.Check) string {
	counts := map[result.GateOutcome]int{}
	for _, c := range checks {
		counts[c.Outcome]++
	}

	var parts []string
	for _, outcome := range worstFirst() {
		if n := counts[outcome]; n > 0 {
			parts = append(parts, Grouped(int64(n))+" "+string(outcome))
		}
	}
	return Plural(len(checks), "check") + ": " + Listed(parts)
}

// GateRemark follows a verdict, which must not be taken for the outcome of the thresholds. It is empty if there are
// none, or if all passed.
func GateRemark(gate *result.Gate) string {
	if gate == nil || gate.Outcome == result.GatePassed {
		return ""
	}
	return " (for the measurement only; thresholds " + strings.ToUpper(string(gate.Outcome)) + ")"
}
