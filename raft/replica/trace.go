package replica

import (
	"math"
	"time"

	"github.com/raftmark/raftmark/raft"
)

// NotSeen is the time of a [Trace] stage that this server has not observed.
const NotSeen time.Duration = -1

// Trace records when one sampled entry passed each stage on one server. Times are relative to [Replica.Started]. A
// stage is NotSeen if it has not happened yet or does not apply to this server. All servers sample the same entries, so
// their traces can be joined by ID.
//
//	leader    Proposed ─▶ Batched ─▶ Appended ─┬─▶ Writing ─▶ Durable ──────────────┬─▶ Committed ─▶ Applied ─▶ Answered
//	                                           └─▶ Sent (to each peer)  Acked (by it) ┘
//	follower                                        Received ─▶ Writing ─▶ Durable
type Trace struct {
	ID raft.EntryID

	// On the server that received the proposal.
	Proposed time.Duration // Propose was called
	Batched  time.Duration // the loop passed it to the core
	Appended time.Duration // appended and encoded, before the writer and the transport get it
	Answered time.Duration // its Done returned
	Peers    []TracePeer   // the followers that it was sent to

	// On a follower.
	Received time.Duration // the transport delivered the first message that contains it

	// On every server.
	Writing   time.Duration // the log write that contains it started
	Durable   time.Duration // that write became durable
	Committed time.Duration // the loop learned that it is committed
	Applied   time.Duration // the state machine applied its batch

	// Batch is the number of proposals in its batch, and Written the number of entries in its log write.
	Batch, Written int
}

// TracePeer is the part of a [Trace] that concerns one follower.
type TracePeer struct {
	ID    raft.NodeID
	Sent  time.Duration // the first message that contains it was passed to the transport
	Acked time.Duration // its acknowledgement was delivered
	// Inflight is the number of unacknowledged messages with entries when it was sent, including its own.
	Inflight int
}

// traceHash hashes an index for sampling: an entry is sampled if its hash is below traceBound. All servers thus sample
// the same entries without coordination. A plain modulus would alias with batches of constant size.
func traceHash(index raft.Index) uint64 {
	x := uint64(index) // splitmix64
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

// traceBound returns the hash bound that samples one in oneIn entries, or 0 (none) if oneIn is not positive.
func traceBound(oneIn int) uint64 {
	if oneIn < 1 {
		return 0
	}
	return math.MaxUint64 / uint64(oneIn)
}

// Started returns the time origin of traces.
func (r *Replica) Started() time.Time { return r.started }

// TraceOneIn returns the sampling interval in entries, or TraceOff.
func (r *Replica) TraceOneIn() int { return r.tracer.oneIn }

// Traces returns at most Options.TraceKeptMax traces, oldest first, including those of entries still in flight.
func (r *Replica) Traces() []Trace {
	list, _ := r.tracer.list()
	return list
}

// TracesAfter returns Traces and the index after which they are complete. Traces up to that index were evicted; it is 0
// if none were.
func (r *Replica) TracesAfter() ([]Trace, raft.Index) { return r.tracer.list() }
