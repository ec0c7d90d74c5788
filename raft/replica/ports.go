package replica

import (
	"io"
	"iter"

	"github.com/raftmark/raftmark/raft"
)

// Log is the stable storage of one server: its hard state and its log. One goroutine at a time calls
// Append; Read may be called at any time from any goroutine. The first error of a write or a sync is
// sticky: every later Append and its wait return it, nothing is retried, and the replica stops (fail-stop).
type Log interface {
	// Load returns the stored state. It is called before the first Append, and again if a Compact precedes that Append.
	Load() (raft.LogState, error)
	// Append writes hs (if not nil) and the spans, in order, as one atomic batch. Batches take effect in call order. Each
	// span must have Prev.Index <= the last index before it. A span with entries first removes all entries above its
	// Prev.Index; an empty span changes nothing.
	//
	// Append may return before the batch is durable. The wait function blocks until it is, and only then returns nil. Each
	// wait is called once, in Append order, possibly from another goroutine, and completes in that order. Append must not
	// retain the span or entry slices, but may retain their data and Encoded.
	Append(hs *raft.HardState, spans []raft.Span) (wait func() error, err error)
	// Read returns entries from (after, upto]: at least one, and as many as fit in bytesMax (by Entry.Size). The span's
	// Prev has the term of the entry at after. The error wraps raft.ErrCompacted if the range was compacted, and
	// raft.ErrOutOfRange if upto is beyond the last appended index. The caller owns the entries.
	Read(after, upto raft.Index, bytesMax int) (raft.Span, error)
	// Compact makes the log start after upto.Last and stores upto's configuration. It is called by the goroutine that
	// calls Append, and takes effect after all earlier Appends.
	//
	// If the log contains upto.Last (same index and term), the entries after it are kept. The compacted entries may be
	// deleted lazily, but First and Configuration, as Load reports them, change atomically and durably. Otherwise the
	// snapshot replaces the whole log: all entries are dropped, the log starts and ends at upto.Last, and the hard state
	// is kept. The replacement is durable when Compact returns.
	//
	// Compacting to First or below changes nothing, with one optional exception. Before the first Append, the replica may
	// pass the initial configuration with a zero Last, and a log without a configuration may store it. If a log ignores
	// that call, every start needs the same Options.Core.Bootstrap.
	Compact(upto raft.Snapshot) error
	// Close waits for writes in flight and releases all resources. Later calls return an error that wraps raft.ErrClosed.
	Close() error
}

// IncarnationLog is a Log that counts the starts of its server. The count is the default of Core.Incarnation.
type IncarnationLog interface {
	Log
	// Incarnation returns how often the log has been opened, including this time, or 0 if that is unknown.
	Incarnation() uint64
}

// Transport carries messages between servers. It may drop, delay and duplicate messages, and reorder them across
// reconnects. It never corrupts a message, and never delivers one whose From is not the peer that sent it. Messages on
// the same lane (an independent stream to a peer) and connection arrive in order.
type Transport interface {
	// Start starts listening, connecting and delivering. Both callbacks are called concurrently from the transport's
	// goroutines; they must not block or call Close. A delivered span's data may alias a receive buffer that the transport
	// never reuses. The peer callback is a hint that a connection to or from a peer was established (up) or lost.
	Start(deliver func(raft.Message), peer func(id raft.NodeID, up bool)) error
	// Send queues m for m.To without blocking. It returns false, and counts a drop, if the peer is unknown, the queue is
	// full or the transport is closed. The transport may read m.Span until it is sent, and never modifies it.
	Send(m raft.Message) bool
	// Close stops the transport and drops queued messages. When it returns, no delivery is in progress or will follow.
	Close() error
}

// Machine is the replicated state machine (§2). One goroutine calls it; its snapshot views may be used concurrently.
type Machine interface {
	// Applied returns the index of the last applied entry, or 0 for a new state machine.
	Applied() (raft.Index, error)
	// Apply applies the entries of span in order; span.Prev.Index is the last applied index. Entries other than commands
	// only advance the index. It stores the result of entry i in results[i], which is opaque to the replica, read-only,
	// and may be retained by the caller. results has the length of span.Entries, or is nil if no caller is waiting. Report
	// a malformed or rejected command in its result: an error means that the state machine is broken, and stops the
	// replica.
	Apply(span raft.Span, results [][]byte) error
	// Snapshot returns a view of the state as of the last Apply. It must be cheap, and should not copy the state.
	Snapshot() (raft.View, error)
	// Restore replaces the whole state with the streamed state as of index. It is atomic across crashes and, for a durable
	// state machine, durable on return. The stream comes from View.Stream of the same kind of state machine and has passed
	// its checksums. If it is still malformed or truncated, Restore returns an error and keeps the old state.
	Restore(index raft.Index, state io.Reader) error
	// Close releases the state machine.
	Close() error
}

// WriteBackMachine is a Machine that can keep applied state in memory until the entries are durable in the log.
// Core.ApplyUnsynced requires one.
type WriteBackMachine interface {
	Machine
	// AwaitLog is called once, before the first Apply. From then on, the state machine must call await(i) before it makes
	// the state as of index i durable, except in Restore. await blocks until the log is durable up to i. It fails if the
	// replica stops first, and the state must then not be written.
	AwaitLog(await func(raft.Index) error)
}

// PreloadingMachine is a Machine whose Apply may wait for reads from a disk.
type PreloadingMachine interface {
	Machine
	// Preload passes committed entries that the next calls of Apply will get, so that the state machine can read their
	// data concurrently. It is a hint, which need not cover all entries, and must not change the state.
	Preload(entries iter.Seq[*raft.Entry])
}

// Snapshots stores two snapshot files: one created locally for lagging followers, and one received from a leader. One
// goroutine at a time calls it. The chunk format is private to the implementation.
type Snapshots interface {
	// Create writes the snapshot s from the bytes that the function stream produces. It replaces the previously created
	// snapshot, even if that is being read. The result need not survive a crash. If stream fails, no part of the new
	// snapshot is visible, and the previous one may be gone.
	Create(s raft.Snapshot, stream func(write func([]byte) error) error) error
	// Created returns the metadata of the created snapshot, or false if there is none.
	Created() (raft.Snapshot, bool)
	// Read returns at most bytesMax bytes of the created snapshot, starting at offset. The error wraps raft.ErrOutOfRange
	// if the snapshot does not end at the given entry, or if offset is beyond the snapshot's end.
	Read(of raft.EntryID, offset uint64, bytesMax int) (raft.Chunk, error)
	// DropCreated removes the created snapshot, if there is one. It is called when no follower needs it any more.
	DropCreated() error

	// Store appends a chunk to the incoming snapshot; Offset 0 restarts it. With Done, it verifies the length and checksum
	// and makes the snapshot and its metadata durable, after which Received returns it. A corrupt snapshot is dropped with
	// an error.
	Store(c raft.Chunk) error
	// DropIncoming removes the partly received snapshot, if there is one. It is called if the transfer is abandoned or
	// does not fit on the disk.
	DropIncoming() error
	// Staging reports whether a received snapshot can be installed without further disk space.
	Staging() bool
	// Received returns the received snapshot and its state, which the caller must close, or false if there is none. A
	// complete snapshot survives a crash; a partial one does not.
	Received() (s raft.Snapshot, state io.ReadCloser, ok bool, err error)
	// Discard removes the received snapshot, durably.
	Discard() error

	// Close releases all resources.
	Close() error
}
