package observe

import (
	"slices"
	"time"

	"github.com/raftmark/raftmark/loadgen"
)

// Records holds the records of a whole run. [Records.Around] indexes one period of them.
type Records struct {
	ops      Ops
	events   []Event
	baseline Baseline

	writes, reads bool          // whether any were scheduled
	first, last   time.Duration // all operations lie between these times
}

// NewRecords returns the records of a run. events must be sorted by time.
func NewRecords(ops Ops, events []Event, baseline Baseline) Records {
	r := Records{ops: ops, events: events, baseline: baseline, first: loadgen.Forever}
	for e := range ops.All() {
		r.writes, r.reads = r.writes || e.Kind.Writes(), r.reads || !e.Kind.Writes()
		r.first = min(r.first, e.Intended)
		r.last = max(r.last, e.Intended, e.Done)
	}
	return r
}

// Against returns the same records with another baseline.
func (r Records) Against(baseline Baseline) Records {
	r.baseline = baseline
	return r
}

// New indexes all records of a short run. entries must be sorted by intended start, and events by time.
func New(entries []loadgen.Entry, events []Event, baseline Baseline) Observations {
	r := NewRecords(OpsOf(entries), events, baseline)
	return r.Around(r.first, r.last)
}

// Around returns the observations of [from, to]. Their acknowledgements extend from the last one before that period to
// the first one after all its operations have completed, however long an outage lasts.
func (r Records) Around(from, to time.Duration) Observations {
	for e := range r.ops.InFlight(from, to) {
		to = max(to, e.Done)
	}
	o := Observations{Ops: r.ops, Events: r.events, baseline: r.baseline}
	for before, after, wider := time.Second, time.Second, true; wider; {
		o.Writes, o.reads = r.completions(from-before, to+after)
		early := true
		late := true
		for _, acks := range [][]time.Duration{o.Writes, o.reads} {
			early = early && (acks == nil || (len(acks) > 0 && acks[0] < from))
			late = late && (acks == nil || (len(acks) > 0 && acks[len(acks)-1] > to))
		}

		wider = false
		if !early && from-before > r.first {
			before = 2 * before
			wider = true
		}
		if !late && to+after <= r.last {
			after = 2 * after
			wider = true
		}
	}

	o.acks = o.Writes
	if o.Writes == nil { // a cluster without a leader may still answer reads
		o.acks = o.reads
		o.reads = nil
	}
	return o
}

// completions returns the sorted completion times in [from, to) of the successful writes and reads. A list is nil if
// the run scheduled no such operation.
func (r Records) completions(from, to time.Duration) (writes, reads []time.Duration) {
	if r.writes {
		writes = []time.Duration{}
	}
	if r.reads {
		reads = []time.Duration{}
	}

	for e := range r.ops.InFlight(from, to) {
		switch {
		case e.Outcome != loadgen.OK || e.Done >= to:
		case e.Kind.Writes():
			writes = append(writes, e.Done)
		default:
			reads = append(reads, e.Done)
		}
	}

	slices.Sort(writes)
	slices.Sort(reads)
	return writes, reads
}
