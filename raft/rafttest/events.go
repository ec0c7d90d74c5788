package rafttest

import (
	"github.com/raftmark/raftmark/internal/node/simworld"
	"github.com/raftmark/raftmark/raft"
)

// Tick advances a node's time by one tick. A node that is down has no time.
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

// Persist makes the oldest count writes of a node durable and sends what waited for them. The core hears of
// it at the next Report.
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

// Sync is Persist of all writes, and Report.
func (c *Cluster) Sync(id raft.NodeID) {
	c.Persist(id, c.Node(id).Writes())
	c.Report(id)
}

// Apply pays a node's oldest debt of entries to apply.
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

// Fetch pays a node's oldest debt of entries for a follower, with err when it is not nil.
func (c *Cluster) Fetch(id raft.NodeID, err error) {
	n := c.Node(id)
	if len(n.fetches) == 0 {
		return
	}
	f := simworld.Pop(&n.fetches)
	var span raft.Span
	if err == nil {
		// A compaction may have overtaken the debt.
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

// Hold puts off a node's Ready, as a driver does that takes several messages at once, until Release.
func (c *Cluster) Hold(id raft.NodeID) { c.Node(id).held = c.Node(id).Up() }

// Release ends Hold.
func (c *Cluster) Release(id raft.NodeID) {
	n := c.Node(id)
	n.held, n.server.Merged = false, true
	c.after(n)
	n.server.Merged = false
}

// Crash stops a node. Of its writes the oldest kept become durable, without what waited for them being sent;
// the others are lost. Its state machine comes back with applied, or less when that is less, but never with less than
// it had made durable.
func (c *Cluster) Crash(id raft.NodeID, kept int, applied raft.Index) {
	n := c.Node(id)
	if !n.Up() {
		return
	}
	s := &n.server
	applied = min(applied, s.Applied, s.Disk.Log.LastIndex())
	s.Durable = c.world.Check.SumsAt(max(s.Durable.Index, applied)) // it was on a disk
	c.world.Crash(s, kept)
	n.fetches, n.reading, n.storing, n.discard, n.held = nil, nil, nil, nil, false
}

// Restart starts a node that is down from its disk, after what a crash left unfinished of an install was finished.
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

// Wipe takes the disk of a node that is down away. It may come back with its name, as it should not: what it promised
// before is void, and the checker no longer holds it to that.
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

// Lose cuts the log on the disk of a node that is down to an index, which the node knows when it starts again: see
// raft.HardState.Recover. The state machine must not hold more.
func (c *Cluster) Lose(id raft.NodeID, upto raft.Index) {
	n := c.Node(id)
	log := &n.server.Disk.Log
	if n.Up() || upto >= log.LastIndex() || upto < max(log.First.Index, n.Applied()) {
		return
	}
	n.server.Disk.LoseEnd(upto)
	c.tracef("%d  loses its log above %v", id, log.Last())
}
