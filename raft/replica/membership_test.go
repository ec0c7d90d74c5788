package replica_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	logmem "github.com/raftmark/raftmark/storage/mem"
)

// changeConfig submits a configuration change to the current leader, and retries until it succeeds.
func (c *cluster) changeConfig(changes ...raft.Change) {
	c.t.Helper()
	var err error
	for range 500 {
		_, leader := c.leader()
		ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
		err = leader.ChangeConfig(ctx, changes)
		cancel()
		if err == nil {
			return
		}
		if !replica.Definite(err) {
			c.t.Fatalf("ChangeConfig(%v): %v", changes, err)
		}
		time.Sleep(10 * time.Millisecond)
	}
	c.t.Fatalf("ChangeConfig(%v) is still rejected after 500 attempts: %v", changes, err)
}

func (c *cluster) awaitMembers(want string) {
	c.t.Helper()
	c.await("the members are "+want, func() bool {
		for _, n := range c.nodes {
			if s := n.Status(); s.Configuration.String() != want || s.ConfigurationIndex > s.CommitIndex {
				return false
			}
		}
		return true
	})
}

func TestMembershipChangesUnderLoad(t *testing.T) {
	o := frequentCompactionOptions()
	withClusterOptions(t, 3, logmem.Options{SyncDelay: time.Millisecond}, o, func(c *cluster) {
		c.leader()
		stopWriters := c.writeUnderLoad(8)
		time.Sleep(200 * time.Millisecond)
		for id := raft.NodeID(4); id <= 5; id++ {
			c.changeConfig(raft.Change{Kind: raft.AddLearner, ID: id, Address: fmt.Sprintf("mem:%d", id)})
			c.start(id, c.newLog())
		}

		c.changeConfig(raft.Change{Kind: raft.Promote, ID: 4}, raft.Change{Kind: raft.Promote, ID: 5})
		c.awaitMembers("1 2 3 4 5")
		id, oldLeader := c.leader()
		removedID := id%3 + 1
		c.changeConfig(raft.Change{Kind: raft.Remove, ID: id}, raft.Change{Kind: raft.Remove, ID: removedID})
		c.await("the removed leader steps down", func() bool { return oldLeader.Status().Role != raft.Leader })
		for _, removed := range []raft.NodeID{id, removedID} {
			n := c.nodes[removed]
			c.remove(removed)
			if err := n.Halt(); err != nil {
				t.Error(err)
			}
		}

		_, leader := c.leader()
		if s := leader.Status(); len(s.Configuration.Members) != 3 || s.Configuration.Joint() {
			t.Errorf("got configuration %v, want 3 members and no joint configuration", s.Configuration)
		}

		time.Sleep(200 * time.Millisecond)
		c.checkNoneLost(stopWriters())
		if n := c.nodes[5]; n.Metrics().SnapshotsInstalled == 0 {
			t.Errorf("node 5 installed no snapshot, want at least one; status: %+v", n.Status())
		}
	})
}

func TestConfigurationsAreReported(t *testing.T) {
	withCluster(t, 3, logmem.Options{}, raft.Config{}, func(c *cluster) {
		c.leader()
		c.changeConfig(raft.Change{Kind: raft.AddLearner, ID: 4, Address: "mem:4"})
		c.start(4, c.newLog())
		c.awaitMembers("1 2 3 +4")
		for id, n := range c.nodes {
			configEvents := n.events.ofKind(replica.EventConfig)
			if len(configEvents) == 0 {
				t.Fatalf("node %d reported no configuration", id)
			}
			m, ok := configEvents[len(configEvents)-1].Configuration.Member(4)
			if !ok || m.Address != "mem:4" {
				t.Errorf("node %d: got the configuration events %v, want the last event to include node 4 and its address", id,
					configEvents)
			}
			if initialConfig := configEvents[0].Configuration.String(); id != 4 && initialConfig != "1 2 3" {
				t.Errorf("node %d reported configuration %v at startup, want 1 2 3", id, initialConfig)
			}
		}
	})
}

func TestImpossibleChangesAreRefused(t *testing.T) {
	withCluster(t, 3, logmem.Options{}, raft.Config{}, func(c *cluster) {
		id, leader := c.leader()
		_, follower := c.follower()
		ctx := context.Background()
		for _, tc := range []struct {
			n       *node
			changes []raft.Change
			want    error
		}{
			{leader, nil, raft.ErrBadChange},
			{leader, []raft.Change{{Kind: raft.Promote, ID: 7}}, raft.ErrNotMember},
			{leader, []raft.Change{{Kind: raft.AddLearner, ID: 2}}, raft.ErrMember},
			{follower, []raft.Change{{Kind: raft.Remove, ID: 2}}, replica.ErrNotLeader{Leader: id}},
		} {
			if err := tc.n.ChangeConfig(ctx, tc.changes); !errors.Is(err, tc.want) || !replica.Definite(err) {
				t.Errorf("ChangeConfig(%v): got %v, want %v, marked as a definite failure", tc.changes, err, tc.want)
			}
		}

		if err := leader.Transfer(ctx, 7); !errors.Is(err, raft.ErrNotMember) {
			t.Errorf("transfer to the non-member 7: got %v, want ErrNotMember", err)
		}
		if err := follower.Transfer(ctx, raft.None); !errors.Is(err, raft.ErrNotLeader) {
			t.Errorf("transfer by a follower: got %v, want ErrNotLeader", err)
		}
	})
}

func TestReplacedConfigChangeReturnsErrRolledBack(t *testing.T) {
	withCluster(t, 3, logmem.Options{}, raft.Config{}, func(c *cluster) {
		id, oldLeader := c.leader()
		c.mustPropose(oldLeader, "x")
		c.setLinksUp(id, false)
		outcome := make(chan error, 1)
		go func() {
			outcome <- oldLeader.ChangeConfig(context.Background(),
				[]raft.Change{{Kind: raft.AddLearner, ID: 4, Address: "mem:4"}})
		}()
		c.await("another node is leader", func() bool { leaderID, _ := c.leader(); return leaderID != id })
		_, newLeader := c.leader()
		for range 5 {
			c.mustPropose(newLeader, "y")
		}
		c.setLinksUp(id, true)
		if err := <-outcome; !errors.Is(err, replica.ErrRolledBack) || !replica.Definite(err) {
			t.Errorf("got %v, want ErrRolledBack", err)
		}
		c.awaitMembers("1 2 3")
	})
}

func TestWipedNodeIsDetectedAndReplaced(t *testing.T) {
	withCluster(t, 3, logmem.Options{}, raft.Config{}, func(c *cluster) {
		id, _ := c.follower()
		_, leader := c.leader()
		for range 20 {
			c.mustPropose(leader, "x")
		}

		c.awaitApplied(20)
		c.crash(id)
		delete(c.disks, id)
		c.start(id, c.newLog())    // with an empty disk
		c.mustPropose(leader, "y") // the other two nodes form a majority
		c.await("the leader detects that the follower lost its log", func() bool {
			for _, p := range leader.Status().Peers {
				if p.ID == id {
					return p.Lost
				}
			}
			return false
		})

		c.changeConfig(raft.Change{Kind: raft.Remove, ID: id}, raft.Change{Kind: raft.AddLearner, ID: 4, Address: "mem:4"})
		wipedNode := c.nodes[id]
		c.remove(id)
		_ = wipedNode.Halt()
		c.start(4, c.newLog())
		c.changeConfig(raft.Change{Kind: raft.Promote, ID: 4})
		c.awaitApplied(21)
	})
}

// proposeUnderLoad runs n writers that propose on the target node. Each writer stops at its first error, and sends that
// error to the returned channel.
func (c *cluster) proposeUnderLoad(target *node, n int) (outcomes <-chan error) {
	errs := make(chan error, n)
	for i := range n {
		go func() {
			for j := 0; ; j++ {
				if _, err := target.ProposeWait(context.Background(), fmt.Appendf(nil, "<%d.%d>", i, j)); err != nil {
					errs <- err
					return
				}
			}
		}()
	}
	return errs
}

// removeLeaderUnderLoad makes the leader remove itself under load, and returns its ID and the writers' errors.
func (c *cluster) removeLeaderUnderLoad(writers int) (raft.NodeID, <-chan error) {
	c.t.Helper()
	id, leader := c.leader()
	outcomes := c.proposeUnderLoad(leader, writers)
	time.Sleep(100 * time.Millisecond)
	if err := leader.ChangeConfig(context.Background(), []raft.Change{{Kind: raft.Remove, ID: id}}); err != nil {
		c.t.Fatal(err)
	}
	return id, outcomes
}

func TestLeaderThatRemovesItselfCompletesAllProposals(t *testing.T) {
	withCluster(t, 3, logmem.Options{SyncDelay: time.Millisecond}, raft.Config{}, func(c *cluster) {
		const writers = 32
		_, outcomes := c.removeLeaderUnderLoad(writers)
		for range writers {
			if err := <-outcomes; !replica.Definite(err) {
				t.Errorf("got %v, want a definite failure (one that guarantees that the proposal was not applied)", err)
			}
		}
	})
}

func TestIsolatedRemovedLeaderFailsItsProposals(t *testing.T) {
	withCluster(t, 3, logmem.Options{SyncDelay: time.Millisecond}, raft.Config{}, func(c *cluster) {
		const writers = 32
		id, outcomes := c.removeLeaderUnderLoad(writers)
		leader := c.nodes[id]
		c.setLinksUp(id, false) // the removal is committed, but the proposals after the removal are not
		c.await("the removed leader steps down", func() bool { return leader.Status().Role != raft.Leader })
		unknownCount := 0
		for range writers {
			select {
			case err := <-outcomes:
				if errors.Is(err, replica.ErrUnknown) {
					unknownCount++
				}
			case <-time.After(10 * time.Millisecond):
				t.Fatal("a proposal did not complete")
			}
		}

		if unknownCount == 0 {
			t.Error("no proposal failed with ErrUnknown, want that error for the proposals that were in flight")
		}
	})
}
