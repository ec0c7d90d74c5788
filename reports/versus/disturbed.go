package versus

import (
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
)

// coverage says which part of the measured time the values of a metric cover.
type coverage int

const (
	absolute        coverage = iota // see analysis.AbsoluteMetrics
	relative                        // see analysis.Metrics
	wholeTime                       // see analysis.WholeMetrics
	undisturbedTime                 // see analysis.UndisturbedMetrics
)

// metricsOf returns all metrics of an arm.
func metricsOf(r *result.Result, arm *result.Arm, time coverage) []analysis.Metric {
	switch time {
	case absolute:
		return byLoad(analysis.AbsoluteMetrics(r, arm), len(arm.QuotableClosedRuns()))
	case relative:
		return byLoad(analysis.Metrics(r, arm), len(arm.ClosedRuns))
	case wholeTime:
		return byLoad(analysis.WholeMetrics(r, arm), len(arm.ClosedRuns))
	default:
		return byLoad(analysis.UndisturbedMetrics(r, arm), len(arm.QuotableClosedRuns()))
	}
}

// variants holds a row with and without the disturbed time. Each is nil if a side has no values for it.
type variants struct{ whole, undisturbed *Row }

// addVariants sets the variants of those rows of a pair of arms that the host disturbed.
func (c *Comparison) addVariants(rows []Row, base, fresh *result.Result, p pair, metrics selection) {
	wasWhole, nowWhole := p.metrics(base, fresh, metrics, wholeTime)
	wasUndisturbed, nowUndisturbed := p.metrics(base, fresh, metrics, undisturbedTime)

	for i := range rows {
		v := variants{
			whole:       c.variant(rows[i], wasWhole, nowWhole),
			undisturbed: c.variant(rows[i], wasUndisturbed, nowUndisturbed),
		}
		if !rows[i].base.Definition().Timed() && v.whole != nil {
			rows[i] = *v.whole // a busy host does not change the metric, so all runs count
		} else if !v.sameBase() || !sameValues(v.whole.fresh, v.undisturbed.fresh) {
			rows[i].variants = &v
		}
	}
}

// variant returns the row with other values of its metric, or nil if a side has none.
func (c *Comparison) variant(row Row, was, now []analysis.Metric) *Row {
	a := indexOf(was, row.base.Key)
	b := indexOf(now, row.base.Key)
	if a < 0 || b < 0 {
		return nil
	}

	c.setValues(&row, was[a], now[b])
	return &row
}

// sameBase reports whether both variants exist, and the host did not disturb the base.
func (v variants) sameBase() bool {
	return v.whole != nil && v.undisturbed != nil && sameValues(v.whole.base, v.undisturbed.base)
}

func sameValues(a, b analysis.Metric) bool {
	return slices.Equal(a.Values, b.Values) && a.Missing == b.Missing && a.Disturbed == b.Disturbed
}

// checkVariants applies a limit to a row that the host disturbed. It passes only on all of the time, and fails only on
// the undisturbed time. A disturbed base can hide a regression, so the undisturbed time must then pass too, unless the
// sides took turns.
func (c *Comparison) checkVariants(v variants, limit float64) (Gate, string) {
	whole, wholeChange, advice := c.judge(v.whole, limit)
	undisturbed, undisturbedChange, undisturbedAdvice := c.judge(v.undisturbed, limit)

	change := fmt.Sprintf("%s over all of the time (undisturbed time: %s)", wholeChange, undisturbedChange)
	bounded := v.undisturbed != nil && (v.undisturbed.base.Disturbed || v.undisturbed.fresh.Disturbed)
	if bounded && v.whole != nil {
		change = wholeChange
	}

	gate := GateUnknown
	wholeSuffices := c.interleaved || v.sameBase()
	switch {
	case whole == GateHeld && (undisturbed == GateHeld || (undisturbed == GateUnknown && wholeSuffices)):
		return GateHeld, ""
	case undisturbed == GateFailed && whole != GateHeld:
		gate = GateFailed
		advice = undisturbedAdvice
	case bounded:
		advice = v.undisturbed.inconclusive(0, "")
	case whole != undisturbed:
		advice = dependsOnBusyTime
	}
	return gate, explain(change, limit, advice)
}
