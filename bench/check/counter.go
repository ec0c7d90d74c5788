package check

import (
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
	r.checkCount(acked, unknown, final)
}

// checkCount compares a counter's final read, which may be nil, with the numbers of its increments.
func (r *LostReport) checkCount(acked, unknown int64, final *Op) {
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
	highest *Op             // the operation that observed the highest value
	top     int64           // that value
	ops     int64
}

// gather indexes ops, which are sorted by invocation time. It also returns two INCRs with the same value, or an
// operation with an invalid value, if there are any. Both are impossible for a correct counter.
func gather(ops []*Op) (in increments, culprits []*Op) {
	in = increments{took: map[int64]*Op{}, reads: map[int64][]*Op{}}
	for _, op := range ops {
		if op.Kind == loadgen.Incr && op.Outcome == loadgen.Unknown {
			in.unknown = append(in.unknown, op.Sent)
		}
		if op.Outcome != loadgen.OK {
			continue
		}

		in.ops++
		n, isNumber := op.number()
		switch {
		case culprits != nil:
		case !isNumber || (op.Kind == loadgen.Incr && n < 1):
			culprits = []*Op{op}
		case op.Kind == loadgen.Get:
			in.reads[n] = append(in.reads[n], op)
		case in.took[n] != nil:
			culprits = []*Op{in.took[n], op}
		default:
			in.took[n] = op
		}

		if n > in.top {
			in.highest = op
			in.top = n
		}
	}

	return in, culprits
}

// checkCounterOrder checks a counter for linearizability and returns the number of operations checked. If it is not
// linearizable, culprits holds either two operations in the wrong order, or one operation whose value is higher than
// the INCRs sent before its reply can explain.
//
// It visits the values in increasing order. An acknowledged INCR produced the value that it returned. An unanswered
// INCR may produce one missing value at any time after it was sent. Each value and each read is assigned its earliest
// possible linearization point. If that point is after the reply, no valid order exists.
//
// Porcupine could also decide this, but every unanswered INCR makes its search branch at each step. The greedy
// assignment is exact: the counter only increases, so the earliest unanswered INCR can always be assigned the lowest
// missing value.
func checkCounterOrder(ops []*Op) (culprits []*Op, checked int64) {
	in, culprits := gather(ops)
	if culprits != nil {
		return culprits, in.ops
	}

	at := time.Duration(-1 << 62) // earliest time of the next linearization point
	var cause []*Op               // the operation that was sent at that time, unless it is unanswered
	for n := int64(0); n <= in.top; n++ {
		switch op := in.took[n]; {
		case n == 0:
		case op != nil && at > op.Done:
			return append(cause, op), in.ops
		case op != nil && op.Sent > at:
			at, cause = op.Sent, []*Op{op}
		case op != nil:
		case len(in.unknown) == 0:
			return []*Op{in.highest}, in.ops // no INCR can have produced n
		default:
			if in.unknown[0] > at {
				at = in.unknown[0]
				cause = nil
			}
			in.unknown = in.unknown[1:]
		}

		for _, read := range in.reads[n] {
			if at > read.Done {
				return append(cause, read), in.ops
			}
		}

		if reads := in.reads[n]; len(reads) > 0 && reads[len(reads)-1].Sent > at {
			at, cause = reads[len(reads)-1].Sent, []*Op{reads[len(reads)-1]}
		}
	}

	return nil, in.ops
}
