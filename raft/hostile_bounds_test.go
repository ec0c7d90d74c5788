package raft_test

import "github.com/raftmark/raftmark/raft"

// hostileMessageBytes is the maximum size of a generated message, as measured by Entry.Size.
const hostileMessageBytes = 8 * (8000 + raft.EntryOverheadBytes)

// checkInvariants runs after every call to the Raft core. It checks that the term, vote and commit index never regress,
// and that memory usage stays within its limits.
func (h *fuzzDriver) checkInvariants() {
	s := h.core.Status()
	h.ticked = max(h.ticked, h.core.Ticks())
	switch {
	case s.Term < h.term:
		h.t.Fatalf("after %+v: term decreased from %d to %d", h.lastAction, h.term, s.Term)
	case s.Term == h.term && h.vote != raft.None && s.Vote != h.vote:
		h.t.Fatalf("after %+v: vote in term %d changed from %d to %d", h.lastAction, s.Term, h.vote, s.Vote)
	case s.CommitIndex < h.commit:
		h.t.Fatalf("after %+v: commit index decreased from %d to %d", h.lastAction, h.commit, s.CommitIndex)
	}
	h.term, h.vote, h.commit = s.Term, s.Vote, s.CommitIndex
	for _, b := range h.bounds(&s) {
		if b.held > b.limit {
			h.t.Fatalf("after %+v: %d %s, want at most %d:\n%+v", h.lastAction, b.held, b.resource, b.limit, s)
		}
	}
}

// waitingMessages returns the number of messages that cannot be sent until a pending write is durable.
func (h *fuzzDriver) waitingMessages() (n int) {
	for i := range h.writes {
		n += h.writes[i].sends
	}
	return n
}

type resourceUsage struct {
	resource    string
	held, limit int
}

// bounds returns the core's usage and limit for each resource (law L7 in docs/architecture.md). The limits on entries
// include slack for one extra message.
func (h *fuzzDriver) bounds(s *raft.Status) []resourceUsage {
	c := &h.cfg
	held := h.core.Held()
	chunks := 0
	for i := range h.stores {
		chunks += len(h.stores[i].Chunk.Data)
	}
	members := max(3, len(s.Configuration.Members))
	// A configured cap below the default is raised to the default (see uncommittedLimits).
	uncommittedBytes := 4*max(c.UncommittedBytesMax, 16<<20) + raft.EntryDataBytesMax + hostileMessageBytes
	uncommitted := 4*max(c.UncommittedEntriesMax, 1<<16) + 256 + 8 + 1
	return []resourceUsage{
		{"uncommitted entries", int(s.LastIndex - s.CommitIndex), uncommitted},
		{"uncommitted bytes", held.UncommittedBytes, uncommittedBytes},
		{"bytes waiting to be written", held.DiskBytes, uncommittedBytes},
		{"entries in memory", s.TailEntries, c.TailEntriesMax + 2*uncommitted},
		{"bytes in memory", s.TailBytes, c.TailBytesMax + 2*uncommittedBytes},
		// An election adds two writes: the server's own vote, and the no-op of the term.
		{"pending writes", len(h.writes), 256 + 2},
		{"messages waiting for a write", h.waitingMessages(), 256 + members + 1},
		{"pending reads", held.Reads, c.ReadsMax},
		{"pending entry fetches", len(h.fetches), 4 * members},
		{"pending chunk reads", len(h.reads), 4 * members},
		{"snapshot chunks waiting to be stored", len(h.stores), c.SnapshotInflightBytes + c.SnapshotChunkBytes + 64},
		{"snapshot bytes waiting to be stored", chunks, c.SnapshotInflightBytes + c.SnapshotChunkBytes + 8000},
		{"bytes waiting to be applied", held.ApplyBytes, c.ApplyBytesMax + hostileMessageBytes},
		{"messages in flight to a follower", held.Inflight, c.InflightMessagesMax},
	}
}
