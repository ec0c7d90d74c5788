package raft_test

import (
	"slices"
	"testing"

	"github.com/raftmark/raftmark/raft"
)

// testCluster connects test nodes by a network that preserves order and drops only the messages that the test selects.
type testCluster struct {
	t          *testing.T
	cfg        raft.Config
	ids        []raft.NodeID
	nodes      map[raft.NodeID]*testNode
	shouldDrop func(m raft.Message) bool // returns true to drop the message
	onSend     func(m raft.Message)      // if not nil, called for each message sent
}

// newTestCluster returns a cluster in which all the given servers are voters.
func newTestCluster(t *testing.T, cfg raft.Config, ids ...raft.NodeID) *testCluster {
	t.Helper()
	if cfg.ElectionTicksMin == 0 {
		cfg.ElectionTicksMin = electionTicks
	}
	c := &testCluster{t: t, cfg: cfg, nodes: map[raft.NodeID]*testNode{}}
	for _, id := range ids {
		c.start(id, ids)
	}
	c.heal()
	return c
}

func (c *testCluster) start(id raft.NodeID, voters []raft.NodeID) {
	c.t.Helper()
	cfg := c.cfg
	cfg.ID = id
	cfg.Voters = voters
	cfg.Seed = uint64(id)
	c.nodes[id] = newTestNode(c.t, cfg, raft.Boot{})
	c.ids = append(c.ids, id)
}

// join starts a server with an empty configuration, and adds it as a learner.
func (c *testCluster) join(leader, id raft.NodeID) {
	c.t.Helper()
	c.start(id, []raft.NodeID{})
	c.change(leader, raft.Change{Kind: raft.AddLearner, ID: id})
	c.settle()
}

// change proposes a configuration change, and fails the test if the leader rejects it.
func (c *testCluster) change(leader raft.NodeID, changes ...raft.Change) {
	c.t.Helper()
	if err := c.nodes[leader].core.ChangeConfig(changes); err != nil {
		c.t.Fatalf("%v: %v", changes, err)
	}
}

func (c *testCluster) heal() { c.shouldDrop = func(raft.Message) bool { return false } }

// isolate partitions the given servers from the rest. They can still reach each other.
func (c *testCluster) isolate(ids ...raft.NodeID) {
	c.shouldDrop = func(m raft.Message) bool { return slices.Contains(ids, m.From) != slices.Contains(ids, m.To) }
}

// settle processes each Ready and delivers all messages until the cluster is idle. It ignores errors from Step, because
// the receivers count those in Status.Dropped.
func (c *testCluster) settle() {
	c.t.Helper()
	for range 100_000 {
		var sent []raft.Message
		for _, id := range c.ids {
			c.nodes[id].handleReady()
			sent = append(sent, c.nodes[id].takeSent()...)
		}
		if len(sent) == 0 {
			return
		}
		for _, m := range sent {
			if c.onSend != nil {
				c.onSend(m)
			}
			if receiver := c.nodes[m.To]; receiver != nil && !c.shouldDrop(m) {
				_ = receiver.core.Step(m)
			}
		}
	}
	c.t.Fatal("the cluster does not become idle")
}

// tick ticks the given servers n times, and settles after each tick. Without IDs, it ticks all servers.
func (c *testCluster) tick(n int, ids ...raft.NodeID) {
	c.t.Helper()
	if len(ids) == 0 {
		ids = c.ids
	}
	for range n {
		for _, id := range ids {
			c.nodes[id].core.Tick()
		}
		c.settle()
	}
}

// elect makes a server the leader. It first ticks the other followers until they forget the previous leader.
func (c *testCluster) elect(id raft.NodeID) *raft.Core {
	c.t.Helper()
	core := c.nodes[id].core
	for range 50 {
		if core.Role() == raft.Leader {
			return core
		}
		for _, other := range c.ids { // tick each follower only until it would grant a vote
			for range electionTicks {
				if o := c.nodes[other].core; other != id && o.Role() == raft.Follower && o.Leader() != raft.None {
					o.Tick()
				}
			}
		}
		role := core.Role()
		for range 2*electionTicks + 1 {
			if core.Role() == role {
				core.Tick()
			}
		}
		c.settle()
	}

	c.t.Fatalf("server %d is %v in term %d, want a leader", id, core.Role(), core.Term())
	return nil
}

// propose proposes n commands, and fails the test unless the leader accepts all of them.
func (c *testCluster) propose(leader raft.NodeID, n int) {
	c.t.Helper()
	if got := c.nodes[leader].core.Propose(commands(n, 1)); got != n {
		c.t.Fatalf("server %d accepted %d of %d commands", leader, got, n)
	}
}

func (c *testCluster) core(id raft.NodeID) *raft.Core { return c.nodes[id].core }

// configuration returns a server's current configuration as a string.
func (c *testCluster) configuration(id raft.NodeID) string {
	configuration, _ := c.core(id).Configuration()
	return configuration.String()
}

// requireSameLogs checks that the servers have the same log, fully committed and applied.
func (c *testCluster) requireSameLogs(ids ...raft.NodeID) {
	c.t.Helper()
	for _, id := range ids {
		node := c.nodes[id]
		first := c.nodes[ids[0]]
		last := first.core.LastIndex()
		if node.core.LastIndex() != last || node.core.CommitIndex() != last || node.applied != last ||
			node.entryID(last) != first.entryID(last) {
			c.t.Errorf("server %d: got %+v, want the full log of server %d, up to %d", id, node.core.Status(), ids[0], last)
		}
	}
}
