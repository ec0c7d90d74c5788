package rafttest

import (
	"fmt"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/simworld"
)

// Propose proposes commands on a node and returns how many it accepted.
func (c *Cluster) Propose(id raft.NodeID, commands ...string) int {
	n := c.Node(id)
	if !n.Up() {
		return 0
	}
	entries := make([]raft.Entry, 0, len(commands))
	for _, command := range commands {
		entries = append(entries, raft.Entry{Data: []byte(command)})
	}
	taken := n.Core().Propose(entries)
	c.tracef("%d  takes %d of %d commands", id, taken, len(commands))
	c.after(n)
	return taken
}

// Change asks a node to change the configuration.
func (c *Cluster) Change(id raft.NodeID, changes ...raft.Change) error {
	n := c.Node(id)
	if !n.Up() {
		return fmt.Errorf("%d is down: %w", id, raft.ErrNotLeader)
	}
	err := n.Core().ChangeConfig(changes)
	if err != nil {
		c.tracef("%d  refuses: %v", id, err)
	} else {
		configuration, index := n.Core().Configuration()
		c.tracef("%d  takes the change: %s at %d", id, simworld.DescribeConfiguration(configuration), index)
	}
	c.after(n)
	return err
}

// Transfer asks a node to transfer leadership. If to is None, the node picks the target.
func (c *Cluster) Transfer(id, to raft.NodeID) error {
	n := c.Node(id)
	if !n.Up() {
		return fmt.Errorf("%d is down: %w", id, raft.ErrNotLeader)
	}
	err := n.Core().Transfer(to)
	if err != nil {
		c.tracef("%d  refuses: %v", id, err)
	} else {
		c.tracef("%d  hands leadership over", id)
	}
	c.after(n)
	return err
}

// Read requests a read index from a node, and returns the token of the request.
func (c *Cluster) Read(id raft.NodeID) uint64 {
	n := c.Node(id)
	if !n.Up() {
		return 0
	}
	c.tokens++
	c.tracef("%d  is asked for read %d", id, c.tokens)
	c.world.Check.Asked(&n.server, c.tokens)
	n.Core().ReadIndex(c.tokens)
	c.after(n)
	return c.tokens
}

// SafeReads returns how many reads were answered with an index.
func (c *Cluster) SafeReads() int { return c.safeReads }

// SetClock sets a node's clock.
func (c *Cluster) SetClock(id raft.NodeID, nanos int64) {
	if n := c.Node(id); n.Up() {
		n.Core().SetClock(nanos)
	}
}

// StepDown makes a leader step down, as a driver does on a disk stall.
func (c *Cluster) StepDown(id raft.NodeID) {
	if n := c.Node(id); n.Up() {
		n.Core().StepDown()
		c.after(n)
	}
}

// Disconnected tells the first node that its connections to the second node broke.
func (c *Cluster) Disconnected(id, from raft.NodeID) {
	if n := c.Node(id); n.Up() {
		c.tracef("%d  is disconnected from %d", id, from)
		n.Core().Disconnected(from)
		c.after(n)
	}
}

// takeReads checks and traces the read results of a Ready.
func (c *Cluster) takeReads(s *simworld.Node, reads []raft.Read) {
	for _, r := range reads {
		c.world.Check.Answered(s, &r)
		if r.Err != nil {
			c.tracef("%d  read %d fails: %v", s.ID, r.Token, r.Err)
		} else {
			c.safeReads++
			c.tracef("%d  read %d is safe once %d is applied", s.ID, r.Token, r.Index)
		}
	}
}
