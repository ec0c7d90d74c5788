package raft_test

import "github.com/raftmark/raftmark/raft"

// hostileMessageBytes is the maximum size of a generated message, as measured by Entry.Size.
const hostileMessageBytes = 8 * (8000 + raft.EntryOverheadBytes)

// checkInvariants runs after every call to the Raft core. It checks that the term, vote and commit index never regress,
// and that memory usage stays within its limits.
func (d *fuzzDriver) checkInvariants() {
	s := d.core.Status()
	d.ticks = max(d.ticks, d.core.Ticks())
	switch {
	case s.Term < d.term:
		d.t.Fatalf("after %+v: term decreased from %d to %d", d.lastAction, d.term, s.Term)
	case s.Term == d.term && d.vote != raft.None && s.Vote != d.vote:
		d.t.Fatalf("after %+v: vote in term %d changed from %d to %d", d.lastAction, s.Term, d.vote, s.Vote)
	case s.CommitIndex < d.commit:
		d.t.Fatalf("after %+v: commit index decreased from %d to %d", d.lastAction, d.commit, s.CommitIndex)
	}
	d.term = s.Term
	d.vote = s.Vote
	d.commit = s.CommitIndex
	for _, r := range d.resourceUsages(&s) {
		if r.usage > r.limit {
			d.t.Fatalf("after %+v: got %d %s, want at most %d:\n%+v", d.lastAction, r.usage, r.resource, r.limit, s)
		}
	}
}

// waitingMessages returns the number of messages that cannot be sent until a pending write is durable.
func (d *fuzzDriver) waitingMessages() (n int) {
	for i := range d.writes {
		n += d.writes[i].waitingMessages
	}
	return n
}

type resourceUsage struct {
	resource     string
	usage, limit int
}

// resourceUsages returns the core's usage and limit for each resource (law L7 in docs/architecture.md). The limits on
// entries include slack for one extra message.
func (d *fuzzDriver) resourceUsages(s *raft.Status) []resourceUsage {
	c := &d.cfg
	usage := d.core.MemoryUsage()
	chunkBytes := 0
	for i := range d.chunkWrites {
		chunkBytes += len(d.chunkWrites[i].Chunk.Data)
	}

	members := max(3, len(s.Configuration.Members))
	// The core raises a configured limit that is below the default to the default (see uncommittedLimits).
	uncommittedBytes := 4*max(c.UncommittedBytesMax, 16<<20) + raft.EntryDataBytesMax + hostileMessageBytes
	uncommittedEntries := 4*max(c.UncommittedEntriesMax, 1<<16) + 256 + 8 + 1
	return []resourceUsage{
		{"uncommitted entries", int(s.LastIndex - s.CommitIndex), uncommittedEntries},
		{"uncommitted bytes", usage.UncommittedBytes, uncommittedBytes},
		{"bytes waiting to be written", usage.DiskBytes, uncommittedBytes},
		{"entries in memory", s.TailEntries, c.TailEntriesMax + 2*uncommittedEntries},
		{"bytes in memory", s.TailBytes, c.TailBytesMax + 2*uncommittedBytes},
		// An election adds two writes: the server's own vote, and the no-op of the term.
		{"pending writes", len(d.writes), 256 + 2},
		{"messages waiting for a write", d.waitingMessages(), 256 + members + 1},
		{"pending reads", usage.Reads, c.ReadsMax},
		{"pending entry fetches", len(d.fetches), 4 * members},
		{"pending chunk reads", len(d.chunkReads), 4 * members},
		{"snapshot chunks waiting to be stored", len(d.chunkWrites), c.SnapshotInflightBytes + c.SnapshotChunkBytes + 64},
		{"snapshot bytes waiting to be stored", chunkBytes, c.SnapshotInflightBytes + c.SnapshotChunkBytes + 8000},
		{"bytes waiting to be applied", usage.ApplyBytes, c.ApplyBytesMax + hostileMessageBytes},
		{"messages in flight to a follower", usage.Inflight, c.InflightMessagesMax},
	}
}
