package rafttest

import (
	"fmt"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/simworld"
)

// Node is one server and its pending work.
type Node struct {
	server    simworld.Node
	cfg       raft.Config // used at the next start
	starts    uint64
	campaigns int // vote and pre-vote requests sent

	persisted raft.WriteID
	reported  raft.WriteID
	fetches   []raft.Fetch
	reading   []raft.ReadChunk
	storing   []raft.StoreChunk
	discard   *simworld.Received // installed snapshot to discard
	held      bool
}

// newNode adds a stopped node with the disk contents given in o.
func (c *Cluster) newNode(id raft.NodeID, o Options, voters []raft.NodeID) error {
	cfg := o.Config
	cfg.ID = id
	if int(id) <= len(voters) {
		cfg.Voters = voters
	}

	n := &Node{cfg: cfg.WithDefaults()}
	c.nodes = append(c.nodes, n)
	s := &n.server
	c.world.Add(s, n.cfg.Bootstrap)
	s.Disk.Hard = o.Disks[id].HardState

	if err := s.Disk.Log.Store(o.Disks[id].span()); err != nil {
		return fmt.Errorf("fill the disk of node %d: %w", id, err)
	}

	commit := s.Disk.Hard.Commit
	if commit > s.Disk.Log.LastIndex() {
		return fmt.Errorf("fill the disk of node %d: commit %d, but its log ends at %v", id, commit, s.Disk.Log.Last())
	}

	c.world.Check.Given(s)
	c.world.Apply(s, s.Disk.Log.Span(0, commit), nil)
	return nil
}

// ID returns the node's ID.
func (n *Node) ID() raft.NodeID { return n.server.ID }

// Up reports whether the node is running.
func (n *Node) Up() bool { return n.server.Up() }

// Core returns the node's core, nil while it is down.
func (n *Node) Core() *raft.Core { return n.server.Core }

// Writes returns the number of pending writes.
func (n *Node) Writes() int { return len(n.server.Disk.Writes) }

// Unreported reports whether a durable write has not been reported to the core yet.
func (n *Node) Unreported() bool { return n.Up() && n.persisted > n.reported }

// Applies returns the number of pending batches of entries that can be applied now.
func (n *Node) Applies() int {
	jobs := n.server.Jobs
	count := 0
	for count < len(jobs) && jobs[count].Restore == nil {
		count++
	}
	return count
}

// Fetches and ChunksToStore return the number of pending requests of each kind.
func (n *Node) Fetches() int       { return len(n.fetches) }
func (n *Node) ChunksToStore() int { return len(n.storing) }

// Installs reports whether the next step of a snapshot installation can run.
func (n *Node) Installs() bool { return n.discard != nil || n.server.CanRestore() }

// Held reports whether the node's Ready is deferred by [Cluster.Hold].
func (n *Node) Held() bool { return n.held }

// Applied returns the index of the last entry applied to the state machine.
func (n *Node) Applied() raft.Index { return n.server.Applied }

// Durable returns the last durable entry.
func (n *Node) Durable() raft.EntryID { return n.server.Disk.Log.Last() }

// HardState returns the durable hard state.
func (n *Node) HardState() raft.HardState { return n.server.Disk.Hard }

// First returns the last compacted entry.
func (n *Node) First() raft.EntryID { return n.server.Log.First }

// Entries returns the entries after First that the core has asked to store, durable or not. Do not modify them.
func (n *Node) Entries() []raft.Entry { return n.server.Log.Entries }

// start boots a node from its disk.
func (c *Cluster) start(n *Node) error {
	cfg := n.cfg
	cfg.Incarnation = n.starts
	if err := c.world.Start(&n.server, cfg); err != nil {
		return err
	}
	n.starts++
	n.persisted = 0
	n.reported = 0
	return nil
}
