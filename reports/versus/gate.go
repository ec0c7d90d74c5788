package versus

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/internal/stats"
)

// Limit is the maximum allowed regression.
type Limit struct {
	Metric string  // such as response.p99, outage[leader-kill] or a Row.Metric; "" means all primary metrics
	Most   float64 // 0.1 allows a metric to be worse by a factor of 1.1
}

// ParseLimit parses a limit such as "10%" or "response.p99=10%".
func ParseLimit(text string) (Limit, error) {
	at := strings.LastIndex(text, "=")
	number, percent := strings.CutSuffix(strings.TrimSpace(text[at+1:]), "%")
	value, err := strconv.ParseFloat(number, 64)
	if err != nil || !percent || !(value >= 0 && value <= 1000) {
		return Limit{}, fmt.Errorf("maximum regression %q: must be 0%% to 1000%%, such as 10%% or response.p99=10%%", text)
	}
	return Limit{Metric: strings.TrimSpace(text[:max(0, at)]), Most: value / 100}, nil
}

// ErrNoSuchMetric is wrapped by the error for a limit on a metric that was not compared.
var ErrNoSuchMetric = errors.New("no such metric was compared")

// Gate is the outcome of checking limits.
type Gate int

// The outcomes, from best to worst.
const (
	GateHeld    Gate = iota // every interval is within its limit, if the host drifted no more than was measured
	GateUnknown             // inconclusive
	GateFailed              // a confidence interval lies beyond its limit, even after allowing for drift
)

// Check applies limits. It returns the worst outcome, and a line for each row that did not pass. No limit passes if
// Comparison.Doubtful is not empty. A limit that matches no row is an error, because it could never fail.
func (c *Comparison) Check(limits []Limit) (gate Gate, lines []string, err error) {
	if len(limits) > 0 && len(c.Doubtful) > 0 {
		gate, lines = GateUnknown, slices.Clone(c.Doubtful)
	}

	for _, l := range limits {
		selector, err := analysis.ParseSelector(l.Metric)
		covers := func(k analysis.Key) bool {
			return (l.Metric == "" && !k.Definition().Secondary) || (err == nil && selector.Matches(k))
		}
		matched := false
		for _, u := range c.unmatched {
			if covers(u.key) {
				gate, lines, matched = max(gate, GateUnknown), append(lines, u.note), true
			}
		}

		var others []string
		for i := range c.Rows {
			r := &c.Rows[i]
			if !r.gated() {
				continue
			}

			named := covers(r.base.Key) || covers(r.part) || l.Metric == r.Metric || l.Metric == rowName(r.part)
			if (l.Metric == "" && r.secondary()) || (l.Metric != "" && !named) {
				others = append(others, r.name())
				continue
			}

			matched = true
			if outcome, line := c.checkRow(r, l.Most); outcome != GateHeld {
				gate, lines = max(gate, outcome), append(lines, fmt.Sprintf("%s, %s, %s: %s", r.New, r.Arm, r.name(), line))
			}
		}

		if !matched {
			slices.Sort(others)
			return gate, nil, fmt.Errorf("maximum regression of %q: %w; choose from %s", l.Metric, ErrNoSuchMetric,
				strings.Join(slices.Compact(others), " "))
		}
	}

	return gate, lines, nil
}

// checkRow applies a limit to one row. If the row does not pass, it also returns an explanation.
func (c *Comparison) checkRow(r *Row, limit float64) (Gate, string) {
	if r.variants != nil && !r.identical {
		return c.checkVariants(*r.variants, limit)
	}
	gate, change, text := c.judge(r, limit)
	return gate, explain(change, limit, text)
}

func explain(change string, limit float64, outcome string) string {
	return fmt.Sprintf("%s, limit %.4g%%: %s", change, 100*limit, outcome)
}

// judge applies a limit to the values of a row, which may be nil. It also describes the change and the outcome.
func (c *Comparison) judge(r *Row, limit float64) (gate Gate, change, text string) {
	if r == nil {
		return GateUnknown, "unknown", "inconclusive: a side has no value"
	}

	a, b := r.groups()
	found := c.rule(r).Regression(a, b, limit)
	single := stats.Rule{}.Compare(a, b) // the limit is checked against the uncorrected interval
	gate, text, complete := GateFailed, "failed", r.BaseMissing == r.NewMissing
	passes := (complete && found.Outcome == stats.Equivalent) || r.gross(0) == Better
	switch {
	case r.incomparable != "", !r.identical && ((passes && r.base.Disturbed) || (!passes && r.fresh.Disturbed)):
		gate, text = GateUnknown, r.inconclusive(0, "")
	case passes && r.flattered && !r.identical:
		gate, text = GateUnknown, "inconclusive: the new value may be too good; see the warnings of its result"
	case r.identical, passes:
		gate = GateHeld
		text = "passed"
	case complete && found.Outcome == stats.Worse:
	case r.gross(limit) == Worse:
		text = fmt.Sprintf("failed: every run is over %d times worse", grossFactor)
	default:
		wider := ""
		if passing := percentAbove(single.High * (1 + c.rule(r).Speedup)); passing <= 1000 {
			wider = fmt.Sprintf("a limit of %.0f%%", passing)
		}
		needed := 0
		if found.MoreRuns > 0 {
			needed = r.size() + found.MoreRuns
		}
		gate, text = GateUnknown, r.inconclusive(needed, wider)
	}

	change = changeText(ends(single, r.base.HigherIsBetter()))
	if r.drift > 0 {
		change += fmt.Sprintf(", drift ±%.1f%%", 100*r.drift)
	}
	return gate, change, text
}

// changeText formats a ratio and its interval in percent, like a limit.
func changeText(ratio, low, high float64) string {
	change := percentChange(ratio)
	switch {
	case low > 0 && high > 0:
		return change + " [" + percentChange(low) + ", " + percentChange(high) + "]"
	case low > 0:
		return change + " [at least " + percentChange(low) + "]"
	case high > 0:
		return change + " [at most " + percentChange(high) + "]"
	}
	return change + " [no interval]"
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
