package cpuwait

import (
	"slices"
	"sort"
	"time"
)

// intervalsMax limits the memory of a history. A full one halves its resolution.
const intervalsMax = 1 << 18

// waits summarizes the time that some threads spent on a run queue.
type waits struct {
	sum     time.Duration
	wakeups int64   // the number of waits: how often a thread got a CPU
	squares float64 // the sum of their squares, in ns²
}

// waitsOf returns the waits of one thread in one interval. The kernel has only their sum, so they count as equal.
func waitsOf(sum time.Duration, wakeups int64) waits {
	return waits{sum: sum, wakeups: wakeups, squares: float64(sum) * float64(sum) / float64(max(1, wakeups))}
}

func (w waits) plus(other waits) waits {
	return waits{sum: w.sum + other.sum, wakeups: w.wakeups + other.wakeups, squares: w.squares + other.squares}
}

// interval has the waits that ended in (from, to]. The kernel counts a wait only when it ends.
type interval struct {
	from, to time.Duration
	waits
}

// join returns the interval that lasts until the end of a later one.
func (i interval) join(later interval) interval {
	return interval{from: i.from, to: later.to, waits: i.plus(later.waits)}
}

// History has the waits of consecutive intervals, on the host's clock.
type History struct{ intervals []interval }

func (h *History) add(i interval) {
	if len(h.intervals) == intervalsMax {
		var joined []interval
		for pair := range slices.Chunk(h.intervals, 2) {
			joined = append(joined, pair[0].join(pair[1]))
		}
		h.intervals = joined
	}
	h.intervals = append(h.intervals, i)
}

// between joins the intervals that overlap [from, to]. ok is false unless they cover all of that time.
func (h *History) between(from, to time.Duration) (all interval, ok bool) {
	first := sort.Search(len(h.intervals), func(i int) bool { return h.intervals[i].to > from })
	if first == len(h.intervals) || h.intervals[first].from > from {
		return all, false
	}

	all = h.intervals[first]
	for _, next := range h.intervals[first+1:] {
		if all.to >= to || next.from > all.to {
			break
		}
		all = all.join(next)
	}
	return all, all.to >= to
}

// An operation's path is taken to have pathWakeups threads that it wakes, and to find pathBacklogs times the work that
// is already waiting. Both are calibrated; see docs/contributing/measurement.md.
const (
	pathWakeups  = 32
	pathBacklogs = 8
)

// Added estimates the maximum that waiting for a CPU added to an operation that lasted from from to to. That is all of
// its time unless the history covers it.
//
// The sum of all waits is a strict bound, but most of them are not on the operation's path. On that path, a thread that
// the operation wakes has the mean wait. A thread that is already waiting has the rest of its wait, and an operation is
// more likely to meet a long wait than a short one: the mean rest is proportional to the waits' squares per second.
func (h *History) Added(from, to time.Duration) time.Duration {
	all, ok := h.between(from, to)
	if !ok {
		return to - from
	}

	mean := all.sum / time.Duration(max(1, all.wakeups))
	rest := time.Duration(all.squares / float64(all.to-all.from))
	return min(all.sum, pathWakeups*mean+pathBacklogs*rest)
}
