package analysis

import (
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/finding"
)

// errorCounts are the operations of a run or a trial.
type errorCounts struct {
	result.ErrorCounts
	disturbed bool
}

// errors lists the error rate of the steady phase, of each level of a closed loop, and of each kind of fault.
func (l *lister) errors() {
	l.steadyErrors()

	for _, median := range l.arm.Closed {
		var runs []errorCounts
		for _, p := range ClosedPoints(l.arm) {
			if ClosedPoint(p) == ClosedPoint(median) {
				runs = append(runs, errorCounts{result.ErrorCounts{Errors: p.Failed, Operations: p.Offered}, p.Disturbed})
			}
		}
		l.addErrors(ClosedPoint(median), closedEntry(median), runs)
	}

	for i := range l.arm.Faults {
		fault := &l.arm.Faults[i]
		var trials []errorCounts
		for _, t := range l.trialsOf(fault.Kind) {
			counts := result.CountErrors(t.OK, t.Failed, t.Unknown, t.Shed)
			trials = append(trials, errorCounts{counts, fault.Disturbed || t.DisturbedMs > 0})
		}

		if s := l.addErrors(fault.Kind, fault.Kind+" / ", trials); s != nil {
			s.Thresholds = result.NamedThreshold
			if s.Errors.Errors == 0 { // CI actions would take one error in a later trial for an infinite regression
				s.Entry = result.Entry{}
			}
		}
	}
}

func (l *lister) steadyErrors() {
	all := l.arm.Steady
	if all == nil {
		return
	}

	counts := errorCounts{result.CountErrors(all.OK, all.Failed, all.Unknown, all.Shed), all.Disturbed}
	s := l.addErrors("", "", []errorCounts{counts})
	if s == nil {
		return
	}
	if all.DisturbedS > 0 && !all.Disturbed {
		s.Summary.Undisturbed = rateOf(all.UndisturbedErrors)
		s.Summary.Disturbed = all.UndisturbedErrors.Operations == 0
	}

	// Only the findings have the errors of a single run.
	if len(l.arm.SteadyRuns) > 0 {
		s.Samples = nil
	}
	for i := range l.arm.SteadyRuns {
		run := &l.arm.SteadyRuns[i]
		rate := 0.0
		for _, f := range l.findings {
			errors, _ := f.Values["operations"].(float64)
			offered, _ := f.Values["offered"].(float64)
			switch {
			case f.Run != run.Run || f.Values[finding.At] != nil:
			case f.Code == finding.NoneAcknowledged:
				rate = 1
			case f.Code == finding.NotAcknowledged && offered > 0:
				rate = errors / offered
			}
		}
		s.Samples = append(s.Samples, ofRun(i+1, result.Exactly(rate), run.Disturbed))
	}
}

// addErrors adds an error rate, unless there were no operations. Its value pools them, because a geometric mean of the
// runs would be 0 if any of them had no error. entry is the prefix of its name in the CI files.
func (l *lister) addErrors(point, entry string, runs []errorCounts) *result.Series {
	var whole, undisturbed result.ErrorCounts
	var samples []result.Sample
	for i, run := range runs {
		if run.Operations == 0 {
			continue
		}
		samples = append(samples, ofRun(i+1, rateOf(run.ErrorCounts), run.disturbed))
		whole = whole.Plus(run.ErrorCounts)
		if !run.disturbed {
			undisturbed = undisturbed.Plus(run.ErrorCounts)
		}
	}
	if whole.Operations <= 0 {
		return nil
	}

	s := l.series(metric.Errors, point)
	s.Samples = samples
	s.Errors = whole
	s.Summary = result.Sample{Whole: rateOf(whole), Undisturbed: rateOf(undisturbed), Disturbed: undisturbed.Operations == 0}
	s.Compared = true
	s.Supplement = true
	s.Thresholds = result.AnyThreshold
	s.Entry = result.Entry{Name: entry + metric.Errors, Unit: metric.Fraction, N: whole.Operations}
	return s
}

func rateOf(c result.ErrorCounts) result.Reading {
	if c.Operations <= 0 {
		return result.Unknown()
	}
	return result.Exactly(c.Rate())
}
