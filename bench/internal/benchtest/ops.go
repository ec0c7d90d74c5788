package benchtest

import (
	"time"

	"github.com/raftmark/raftmark/loadgen"
)

// Ops returns one write per millisecond in [from, to), each with a latency of 0.5 ms. The given callback may modify
// each entry.
func Ops(from, to time.Duration, end func(e *loadgen.Entry)) []loadgen.Entry {
	var entries []loadgen.Entry
	for at := from; at < to; at += time.Millisecond {
		e := loadgen.Entry{
			Seq:        uint64(len(entries)),
			Intended:   at,
			Dispatched: at,
			Sent:       at,
			Done:       at + time.Millisecond/2,
			Deadline:   at + 10*time.Second,
			Kind:       loadgen.Set,
			Outcome:    loadgen.OK,
			Attempts:   1,
		}
		end(&e)
		entries = append(entries, e)
	}

	return entries
}

// End sets the outcome of e if the condition is true.
func End(e *loadgen.Entry, when bool, outcome loadgen.Outcome) {
	if when {
		e.Outcome = outcome
	}
}
