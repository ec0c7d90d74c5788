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
//	leader    Proposed ─▶ Batched ─▶ Appended ─┬─▶ Writing ─▶ Durable ───────┬─▶ Committed ─▶ Applied ─▶ Answered
//	                                           └─▶ Sent ─▶ Acked (per peer) ─┘
//	follower  Received ─▶ Writing ─▶ Durable
type Trace struct {
	ID raft.EntryID

	// Stages on the server that received the proposal.
	Proposed time.Duration // Propose was called
	Batched  time.Duration // the event loop passed the proposal to the core
	Appended time.Duration // the entry was appended and encoded, but not yet written or sent
	Answered time.Duration // the proposal's Done callback returned
	Peers    []TracePeer   // the followers that the entry was sent to

	// Stages on a follower.
	Received time.Duration // the transport delivered the first message with the entry

	// Stages on every server.
	Writing   time.Duration // the log write with the entry started
	Durable   time.Duration // that write became durable
	Committed time.Duration // the loop learned that the entry is committed
	Applied   time.Duration // the state machine applied the entry's batch

	// Batch is the number of proposals in the entry's batch. Written is the number of entries in its log write.
	Batch, Written int
}

// TracePeer is the part of a [Trace] that concerns one follower.
type TracePeer struct {
	ID    raft.NodeID
	Sent  time.Duration // the first message with the entry was passed to the transport
	Acked time.Duration // the follower's acknowledgement was delivered
	// Inflight is the number of unacknowledged, non-empty AppendEntries messages when the entry was sent, including the
	// one that carried it.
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
// The list is complete after the index of the last evicted trace, which is 0 if no trace was evicted.
func (r *Replica) Traces() (traces []Trace, evicted raft.Index) { return r.tracer.list() }
