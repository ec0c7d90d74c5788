package versus

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis/gate"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
)

// ErrNoSuchMetric is wrapped by the error for a limit on a metric that was not compared.
var ErrNoSuchMetric = errors.New("no such metric was compared")

// Check applies regression limits to the rows, and thresholds to the new results, and sets Comparison.Gate. A limit or
// a threshold that matches nothing is an error, because it could never fail.
func (c *Comparison) Check(limits []gate.Limit, thresholds []gate.Threshold) error {
	covered := 0
	for i := range c.Rows {
		if slices.ContainsFunc(limits, c.Rows[i].coveredBy) {
			covered++
		}
	}

	var checks []result.Check
	for _, l := range limits {
		own := c.checkLimit(l, covered)
		if len(own) == 0 {
			names := format.DistinctOf(c.Rows, func(r Row) string { return r.Key.String() })
			return fmt.Errorf("maximum regression of %q: %w; choose from %s", l.Metric, ErrNoSuchMetric,
				strings.Join(slices.Sorted(slices.Values(names)), " "))
		}
		checks = append(checks, own...)
	}

	for _, r := range c.news {
		for _, t := range thresholds {
			if !t.MeasuredIn(c.tableOf(r)) {
				return fmt.Errorf("%s: %w", c.nameOf(r), t.NotMeasured())
			}
			for _, check := range gate.Check(c.tableOf(r), []gate.Threshold{t}).Checks {
				check.Arm = c.armOf(c.nameOf(r), check.Arm)
				checks = append(checks, check)
			}
		}
	}

	c.Gate = gate.Of(checks)
	return nil
}

// armOf names an arm, and its result if several are compared with the base.
func (c *Comparison) armOf(result, arm string) string {
	if len(c.News) > 1 && !c.interleaved {
		return result + ", " + arm
	}
	return arm
}

// selects reports whether a limit names a series.
func selects(l gate.Limit, s *result.Series) bool {
	selector, err := gate.ParseSelector(l.Metric)
	return err == nil && selector.Selects(s)
}

// coveredBy reports whether a limit applies to the row.
func (r *Row) coveredBy(l gate.Limit) bool {
	named := selects(l, &result.Series{Metric: r.Key.Name, Point: r.Key.At}) ||
		(selects(l, r.pair.Base) && selects(l, r.pair.New) && r.pair.Base.Alias == r.pair.New.Alias)
	return r.gated() && (named || (l.Metric == "" && !r.secondary()))
}

// checkLimit returns a check for each metric that a limit covers. comparisons is the number of rows that any limit
// covers, each of which could fail the gate by chance.
func (c *Comparison) checkLimit(l gate.Limit, comparisons int) (checks []result.Check) {
	describe := func(name string) string { return name + " regression<" + result.AsLimit(l.Most, metric.Fraction) }

	for _, u := range c.unmatched {
		if selects(l, u.series) || (l.Metric == "" && !isSecondary(u.series)) {
			checks = append(checks, result.Check{
				Threshold: describe(keyOf(u.series).String()),
				Metric:    u.series.Metric,
				Outcome:   result.GateInconclusive,
				Note:      u.note,
			})
		}
	}

	for _, r := range slices.Concat(c.Rows, c.errorFree) {
		if !r.coveredBy(l) {
			continue
		}

		check := c.checkRow(&r, l.Most, comparisons)
		check.Threshold = describe(r.Key.Name)
		check.Arm = c.armOf(r.New, r.Arm)
		check.Metric = r.Key.Name
		check.At = r.Key.At
		if len(c.Doubtful) > 0 {
			gate.Withhold(&check, strings.Join(c.Doubtful, "; "))
		}
		checks = append(checks, check)
	}
	return checks
}

// checkRow applies a limit to one row. The note has the interval, and says what would decide an inconclusive limit.
func (c *Comparison) checkRow(r *Row, limit float64, comparisons int) result.Check {
	rule := c.rule(r)
	rule.Comparisons = comparisons
	found := r.pair.Check(limit, rule)
	switch {
	case r.incomparable != "":
		return result.Check{Outcome: result.GateInconclusive, Note: "not comparable, because " + r.incomparable}
	case !r.status.Quotable():
		return result.Check{Outcome: result.GateInconclusive, Note: "the measurement is " + string(r.status)}
	case r.identical:
		return result.Check{Outcome: result.GatePassed, Note: "both sides are the same measurement"}
	case found.Outcome == result.GateInconclusive && found.Note == "":
		wider := ""
		if passing := percentAbove(found.Interval.High * (1 + rule.Speedup)); passing <= 1000 {
			wider = fmt.Sprintf("a limit of %.0f%%", passing)
		}
		found.Note = r.whyInconclusive(found.Needed, wider)
	}

	drift := ""
	if r.drift > 0 && found.Outcome != result.GatePassed { // it can only prevent a failure
		drift = fmt.Sprintf("drift ±%.1f%%", 100*r.drift)
	}
	found.Note = strings.Join(format.Distinct(intervalText(found.Interval), drift, found.Note), "; ")
	return found.Check
}

// intervalText formats the interval of a ratio in percent, like a limit. It returns "" if there is none.
func intervalText(c stats.Comparison) string {
	switch low, high := ends(c); {
	case low > 0 && high > 0:
		return percentChange(low) + " to " + percentChange(high)
	case low > 0:
		return "at least " + percentChange(low)
	case high > 0:
		return "at most " + percentChange(high)
	default:
		return ""
	}
}

// percentChange formats a ratio as a percentage change, such as "+21%" or "-3.5%".
func percentChange(ratio float64) string {
	switch percent := 100 * (ratio - 1); {
	case math.IsNaN(percent):
		return "n/a"
	case math.Abs(percent) < 9.95 || percent < -99:
		return fmt.Sprintf("%+.1f%%", percent)
	default:
		return fmt.Sprintf("%+.0f%%", percent)
	}
}
