package rafttest

import (
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/simworld"
)

// Tick advances a node's time by one tick, unless the node is down.
func (c *Cluster) Tick(id raft.NodeID) {
	if n := c.Node(id); n.Up() {
		n.Core().Tick()
		c.after(n)
	}
}

// Timeout ticks a node until its election timeout has passed and it campaigns.
func (c *Cluster) Timeout(id raft.NodeID) {
	n := c.Node(id)
	if !n.Up() || n.Core().Role() == raft.Leader {
		return
	}
	c.tracef("%d  election timeout", id)
	asked, term := n.campaigns, n.Core().Term()
	for range n.cfg.ElectionTicksMax + 1 {
		if n.campaigns != asked || n.Core().Term() != term {
			return
		}
		c.Tick(id)
	}
}

// Persist makes up to count pending writes of a node durable, oldest first, and sends the messages that waited for
// them. The core is not notified until the next Report.
func (c *Cluster) Persist(id raft.NodeID, count int) {
	n := c.Node(id)
	for range min(count, n.Writes()) {
		w, _ := c.world.Persist(&n.server)
		if w.ID != 0 {
			n.persisted = w.ID
		}
	}
}

// Report tells a node's core which writes are durable.
func (c *Cluster) Report(id raft.NodeID) {
	if n := c.Node(id); n.Unreported() {
		n.reported = n.persisted
		n.Core().Synced(n.persisted)
		c.after(n)
	}
}

// Sync persists all of a node's writes and reports them.
func (c *Cluster) Sync(id raft.NodeID) {
	c.Persist(id, c.Node(id).Writes())
	c.Report(id)
}

// Apply applies a node's oldest pending batch of committed entries.
func (c *Cluster) Apply(id raft.NodeID) {
	n := c.Node(id)
	if n.Applies() == 0 {
		return
	}
	a := simworld.Pop(&n.server.Jobs).Apply
	if span, may := c.world.ToApply(&n.server, a); may && c.world.Apply(&n.server, span, nil) {
		c.world.Check.SameState(&n.server)
	}
	c.tracef("%d  applies up to %d", id, a.Upto)
	n.Core().Applied(a.Upto)
	c.after(n)
}

// Fetch completes a node's oldest pending log read for a slow follower, or fails it if err is not nil.
func (c *Cluster) Fetch(id raft.NodeID, err error) {
	n := c.Node(id)
	if len(n.fetches) == 0 {
		return
	}

	f := simworld.Pop(&n.fetches)
	var span raft.Span
	if err == nil {
		// The entries may have been compacted since the request.
		log := &n.server.Disk.Log
		if span, err = log.Read(f.After, f.Upto, f.BytesMax); err != nil && f.After >= log.First.Index {
			c.world.Check.Breach(simworld.RuleCore, "node %d: %v", id, err)
		}
	}
	if err != nil {
		c.tracef("%d  read failed: %v, for %d", id, err, f.To)
	} else {
		c.tracef("%d  read %s for %d", id, simworld.DescribeEntries(span), f.To)
	}

	n.Core().Fetched(f, span, err)
	c.after(n)
}

// Hold defers processing of a node's raft.Ready until Release is called, like a driver that batches messages.
func (c *Cluster) Hold(id raft.NodeID) { c.Node(id).held = c.Node(id).Up() }

// Release undoes Hold, and processes the deferred work.
func (c *Cluster) Release(id raft.NodeID) {
	n := c.Node(id)
	n.held = false
	n.server.Merged = true
	c.after(n)
	n.server.Merged = false
}

// Crash stops a node. The argument kept is the number of pending writes, oldest first, that become durable; the
// messages that waited for them are not sent. Later writes are lost. The state machine reverts to the given applied
// index or an earlier one, but never below its durable index.
func (c *Cluster) Crash(id raft.NodeID, kept int, applied raft.Index) {
	n := c.Node(id)
	if !n.Up() {
		return
	}
	s := &n.server
	applied = min(applied, s.Applied, s.Disk.Log.LastIndex())
	s.Durable = c.world.Check.SumsAt(max(s.Durable.Index, applied)) // the state that survives the crash
	c.world.Crash(s, kept)
	n.fetches = nil
	n.reading = nil
	n.storing = nil
	n.discard = nil
	n.held = false
}

// Restart starts a stopped node from its disk, after completing any interrupted snapshot installation.
func (c *Cluster) Restart(id raft.NodeID) {
	n := c.Node(id)
	if n.Up() {
		return
	}
	if err := c.start(n); err != nil {
		c.world.Check.Breach(simworld.RuleDriver, "node %d does not start: %v", id, err)
		return
	}
	c.tracef("%d  restarts in term %d with a log up to %v, %d committed",
		id, n.Core().Term(), n.Durable(), n.Core().CommitIndex())
	c.after(n)
}

// Wipe erases the disk of a stopped node. The node may then restart with its old ID, which Raft forbids, so the checker
// disregards its earlier votes and acknowledgements.
func (c *Cluster) Wipe(id raft.NodeID) {
	n := c.Node(id)
	if n.Up() {
		return
	}
	c.world.Format(&n.server, n.cfg.Bootstrap)
	n.server.Disk.Lost = true
	c.world.Check.Forget(&n.server)
	c.tracef("%d  loses its disk", id)
}

// Lose truncates the stored log of a stopped node to upto. The node detects the loss at restart: see
// raft.HardState.Recover. The state machine must not be ahead of upto.
func (c *Cluster) Lose(id raft.NodeID, upto raft.Index) {
	n := c.Node(id)
	log := &n.server.Disk.Log
	if n.Up() || upto >= log.LastIndex() || upto < max(log.First.Index, n.Applied()) {
		return
	}
	n.server.Disk.LoseEnd(upto)
	c.tracef("%d  loses its log above %v", id, log.Last())
}
