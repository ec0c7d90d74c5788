package rafttest

import (
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/simworld"
)

// settleRoundsMax is the number of rounds after which Settle reports a livelock.
const settleRoundsMax = 10_000

// after must follow each call to a node's core. It collects the core's pending work and runs the checker.
func (c *Cluster) after(n *Node) {
	if !n.Up() || n.held {
		return
	}
	s := &n.server
	c.world.TraceChange(s)
	for s.Core.Ready(&s.Ready) {
		c.take(n)
	}
	n.discardStaleSnapshot()
	check := &c.world.Check
	check.Observe(s)
	check.Followers(s)
	check.Bounded(s)
	c.recordLog(n)
}

// recordLog records a node's log for the diagram. For a stopped node it records the log on disk. It skips a node whose
// Ready is deferred, because its commit index may refer to entries that are not in the simulated log yet.
func (c *Cluster) recordLog(n *Node) {
	switch disk := &n.server.Disk; {
	case !n.Up():
		c.events.Log(n.ID(), disk.Log.First.Index, disk.Log.Entries, disk.Hard.Commit)
	case !n.held:
		c.events.Log(n.ID(), n.First().Index, n.Entries(), n.Core().CommitIndex())
	}
}

// take processes one Ready. Work that a driver may defer is queued until the test requests it.
func (c *Cluster) take(n *Node) {
	s := &n.server
	r := &s.Ready
	c.world.Take(s)
	n.reading = append(n.reading, r.ReadChunks...)
	n.storing = append(n.storing, r.StoreChunks...)
	n.fetches = append(n.fetches, r.Fetch...)
	c.takeReads(s, r.Reads)
}

// send queues an outgoing message.
func (c *Cluster) send(from *simworld.Node, m *raft.Message) {
	if m.Kind == raft.MsgPreVote || m.Kind == raft.MsgVote {
		c.Node(from.ID).campaigns++
	}
	c.net.send(*m)
}

// Settle delivers messages, persists writes and completes all other pending work, until only a tick could cause more.
func (c *Cluster) Settle() {
	for range settleRoundsMax {
		if !c.settleOnce() {
			return
		}
	}
	c.world.Check.Breach(simworld.RuleLiveness, "the cluster did not come to rest in %d rounds", settleRoundsMax)
}

func (c *Cluster) settleOnce() bool {
	busy := len(c.net.packets) > 0
	for range len(c.net.packets) {
		c.Deliver(0)
	}

	for _, n := range c.nodes {
		if !n.Up() {
			continue
		}
		if n.held {
			busy = true
			c.Release(n.ID())
		}
		if n.Writes() > 0 || n.Unreported() {
			busy = true
			c.Sync(n.ID())
		}
		if c.settleNode(n) {
			busy = true
		}
	}

	return busy
}

// settleNode processes a node's pending work other than messages and writes.
func (c *Cluster) settleNode(n *Node) (busy bool) {
	for _, debt := range []struct {
		owed func() bool
		pay  func()
	}{
		{func() bool { return n.Applies() > 0 }, func() { c.Apply(n.ID()) }},
		{func() bool { return len(n.fetches) > 0 }, func() { c.Fetch(n.ID(), nil) }},
		{func() bool { return len(n.reading) > 0 }, func() { c.ReadChunk(n.ID(), nil) }},
		{func() bool { return len(n.storing) > 0 }, func() { c.StoreChunk(n.ID(), nil) }},
		{n.Installs, func() { c.Install(n.ID()) }},
	} {
		for debt.owed() {
			busy = true
			debt.pay()
		}
	}

	return busy
}
