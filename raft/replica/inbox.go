package replica

import (
	"slices"
	"sync"

	"github.com/raftmark/raftmark/internal/telemetry"
	"github.com/raftmark/raftmark/raft"
)

// inbox queues work for the replica's event loop. Producers append under a lock and wake the loop. The loop drains the
// whole inbox at once, so everything that arrives while it is busy forms one batch.
type inbox struct {
	entriesMax, bytesMax int
	wake                 chan struct{} // capacity 1

	mu            sync.Mutex
	closed        bool
	todo          work
	proposalBytes int
	messageBytes  int
	dropped       uint64              // messages dropped at the limit
	connections   map[raft.NodeID]int // open connections per peer
}

// work is the input to one iteration of the loop.
type work struct {
	proposals    []*Proposal
	reads        []*Read
	messages     []raft.Message
	synced       raft.WriteID
	applied      raft.Index
	fetched      []fetched
	chunksRead   []chunkRead
	chunksStored []chunkStored
	installed    []raft.EntryID
	compactions  []*compaction
	peers        []peerHint
	disconnected []raft.NodeID      // peers whose last connection broke, each listed once
	closedPorts  []raft.NodeID      // reports of Options.Prober
	disk         *Disk              // set by SetDisk
	commands     []func(*loop)      // run before the next Ready
	inspect      []func(*raft.Core) // run after the next Ready
}

type peerHint struct {
	id raft.NodeID
	up bool
}

func newInbox(entriesMax, bytesMax int) *inbox {
	return &inbox{
		entriesMax:  entriesMax,
		bytesMax:    bytesMax,
		wake:        make(chan struct{}, 1),
		connections: map[raft.NodeID]int{},
	}
}

// take moves all queued work into w, and reuses the old buffers of w for the inbox.
func (in *inbox) take(w *work) {
	w.reset()
	in.mu.Lock()
	in.todo, *w = *w, in.todo
	in.proposalBytes = 0
	in.messageBytes = 0
	in.mu.Unlock()
}

// requests returns the number of queued proposals and reads.
func (in *inbox) requests() int {
	in.mu.Lock()
	defer in.mu.Unlock()
	return len(in.todo.proposals) + len(in.todo.reads)
}

// close makes the inbox reject all further work.
func (in *inbox) close() {
	in.mu.Lock()
	in.closed = true
	in.mu.Unlock()
}

// propose queues as many proposals as fit. The error explains why the remaining ones were rejected.
func (in *inbox) propose(batch []*Proposal) (taken int, err error) {
	in.mu.Lock()
	if in.closed {
		in.mu.Unlock()
		return 0, raft.ErrClosed
	}

	for taken < len(batch) && len(in.todo.proposals)+taken < in.entriesMax && in.proposalBytes < in.bytesMax {
		in.proposalBytes += batch[taken].size()
		taken++
	}

	in.todo.proposals = append(in.todo.proposals, batch[:taken]...)
	in.mu.Unlock()

	if taken < len(batch) {
		err = ErrBusy
	}
	if taken > 0 {
		in.notify()
	}
	return taken, err
}

// read queues a read and reports whether the inbox is still open. The caller limits the number of reads.
func (in *inbox) read(q *Read) bool {
	in.mu.Lock()
	if in.closed {
		in.mu.Unlock()
		return false
	}
	in.todo.reads = append(in.todo.reads, q)
	in.mu.Unlock()
	in.notify()
	return true
}

// deliver records the arrival time of a message from the transport, and queues it for the loop.
func (r *Replica) deliver(m raft.Message) {
	traced, journaled := r.tracer.bound > 0, r.journal.Active()
	switch {
	case m.Kind == raft.MsgAppend && len(m.Span.Entries) > 0:
		if sampled := traced && r.tracer.samplesAny(&m.Span); sampled || journaled {
			now := r.clock()
			if sampled {
				r.tracer.received(&m.Span, m.Term, now)
			}
			r.journal.mark(telemetry.Received, 0, raft.EntryID{Term: m.Term, Index: m.Span.LastIndex()}, now, now)
		}
	case m.Kind == raft.MsgAppendReply && !m.Reject && m.Match > 0 && (traced || journaled):
		now := r.clock()
		if traced {
			r.tracer.acked(&m, now)
		}
		r.journal.mark(telemetry.Acked, m.From, raft.EntryID{Term: m.Term, Index: m.Match}, now, now)
	}

	r.inbox.deliver(m)
}

func (in *inbox) deliver(m raft.Message) {
	in.mu.Lock()
	if in.closed || len(in.todo.messages) >= in.entriesMax || in.messageBytes >= in.bytesMax {
		in.dropped++
		in.mu.Unlock()
		return
	}
	in.todo.messages = append(in.todo.messages, m)
	in.messageBytes += raft.EntryOverheadBytes + len(m.Span.Encoded)
	if m.Chunk != nil {
		in.messageBytes += raft.ChunkOverheadBytes + len(m.Chunk.Data)
	}
	in.mu.Unlock()
	in.notify()
}

// peerHintsMax limits the connection events that one loop iteration reports.
const peerHintsMax = 256

// peerHint queues a connection event. It counts the connections here and not in the loop, so that the count includes
// the events that are dropped at the limit.
func (in *inbox) peerHint(id raft.NodeID, up bool) {
	in.post(func(w *work) {
		if len(w.peers) < peerHintsMax {
			w.peers = append(w.peers, peerHint{id: id, up: up})
		}
		if up {
			in.connections[id]++
		} else if in.connections[id]--; in.connections[id] <= 0 {
			delete(in.connections, id)
			if !slices.Contains(w.disconnected, id) {
				w.disconnected = append(w.disconnected, id)
			}
		}
	})
}

// post queues work that is bounded elsewhere: completions of the loop's own requests, connection events and status
// queries. It reports whether the inbox is still open.
func (in *inbox) post(add func(*work)) bool {
	in.mu.Lock()
	if in.closed {
		in.mu.Unlock()
		return false
	}
	add(&in.todo)
	in.mu.Unlock()
	in.notify()
	return true
}

func (in *inbox) notify() {
	select {
	case in.wake <- struct{}{}:
	default:
	}
}

func (in *inbox) droppedMessages() uint64 {
	in.mu.Lock()
	defer in.mu.Unlock()
	return in.dropped
}

// reset empties the batch and releases its references.
func (w *work) reset() {
	*w = work{
		proposals:    emptied(w.proposals),
		reads:        emptied(w.reads),
		messages:     emptied(w.messages),
		fetched:      emptied(w.fetched),
		chunksRead:   emptied(w.chunksRead),
		chunksStored: emptied(w.chunksStored),
		installed:    w.installed[:0],
		compactions:  emptied(w.compactions),
		peers:        w.peers[:0],
		disconnected: w.disconnected[:0],
		commands:     emptied(w.commands),
		inspect:      emptied(w.inspect),
		closedPorts:  w.closedPorts[:0],
	}
}
