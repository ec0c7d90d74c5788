package result

import (
	"maps"
	"math"
	"slices"

	"github.com/raftmark/raftmark/internal/finding"
)

// ErrorCounts are the two terms of an error rate.
type ErrorCounts struct {
	Errors     int64 `json:"errors"`     // operations that failed, had an unknown outcome or were shed
	Operations int64 `json:"operations"` // all operations that were due
}

// CountErrors returns the counts for the numbers of operations with each outcome.
func CountErrors(ok, failed, unknown, shed int64) ErrorCounts {
	errors := failed + unknown + shed
	return ErrorCounts{Errors: errors, Operations: ok + errors}
}

// Plus returns the sum of both counts.
func (c ErrorCounts) Plus(other ErrorCounts) ErrorCounts {
	return ErrorCounts{Errors: c.Errors + other.Errors, Operations: c.Operations + other.Operations}
}

// Rate returns the share of errors, or NaN without operations.
func (c ErrorCounts) Rate() float64 { return float64(c.Errors) / float64(c.Operations) }

// TolerateErrors turns the findings about unacknowledged operations into warnings, unless they report more than the
// allowed number in total. A missed rate becomes a warning too if the errors of its run account for it. Shed operations
// are never tolerated: they mean overload, in which the in-flight limit caps the latencies.
func TolerateErrors(findings []Finding, allowed int64) {
	number := func(f Finding, key string) float64 {
		n, _ := f.Values[key].(float64)
		return n
	}

	total := 0.0
	succeeded := map[int]float64{} // share of the operations, by run
	for _, f := range findings {
		if f.Code == finding.NotAcknowledged && f.Severity.Fails() {
			if number(f, "shed") > 0 {
				return
			}
			total += number(f, "operations")
			succeeded[f.Run] = 1 - number(f, "operations")/number(f, "offered")
		}
	}
	if total == 0 || total > float64(allowed) {
		return
	}

	for i, f := range findings {
		share, hasErrors := succeeded[f.Run]
		explained := f.Code == finding.RateNotAchieved && hasErrors &&
			number(f, "achieved_per_s") >= share*number(f, "offered_per_s")*number(f, "min_percent")/100
		if f.Severity.Fails() && (f.Code == finding.NotAcknowledged || explained) {
			findings[i].Severity = SeverityWarning
			findings[i].Values = maps.Clone(f.Values)
			findings[i].Values[finding.Tolerated] = true
		}
	}
}

// FailOnlyByErrors reports whether no finding would fail if any number of errors were tolerated.
func FailOnlyByErrors(findings []Finding) bool {
	byArm := map[string][]Finding{}
	for _, f := range findings {
		byArm[f.Arm] = append(byArm[f.Arm], f)
	}
	for _, own := range byArm {
		TolerateErrors(own, math.MaxInt64)
		if slices.ContainsFunc(own, func(f Finding) bool { return f.Severity.Fails() }) {
			return false
		}
	}
	return true
}
