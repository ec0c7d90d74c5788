package loadgen

import (
	"cmp"
	"fmt"
	"math"

	"github.com/raftmark/raftmark/internal/finding"
)

// Thresholds for a valid measurement.
const (
	achievedShareMin = 0.99
	immediateMaxUs   = 1e6 // errors that take longer may be server-side timeouts; see Stats.refused
)

// Violation is a validity condition that a measurement failed. docs/reference/findings.md lists the codes.
type Violation struct {
	Code   string
	Values map[string]any
}

// String returns a human-readable message. Its wording may change, whereas Code is stable.
func (v Violation) String() string { return finding.Message(v.Code, v.Values) }

func messages(violations []Violation) (texts []string) {
	for _, v := range violations {
		texts = append(texts, v.String())
	}
	return texts
}

// NotOK returns the number of operations that failed, had an unknown outcome or were shed.
func (s Stats) NotOK() int64 { return s.Failed + s.Unknown + s.Shed }

// Violations returns the validity conditions that the measurement failed: the system must serve the offered load, and
// the generator must not distort the result. It applies to both open and closed loops.
func (s Stats) Violations() []Violation { return append(s.unserved(), s.disturbed()...) }

// Invalid returns the messages of [Stats.Violations].
func (s Stats) Invalid() []string { return messages(s.Violations()) }

// unserved returns the violations that concern the system under test: every operation must succeed, and replies must
// keep up with the schedule. An operation that succeeds after a retry counts as successful. No errors are tolerated,
// because the operations that fail tend to be the slowest.
func (s Stats) unserved() (found []Violation) {
	add := func(code string, values finding.Values) {
		if cause := s.cause(); cause != "" {
			values[cause] = true
		}
		if s.Reasons != nil && code != finding.RateNotAchieved {
			values[finding.Detail] = (*s.Reasons)[0].Text
		}
		found = append(found, Violation{code, values})
	}

	switch notOK := s.NotOK(); {
	case s.OK == 0:
		add(finding.NoneAcknowledged, finding.Values{"offered": s.Offered})
	case notOK > 0:
		add(finding.NotAcknowledged, finding.Values{
			"operations": notOK,
			"offered":    s.Offered,
			"failed":     s.Failed,
			"unknown":    s.Unknown,
			"shed":       s.Shed,
		})
	}

	if !s.Closed && s.OK > 0 && s.AchievedPerS < achievedShareMin*s.OfferedPerS {
		add(finding.RateNotAchieved, finding.Values{
			"achieved_per_s": s.AchievedPerS,
			"offered_per_s":  s.OfferedPerS,
			"min_percent":    achievedShareMin * 100,
		})
	}

	if s.Closed && s.OK > 0 && s.DurationS > 0 && s.AchievedPerS == 0 {
		add(finding.ClosedLoopStalled, finding.Values{finding.Detail: "every reply came after the measured phase"})
	}

	// If all held writes succeeded, the server may have been able to answer them sooner.
	if s.Held > 0 && s.NotOK() == 0 {
		add(finding.WritesHeld, finding.Values{"operations": s.Held, "offered": s.Offered})
	}
	return found
}

// cause returns the likely cause of a throughput shortfall, as a key for Violation.Values, or "" if it is unclear.
//
// A generator stall delays or sheds only the operations that were due during it, and its length appears as send lag.
// Repeated stalls can shed more operations, but the burst after each stall is served in less time than the stall took.
func (s Stats) cause() string {
	if s.refused() {
		return finding.Refused
	}

	lag := s.SendLagUs
	service := s.ServiceUs
	if s.Closed || lag.Max == nil || service.Max == nil || s.OfferedPerS == 0 {
		return ""
	}

	missingUs := 1e6 * s.DurationS * (1 - s.AchievedPerS/s.OfferedPerS)
	switch {
	case missingUs <= 2**lag.Max && s.Failed+s.Unknown == 0 && finding.Material(*lag.Max, *service.Max):
		return finding.Noisy
	case missingUs > 4**lag.Max && (!s.shedAtLimit() || *cmp.Or(service.P50, service.Max) > *cmp.Or(lag.P99, lag.Max)):
		return finding.Backlog
	}
	return ""
}

// shedAtLimit reports whether operations were shed before they were dispatched, which a stall of the generator can
// cause. Only the server causes those that are shed from the backlog.
func (s Stats) shedAtLimit() bool { return s.Shed > 0 && int64(s.SendLagUs.N) < s.Offered }

// refused reports whether immediate errors explain the entire throughput shortfall. An error is considered immediate,
// rather than a timeout, if it arrived within one second and within half the maximum response time. That maximum is at
// least the client's timeout, because unsuccessful operations are censored at their deadline.
func (s Stats) refused() bool {
	immediate := 0
	for _, q := range []Quantiles{s.FailedUs, s.UnknownUs} {
		took := cmp.Or(q.P50, q.Max)
		timeout := s.ResponseUs.Max
		if took != nil && timeout != nil && *took < min(*timeout/2, immediateMaxUs) {
			immediate += q.N
		}
	}
	return s.Offered == 0 || (immediate > 0 && s.Shed == 0 &&
		s.AchievedPerS >= achievedShareMin*s.OfferedPerS*(1-float64(immediate)/float64(s.Offered)))
}

// late returns a violation for the lowest response time quantile that send lag inflated significantly, if any. The
// inflation is bounded by the p99 send lag, and by the difference between response time and service time. GC pauses in
// the generator need no separate check, because they appear as send lag.
func (s Stats) late() []Violation {
	lag := cmp.Or(s.SendLagUs.P99, s.SendLagUs.Max, new(float64))
	for _, q := range []float64{.5, .9, .95, .99} {
		response, ok := s.ResponseUs.At(q)
		service, _ := s.ServiceUs.At(q)
		added := min(*lag, response-service)
		if s.shedAtLimit() { // operations shed after a stall are recorded at their timeout, which hides the lag
			added = *lag
		}

		if ok && finding.Material(added, response) {
			return []Violation{{finding.GeneratorLate, finding.Values{
				"lag_us":      *lag,
				"added_us":    added,
				"limit_us":    finding.LagMinUs,
				"percent":     100 * finding.LagShareMin,
				"quantile":    fmt.Sprintf("p%.0f", 100*q),
				"response_us": response,
			}}}
		}
	}

	return nil
}

// disturbed returns the violations that concern the generator: send lag and clock errors.
func (s Stats) disturbed() (found []Violation) {
	if !s.Closed {
		found = s.late()
	}
	if s.Limited > 0 {
		found = append(found, Violation{finding.ClientLimit, finding.Values{"operations": s.Limited}})
	}
	if s.Self != nil && !s.Closed && math.Abs(s.Self.ClockStepUs) > clockStepMaxUs {
		found = append(found, Violation{finding.ClockStep, finding.Values{"step_ms": s.Self.ClockStepUs / 1000}})
	}
	if s.Early > 0 || s.Negative > 0 {
		found = append(found, Violation{finding.TimingError, finding.Values{"early": s.Early, "negative": s.Negative}})
	}
	return found
}
