package replica

import (
	"sync"
	"time"

	"github.com/raftmark/raftmark/raft"
)

// tracePeersMax limits the followers in one trace. traceInflightMax limits the in-flight messages tracked per follower.
const (
	tracePeersMax    = 8
	traceInflightMax = 256
)

// traceRecord is a Trace without pointers, so the garbage collector need not scan the ring.
type traceRecord struct {
	id                                    raft.EntryID
	leader                                raft.Term // term of the newest leader that sent or appended the entry
	proposed, batched, appended, answered time.Duration
	received                              time.Duration
	writing, durable, committed, applied  time.Duration
	batch, written, peers                 int32
	peer                                  [tracePeersMax]TracePeer
}

// traceStep is a stage that entries pass once each, in index order.
type traceStep int

const (
	traceAppended traceStep = iota
	traceCommitted
	traceApplied
	traceAnswered
	traceSteps
)

// tracer follows sampled entries in a ring of records sorted by index. Several goroutines record stages, each for all
// entries up to an index, and each stage has a cursor into the ring.
//
// Only commands have records, so that all servers trace the same entries. A record is created when its entry arrives,
// before the core has accepted it. If a newer leader replaces the entry, the record is dropped when the replacement
// arrives, or at the latest when it is appended.
//
// Invariant: indexes strictly increase along the ring, and no cursor is above head. The zero tracer is disabled.
type tracer struct {
	oneIn int
	bound uint64 // sampling threshold for traceHash; 0 disables tracing
	max   uint64

	mu     sync.Mutex
	ring   []traceRecord // allocated with the first record
	head   uint64        // position of the next record, which is stored in ring[head%max]
	oldest uint64        // position of the oldest record
	after  raft.Index    // log index of the last evicted record
	steps  [traceSteps]uint64
	// State of the last term that this server led: its followers, and the position of its first record.
	term  raft.Term
	peers []tracePeerState
	first uint64
}

// tracePeerState is a leader's tracing state for one follower in the current term.
type tracePeerState struct {
	id          raft.NodeID
	sent, acked uint64 // cursors of the Sent and Acked stages
	// inflight is a ring with the last index of each unacknowledged message, in [first, next).
	inflight    [traceInflightMax]raft.Index
	first, next uint64
}

func newTracer(oneIn, kept int) tracer {
	return tracer{oneIn: oneIn, bound: traceBound(oneIn), max: uint64(kept)}
}

func (t *tracer) samples(index raft.Index) bool { return traceHash(index) < t.bound }

// samplesAny reports whether an entry of the span is sampled.
func (t *tracer) samplesAny(s *raft.Span) bool {
	if t.bound == 0 {
		return false
	}
	for i := range s.Entries {
		if t.samples(s.Prev.Index + raft.Index(i) + 1) {
			return true
		}
	}
	return false
}

// begin returns a new record for an entry from the leader of the given term. It returns nil if the record exists or the
// entry is stale. The caller holds the lock.
func (t *tracer) begin(id raft.EntryID, leader raft.Term) *traceRecord {
	if t.ring == nil {
		t.ring = make([]traceRecord, t.max)
	}
	if t.head > t.oldest {
		if last := &t.ring[(t.head-1)%t.max]; last.leader > leader {
			return nil // a delayed message from an old leader
		}
		at := t.above(id.Index - 1)
		switch known := &t.ring[at%t.max]; {
		case at == t.head: // the entry is newer than all records
		case known.id == id:
			known.leader = leader
			return nil
		case known.id.Index > id.Index && known.id.Term >= id.Term:
			return nil // already evicted, or received as a follower before this server was elected
		default:
			t.cut(at)
		}
	}

	if t.head-t.oldest == t.max {
		t.after = t.ring[t.oldest%t.max].id.Index
		t.oldest++
	}

	r := &t.ring[t.head%t.max]
	t.head++
	*r = traceRecord{
		id:        id,
		leader:    leader,
		proposed:  NotSeen,
		batched:   NotSeen,
		appended:  NotSeen,
		answered:  NotSeen,
		received:  NotSeen,
		writing:   NotSeen,
		durable:   NotSeen,
		committed: NotSeen,
		applied:   NotSeen,
	}

	return r
}

// above returns the position of the first record after index, or head. It searches backward from the end, where the
// entries in flight are. The caller holds the lock.
func (t *tracer) above(index raft.Index) uint64 {
	at := t.head
	for at > t.oldest && t.ring[(at-1)%t.max].id.Index > index {
		at--
	}
	return at
}

// cut drops the record at the given position and all later ones, and rewinds the cursors. The caller holds the lock.
func (t *tracer) cut(at uint64) {
	t.head = at
	for i := range t.steps {
		t.steps[i] = min(t.steps[i], at)
	}
	t.first = min(t.first, at)
	for i := range t.peers {
		t.peers[i].sent, t.peers[i].acked = min(t.peers[i].sent, at), min(t.peers[i].acked, at)
	}
}

// stored drops the records of entries that the given spans overwrite. term is the current term; records from the leader
// of that term or a later one are kept. The caller holds the lock.
func (t *tracer) stored(spans []raft.Span, term raft.Term) {
	minimum := minPrevIndex(spans)
	stale := t.head
	for at := t.head; at > t.oldest; at-- {
		r := &t.ring[(at-1)%t.max]
		if r.id.Index <= minimum {
			break
		}
		if r.leader < term && !endsWith(spans, r.id) {
			stale = at - 1
		}
	}
	if stale < t.head {
		t.cut(stale)
	}
}

// minPrevIndex returns the minimum Prev.Index of spans.
func minPrevIndex(spans []raft.Span) raft.Index {
	minimum := spans[0].Prev.Index
	for i := range spans {
		minimum = min(minimum, spans[i].Prev.Index)
	}
	return minimum
}

// endsWith reports whether id is in one of the spans and not replaced by a later span.
func endsWith(spans []raft.Span, id raft.EntryID) bool {
	for i := len(spans) - 1; i >= 0; i-- {
		if s := &spans[i]; id.Index > s.Prev.Index {
			return id.Index <= s.LastIndex() && has(s, id)
		}
	}
	return false
}

// has reports whether the span contains id. The span must cover id.Index.
func has(s *raft.Span, id raft.EntryID) bool {
	return s.Entries[id.Index-s.Prev.Index-1].Term == id.Term
}

// pass advances a cursor by one record and returns that record. It returns nil if the next record is missing or has an
// index above upto. The caller holds the lock.
func (t *tracer) pass(cursor *uint64, upto raft.Index) *traceRecord {
	*cursor = max(*cursor, t.oldest)
	if *cursor == t.head {
		return nil
	}
	r := &t.ring[*cursor%t.max]
	if r.id.Index > upto {
		return nil
	}
	*cursor++
	return r
}

// lead resets the leader state if term is new. The caller holds the lock.
func (t *tracer) lead(term raft.Term) {
	if t.term != term {
		t.term = term
		t.peers = t.peers[:0]
		t.first = t.head
	}
}

// peerState returns a follower's state, and creates it if needed. It returns nil if there are too many followers. The
// caller holds the lock.
func (t *tracer) peerState(id raft.NodeID) *tracePeerState {
	for i := range t.peers {
		if t.peers[i].id == id {
			return &t.peers[i]
		}
	}
	if len(t.peers) == tracePeersMax {
		return nil
	}
	t.peers = append(t.peers, tracePeerState{id: id, sent: t.first, acked: t.first})
	return &t.peers[len(t.peers)-1]
}

// findPeer returns the record's TracePeer for a follower, or nil. If add is set, it creates a missing one if there is
// space.
func (r *traceRecord) findPeer(id raft.NodeID, add bool) *TracePeer {
	for i := range r.peer[:r.peers] {
		if r.peer[i].ID == id {
			return &r.peer[i]
		}
	}
	if !add || r.peers == tracePeersMax {
		return nil
	}
	p := &r.peer[r.peers]
	r.peers++
	*p = TracePeer{ID: id, Sent: NotSeen, Acked: NotSeen}
	return p
}
