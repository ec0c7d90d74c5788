package loadgen

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strconv"
	"sync"
	"time"
)

// Values of Entry.Value that do not refer to an operation.
const (
	ValueNone    = -1 // no value: the key does not exist, or there was no reply
	ValueForeign = -2 // a value that this run did not write
)

// Entry is an operation without its payload.
type Entry struct {
	Seq        uint64
	Intended   time.Duration
	Dispatched time.Duration
	Sent       time.Duration
	Done       time.Duration
	Deadline   time.Duration
	Key        uint64 // key number (see KeyNumber), or KeyForeign
	Value      int64  // Seq of the operation that wrote the value, a counter value, ValueNone or ValueForeign
	Old        int64  // Seq of the operation that wrote the value that CAS expected
	Node       uint64 // see Op.Node
	ValueBytes uint32 // the length of the value that was to be written, or that a successful Get returned
	Attempts   uint16
	Redirects  uint16
	Conns      uint16 // see Op.Conns
	Depth      uint16 // see Op.Depth
	Kind       OpKind
	Outcome    Outcome
	Origin     uint8 // see Op.Origin
	Swapped    bool  // whether a CAS succeeded
	flags      uint8 // see entryReason
}

// Response returns the response time. An unsuccessful operation counts at least until its deadline.
func (e *Entry) Response() time.Duration {
	if e.Outcome == OK {
		return e.Done - e.Intended
	}
	return max(e.Done, e.Deadline) - e.Intended
}

// The parts of Entry.flags.
const (
	entryReason  = 1<<6 - 1 // the result of reasons.add
	entryHeld    = 1 << 6
	entryLimited = 1 << 7
)

// KeyForeign is the key number recorded for a key that Workload.Key did not generate.
const KeyForeign = math.MaxUint64

const (
	traceChunk      = 1 << 13
	traceEntriesMax = 1 << 22
)

// Trace is a Recorder that keeps every operation without its payload, in about 25 B: in memory up to a limit, or in a
// [Store].
type Trace struct {
	run   uint64
	max   int
	store Store // nil if the blocks stay in memory

	mu      sync.Mutex
	blocks  []block
	open    openBlock
	n       int
	dropped int64
	why     reasons
}

// NewTrace returns an empty trace for the run with the given seed. It keeps at most entriesMax operations and counts
// the rest as dropped. If entriesMax is 0, the limit is 2^22 operations.
func NewTrace(seed uint64, entriesMax int) *Trace {
	return &Trace{run: RunID(seed), max: cmp.Or(entriesMax, traceEntriesMax)}
}

// NewStoredTrace returns an empty trace without a limit, which keeps its operations in store.
func NewStoredTrace(seed uint64, store Store) *Trace {
	return &Trace{run: RunID(seed), max: math.MaxInt, store: store}
}

// entryOf converts an operation of the given run to an Entry.
func entryOf(op *Op, run uint64) Entry {
	e := Entry{
		Seq:        op.Seq,
		Intended:   op.Intended,
		Dispatched: op.Dispatched,
		Sent:       op.Sent,
		Done:       op.Done,
		Deadline:   op.Deadline,
		Key:        KeyForeign,
		Old:        ValueNone,
		Swapped:    op.Swapped,
		Node:       op.Node,
		Attempts:   uint16(min(op.Attempts, math.MaxUint16)),
		Redirects:  uint16(min(op.Redirects, math.MaxUint16)),
		Conns:      uint16(min(op.Conns, math.MaxUint16)),
		Depth:      uint16(min(op.Depth, math.MaxUint16)),
		Kind:       op.Kind,
		Outcome:    op.Outcome,
		Origin:     op.Origin,
	}

	if op.Kind.Writes() {
		e.ValueBytes = uint32(op.size)
	} else if op.Outcome == OK {
		e.ValueBytes = uint32(len(op.Value))
	}
	if n, ok := KeyNumber(op.Key); ok {
		e.Key = n
	}
	e.Value = valueOf(op, run, IsCounter(e.Key))
	if op.Kind == CAS {
		e.Old = writerOf(op.Old, run)
	}
	return e
}

// Record implements Recorder.
func (t *Trace) Record(op *Op) {
	e := entryOf(op, t.run)
	group := groupOf(op)
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.n >= t.max {
		t.dropped++
		return
	}
	e.flags = t.why.add(op, group)
	if op.limited {
		e.flags |= entryLimited
	}
	if op.held {
		e.flags |= entryHeld
	}
	t.add(&e)
}

func valueOf(op *Op, run uint64, counter bool) int64 {
	switch {
	case op.Kind == Set || op.Kind == CAS:
		return int64(op.Seq)
	case op.Outcome != OK:
		return ValueNone
	case op.Kind == Incr:
		if op.Number < 0 {
			return ValueForeign
		}
		return op.Number
	case op.Value == nil:
		return ValueNone
	case counter:
		n, err := strconv.ParseInt(string(op.Value), 10, 64)
		if err != nil || n < 0 {
			return ValueForeign
		}
		return n
	}

	return writerOf(op.Value, run)
}

// writerOf returns the Seq of the operation that wrote value, or ValueForeign if it belongs to another run.
func writerOf(value []byte, run uint64) int64 {
	of, seq, ok := ValueID(value)
	if !ok || of != run {
		return ValueForeign
	}
	return int64(seq)
}

// Len returns the number of stored operations.
func (t *Trace) Len() int {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.n
}

// Dropped returns the number of operations that exceeded the limit and were not stored. If it is not 0, any correctness
// check of the trace is inconclusive.
func (t *Trace) Dropped() int64 {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.dropped
}

// Run returns the run ID, which prefixes every value written in the run.
func (t *Trace) Run() uint64 { return t.run }

// Entries returns a copy of the entries, sorted by Intended and then by Seq.
func (t *Trace) Entries() []Entry {
	all := make([]Entry, 0, t.Len())
	for e := range t.Between(-Forever, Forever) {
		all = append(all, *e)
	}
	return all
}

// Reasons returns the errors of the operations that were scheduled in [from, to). The keys are opaque, and equal for
// the reasons of different traces that belong together.
func (t *Trace) Reasons(from, to time.Duration) map[string]Reason {
	t.mu.Lock()
	all := slices.Clone(t.why.all)
	index := maps.Clone(t.why.index)
	t.mu.Unlock()

	if len(all) > 0 && (from > 0 || to < Forever) {
		for i := range all {
			all[i].N = 0
		}
		for e := range t.Between(from, to) {
			if at := int(e.flags & entryReason); at > 0 && at <= len(all) && e.Intended >= from {
				all[at-1].N++
			}
		}
	}

	groups := map[string]Reason{}
	for group, at := range index {
		if all[at].N > 0 {
			groups[group] = all[at]
		}
	}
	return groups
}

// StatsOf summarizes the entries of one window.
func StatsOf(entries []Entry, from, to time.Duration) Stats {
	h := NewHistograms()
	h.SetWindow(from, to)
	for i := range entries {
		h.Add(&entries[i])
	}
	return h.Stats()
}

// Add is like Record, for an entry of a trace.
func (h *Histograms) Add(e *Entry) {
	var value []byte // only its presence matters
	if e.Value != ValueNone {
		value = []byte{}
	}

	h.Record(&Op{
		Seq:        e.Seq,
		Kind:       e.Kind,
		Intended:   e.Intended,
		Dispatched: e.Dispatched,
		Sent:       e.Sent,
		Done:       e.Done,
		Deadline:   e.Deadline,
		Outcome:    e.Outcome,
		Attempts:   int(e.Attempts),
		Redirects:  int(e.Redirects),
		Conns:      int(e.Conns),
		Depth:      int(e.Depth),
		limited:    e.flags&entryLimited != 0,
		held:       e.flags&entryHeld != 0,
		Value:      value,
		Swapped:    e.Swapped,
	})
}
