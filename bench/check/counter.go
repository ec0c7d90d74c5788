package check

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/raftmark/raftmark/loadgen"
)

// number parses a counter's value. A missing key counts as 0. ok is true only if the value is a non-negative integer.
func (op *Op) number() (n int64, ok bool) {
	if op.Value == "" {
		return 0, true
	}
	n, err := strconv.ParseInt(op.Value, 10, 64)
	return n, err == nil && n >= 0
}

// checkCounter implements LostWrites for a key that is written only by INCR.
func (r *LostReport) checkCounter(ops []*Op) {
	var acked, unknown int64
	var final *Op
	for _, op := range ops {
		switch {
		case op.hasWritten():
			acked++
		case op.mayHaveWritten():
			unknown++
		case op.Final && op.Outcome == loadgen.OK:
			final = op
		}
	}
	r.Acked += acked
	if acked+unknown > 0 {
		r.Keys++
	}
	if final == nil {
		if acked+unknown > 0 {
			r.Unread++
		}
		return
	}
	if unknown == 0 {
		r.Checkable += acked // the final count reflects every increment
	}
	n, ok := final.number()
	switch {
	case !ok:
		r.Phantom++
		r.example("counter %s: the final value %s is not a number from this run", final.Key, final.Value)
	case n < acked:
		r.Lost += acked - n
		r.example("counter %s: final value %d after %d acknowledged increments", final.Key, n, acked)
	case n > acked+unknown:
		r.Phantom++
		r.example("counter %s: final value %d after %d acknowledged and %d unknown increments", final.Key, n, acked, unknown)
	}
}

// increments holds the operations that constrain a counter's history.
type increments struct {
	took    map[int64]*Op   // acknowledged INCRs, by returned value
	reads   map[int64][]*Op // reads, by returned value
	unknown []time.Duration // send times of the unanswered INCRs, sorted
	highest int64           // highest value observed
	ops     int64
}

// gather indexes ops. It returns false if two INCRs returned the same value or an operation returned an invalid value.
// Both are impossible for a correct counter.
func gather(ops []*Op) (in increments, ok bool) {
	in = increments{took: map[int64]*Op{}, reads: map[int64][]*Op{}}
	ok = true
	for _, op := range ops {
		switch {
		case op.Kind == loadgen.Incr && op.Outcome == loadgen.OK:
			n, isNumber := op.number()
			if !isNumber || n < 1 || in.took[n] != nil {
				ok = false
			}
			in.took[n] = op
			in.highest = max(in.highest, n)
			in.ops++
		case op.Kind == loadgen.Incr && op.Outcome == loadgen.Unknown:
			in.unknown = append(in.unknown, op.Sent)
		case op.Kind == loadgen.Get && op.Outcome == loadgen.OK:
			n, isNumber := op.number()
			if !isNumber {
				ok = false
			}
			in.reads[n] = append(in.reads[n], op)
			in.highest = max(in.highest, n)
			in.ops++
		}
	}
	slices.Sort(in.unknown)
	for _, reads := range in.reads {
		slices.SortFunc(reads, func(a, b *Op) int { return cmp.Compare(a.Sent, b.Sent) })
	}
	return in, ok
}

// checkCounterOrder checks a counter for linearizability and returns the number of operations checked. It visits the
// values in increasing order. An acknowledged INCR produced the value that it returned. An unanswered INCR may produce
// one missing value at any time after it was sent. Each value and each read is assigned its earliest possible
// linearization point. If that point is after the reply, no valid order exists.
//
// Porcupine could also decide this, but every unanswered INCR makes its search branch at each step. The greedy
// assignment is exact: the counter only increases, so the earliest unanswered INCR can always be assigned the lowest
// missing value.
func checkCounterOrder(ops []*Op) (Verdict, int64) {
	in, ok := gather(ops)
	if !ok {
		return VerdictViolation, in.ops
	}
	if in.highest > int64(len(in.took)+len(in.unknown)) {
		return VerdictViolation, in.ops // the value exceeds the number of INCRs that may have taken effect
	}
	at := time.Duration(-1 << 62) // when the counter became n
	for n := int64(0); n <= in.highest; n++ {
		switch op := in.took[n]; {
		case n == 0:
		case op != nil:
			at = max(at, op.Sent)
			if at > op.Done {
				return VerdictViolation, in.ops
			}
		case len(in.unknown) == 0:
			return VerdictViolation, in.ops // no INCR can have produced n
		default:
			at = max(at, in.unknown[0])
			in.unknown = in.unknown[1:]
		}
		next := at // earliest time of n+1, after all reads of n
		for _, read := range in.reads[n] {
			seen := max(at, read.Sent)
			if seen > read.Done {
				return VerdictViolation, in.ops
			}
			next = max(next, seen)
		}
		at = next
	}
	return VerdictOK, in.ops
}
