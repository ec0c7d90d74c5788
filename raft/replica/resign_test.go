package replica_test

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
	logmem "github.com/raftmark/raftmark/storage/mem"
)

func TestResignLetsAnotherServerWin(t *testing.T) {
	withCluster(t, 3, logmem.Options{}, raft.Config{}, func(c *cluster) {
		for range 10 {
			id, leader := c.leader()
			time.Sleep(electionMin) // both followers reply
			if leader.Resign(c.term()-1) || !leader.Resign(c.term()) {
				c.t.Fatal("want the leader to resign only for its own term")
			}
			if next, _ := c.leader(); next == id {
				c.t.Fatalf("node %d was elected again", id)
			}
		}

		follower, _ := c.follower()
		c.crash(follower)
		time.Sleep(time.Second)
		if _, leader := c.leader(); leader.Resign(c.term()) {
			c.t.Error("the leader resigned, although the others are not a quorum")
		}
	})
}

func TestLeaderKnowsItsBlockedFollowers(t *testing.T) {
	withSlowDisks(t, 3, raft.Config{}, func(c *cluster, disks map[raft.NodeID]*slowDisk) {
		_, leader := c.leader()
		follower, _ := c.follower()
		disks[follower].fsyncDuration.Store(int64(time.Hour))
		c.writeFor(time.Second)
		if got := leader.BlockedFollowers(); len(got) != 1 || got[0] != follower {
			c.t.Errorf("got %v, want only node %d", got, follower)
		}

		disks[follower].fsyncDuration.Store(0)
		c.await("no follower is blocked", func() bool { return len(leader.BlockedFollowers()) == 0 })
	})
}
