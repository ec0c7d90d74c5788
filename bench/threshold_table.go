package bench

import (
	"cmp"
	"slices"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
)

// withValues adds the table's values to the judgements of an arm's pooled operations, medians and single runs. Where
// all of those pass, the value decides. Otherwise their outcome stays, and follows the value as a second number.
func (t Threshold) withValues(others []judgement, arm *result.Arm, row result.TableArm) (all []judgement) {
	selector := t.name
	selector.Metric = analysis.Undivided(arm, selector.Metric)

	for n, first := range others {
		samePoint := func(j judgement) bool { return j.point == first.point }
		i := slices.IndexFunc(row.Values, func(v result.Value) bool {
			return !v.Pooled && v.Point == first.point && selector.Matches(analysis.Key{Name: v.Metric, At: v.Point})
		})
		if i < 0 {
			all = append(all, first)
			continue
		}
		if slices.ContainsFunc(others[:n], samePoint) {
			continue
		}

		v := row.Values[i]
		own := t.judgeValue(v)
		missed := slices.DeleteFunc(slices.Clone(others), func(j judgement) bool {
			return !samePoint(j) || j.held == HeldYes
		})
		failed := slices.ContainsFunc(missed, func(j judgement) bool { return j.held == HeldNo })
		if len(missed) == 0 || (failed && own.held == HeldNo && v.Bound == result.Exact) {
			all = append(all, own)
			continue
		}

		for _, j := range missed {
			j.subject = own.subject + ": " + t.formatValue(v) + ", but " + t.secondNumber(j)
			all = append(all, j)
		}
	}
	return all
}

// secondNumber says which number other than the table's a judgement is about.
func (t Threshold) secondNumber(j judgement) string {
	switch {
	case t.name.Definition().PerRun():
		return "the single runs"
	case t.name.OfFault():
		return "the median trial"
	case j.point != "":
		return "the median run"
	case j.subject == steadyPhase:
		return "all operations pooled"
	default:
		return j.subject
	}
}

// judgeValue applies the threshold to a value of the table.
func (t Threshold) judgeValue(v result.Value) judgement {
	outcome := func(x float64) judgement {
		j := judgement{subject: cmp.Or(v.Point, steadyPhase), held: HeldNo, detail: " with " + t.format(x)}
		if (t.above && x > t.limit) || (!t.above && x < t.limit) {
			j.held = HeldYes
		}
		return j
	}

	x := t.inOwnUnit(v.Value)
	j := outcome(x)
	if v.Bound == result.Exact && v.Undisturbed > 0 {
		if undisturbed := outcome(t.inOwnUnit(v.Undisturbed)); undisturbed.held != j.held {
			return t.reconcile(j, undisturbed)
		}
	}

	j.detail = " with " + t.formatValue(v)
	reachesLimit := (v.Bound == result.AtLeast && x <= t.limit) ||
		(v.Bound == result.AtMost && x >= t.limit && (v.Disturbed || x/max(1, v.Sample.Slack) < t.limit))
	if reachesLimit {
		j.held = HeldUnknown
	}
	return j
}

// formatValue formats a value of the table, and marks a bound.
func (t Threshold) formatValue(v result.Value) string {
	bound := map[result.Limit]string{result.AtLeast: "at least ", result.AtMost: "at most "}[v.Bound]
	return bound + t.format(t.inOwnUnit(v.Value))
}

// inOwnUnit converts a number of the table to the unit of the threshold's metric.
func (t Threshold) inOwnUnit(x float64) float64 {
	if unit := t.name.Definition().Unit; unit.IsTime() {
		return x / (metric.Micros.InSecond() / unit.InSecond())
	}
	return x
}
