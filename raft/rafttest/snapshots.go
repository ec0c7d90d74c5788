package rafttest

import (
	"github.com/raftmark/raftmark/internal/node/simworld"
	"github.com/raftmark/raftmark/raft"
)

// ReadChunk pays a node's oldest debt of a part of a snapshot, with err when it is not nil. The snapshot is made when
// the first part is asked for and the one made before does not reach far enough.
func (c *Cluster) ReadChunk(id raft.NodeID, err error) {
	n := c.Node(id)
	if len(n.reading) == 0 {
		return
	}
	c.world.ReadChunk(&n.server, simworld.Pop(&n.reading), false, err)
	c.after(n)
}

// StoreChunk pays a node's oldest debt of storing a part of a snapshot, with err when it is not nil.
func (c *Cluster) StoreChunk(id raft.NodeID, err error) {
	n := c.Node(id)
	if len(n.storing) == 0 {
		return
	}
	s := simworld.Pop(&n.storing)
	n.Core().ChunkStored(s, c.world.StoreChunk(&n.server, &s.Chunk, err))
	c.after(n)
}

// Install does the next step of an install, once the log begins anew: the state machine is restored from the received
// snapshot, and then that is discarded.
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
		if n.discard = c.world.Restore(&n.server, simworld.Pop(&n.server.Jobs).Restore); n.discard != nil {
			n.Core().Applied(n.Applied())
			c.after(n)
		}
	}
}

// discardUnwanted has a received snapshot discarded that the core has no use for, because its log got there first.
func (n *Node) discardUnwanted() {
	jobs, got := n.server.Jobs, n.server.Store.Received
	installing := len(jobs) > 0 && jobs[0].Restore != nil
	if got != nil && !installing && got.Name.Last.Index <= n.Core().CommitIndex() {
		n.discard = got
	}
}

// Compact makes a node forget its log up to an index, after its state machine was made durable; 0 is all that is
// applied. It returns whether there was anything to forget.
func (c *Cluster) Compact(id raft.NodeID, index raft.Index) bool {
	n := c.Node(id)
	s := &n.server
	if !n.Up() || n.held {
		return false
	}
	if index == 0 {
		index = s.Applied
	}
	if !s.Log.Reaches(index) || len(s.Jobs) > 0 && s.Jobs[0].Restore != nil {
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
