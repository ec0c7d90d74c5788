package replica_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	logmem "github.com/raftmark/raftmark/storage/mem"
)

// electionMin is the minimum election timeout with the default options.
const electionMin = 150 * time.Millisecond

func TestLeadershipIsTransferredUnderLoad(t *testing.T) {
	withCluster(t, 3, logmem.Options{SyncDelay: time.Millisecond}, raft.Config{}, func(c *cluster) {
		c.leader()
		stopWriters := c.writeUnderLoad(8)
		for range 6 {
			time.Sleep(50 * time.Millisecond)
			id, leader := c.leader()
			target := id%3 + 1
			start := time.Now()
			if err := leader.Transfer(context.Background(), target); err != nil {
				t.Fatal(err)
			}
			if newLeader := c.currentLeader(); newLeader == nil || newLeader != c.nodes[target] ||
				time.Since(start) > electionMin {
				t.Errorf("transfer from node %d to node %d took %v, want the target to be the leader within one election timeout",
					id, target, time.Since(start))
			}
			if transferEvents := leader.events.ofKind(replica.EventTransfer); len(transferEvents) == 0 ||
				transferEvents[len(transferEvents)-1].Peer != target {
				t.Errorf("node %d: got the transfer events %v, want the last event to have the target as its Peer", id,
					transferEvents)
			}
		}
		c.checkNoneLost(stopWriters())
	})
}

func TestFailedTransferIsReported(t *testing.T) {
	withCluster(t, 3, logmem.Options{}, raft.Config{}, func(c *cluster) {
		id, leader := c.leader()
		target := id%3 + 1
		c.network.SetLink(id, target, false)
		outcome := make(chan error, 1)
		go func() { outcome <- leader.Transfer(context.Background(), target) }()
		time.Sleep(20 * time.Millisecond)
		if _, err := leader.ProposeWait(context.Background(), []byte("during")); err != nil {
			t.Errorf("proposal during a failing transfer: got %v, want success", err)
		}
		if err := <-outcome; !errors.Is(err, replica.ErrNotTransferred) || !replica.Definite(err) {
			t.Errorf("got %v, want ErrNotTransferred", err)
		}
		c.mustPropose(leader, "after") // the node is still the leader
		if m := leader.Metrics(); m.Transfers != 1 || m.TransfersFailed != 1 {
			t.Errorf("got %d transfers and %d failed transfers, want 1 and 1", m.Transfers, m.TransfersFailed)
		}
	})
}

func TestProposalsDuringTransferAreRedirected(t *testing.T) {
	withCluster(t, 3, logmem.Options{SyncDelay: time.Millisecond}, raft.Config{}, func(c *cluster) {
		id, leader := c.leader()
		target := id%3 + 1
		transferResult := make(chan error, 1)
		go func() { transferResult <- leader.Transfer(context.Background(), target) }()
		synctest.Wait() // the transfer has started, and is waiting for an fsync
		_, err := leader.ProposeWait(context.Background(), []byte("during"))
		var notLeader replica.ErrNotLeader
		if !errors.As(err, &notLeader) || notLeader.Leader != target || !replica.Definite(err) {
			t.Errorf("proposal during the transfer to node %d: got %v, want ErrNotLeader with that node as the leader", target,
				err)
		}
		if err := <-transferResult; err != nil {
			t.Error(err)
		}
	})
}

func TestProposalsTimeOutWaitingForNewLeader(t *testing.T) {
	withCluster(t, 3, logmem.Options{SyncDelay: time.Millisecond}, raft.Config{}, func(c *cluster) {
		id, leader := c.leader()
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		transferResult := make(chan error, 1)
		go func() { transferResult <- leader.Transfer(ctx, id%3+1) }()
		synctest.Wait()
		for status := leader.Status(); status.Role == raft.Leader; status = leader.Status() {
			time.Sleep(100 * time.Microsecond)
		}

		c.setLinksUp(id, false) // the old leader has voted, and will not learn the result of the election
		start := time.Now()
		_, err := leader.ProposeWait(context.Background(), []byte("during"))
		elapsed := time.Since(start)
		if !errors.Is(err, raft.ErrNotLeader) || !replica.Definite(err) || elapsed < electionMin/2 ||
			elapsed > 2*electionMin {
			t.Errorf("proposal during the election: got %v after %v, want ErrNotLeader after about one election timeout", err,
				elapsed)
		}
		<-transferResult
	})
}

func TestStopTransfersLeadership(t *testing.T) {
	withCluster(t, 3, logmem.Options{SyncDelay: time.Millisecond}, raft.Config{}, func(c *cluster) {
		id, leader := c.leader()
		c.mustPropose(leader, "x")
		start := time.Now()
		c.remove(id)
		if err := leader.stop(); err != nil {
			t.Error(err)
		}
		_, newLeader := c.leader()
		c.mustPropose(newLeader, "y")
		if elapsed := time.Since(start); elapsed >= electionMin/2 {
			t.Errorf("got the new leader's first commit %v after Stop, want less than half an election timeout", elapsed)
		}
	})
}

// TransferLeadership transfers leadership away if the node is the leader and another voter exists. Otherwise it does
// nothing.
func TestTransferLeadership(t *testing.T) {
	withCluster(t, 3, logmem.Options{SyncDelay: time.Millisecond}, raft.Config{}, func(c *cluster) {
		ctx := context.Background()
		id, leader := c.leader()
		_, follower := c.follower()
		if err := follower.TransferLeadership(ctx); err != nil {
			t.Errorf("TransferLeadership on a follower: got %v, want nil", err)
		}
		if currentLeader := c.currentLeader(); currentLeader != leader {
			t.Error("TransferLeadership on a follower changed the leader")
		}

		transferResult := make(chan error, 1)
		go func() { transferResult <- leader.Transfer(ctx, id%3+1) }()
		synctest.Wait() // the transfer has started, and is waiting for an fsync
		if err := errors.Join(leader.TransferLeadership(ctx), <-transferResult); err != nil {
			t.Errorf("TransferLeadership on the leader during a transfer: got %v, want nil", err)
		}
		if currentLeader := c.currentLeader(); currentLeader != c.nodes[id%3+1] {
			t.Error("the transfer target is not the leader")
		}

		id, leader = c.leader()
		c.setLinksUp(id, false)
		if err := leader.TransferLeadership(ctx); err == nil {
			t.Error("TransferLeadership on an isolated leader: got nil, want an error")
		}
	})

	withCluster(t, 1, logmem.Options{}, raft.Config{}, func(c *cluster) {
		_, soleVoter := c.leader()
		c.changeConfig(raft.Change{Kind: raft.AddLearner, ID: 2, Address: "mem:2"})
		if err := soleVoter.TransferLeadership(context.Background()); err != nil {
			t.Errorf("TransferLeadership without another voter: got %v, want nil", err)
		}
		c.mustPropose(soleVoter, "x")
	})
}

func TestStopDoesNotWaitForUnreachableFollowers(t *testing.T) {
	withCluster(t, 3, logmem.Options{}, raft.Config{}, func(c *cluster) {
		id, leader := c.leader()
		c.setLinksUp(id, false)
		c.remove(id)
		start := time.Now()
		if err := leader.stop(); err != nil {
			t.Error(err)
		}
		if elapsed := time.Since(start); elapsed > 4*electionMin {
			t.Errorf("Stop took %v, want at most four election timeouts", elapsed)
		}
	})
}

func TestStalledLeaderTransfersLeadership(t *testing.T) {
	o := replica.Options{DiskStallMax: 100 * time.Millisecond}
	withClusterOptions(t, 3, logmem.Options{ManualSync: true}, o, func(c *cluster) {
		stopSyncing := c.syncAll()
		id, leader := c.leader()
		stopSyncing()
		outcome := make(chan error, 1)
		go func() {
			_, err := leader.ProposeWait(context.Background(), []byte("during"))
			outcome <- err
		}()
		c.remove(id)
		stopSyncing = c.syncAll() // sync only the other two nodes
		time.Sleep(100*time.Millisecond + electionMin/2)
		newLeader := c.currentLeader()
		if newLeader == nil || len(leader.events.ofKind(replica.EventTransfer)) != 1 {
			t.Errorf("half an election timeout after the stall: got the events %v, want one transfer event and a new leader",
				leader.events.list)
		}

		stopSyncing()
		c.nodes[id] = leader
		stopSyncing = c.syncAll()
		if err := <-outcome; err != nil {
			t.Errorf("proposal committed by the new leader: got %v, want success", err)
		}

		for _, n := range c.nodes {
			if err := n.Halt(); err != nil {
				t.Error(err)
			}
		}
		stopSyncing()
	})
}
