package result

import (
	"slices"

	"github.com/raftmark/raftmark/internal/finding"
)

// Status says whether the numbers of a result or an arm can be quoted. Every output uses these words. Unlike the
// stored [Verdict], it tells an overloaded system from a measurement that failed.
type Status string

// The statuses, from the best to the worst.
const (
	StatusOK Status = "ok"
	// StatusOverloaded means that the measurement worked, but the system did not carry the load. Its latencies are lower
	// bounds.
	StatusOverloaded Status = "overloaded"
	StatusInvalid    Status = "invalid"
	StatusUnsafe     Status = "unsafe"
)

// Quotable reports whether the numbers describe the system.
func (s Status) Quotable() bool { return s == StatusOK || s == StatusOverloaded }

// Status returns the status of the whole result. An invalid result can have quotable arms.
func (r *Result) Status() Status {
	has := func(severity Severity) bool {
		return slices.ContainsFunc(r.Summary.Findings, func(f Finding) bool { return f.Severity == severity })
	}

	switch {
	case r.unsafe():
		return StatusUnsafe
	case r.Unfinished(), len(r.Summary.Arms) == 0:
		return StatusInvalid
	case r.Summary.Verdict == VerdictOK:
		return StatusOK
	case has(SeverityOverload) && !has(SeverityInvalid):
		return StatusOverloaded
	default:
		return StatusInvalid
	}
}

// StatusOf returns the status of the named arm. No arm of an unsafe or unfinished result is quotable.
func (r *Result) StatusOf(arm string) Status {
	explained := slices.ContainsFunc(r.Summary.Findings, func(f Finding) bool { return f.Severity.Fails() })
	switch {
	case r.unsafe():
		return StatusUnsafe
	case r.Unfinished(), r.Summary.Has(arm, SeverityInvalid), r.Summary.Verdict == VerdictInvalid && !explained:
		return StatusInvalid
	case r.Summary.Has(arm, SeverityOverload):
		return StatusOverloaded
	default:
		return StatusOK
	}
}

// Unfinished reports whether the benchmark was interrupted within a round.
func (r *Result) Unfinished() bool {
	return r.Manifest.Interrupted &&
		!slices.ContainsFunc(r.Summary.Findings, func(f Finding) bool { return f.Code == finding.RoundsKept })
}

func (r *Result) unsafe() bool {
	return r.Summary.Verdict == VerdictUnsafe ||
		slices.ContainsFunc(r.Summary.Findings, func(f Finding) bool { return f.Severity == SeverityUnsafe }) ||
		slices.ContainsFunc(r.Summary.Arms, func(a Arm) bool { return a.Safety.Violated() })
}
