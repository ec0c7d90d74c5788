package outage

import (
	"cmp"
	"slices"
	"time"
)

// Unacknowledged is the value of [Attempt.Ack] for an operation that did not succeed.
const Unacknowledged = time.Duration(-1)

// Attempt is an operation whose success would end an outage.
type Attempt struct {
	Start time.Duration // the intended start
	Ack   time.Duration
}

// Observed returns the longest time in [from, to] for which the attempts show that the system did not serve them. The
// attempts may be in any order. from must be an acknowledgement, or a time before the fault.
func Observed(attempts []Attempt, from, to time.Duration) (longest time.Duration) {
	var starts []time.Duration
	var acked []Attempt
	for _, a := range attempts {
		starts = append(starts, a.Start)
		if a.Ack > from && a.Ack <= to {
			acked = append(acked, a)
		}
	}
	slices.Sort(starts)
	slices.SortFunc(acked, func(a, b Attempt) int {
		return cmp.Or(cmp.Compare(a.Ack, b.Ack), cmp.Compare(a.Start, b.Start))
	})

	for _, a := range acked {
		longest = max(longest, observedInGap(between(starts, from, a.Ack), from, a))
		from = a.Ack
	}

	if open := between(starts, from, to); len(open) > 0 {
		longest = max(longest, open[len(open)-1]-open[0])
	}
	return longest
}

// observedInGap returns the observed part of the gap that begins at from, and ends with the acknowledgement of last.
// starts has the attempts that began in that gap.
func observedInGap(starts []time.Duration, from time.Duration, last Attempt) time.Duration {
	n := len(starts)
	switch {
	case last.Start <= from || n == 0: // it waited throughout
		return last.Ack - from
	case n == 1 || last.Start < starts[n-1]: // it was waiting when the others began
		return last.Ack - starts[0]
	}

	// The system may have recovered at any time after the previous attempt began.
	return max(starts[n-2]-starts[0], last.Ack-last.Start)
}

// between returns the sorted times in (from, to].
func between(times []time.Duration, from, to time.Duration) []time.Duration {
	first, _ := slices.BinarySearch(times, from+1)
	end, _ := slices.BinarySearch(times, to+1)
	return times[first:max(first, end)]
}
