package gate

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
)

// Check applies thresholds to every arm of a table. It returns nil if there are none.
func Check(table *result.Table, thresholds []Threshold) *result.Gate {
	if len(thresholds) == 0 {
		return nil
	}

	checks := []result.Check{}
	for _, t := range thresholds {
		for _, arm := range table.Arms {
			for _, c := range t.checkArm(arm) {
				if doubt := Doubt(table); doubt != "" {
					Withhold(&c, "the result "+doubt)
				}
				if !arm.Status.Quotable() && !t.LimitsErrors() { // its numbers do not describe the system
					c = t.newCheck(arm, c.At)
					c.Note = "the measurement is " + string(arm.Status)
				}
				checks = append(checks, c)
			}
		}
	}

	g := Of(checks)
	if len(checks) == 0 { // there is no arm
		g.Outcome = result.GateInconclusive
	}
	return g
}

// MeasuredIn reports whether any arm of the table has a number to which the threshold applies.
func (t Threshold) MeasuredIn(table *result.Table) bool {
	return slices.ContainsFunc(table.Arms, func(arm result.TableArm) bool {
		return slices.ContainsFunc(arm.Series, t.covers)
	})
}

func (t Threshold) covers(s *result.Series) bool {
	open := s.Thresholds == result.AnyThreshold || (s.Thresholds == result.NamedThreshold && t.At == s.Point)
	return open && t.Selects(s)
}

// newCheck returns an inconclusive check without a value.
func (t Threshold) newCheck(arm result.TableArm, at string) result.Check {
	unit := t.Definition().Unit
	if unit.IsTime() {
		unit = metric.Micros
	}
	return result.Check{
		Threshold: t.Text,
		Arm:       arm.Name,
		Metric:    t.Name(),
		At:        at,
		Outcome:   result.GateInconclusive,
		Limit:     t.Limit,
		Unit:      unit,
		Above:     t.Above,
	}
}

// checkArm returns a check for each series of an arm that the threshold covers.
func (t Threshold) checkArm(arm result.TableArm) (checks []result.Check) {
	covered := slices.DeleteFunc(slices.Clone(arm.Series), func(s *result.Series) bool { return !t.covers(s) })
	if len(covered) == 0 {
		c := t.newCheck(arm, t.At)
		c.Note = ErrNotMeasured.Error() + " in this arm"
		return []result.Check{c}
	}

	var operations int64 // all levels count together, because one with a single client has few
	for _, s := range covered {
		operations += s.Errors.Operations
	}

	for _, s := range covered {
		c := t.newCheck(arm, s.Value.At)
		c.Metric = s.Metric
		if s.Value.Metric != "" {
			c.Value = new(s.Value.Value)
			c.Bound = s.Value.Bound
		}

		t.decide(&c, s)
		withholdIfFlattered(&c, s)
		if t.LimitsErrors() {
			if float64(operations) < t.OperationsNeeded() {
				Withhold(&c, fmt.Sprintf("a pass needs %.0f operations", t.OperationsNeeded()))
			}
			counts := fmt.Sprintf("%d of %d operations", s.Errors.Errors, s.Errors.Operations)
			if s.Thresholds == result.AnyThreshold { // a fault's errors need a threshold that names it
				counts += " without faults"
			}
			c.Note = strings.TrimSuffix(counts+"; "+c.Note, "; ")
		}
		checks = append(checks, c)
	}
	return checks
}

// decide sets the outcome of a check. A mean can hide a bad run, so the worst of the series' value and of its second
// numbers decides.
func (t Threshold) decide(c *result.Check, s *result.Series) {
	c.Outcome, c.Note = t.judge(s.Quoted, s)
	deciding := s.Quoted.Whole.Value
	consider := func(name string, x result.Sample, outcome result.GateOutcome, note string) {
		worse := outcome != c.Outcome && c.Outcome.Worst(outcome) == outcome
		further := outcome == c.Outcome && c.Second != "" && (x.Whole.Value > deciding) != t.Above
		if !worse && !further {
			return
		}

		c.Outcome = outcome
		c.Note = note
		if deciding = x.Whole.Value; x.Whole.Known() && deciding != s.Quoted.Whole.Value {
			c.Second = name
			c.SecondValue = deciding
			c.SecondBound = x.Whole.Bound()
		} else if !x.Whole.Known() && s.Quoted.Whole.Known() {
			c.Note = name + ": " + note
		}
	}
	judge := func(name string, x result.Sample) {
		outcome, note := t.judge(x, s)
		consider(name, x, outcome, note)
	}

	switch {
	case t.LimitsErrors():
	case t.Definition().PerRun():
		worst, outcome, note := t.judgeRuns(s)
		consider(fmt.Sprintf("run %d", worst.Run), worst, outcome, note)
	case t.OfFault():
		judge("the median trial", s.Summary)
	case s.Point != "" && t.Region() == "":
		judge("the median run", s.Summary)
	default:
		judge("all operations pooled", s.Summary)
		for _, run := range s.Samples {
			if run.Whole.Known() { // a short run has no high percentile of its own
				judge(fmt.Sprintf("run %d", run.Run), run)
			}
		}
	}
}

// hostMayHelp reports whether the threshold demands a value that is worse than its limit.
func (t Threshold) hostMayHelp() bool { return t.Above != t.Definition().HigherIsBetter }

// on applies the limit to the range of a reading.
func (t Threshold) on(r result.Reading) result.GateOutcome {
	meets := func(x float64) bool { return (t.Above && x > t.Limit) || (!t.Above && x < t.Limit) }
	switch {
	case meets(r.Low) && meets(r.High):
		return result.GatePassed
	case !meets(r.Low) && !meets(r.High):
		return result.GateFailed
	default:
		return result.GateInconclusive
	}
}

// judge applies the limit to one sample of a series. It also says why the outcome is inconclusive.
func (t Threshold) judge(x result.Sample, s *result.Series) (outcome result.GateOutcome, note string) {
	whole := t.on(x.Whole)
	undisturbed := t.on(x.Undisturbed)
	outcome = Combine(whole, undisturbed, t.hostMayHelp())

	switch {
	case !x.Whole.Known() && x.Whole.Low > 0 && x.Whole.Cause != "":
		note = "at least " + result.AsLimit(x.Whole.Low, s.Unit) + ", because " + x.Whole.Cause.Reason()
	case outcome != result.GateInconclusive:
	case !x.Whole.Known() && x.Whole.Cause != "":
		note = x.Whole.Cause.Reason()
	case !x.Whole.Known():
		note = "there is no value"
		if q, _ := metric.QuantileOf(t.Statistic); q > 0 && q < 1 {
			note += fmt.Sprintf("; a %s needs a sample of %d", t.Statistic, stats.MinSample(q))
		}
	case whole == result.GateInconclusive:
		note = onlyBound(x.Whole.Cause)
	case undisturbed != result.GateInconclusive:
		value := x.Undisturbed.Bound().Text(x.Undisturbed.Value, s.Unit)
		note = fmt.Sprintf("%s with %s in the undisturbed time", undisturbed, value)
	default:
		note = onlyBound(result.ByBusyHost)
	}
	return outcome, note
}

// judgeRuns applies the limit to a metric with one number per run, and also returns the worst run. If the runs fall on
// both sides of the limit, their confidence interval decides.
func (t Threshold) judgeRuns(s *result.Series) (worst result.Sample, outcome result.GateOutcome, note string) {
	if len(s.Samples) == 0 {
		return worst, result.GateInconclusive, "no run has a value"
	}

	worst = slices.MaxFunc(s.Samples, func(a, b result.Sample) int {
		if t.Above {
			return cmp.Compare(b.Whole.Value, a.Whole.Value)
		}
		return cmp.Compare(a.Whole.High, b.Whole.High) // which is infinite for a run without a value
	})

	rule := stats.Rule{HigherIsBetter: t.Above}
	var described string
	over := func(samples []result.Sample, of func(result.Sample) result.Reading, runs result.Runs) result.GateOutcome {
		first := t.on(of(samples[0]))
		if !slices.ContainsFunc(samples, func(x result.Sample) bool { return t.on(of(x)) != first }) {
			return first
		}
		if !runs.Complete() {
			return result.GateInconclusive
		}

		runs.Rounds = nil
		runs.Step = 0
		c := rule.Regression(stats.Group{Values: []float64{t.Limit, t.Limit}}, runs.Group, 0)
		if c.Outcome == stats.Inconclusive {
			described = "the runs lie on both sides of the limit" +
				strings.TrimPrefix(rule.Describe(c, "run"), string(c.Outcome))
		}
		return outcomeOf(c)
	}

	whole := over(s.Samples, func(x result.Sample) result.Reading { return x.Whole }, s.Whole())
	undisturbed := result.GateInconclusive
	kept := slices.DeleteFunc(slices.Clone(s.Samples), func(x result.Sample) bool { return x.Disturbed })
	if len(kept) > 0 {
		undisturbed = over(kept, func(x result.Sample) result.Reading { return x.Undisturbed }, s.Undisturbed())
	}

	if outcome = Combine(whole, undisturbed, t.hostMayHelp()); outcome != result.GateInconclusive {
		return worst, outcome, ""
	}
	_, note = t.judge(worst, s)
	return worst, outcome, cmp.Or(note, described)
}

// outcomeOf translates the outcome of [stats.Rule.Regression].
func outcomeOf(c stats.Comparison) result.GateOutcome {
	switch c.Outcome {
	case stats.Equivalent:
		return result.GatePassed
	case stats.Worse:
		return result.GateFailed
	default:
		return result.GateInconclusive
	}
}

// ToleratedErrors returns how many errors of an arm's fault-free time the thresholds allow: those of each point that a
// threshold on the error rate covers, unless it misses any such threshold. See [result.TolerateErrors].
func ToleratedErrors(thresholds []Threshold, arm []*result.Series) (allowed int64) {
	for _, s := range arm {
		if s.Metric != metric.Errors || s.Thresholds != result.AnyThreshold {
			continue
		}
		covers := func(t Threshold) bool { return t.covers(s) }
		missed := func(t Threshold) bool { return t.covers(s) && s.Errors.Rate() >= t.Limit }
		if slices.ContainsFunc(thresholds, covers) && !slices.ContainsFunc(thresholds, missed) {
			allowed += s.Errors.Errors
		}
	}
	return allowed
}
