package result

import (
	"slices"

	"github.com/raftmark/raftmark/internal/redact"
)

// Witness is a set of operations on one key that contradict each other, whatever the other operations did. Its times
// are microseconds since the start of the run. `raftmark check` uses the clock of the history file instead. A
// witness of kind pipeline spans keys, and its order differs: each operation must precede the next, and the last the
// first.
type Witness struct {
	Kind   string         `json:"kind"` // lost (a final read misses an acknowledged write), order, counter or pipeline
	Run    int            `json:"run,omitempty"`
	Key    string         `json:"key"`
	Ops    []WitnessOp    `json:"ops"`              // in the order in which they were sent
	Faults []WitnessFault `json:"faults,omitempty"` // the faults during the operations, and the first ones between them
}

// The kinds of witnesses.
const (
	WitnessLost     = "lost"
	WitnessOrder    = "order"
	WitnessCounter  = "counter"
	WitnessPipeline = "pipeline"
)

// WitnessOp is an operation of a client.
type WitnessOp struct {
	Seq uint64 `json:"seq"`
	// Kind is get, final, set, incr, cas or cas-refused. A cas appears as a set if its comparison is irrelevant.
	Kind       string `json:"kind"`
	Node       uint64 `json:"node,omitempty"` // the node that received the last attempt; omitted if unknown
	Value      string `json:"value"`          // the ID of the value, or a counter's value; empty if the key was missing
	Old        string `json:"old,omitempty"`  // the ID of the value that a cas expected
	Outcome    string `json:"outcome"`        // ok, failed or unknown
	SentUs     int64  `json:"sent_us"`
	DoneUs     int64  `json:"done_us"`
	Key        string `json:"key,omitempty"`        // only in a witness of kind pipeline
	Connection int    `json:"connection,omitempty"` // likewise; a connection sends in the order of seq
}

// WitnessFault is the interval in which a fault was active.
type WitnessFault struct {
	Kind   string   `json:"kind"`
	Nodes  []uint64 `json:"nodes"`
	FromUs int64    `json:"from_us"`
	ToUs   int64    `json:"to_us"`
}

func (w *Witness) redacted(r redact.Redactor) *Witness {
	if w == nil {
		return nil
	}
	clean := *w
	clean.Key, clean.Ops = r.Text(w.Key), slices.Clone(w.Ops)
	for i, op := range w.Ops {
		clean.Ops[i].Key, clean.Ops[i].Value, clean.Ops[i].Old = r.Text(op.Key), r.Text(op.Value), r.Text(op.Old)
	}
	return &clean
}
