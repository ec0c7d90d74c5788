package gate

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
)

// Limit is the maximum allowed regression.
type Limit struct {
	Metric string  // such as response.p99 or outage[leader-kill]; "" means all primary metrics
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

// Pair is one metric of a base and of a new side.
type Pair struct {
	Base, New *result.Series
	// Interleaved is set if the sides are arms of one result, so that they share its rounds and its host.
	Interleaved bool
}

// Sides holds the runs of both sides of a [Pair], either with or without the disturbed time.
type Sides struct {
	Base, New result.Runs
	metric    metric.Metric
}

// Whole returns the runs over all of the time.
func (p Pair) Whole() Sides { return p.sides(p.Base.Whole(), p.New.Whole()) }

// Undisturbed returns the runs without the time in which the host was busy.
func (p Pair) Undisturbed() Sides { return p.sides(p.Base.Undisturbed(), p.New.Undisturbed()) }

func (p Pair) sides(base, fresh result.Runs) Sides {
	if !p.Interleaved { // different results share no rounds, and may differ in length
		base.Rounds, fresh.Rounds = nil, nil
		base.Stalls, fresh.Stalls = 0, 0
	}
	base.Group, fresh.Group = stats.Shared(base.Group, fresh.Group)
	return Sides{base, fresh, p.Base.Definition()}
}

// GrossFactor is the ratio above which two sides differ even if they have too few runs for a useful confidence
// interval. It is a heuristic without an error rate: a median or a throughput varies that much only if the host is
// disturbed for most of a run. It does not apply to tail latencies and outages, because a single stall can multiply
// those.
const GrossFactor = 10

// Gross returns Worse or Better if all true values of one side exceed those of the other by more than a factor of
// GrossFactor*(1+allowed). Otherwise it returns Inconclusive.
func (s Sides) Gross(allowed float64) stats.Outcome {
	if !s.metric.Robust || s.Size() == 0 || s.Base.Missing != s.New.Missing {
		return stats.Inconclusive
	}

	exceeds := func(high, low result.Runs) bool {
		return !low.LowerBound && slices.Min(high.Values)/max(1, high.Slack) > GrossFactor*(1+allowed)*slices.Max(low.Values)
	}
	switch higher := exceeds(s.New, s.Base); {
	case !higher && !exceeds(s.Base, s.New):
		return stats.Inconclusive
	case higher == s.metric.HigherIsBetter:
		return stats.Better
	default:
		return stats.Worse
	}
}

// Size returns the number of runs or trials of the smaller side.
func (s Sides) Size() int { return min(len(s.Base.Values), len(s.New.Values)) }

// Regression is the outcome of a limit for one pair.
type Regression struct {
	// Check has the outcome, and by which share the new side is worse. Its note is set only if more runs cannot help.
	result.Check
	// Interval is that of the factor by which the new side is worse, without a correction for the other comparisons.
	Interval stats.Comparison
	// Needed estimates how many runs or trials per side would decide an inconclusive limit, or is 0.
	Needed int
}

// Check applies a limit to the pair. The rule has the drift of the host and the number of pairs that the gate checks.
func (p Pair) Check(limit float64, rule stats.Rule) Regression {
	all, quiet := p.Whole(), p.Undisturbed()
	found := all.check(limit, rule)
	undisturbed := quiet.check(limit, rule)

	// Sides that take turns share a busy spell, unless it has left no undisturbed time of the base.
	inTurns := p.Interleaved && p.Base.Paired
	hostMayHelp := quiet.Base.Disturbed || (!inTurns && !slices.Equal(all.Base.Values, quiet.Base.Values))
	outcome := Combine(found.Outcome, undisturbed.Outcome, hostMayHelp)
	switch {
	case outcome != result.GateInconclusive:
		found.Note = ""
		if outcome == undisturbed.Outcome {
			found.Note = undisturbed.Note
		}
	case quiet.Base.Disturbed || quiet.New.Disturbed:
		found.Note = "a value is " + onlyBound(result.ByBusyHost)
	case found.Outcome != undisturbed.Outcome && undisturbed.Value != nil:
		found.Note = fmt.Sprintf("it depends on time in which the host was busy: %s over all of the time, but %s with %s "+
			"without that", found.Outcome, undisturbed.Outcome, undisturbed.Bound.Text(*undisturbed.Value, metric.Fraction))
	}

	found.Outcome = outcome
	if p.Base.Unit == metric.Fraction {
		p.checkPooledErrors(&found)
	}
	withholdIfFlattered(&found.Check, p.New)
	return found
}

// checkPooledErrors applies the limit to the error rates of all operations too. The runs alone would miss one burst.
func (p Pair) checkPooledErrors(r *Regression) {
	base := max(p.Base.Errors.Rate(), result.ErrorRateMin)
	ratio := max(p.New.Errors.Rate(), result.ErrorRateMin) / base
	r.Value = new(ratio - 1)
	r.Interval = stats.Rule{}.Around(r.Interval, ratio)

	switch met := *r.Value <= r.Limit; {
	case p.New.Errors.Errors == 0: // no run can be worse, but there must be enough operations to tell
		allowed := (1 + r.Limit) * max(min(base, p.Base.Summary.Undisturbed.Low), result.ErrorRateMin)
		r.Outcome = result.GatePassed
		r.Interval = stats.Comparison{High: math.Inf(1)}
		r.Note = fmt.Sprintf("no errors in %d operations", p.New.Errors.Operations)
		if needed := operationsToRuleOut(allowed); float64(p.New.Errors.Operations) < needed {
			Withhold(&r.Check, fmt.Sprintf("%s, and a pass needs %.0f", r.Note, needed))
		}
	case (r.Outcome == result.GatePassed && !met) || (r.Outcome == result.GateFailed && met):
		r.Outcome = result.GateInconclusive
		r.Note = "the errors come in a few bursts, so the typical run or trial has another outcome"
	}
}

// check applies a limit to one selection of the runs.
func (s Sides) check(limit float64, rule stats.Rule) Regression {
	rule.HigherIsBetter = s.metric.HigherIsBetter
	test := rule.Regression(s.Base.Group, s.New.Group, limit)
	r := Regression{
		Outcome: outcomeOf(test), Limit: limit, Unit: metric.Fraction,
		Interval: stats.Rule{}.Compare(s.Base.Group, s.New.Group),
	}
	numerator, denominator := s.New.Typical, s.Base.Typical
	if s.metric.HigherIsBetter {
		r.Interval = stats.Rule{}.Compare(s.New.Group, s.Base.Group)
		numerator, denominator = denominator, numerator
	}
	if test.MoreRuns > 0 {
		r.Needed = s.Size() + test.MoreRuns
	}

	switch {
	case r.Outcome != result.GateInconclusive:
	case s.Gross(rule.Drift) == stats.Better:
		r.Outcome = result.GatePassed
	case s.Gross(max(limit, rule.Drift)) == stats.Worse:
		r.Outcome = result.GateFailed
		r.Note = fmt.Sprintf("every run is over %d times worse", GrossFactor)
	case r.Needed == 0 && s.Cause() != "":
		r.Note = "a value is " + onlyBound(s.Cause())
	}

	// The omitted runs can hide any regression. If both sides omit as many, the others can still show one.
	complete := s.Base.Complete() && s.New.Complete()
	if !complete && (r.Outcome != result.GateFailed || s.Base.Missing != s.New.Missing) {
		r.Outcome = result.GateInconclusive
		r.Note = "not every run or trial has a value"
	}

	// The interval does not allow for these two bounds. They can hide a regression in the base, and cause one otherwise.
	inflated := func(runs result.Runs) bool { return runs.Disturbed || runs.Typical.Cause == result.BySendLag }
	if (r.Outcome == result.GatePassed && inflated(s.Base)) || (r.Outcome == result.GateFailed && inflated(s.New)) {
		r.Outcome = result.GateInconclusive
		r.Note = "a value is " + onlyBound(s.Cause())
	}

	r.setValue(numerator, denominator)
	return r
}

// setValue sets the share by which the new side is worse. If the true ratio can lie on either side of the measured one,
// the value is the bound that has decided the outcome, or nil if neither bound has.
func (r *Regression) setValue(numerator, denominator result.Reading) {
	ratio := r.Interval.Ratio
	bound, bounded := numerator.Bound().Over(denominator.Bound())
	switch {
	case bounded:
	case r.Outcome == result.GateFailed:
		ratio *= (numerator.Low / numerator.Value) / (denominator.High / denominator.Value)
		bound = result.AtLeast
	case r.Outcome == result.GatePassed:
		ratio *= (numerator.High / numerator.Value) / (denominator.Low / denominator.Value)
		bound = result.AtMost
	default:
		return
	}

	if !math.IsNaN(ratio) && !math.IsInf(ratio, 0) {
		r.Value = new(ratio - 1)
		r.Bound = bound
	}
}

// Cause returns why the runs of either side are only bounds, or "".
func (s Sides) Cause() result.BoundCause { return cmp.Or(s.New.Typical.Cause, s.Base.Typical.Cause) }
