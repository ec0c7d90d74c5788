package loadgen

import (
	"math"
	"slices"
	"testing"
	"time"
)

// simulatedRate returns the achieved rate of 64 clients that start at time 0. serve gives the end and the outcome of
// each operation, in the order of their starts.
func simulatedRate(from, to time.Duration, serve func(start time.Duration) (time.Duration, Outcome)) float64 {
	h := NewHistograms()
	h.SetWindow(from, to)

	next := make([]time.Duration, 64)
	for next[0] < to {
		op := Op{Closed: true, Intended: next[0], Sent: next[0]}
		op.Done, op.Outcome = serve(op.Intended)
		h.Record(&op)
		next[0] = op.Done
		slices.Sort(next)
	}
	return h.Stats().AchievedPerS
}

func TestClosedLoopRateDoesNotDependOnTheWindow(t *testing.T) {
	const latency = 437 * time.Millisecond
	const want = 64 * float64(time.Second) / float64(latency)

	for from := time.Duration(0); from < 2*latency; from += 150 * time.Millisecond {
		for _, to := range []time.Duration{from + 600*time.Millisecond, from + 1100*time.Millisecond} {
			waves := simulatedRate(from, to, func(start time.Duration) (time.Duration, Outcome) {
				return start + latency, OK
			})

			var free time.Duration
			queue := simulatedRate(from, to, func(start time.Duration) (time.Duration, Outcome) {
				free = max(free, start) + latency/64
				return free, OK
			})

			if math.Abs(waves/want-1) > 0.001 || math.Abs(queue/want-1) > 0.001 {
				t.Errorf("from %v to %v: got %.1f/s in waves and %.1f/s from a queue, want %.1f/s", from, to, waves, queue, want)
			}
		}
	}
}

// The server needs 100 ms per operation, and serves none in half of the window.
func TestClosedLoopRateCountsOutages(t *testing.T) {
	const latency = 100 * time.Millisecond
	const down, up = 2 * time.Second, 7 * time.Second

	for name, inOutage := range map[string]func(start time.Duration) (time.Duration, Outcome){
		"errors":   func(start time.Duration) (time.Duration, Outcome) { return start + latency/10, Failed },
		"timeouts": func(start time.Duration) (time.Duration, Outcome) { return start + time.Second, Unknown },
		"stall":    func(time.Duration) (time.Duration, Outcome) { return up + latency, OK },
	} {
		got := simulatedRate(1050*time.Millisecond, 11050*time.Millisecond, func(at time.Duration) (time.Duration, Outcome) {
			if at >= down && at < up {
				return inOutage(at)
			}
			return at + latency, OK
		})
		if math.Abs(got-320) > 0.1 {
			t.Errorf("%s: got %.1f/s, want 320/s", name, got)
		}
	}
}

func TestClosedLoopWithoutReplyInTheWindowHasNoRate(t *testing.T) {
	late := func(start time.Duration) (time.Duration, Outcome) { return start + 2*time.Second, OK }
	if got := simulatedRate(0, time.Second, late); got != 0 {
		t.Errorf("got %.1f/s, want 0", got)
	}
}

func TestClosedLoopWithoutErrorsOffersWhatItAchieves(t *testing.T) {
	h := NewHistograms()
	h.SetWindow(0, time.Second)
	for start := time.Duration(0); start < time.Second; start += 400 * time.Millisecond {
		h.Record(&Op{Closed: true, Intended: start, Sent: start, Done: start + 400*time.Millisecond, Outcome: OK})
	}

	if s := h.Stats(); s.OfferedPerS != 2.5 || s.AchievedPerS != 2.5 {
		t.Errorf("got %v offered and %v achieved per second, want 2.5 of each", s.OfferedPerS, s.AchievedPerS)
	}
}
