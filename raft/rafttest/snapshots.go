package rafttest

import (
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/simworld"
)

// ReadChunk completes a node's oldest pending read of a snapshot chunk, or fails it if err is not nil. A request for
// the first chunk creates a new snapshot if the previous one is too old.
func (c *Cluster) ReadChunk(id raft.NodeID, err error) {
	n := c.Node(id)
	if len(n.reading) == 0 {
		return
	}
	c.world.ReadChunk(&n.server, simworld.Pop(&n.reading), false, err)
	c.after(n)
}

// StoreChunk completes a node's oldest pending write of a snapshot chunk, or fails it if err is not nil.
func (c *Cluster) StoreChunk(id raft.NodeID, err error) {
	n := c.Node(id)
	if len(n.storing) == 0 {
		return
	}
	s := simworld.Pop(&n.storing)
	n.Core().ChunkStored(s, c.world.StoreChunk(&n.server, &s.Chunk, err))
	c.after(n)
}

// Install runs the next step of a snapshot installation after the log was reset: it first restores the state machine,
// and then discards the received snapshot.
func (c *Cluster) Install(id raft.NodeID) {
	n := c.Node(id)
	switch {
	case n.discard != nil:
		if n.server.Store.Received == n.discard {
			n.server.Store.Received = nil
		}
		c.tracef("%d  discards the received snapshot of %v", id, n.discard.Name.Last)
		n.discard = nil
	case n.Installs():
		n.discard = c.world.Restore(&n.server, simworld.Pop(&n.server.Jobs).Restore)
		if n.discard != nil {
			n.Core().Applied(n.Applied())
			c.after(n)
		}
	}
}

// discardStaleSnapshot marks a received snapshot for removal if the commit index has already passed it.
func (n *Node) discardStaleSnapshot() {
	jobs := n.server.Jobs
	got := n.server.Store.Received
	installing := len(jobs) > 0 && jobs[0].Restore != nil
	if got != nil && !installing && got.Name.Last.Index <= n.Core().CommitIndex() {
		n.discard = got
	}
}

// Compact persists a node's state machine and compacts its log up to index, or up to the applied index if index is 0.
// It reports whether anything was compacted.
func (c *Cluster) Compact(id raft.NodeID, index raft.Index) bool {
	n := c.Node(id)
	s := &n.server
	if !n.Up() || n.held {
		return false
	}
	if index == 0 {
		index = s.Applied
	}
	if !s.Log.Reaches(index) || (len(s.Jobs) > 0 && s.Jobs[0].Restore != nil) {
		return false
	}

	c.world.MakeDurable(s)
	if index > s.Durable.Index || !c.world.Compact(s, index) {
		c.tracef("%d  has nothing to compact", id)
		return false
	}

	c.after(n)
	return true
}
