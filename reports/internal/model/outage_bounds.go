package model

import (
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

// OutageCoarse reports whether the load was too sparse to resolve the quantile q of a fault kind's outages.
func (a *Arm) OutageCoarse(kind string, q float64) bool {
	return analysis.OutageBounds(a.Trials[kind], kind, metric.Outage).Coarse(q)
}

// OutageBound returns a value that has only the bound of that quantile, and its cause. The table of results lacks
// most quantiles. They share the bound of its value, unless the cause is a sparse load, which resolves long outages
// and not short ones.
func (a *Arm) OutageBound(kind string, q float64) result.Value {
	v, ok := a.Results.Value(metric.Outage, kind)
	if !ok { // the control has only a median
		v, _ = a.Results.ValueOrDetail(metric.Outage+".p50", kind)
	}

	if v.Bound == result.AtMost && v.Cause != result.BySparseLoad {
		return result.Value{Bound: v.Bound, Cause: v.Cause}
	}
	if a.OutageCoarse(kind, q) {
		return result.Value{Bound: result.AtMost, Cause: result.BySparseLoad}
	}
	return result.Value{}
}

// OutageBounded reports whether that quantile is only an upper bound.
func (a *Arm) OutageBounded(kind string, q float64) bool {
	return a.OutageBound(kind, q).Bound == result.AtMost
}

// IdleMark returns the mark of a single outage of which idleMs can be idle time.
func IdleMark(ms, idleMs float64) string { return MarkIf(outage.Coarse(ms-idleMs, ms)) }
