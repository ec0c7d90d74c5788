package model

import (
	"slices"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/bench/result/outage"
	"github.com/raftmark/raftmark/reports/table"
)

// AtMost is the mark before a number that is only an upper bound.
const AtMost = "≤\u00a0"

// MarkIf returns AtMost if bound is set, and otherwise "".
func MarkIf(bound bool) string {
	if bound {
		return AtMost
	}
	return ""
}

// Marked returns the cell with AtMost before its text if bound is set, unless it is blank.
func Marked(c table.Cell, bound bool) table.Cell {
	c.Text = MarkIf(bound && !c.Blank) + c.Text
	return c
}

// OutageDisturbed reports whether a busy host made the outages of a fault kind upper bounds.
func (a *Arm) OutageDisturbed(kind string) bool {
	return slices.ContainsFunc(a.Faults, func(f result.FaultSummary) bool { return f.Kind == kind && f.Disturbed })
}

// OutageCoarse reports whether the load was too sparse to resolve the quantile q of a fault kind's outages.
func (a *Arm) OutageCoarse(kind string, q float64) bool {
	return analysis.OutageBounds(a.Trials[kind], kind, metric.Outage).Coarse(q)
}

// OutageBounded reports whether that quantile is only an upper bound, for either reason.
func (a *Arm) OutageBounded(kind string, q float64) bool {
	return a.OutageDisturbed(kind) || a.OutageCoarse(kind, q)
}

// IdleMark returns the mark of a single outage of which idleMs can be idle time.
func IdleMark(ms, idleMs float64) string { return MarkIf(outage.Coarse(ms-idleMs, ms)) }
