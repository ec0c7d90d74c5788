package bench

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/quantity"
)

// LimitsErrors reports whether the threshold is on the error rate. Unlike other metrics, that is exact in an arm that
// its errors make invalid.
func (t Threshold) LimitsErrors() bool { return t.name.Metric == metric.Errors }

// parseErrorLimit checks the selection and the direction of a threshold on the error rate, and parses its limit.
func (t *Threshold) parseErrorLimit(text string) error {
	if at := t.name.At; at != "" && !strings.Contains(at, "=") && !slices.Contains(thresholdKinds(), at) {
		return fmt.Errorf("[%s] must be a load point, such as [proposers=64], or a kind of fault: one of %s", at,
			strings.Join(thresholdKinds(), ", "))
	}
	if t.above {
		return errors.New("errors takes only an upper limit, as in errors<0.1%")
	}

	limit, ok := quantity.Share(text)
	if ok && limit == 0 {
		return errors.New("no rate is below 0; without this threshold, any error outside of a fault makes a result invalid")
	}
	if !ok || limit < 0 || limit >= 1 { // errors<1 would tolerate nearly any number
		return fmt.Errorf("%s must be a share above 0 and below 100%%, such as 0.1%%", text)
	}
	t.limit = limit
	return nil
}

// operationsNeeded returns the sample size from which a measurement without errors rules out the limit with 95%
// confidence (the rule of three).
func (t Threshold) operationsNeeded() float64 { return math.Ceil(3/t.limit - 1e-6) }

// selects reports whether a threshold on the error rate covers a point. It covers a fault only by name.
func (t Threshold) selects(e analysis.ErrorRate) bool {
	if e.Fault {
		return t.name.At == e.Point
	}
	return t.name.Includes(e.Point)
}

// errorsPossible reports whether a scenario counts the operations that a threshold on the error rate selects.
func (t Threshold) errorsPossible(s Scenario) bool {
	switch at := t.name.At; {
	case at == "":
		return s.Capacity != nil || scenario.HasSteady(s)
	case strings.Contains(at, "="):
		return slices.ContainsFunc(armsOf(s), func(arm scenario.Arm) bool { return t.selectsLevelOf(arm.Scenario) })
	default:
		return slices.ContainsFunc(s.Faults, func(p scenario.FaultPlan) bool { return p.Kind == at })
	}
}

// selectsLevelOf reports whether the threshold covers a level of the scenario's closed loop.
func (t Threshold) selectsLevelOf(s Scenario) bool {
	return s.Capacity != nil && slices.ContainsFunc(s.Capacity.Clients, func(clients int) bool {
		level := result.ClosedPoint{Proposers: clients, PayloadBytes: int(s.Load.Payload)}
		return t.name.Includes(analysis.ClosedPoint(level))
	})
}

// errorsDecidable returns an error if the steady phases of an arm will have too few operations for a pass.
func (t Threshold) errorsDecidable(s Scenario) error {
	for _, arm := range armsOf(s) {
		a := arm.Scenario
		n := float64(max(1, s.Runs)) * steadyOperations(a)
		if t.name.At == "" && scenario.HasSteady(a) && a.Course == nil && n < t.operationsNeeded() {
			return fmt.Errorf("threshold %q cannot pass: it needs %.0f operations per arm, and scenario %s has %.0f; "+
				"raise --duration, --rate or --runs", t.Text, t.operationsNeeded(), s.Name, n)
		}
	}
	return nil
}

// judgeErrors applies the threshold to each error rate that it selects. Their operations count together toward the
// sample size, because a level with one client has few.
func (t Threshold) judgeErrors(rates []analysis.ErrorRate) (all []judgement) {
	rates = slices.DeleteFunc(rates, func(e analysis.ErrorRate) bool { return !t.selects(e) })
	sample := 0.0
	for _, e := range rates {
		sample += float64(e.Operations)
	}

	for _, e := range rates {
		j := judgement{subject: cmp.Or(e.Point, steadyPhase), held: HeldUnknown}
		j.detail = " with " + formatErrors(e.ErrorCounts)
		switch met := e.Rate() < t.limit; {
		case met && sample < t.operationsNeeded():
			j.detail += fmt.Sprintf(", but a pass needs %.0f operations", t.operationsNeeded())
		case met:
			j.held = HeldYes
		case e.Undisturbed.Operations == 0:
			j.held = HeldNo
			j = t.asBound(j)
		case e.Undisturbed.Rate() < t.limit:
			j.detail += " over all of the time, but " + formatErrors(e.Undisturbed) + " in the undisturbed time"
		default:
			j.held = HeldNo
		}
		all = append(all, j)
	}
	return all
}

func formatErrors(c result.ErrorCounts) string {
	percent, _ := strconv.ParseFloat(strconv.FormatFloat(100*c.Rate(), 'g', 3, 64), 64)
	return fmt.Sprintf("%s%% (%d of %d operations)", strconv.FormatFloat(percent, 'f', -1, 64), c.Errors, c.Operations)
}

// ToleratedErrors returns how many errors of an arm's fault-free time the thresholds allow: those of each point that a
// threshold on the error rate covers, unless it misses any such threshold. See [result.TolerateErrors].
func ToleratedErrors(thresholds []Threshold, arm *result.Arm) (allowed int64) {
	for _, e := range analysis.ErrorRates(arm, nil) {
		covers := func(t Threshold) bool { return t.LimitsErrors() && t.selects(e) }
		missed := func(t Threshold) bool { return covers(t) && e.Rate() >= t.limit }
		if slices.ContainsFunc(thresholds, covers) && !slices.ContainsFunc(thresholds, missed) {
			allowed += e.Errors
		}
	}
	return allowed
}
