package replica_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	logmem "github.com/raftmark/raftmark/storage/mem"
)

// These functions return disk states. The reserve is the free space that a node tries to keep. Free space is slightly
// below the reserve (lowDisk), near zero (almostFullDisk), or far above the reserve (ampleDisk). A node treats the
// first two states as a full disk, and Replica.CheckSpace then returns an error.
func lowDisk() replica.Disk        { return replica.Disk{Low: true, FreeBytes: 900, ReserveBytes: 1000} }
func almostFullDisk() replica.Disk { return replica.Disk{Low: true, FreeBytes: 10, ReserveBytes: 1000} }
func ampleDisk() replica.Disk      { return replica.Disk{FreeBytes: 5000, ReserveBytes: 1000} }

// wantDiskFull checks that a node rejects a proposal with ErrDiskFull, and appends nothing to the log.
func (c *cluster) wantDiskFull(n *node) {
	c.t.Helper()
	lastIndexBefore := n.Status().LastIndex
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	_, err := n.ProposeWait(ctx, []byte("too much"))
	if !errors.Is(err, replica.ErrDiskFull) || !replica.Definite(err) {
		c.t.Fatalf("got %v, want ErrDiskFull, marked as a definite failure", err)
	}
	if lastIndexAfter := n.Status().LastIndex; lastIndexAfter != lastIndexBefore {
		c.t.Fatalf("a refused proposal was appended: the last index went from %d to %d", lastIndexBefore, lastIndexAfter)
	}
}

// waitForHeartbeats lets a few rounds of heartbeats pass.
func waitForHeartbeats() { time.Sleep(200 * time.Millisecond) }

func TestLeaderWithFullDiskTransfersLeadershipAndRecovers(t *testing.T) {
	withClusterOptions(t, 3, logmem.Options{}, replica.Options{}, func(c *cluster) {
		id, leader := c.leader()
		c.mustPropose(leader, "before")
		waitForHeartbeats()
		leader.SetDisk(lowDisk())
		time.Sleep(2 * electionMin / 3)
		c.remove(id)
		newLeader := c.currentLeader()
		c.nodes[id] = leader
		if newLeader == nil || len(leader.events.ofKind(replica.EventDiskFull)) != 1 || leader.CheckSpace() == nil {
			t.Fatalf("after two thirds of an election timeout: got the events %v, want one disk-full event and a new leader",
				leader.events.list)
		}

		for i := range 50 {
			c.mustPropose(newLeader, fmt.Sprint(i))
		}
		waitForHeartbeats()
		if n := len(leader.stateMachine.list()); n > 5 || leader.Metrics().MessagesNoRoom == 0 {
			t.Errorf("node with the full disk: got %d more commands applied, want at most 4 because the node drops appends", n-1)
		}

		leader.SetDisk(ampleDisk())
		c.awaitApplied(51)
		if len(leader.events.ofKind(replica.EventDiskSpace)) != 1 || leader.CheckSpace() != nil {
			t.Errorf("after space was freed: got the events %v, want one EventDiskSpace and no error", leader.events.list)
		}
	})
}

func TestClusterWithFullDisksRefusesWritesAndServesReads(t *testing.T) {
	withClusterOptions(t, 3, logmem.Options{}, replica.Options{}, func(c *cluster) {
		id, leader := c.leader()
		c.mustPropose(leader, "before")
		c.awaitApplied(1)
		for _, n := range c.nodes {
			n.SetDisk(almostFullDisk())
		}

		waitForHeartbeats()
		if leaderID, _ := c.leader(); leaderID != id {
			t.Errorf("node %d transferred leadership to %d, whose disk is also full", id, leaderID)
		}

		c.wantDiskFull(leader)
		log := c.crash(id)
		c.start(id, log).SetDisk(almostFullDisk())
		_, leader = c.leader() // the new leader can commit its no-op despite the full disks
		for id, n := range c.nodes {
			ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
			if _, err := n.ReadIndex(ctx); err != nil {
				t.Errorf("read on node %d: %v; status %+v", id, err, n.Status())
			}
			cancel()
		}

		waitForHeartbeats()
		c.wantDiskFull(leader)
		for _, n := range c.nodes {
			n.SetDisk(ampleDisk())
		}

		waitForHeartbeats()
		_, leader = c.leader()
		c.mustPropose(leader, "after")
		c.awaitApplied(2)
	})
}

// The followers have space, but their syncs stall, so no transfer target can catch up.
func TestLeaderWithFullDiskStepsDownIfTransferFails(t *testing.T) {
	o := replica.Options{DiskStallMax: replica.DiskStallIgnored}
	withClusterOptions(t, 3, logmem.Options{ManualSync: true}, o, func(c *cluster) {
		stopSyncing := c.syncAll()
		id, leader := c.leader()
		waitForHeartbeats()
		stopSyncing()
		leader.Propose(&replica.Proposal{Data: []byte("x"), Done: func(*replica.Proposal) {}})
		time.Sleep(10 * time.Millisecond)
		leader.SetDisk(lowDisk())
		waitForHeartbeats()
		waitForHeartbeats()
		if leader.Status().Role == raft.Leader {
			t.Error("the node with the full disk is still the leader after the transfer timed out")
		}

		stopSyncing = c.syncAll()
		if leaderID, _ := c.leader(); leaderID == id || len(leader.events.ofKind(replica.EventLeader)) != 1 {
			t.Errorf("node %d was elected again despite its full disk, want a leader with free disk space", id)
		}

		for _, n := range c.nodes {
			_ = n.stop()
		}
		stopSyncing()
	})
}

// If only a minority of the nodes has disk space, the leader does not transfer leadership. A new leader could not
// commit anything either, and would not reject proposals promptly.
func TestNoTransferIfOnlyMinorityHasSpace(t *testing.T) {
	withClusterOptions(t, 3, logmem.Options{}, replica.Options{}, func(c *cluster) {
		id, leader := c.leader()
		_, follower := c.follower()
		follower.SetDisk(lowDisk())
		leader.SetDisk(lowDisk())
		waitForHeartbeats()
		if leaderID, _ := c.leader(); leaderID != id {
			t.Errorf("node %d transferred leadership to %d, the only node with space", id, leaderID)
		}
		c.wantDiskFull(leader)
		follower.SetDisk(ampleDisk())
		waitForHeartbeats()
		leaderID, newLeader := c.leader()
		if leaderID == id {
			t.Errorf("node %d is still leader, although two nodes have space", id)
		}
		c.mustPropose(newLeader, "after")
	})
}

func TestLeaderRefusesWritesIfFollowerDisksAreFull(t *testing.T) {
	withClusterOptions(t, 3, logmem.Options{}, replica.Options{}, func(c *cluster) {
		id, leader := c.leader()
		for nodeID, n := range c.nodes {
			if nodeID != id {
				n.SetDisk(lowDisk())
			}
		}
		waitForHeartbeats()
		c.wantDiskFull(leader)
		if leader.CheckSpace() != nil {
			t.Errorf("the leader has space, but Room() = %v", leader.CheckSpace())
		}
		_, follower := c.follower()
		follower.SetDisk(ampleDisk())
		waitForHeartbeats()
		c.mustPropose(leader, "two of three have space")
	})
}

// The followers run out of disk space, and receive a command before the leader has learned that their disks are full.
func TestInFlightCommandsCommitWhenDisksFill(t *testing.T) {
	withClusterOptions(t, 3, logmem.Options{}, replica.Options{}, func(c *cluster) {
		id, leader := c.leader()
		waitForHeartbeats()
		for nodeID, n := range c.nodes {
			if nodeID != id {
				n.SetDisk(lowDisk())
			}
		}
		time.Sleep(time.Millisecond)
		c.mustPropose(leader, "on its way")
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		if _, err := leader.ProposeWait(ctx, make([]byte, 200)); err == nil {
			t.Error("the followers accepted in-flight commands larger than 1/8 of the disk reserve, want the commands dropped")
		}
		for _, n := range c.nodes {
			n.SetDisk(ampleDisk())
		}
		c.awaitApplied(2)
	})
}

// In a two-node cluster, the leader appends a command that the follower does not receive, and then loses leadership.
// Both disks then fill up. The next leader can commit only if the follower accepts this entry from the earlier term.
func TestEntriesFromEarlierTermsMayUseHalfOfDiskReserve(t *testing.T) {
	withClusterOptions(t, 2, logmem.Options{}, replica.Options{}, func(c *cluster) {
		id, leader := c.leader()
		followerID, follower := c.follower()
		waitForHeartbeats()
		c.network.SetLink(id, followerID, false)
		c.network.SetLink(followerID, id, false)
		go func() { _, _ = leader.ProposeWait(context.Background(), []byte("left over")) }()
		c.await("the leader steps down", func() bool { return c.currentLeader() == nil })
		leader.SetDisk(almostFullDisk())
		follower.SetDisk(almostFullDisk())
		c.network.SetLink(id, followerID, true)
		c.network.SetLink(followerID, id, true)
		time.Sleep(2 * time.Second)
		if n := len(follower.stateMachine.list()); n > 0 {
			t.Errorf("the follower accepted a command from an earlier term although less than half of the disk reserve was free")
		}

		leader.SetDisk(lowDisk())
		follower.SetDisk(lowDisk())
		c.leader()
		c.awaitApplied(1)
	})
}

// If a follower's disk is full, the leader fills the window of in-flight messages only once, instead of resending the
// window after each heartbeat.
func TestLeaderDoesNotFloodFollowerWithFullDisk(t *testing.T) {
	o := replica.Options{Core: raft.Config{InflightMessagesMax: 16, InflightBytesMax: 1 << 20}}
	withClusterOptions(t, 3, logmem.Options{}, o, func(c *cluster) {
		_, follower := c.follower()
		follower.SetDisk(lowDisk())
		_, leader := c.leader()
		const heartbeats = 100
		for i := range 4 * heartbeats {
			c.mustPropose(leader, fmt.Sprint(i))
			time.Sleep(50 * time.Millisecond / 4)
		}
		droppedMessages := follower.Metrics().MessagesNoRoom
		if droppedMessages == 0 || droppedMessages > heartbeats+32 {
			t.Errorf(
				"got %d dropped messages in %d heartbeats, want about one per heartbeat plus the in-flight window",
				droppedMessages, heartbeats)
		}
		follower.SetDisk(ampleDisk())
		c.awaitApplied(4 * heartbeats)
	})
}

func TestLeadershipTransfersDueToFullDiskAreRateLimited(t *testing.T) {
	withClusterOptions(t, 3, logmem.Options{}, replica.Options{}, func(c *cluster) {
		id, leader := c.leader()
		waitForHeartbeats()
		leader.SetDisk(lowDisk())
		waitForHeartbeats()
		newLeaderID, newLeader := c.leader()
		if newLeaderID == id {
			t.Fatal("the node with the full disk is still the leader")
		}
		c.await("leadership is transferred back", func() bool { return newLeader.Transfer(context.Background(), id) == nil })
		time.Sleep(20 * time.Second)
		if leaderID, _ := c.leader(); leaderID != id {
			t.Errorf("the node with the full disk transferred leadership twice within 30 s")
		}
		time.Sleep(12 * time.Second)
		if leaderID, _ := c.leader(); leaderID == id {
			t.Errorf("the node with the full disk is still the leader after 30 s")
		}
	})
}

func TestServerWithFullDiskCreatesNoSnapshot(t *testing.T) {
	withClusterOptions(t, 2, logmem.Options{}, frequentCompactionOptions(), func(c *cluster) {
		_, leader := c.leader()
		if err := leader.ChangeConfig(context.Background(), []raft.Change{{Kind: raft.AddLearner, ID: 3}}); err != nil {
			t.Fatal(err)
		}

		c.growLog(leader, 300)
		for _, n := range c.nodes {
			n.SetDisk(lowDisk())
		}

		waitForHeartbeats()
		learner := c.start(3, c.newLog())
		time.Sleep(3 * time.Second)
		if n := leader.Metrics().SnapshotsCreated; n > 0 {
			t.Errorf("%d snapshots were created on a full disk", n)
		}

		for _, n := range c.nodes {
			n.SetDisk(ampleDisk())
		}
		c.awaitApplied(300)
		if leader.Metrics().SnapshotsCreated == 0 || learner.Metrics().SnapshotsInstalled == 0 {
			t.Error("no snapshot was sent after space was freed")
		}
	})
}

// fullDiskHider removes the report of a full disk from heartbeat replies, so that the leader sends a snapshot anyway.
type fullDiskHider struct{ replica.Transport }

func (h fullDiskHider) Send(m raft.Message) bool {
	if m.Kind == raft.MsgHeartbeatReply {
		m.Reject = false
		m.Transfer = false
	}
	return h.Transport.Send(m)
}

func TestServerWithFullDiskAcceptsNoSnapshot(t *testing.T) {
	withClusterOptions(t, 3, logmem.Options{}, frequentCompactionOptions(), func(c *cluster) {
		id, _ := c.follower()
		crashedLog := c.crash(id)
		leaderID, leader := c.leader()
		c.growLog(leader, 300)

		// The node is cut off until it knows that its disk is full. Otherwise, the snapshot could arrive first.
		c.network.SetLink(leaderID, id, false)
		c.wrapTransport = func(link replica.Transport) replica.Transport { return fullDiskHider{link} }
		restarted := c.start(id, crashedLog)
		restarted.SetDisk(lowDisk())
		synctest.Wait()
		c.network.SetLink(leaderID, id, true)

		time.Sleep(3 * time.Second)
		if m := restarted.Metrics(); m.SnapshotBytesReceived > 1000 || m.MessagesNoRoom == 0 {
			t.Errorf("on a full disk: stored %d snapshot bytes, want at most 1000; dropped %d messages, want at least 1",
				m.SnapshotBytesReceived, m.MessagesNoRoom)
		}

		restarted.SetDisk(ampleDisk())
		c.awaitApplied(300)
	})
}

func TestNoCompactionWithoutInodes(t *testing.T) {
	options := replica.Options{SnapshotKeepEntries: replica.SnapshotKeepNone}
	withClusterOptions(t, 1, logmem.Options{}, options, func(c *cluster) {
		_, leader := c.leader()
		c.mustPropose(leader, "before")
		leader.SetDisk(replica.Disk{Low: true, LacksInodes: true, ReserveBytes: 1 << 20})
		time.Sleep(2 * time.Second)

		err := leader.Compact(c.t.Context())
		if n := leader.Metrics().Compactions; n != 0 || !errors.Is(err, replica.ErrDiskFull) {
			c.t.Errorf("got %d compactions and the error %v, want none and ErrDiskFull", n, err)
		}
	})
}
