package analysis

import (
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
)

// ErrorRate pools the operations of all runs in the steady phase, at one level of a closed loop, or in the trials of
// one kind of fault. A geometric mean of the runs would be 0 if any of them had no error.
type ErrorRate struct {
	Point string // the load level or the fault kind, or "" for the steady phase
	Fault bool
	Runs  int // or trials
	result.ErrorCounts
	// Undisturbed omits the time in which the host was busy. It is zero if too little time remains, or if the result
	// does not have it.
	Undisturbed result.ErrorCounts

	entry string // prefix of the name in the CI files
}

func (e *ErrorRate) add(counts result.ErrorCounts, disturbed bool) {
	e.Runs++
	e.ErrorCounts = e.Plus(counts)
	if !disturbed {
		e.Undisturbed = e.Undisturbed.Plus(counts)
	}
}

// ErrorRates returns the error rates of an arm. trials may include those of other arms. A point without operations
// has no rate.
func ErrorRates(arm *result.Arm, trials []result.Trial) []ErrorRate {
	all := slices.Concat(steadyErrors(arm), closedErrors(arm), faultErrors(arm, trials))
	return slices.DeleteFunc(all, func(e ErrorRate) bool { return e.Operations <= 0 })
}

func steadyErrors(arm *result.Arm) []ErrorRate {
	s := arm.Steady
	if s == nil {
		return nil
	}

	e := ErrorRate{Runs: len(SteadyRuns(arm)), ErrorCounts: result.CountErrors(s.OK, s.Failed, s.Unknown, s.Shed)}
	switch {
	case s.Disturbed:
	case s.DisturbedS > 0:
		e.Undisturbed = s.UndisturbedErrors
	default:
		e.Undisturbed = e.ErrorCounts
	}
	return []ErrorRate{e}
}

func closedErrors(arm *result.Arm) (all []ErrorRate) {
	for _, p := range ClosedPoints(arm) {
		if p.Offered == 0 {
			continue
		}

		at := ClosedPoint(p)
		i := slices.IndexFunc(all, func(e ErrorRate) bool { return e.Point == at })
		if i < 0 {
			i = len(all)
			all = append(all, ErrorRate{Point: at, entry: closedEntry(p)})
		}
		all[i].add(result.ErrorCounts{Errors: p.Failed, Operations: p.Offered}, p.Disturbed)
	}
	return all
}

// closedEntry returns the prefix of a closed loop's names in the CI files.
func closedEntry(p result.ClosedPoint) string {
	return fmt.Sprintf("%d proposers, %d B / ", p.Proposers, p.PayloadBytes)
}

func faultErrors(arm *result.Arm, trials []result.Trial) (all []ErrorRate) {
	for i := range arm.Faults {
		f := &arm.Faults[i]
		e := ErrorRate{Point: f.Kind, Fault: true, entry: f.Kind + " / "}
		for j := range trials {
			if t := &trials[j]; t.Arm == arm.Name && t.Kind == f.Kind {
				e.add(result.CountErrors(t.OK, t.Failed, t.Unknown, t.Shed), f.Disturbed || t.DisturbedMs > 0)
			}
		}
		all = append(all, e)
	}
	return all
}

// errorRates adds the error rates to the details. The CI files omit a fault without errors, because CI actions compare
// by ratio, and would take one error in a later trial for an infinite regression.
func (t tracker) errorRates(trials []result.Trial) {
	for _, e := range ErrorRates(t.stored, trials) {
		v := pooled(Key{metric.Errors, e.Point}, e.Rate(), e.Runs)
		if !e.Fault || e.Errors > 0 {
			v.Entry = result.Entry{Name: e.entry + metric.Errors, Unit: v.Unit, N: e.Operations}
		}
		t.row.Details = append(t.row.Details, v)
	}
}
