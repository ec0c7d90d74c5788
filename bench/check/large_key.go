package check

import (
	"iter"
	"slices"

	"github.com/raftmark/raftmark/loadgen"
)

// lostKeptMax is the maximum number of lost writes that LostWritesOfKey holds in memory.
const lostKeptMax = 1 << 16

// LostWritesOfKey is like [LostWrites] for the trace of a single key that is too long to fit in memory. reads holds
// only the final read of that key. No write to a register counts as checkable, and Sent may omit the later lost writes.
func LostWritesOfKey(trace *loadgen.Trace, w loadgen.Workload, reads *History) LostReport {
	var final, source *Op
	if len(reads.Ops) > 0 && reads.Ops[0].Outcome == loadgen.OK {
		final = &reads.Ops[0]
	}
	var acked, unknown int64
	counter := true
	for op := range writesOf(trace, w) {
		counter = counter && op.Kind == loadgen.Incr
		if op.hasWritten() {
			acked++
		} else {
			unknown++
		}
		if final != nil && op.wrote(final.Value) && (source == nil || op.ended() > source.ended()) {
			source = op
		}
	}
	if counter || final == nil { // only the counts matter
		report := LostReport{Dropped: trace.Dropped()}
		report.checkCount(acked, unknown, final)
		return report
	}

	// The verdict depends only on the source of the final value, and on the writes that began after it.
	evidence := History{Ops: slices.Clone(reads.Ops), Began: reads.Began}
	if source != nil {
		evidence.Ops = append(evidence.Ops, *source)
	}
	var later int64
	for op := range writesOf(trace, w) {
		if !op.hasWritten() || (source != nil && op.Sent <= source.ended()) {
			continue
		}
		later++
		if later <= lostKeptMax {
			evidence.Ops = append(evidence.Ops, *op)
		}
	}
	evidence.Dropped = trace.Dropped()
	report := LostWrites(&evidence)
	report.Keys = 1
	report.Acked = acked
	report.Checkable = 0
	if report.Lost > 0 {
		report.Lost = later
	}
	return report
}

// writesOf returns the operations that may have written, in the trace of a single key.
func writesOf(trace *loadgen.Trace, w loadgen.Workload) iter.Seq[*Op] {
	return func(yield func(*Op) bool) {
		var key string
		for e := range trace.Between(-loadgen.Forever, loadgen.Forever) {
			if key == "" {
				key = w.Key(e.Key)
			}
			if op := opOf(e, trace.Run(), key, false); op.mayHaveWritten() && !yield(&op) {
				return
			}
		}
	}
}
