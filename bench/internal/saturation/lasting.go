package saturation

import (
	"math"
	"time"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
)

const (
	// The first descent begins at startShare of the throughput under overload. That throughput needs large batches and
	// has no reserve for background work, so few systems keep their latency above this share.
	startShare = 0.85
	// strainedShare replaces it if p99 had little reserve at a lower rate, even if a short attempt passed above it.
	// Time above the knee is not only lost: it also grows the state, which lowers the knee.
	strainedShare = 0.6
	// A descent from a higher rate begins at riseShare of that throughput, so that it does not end without a miss too.
	riseShare = 1.05
	// bracketMax is the ratio up to which a missed rate above the knee ends a search with a time limit.
	bracketMax = 1.1
)

// lasting plans the descents that find the highest rate that lasts for saturation.confirm. A further descent continues
// where a backlog ended the load, or begins higher if a rate lasted without a miss close above it. It is deterministic,
// and has no clock.
type lasting struct {
	o       *scenario.Saturation
	next    int            // index at which the next descent begins
	first   int            // see descent
	haste   int            // see descent
	ceiling int            // index that the short attempts suggest to be too high
	patient bool           // see descent
	knee    int            // highest index that lasted, or -1
	missed  map[int]string // for each index that did not last: "" if the system caused that, or else a result.Cause
}

// newLasting plans the first descent. passed is the highest index whose short attempt was no overload, and strained is
// set if its p99 had little reserve. overloadPerS is the throughput of the short attempt that was an overload, or 0.
func newLasting(o *scenario.Saturation, passed int, overloadPerS float64, strained bool) *lasting {
	l := &lasting{o: o, next: passed, first: passed, knee: -1, missed: map[int]string{}}
	if overloadPerS > 0 {
		start := max(passed+1, indexAbove(o, startShare*overloadPerS))
		if strained {
			start = indexAbove(o, strainedShare*overloadPerS)
		}
		l.next = min(topOf(o), start)
		l.ceiling = indexAbove(o, riseShare*overloadPerS)
	}
	return l
}

// more reports whether a rate is left to try.
func (l *lasting) more() bool { return l.next > l.knee }

// descent returns the controller of the next load.
func (l *lasting) descent() *descent {
	return &descent{o: l.o, index: l.next, floor: l.knee + 1, first: l.first, haste: l.haste, patient: l.patient}
}

// miss records that a rate did not last. cause is empty if the system caused that.
func (l *lasting) miss(index int, cause string) {
	l.missed[index] = cause
	l.next = min(l.next, index-1)
}

// resume makes the next descent continue where d has ended. If only a backlog ended d, without a miss, that descent is
// patient, so that it cannot end in the same way.
func (l *lasting) resume(d *descent) {
	l.patient = d.stuck && d.index >= l.next
	l.next = min(l.next, d.index)
	if d.ending {
		l.next = l.knee
	}
	l.haste = d.haste
}

// reject records that the window of d did not last after all, and lowers the rate as a miss of d would.
func (l *lasting) reject(d *descent, cause string, overdue time.Duration) {
	l.miss(d.index, cause)
	l.next = min(l.next, max(d.floor, d.index-d.width(overdue)))
}

// hold records that a rate lasted, and plans a descent from a higher one unless a miss bounds the knee.
func (l *lasting) hold(index int) {
	l.knee = index
	l.haste = 0

	high, cause := l.above()
	switch {
	case high > topOf(l.o) && l.ceiling > index:
		l.next = min(topOf(l.o), l.ceiling)
	case high > topOf(l.o):
		l.next = min(topOf(l.o), indexAbove(l.o, math.Sqrt2*rateOf(l.o, index)))
	case cause == result.CauseHost || l.close(high):
		l.next = index
	default:
		l.next = high - 1
	}
	l.first = l.next
}

// close reports whether a miss at the given index is close enough to the knee to bound it.
func (l *lasting) close(index int) bool {
	_, next := l.missed[l.knee+1]
	return next || (l.o.TimeMax > 0 && rateOf(l.o, index) <= bracketMax*rateOf(l.o, l.knee))
}

// above returns the miss that bounds the knee, and its cause. That is the lowest miss above the knee, unless only a
// higher one that is still close was caused by the system. Without a miss, the index is beyond the grid.
func (l *lasting) above() (index int, cause string) {
	top := topOf(l.o)
	index = top + 1
	for i := top; i > l.knee; i-- {
		bounded := index <= top && cause == "" && l.knee >= 0 && rateOf(l.o, index) <= bracketMax*rateOf(l.o, l.knee)
		if why, ok := l.missed[i]; ok && (why == "" || !bounded) {
			index = i
			cause = why
		}
	}
	return index, cause
}

// indexAbove returns the lowest index of the grid whose rate exceeds perS. It may be beyond the grid.
func indexAbove(o *scenario.Saturation, perS float64) (index int) {
	for rateOf(o, index) <= perS {
		index++
	}
	return index
}
