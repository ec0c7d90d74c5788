package check

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/raftmark/raftmark/loadgen"
)

// Op is one operation as its client saw it.
type Op struct {
	Seq     uint64
	Node    uint64 // the node that received the last attempt; 0 if unknown, as in a history file
	Kind    loadgen.OpKind
	Final   bool // set for a read after the run, which LostWrites checks
	Key     string
	Value   string // ID of the value written or read, or a counter's value; "" if nothing was read
	Old     string // ID of the value that a CAS expected
	Swapped bool   // whether a completed CAS found Old and wrote Value
	Sent    time.Duration
	Done    time.Duration
	Outcome loadgen.Outcome
	// Round and Connection count from 1 for a pipelined command, and are otherwise 0. See [PipelineOrder].
	Round, Connection uint32
}

// ForeignValue represents a value that was read but never written during the run.
const ForeignValue = "foreign"

// History is the set of operations that the clients of a run observed.
type History struct {
	Ops []Op
	// Dropped counts the operations that are missing from Ops because a limit was reached.
	Dropped int64
	// Began is the origin of the times in LostReport.Examples. A history file does not store it.
	Began time.Duration
}

// FromTrace returns the history of a run. w is the run's effective workload, with defaults applied.
func FromTrace(trace *loadgen.Trace, w loadgen.Workload) *History {
	h := &History{}
	h.add(trace, w, false)
	return h
}

// AddFinal adds the final reads, given as a trace of loadgen.ReadBack.
func (h *History) AddFinal(reads *loadgen.Trace, w loadgen.Workload) { h.add(reads, w, true) }

// sharedNamesMax bounds the key names that operations share. Sharing saves nothing if most keys occur once.
const sharedNamesMax = 1 << 12

func (h *History) add(trace *loadgen.Trace, w loadgen.Workload, final bool) {
	names := map[uint64]string{}
	h.Ops = slices.Grow(h.Ops, trace.Len())
	for e := range trace.Between(-loadgen.Forever, loadgen.Forever) {
		name, ok := names[e.Key]
		if !ok {
			name = w.Key(e.Key)
			if len(names) < sharedNamesMax {
				names[e.Key] = name
			}
		}
		h.Ops = append(h.Ops, opOf(e, trace.Run(), name, final))
	}
	h.Dropped += trace.Dropped()
}

// opOf converts the trace entry e to an operation on key.
func opOf(e *loadgen.Entry, run uint64, key string, final bool) Op {
	op := Op{
		Seq:     e.Seq,
		Kind:    e.Kind,
		Final:   final,
		Key:     key,
		Sent:    e.Sent,
		Done:    e.Done,
		Outcome: e.Outcome,
		Value:   valueName(run, e.Value, loadgen.IsCounter(e.Key)),
		Swapped: e.Swapped,
		Node:    e.Node,
	}

	if e.Kind == loadgen.CAS {
		op.Old = valueName(run, e.Old, false)
	}
	return op
}

// valueName formats a trace entry's value for the history.
func valueName(run uint64, value int64, counter bool) string {
	switch {
	case value == loadgen.ValueNone:
		return ""
	case value == loadgen.ValueForeign:
		return ForeignValue
	case counter:
		return strconv.FormatInt(value, 10)
	}
	return loadgen.FormatValueID(run, uint64(value))
}

// WrittenKeys returns the sorted keys that a write may have changed. Each of them needs a final read.
func (h *History) WrittenKeys() []string {
	seen := make(map[string]bool, min(len(h.Ops), presizedKeysMax))
	var keys []string
	for i := range h.Ops {
		if op := &h.Ops[i]; op.mayHaveWritten() && !seen[op.Key] {
			seen[op.Key] = true
			keys = append(keys, op.Key)
		}
	}
	slices.Sort(keys)
	return keys
}

func (op *Op) mayHaveWritten() bool {
	return op.hasWritten() || (op.Kind.Writes() && op.Outcome == loadgen.Unknown)
}

// hasWritten reports whether op is an acknowledged write. A CAS that found an unexpected value wrote nothing.
func (op *Op) hasWritten() bool {
	return op.Kind.Writes() && op.Outcome == loadgen.OK && (op.Kind != loadgen.CAS || op.Swapped)
}

// refused reports whether op is a CAS that found an unexpected value.
func (op *Op) refused() bool {
	return op.Kind == loadgen.CAS && op.Outcome == loadgen.OK && !op.Swapped
}

// ended returns the time by which op has taken effect, if it ever does.
func (op *Op) ended() time.Duration {
	if op.Outcome == loadgen.Unknown {
		return loadgen.Forever
	}
	return op.Done
}

func byCall(a, b *Op) int {
	return cmp.Or(cmp.Compare(a.Sent, b.Sent), cmp.Compare(a.Done, b.Done), cmp.Compare(a.Seq, b.Seq))
}

// isCounter reports whether ops belong to a counter: a key that is written only by INCR.
func isCounter(ops []*Op) bool {
	return hasIncr(ops) && !slices.ContainsFunc(ops, func(op *Op) bool {
		return op.Kind != loadgen.Incr && op.Kind != loadgen.Get
	})
}

func hasIncr(ops []*Op) bool {
	return slices.ContainsFunc(ops, func(op *Op) bool { return op.Kind == loadgen.Incr })
}

// presizedKeysMax bounds the initial size of a map by key, because a long history may have few keys.
const presizedKeysMax = 1 << 16

// byKey groups the operations by key. Groups are sorted by key, and operations by send time.
func (h *History) byKey() [][]*Op {
	index := make(map[string]int, min(len(h.Ops), presizedKeysMax))
	groupOf := make([]int, len(h.Ops))
	var sizes []int

	// The final reads are in the order of their keys. Starting with them leaves little to sort.
	first := max(0, slices.IndexFunc(h.Ops, func(op Op) bool { return op.Final }))
	for n := range h.Ops {
		i := (first + n) % len(h.Ops)
		at, ok := index[h.Ops[i].Key]
		if !ok {
			at, sizes = len(sizes), append(sizes, 0)
			index[h.Ops[i].Key] = at
		}
		groupOf[i] = at
		sizes[at]++
	}

	groups := make([][]*Op, len(sizes))
	free := make([]*Op, len(h.Ops))
	for at, size := range sizes {
		groups[at], free = free[:0:size], free[size:]
	}

	for i, at := range groupOf {
		groups[at] = append(groups[at], &h.Ops[i])
	}
	slices.SortFunc(groups, func(a, b []*Op) int { return cmp.Compare(a[0].Key, b[0].Key) })
	for _, ops := range groups {
		slices.SortFunc(ops, byCall)
	}
	return groups
}
