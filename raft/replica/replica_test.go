package replica_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	logmem "github.com/raftmark/raftmark/storage/mem"
)

func TestEveryNodeAppliesTheSameCommandsInOrder(t *testing.T) {
	withCluster(t, 3, logmem.Options{}, raft.Config{}, func(c *cluster) {
		_, leader := c.leader()
		for i := range 100 {
			c.mustPropose(leader, fmt.Sprintf("%03d", i))
		}
		for i, command := range c.awaitApplied(100) {
			if want := fmt.Sprintf("%03d", i); string(command) != want {
				t.Fatalf("command %d is %q, want %q", i, command, want)
			}
		}
	})
}

func TestFollowersProduceNoResults(t *testing.T) {
	withCluster(t, 3, logmem.Options{}, raft.Config{}, func(c *cluster) {
		_, leader := c.leader()
		for i := range 10 {
			c.mustPropose(leader, fmt.Sprint(i))
		}
		c.awaitApplied(10)
		for id, n := range c.nodes {
			if resultCount := n.stateMachine.resultCount(); (resultCount > 0) != (n == leader) {
				t.Errorf("node %d produced %d results, want results only on the leader", id, resultCount)
			}
		}
	})
}

func TestFollowerRedirectsProposalToLeader(t *testing.T) {
	withCluster(t, 3, logmem.Options{}, raft.Config{}, func(c *cluster) {
		id, leader := c.leader()
		c.mustPropose(leader, "a")
		time.Sleep(time.Second) // let heartbeats reach all followers
		_, err := c.nodes[id%3+1].ProposeWait(context.Background(), []byte("b"))
		var notLeader replica.ErrNotLeader
		if !errors.As(err, &notLeader) || notLeader.Leader != id || !replica.Definite(err) {
			t.Errorf("got %v, want ErrNotLeader with leader %d, marked as a definite failure", err, id)
		}
	})
}

func TestNothingIsAcknowledgedBeforeAMajorityHasSynced(t *testing.T) {
	withCluster(t, 3, logmem.Options{ManualSync: true}, raft.Config{}, func(c *cluster) {
		stopSyncing := c.syncAll()
		id, leader := c.leader()
		stopSyncing()
		done := make(chan error, 1)
		go func() {
			_, err := leader.ProposeWait(context.Background(), []byte("x"))
			done <- err
		}()
		time.Sleep(100 * time.Millisecond)
		_ = leader.log.Sync()
		time.Sleep(100 * time.Millisecond)
		select {
		case err := <-done:
			t.Fatalf("the proposal completed (error %v) while the entry was durable on only 1 of 3 nodes", err)
		default:
		}

		_ = c.nodes[id%3+1].log.Sync()
		if err := <-done; err != nil {
			t.Errorf("with the entry durable on 2 of 3 nodes: got %v, want success", err)
		}

		stopSyncing = c.syncAll() // Stop would otherwise wait forever for a sync
		for _, n := range c.nodes {
			if err := n.stop(); err != nil {
				t.Error(err)
			}
		}
		stopSyncing()
	})
}

// syncAll keeps syncing all logs until the returned function is called.
func (c *cluster) syncAll() (stopSyncing func()) {
	quit := make(chan struct{})
	var wg sync.WaitGroup
	wg.Go(func() {
		for range 10_000 {
			select {
			case <-quit:
				return
			default:
			}
			for _, n := range c.nodes {
				_ = n.log.Sync()
			}
			time.Sleep(time.Millisecond)
		}
	})
	return func() { close(quit); wg.Wait() }
}

func TestAcknowledgedWritesSurviveLeaderCrash(t *testing.T) {
	withCluster(t, 3, logmem.Options{SyncDelay: time.Millisecond}, raft.Config{}, func(c *cluster) {
		acked := map[string]bool{}
		for round := range 5 {
			id, leader := c.leader()
			for i := range 20 {
				command := fmt.Sprintf("%d-%02d;", round, i)
				c.mustPropose(leader, command)
				acked[command] = true
			}
			crashedLog := leader.log.Crash(50, uint64(round))
			_ = leader.Halt()
			delete(c.nodes, id)
			c.leader() // the others elect a new leader
			c.start(id, crashedLog)
		}

		c.leader()
		appliedCommands := string(bytes.Join(c.awaitApplied(len(acked)), nil))
		for command := range acked {
			if n := bytes.Count([]byte(appliedCommands), []byte(command)); n != 1 {
				t.Errorf("the acknowledged command %q was applied %d times, want once", command, n)
			}
		}
	})
}

func TestGroupCommitMergesConcurrentWrites(t *testing.T) {
	const proposers = 64
	withCluster(t, 3, logmem.Options{SyncDelay: time.Millisecond}, raft.Config{}, func(c *cluster) {
		_, leader := c.leader()
		initialMetrics := leader.Metrics()
		var wg sync.WaitGroup
		for i := range proposers {
			wg.Go(func() {
				for j := range 10 {
					if _, err := leader.ProposeWait(context.Background(), fmt.Appendf(nil, "%d.%d;", i, j)); err != nil {
						t.Error(err)
					}
				}
			})
		}
		wg.Wait()
		m := leader.Metrics()
		if writes, entries := m.Writes-initialMetrics.Writes,
			m.WrittenEntries-initialMetrics.WrittenEntries; writes*4 > entries {
			t.Errorf("got %d entries in %d synced writes, want at least 4 entries per write", entries, writes)
		}
	})
}

func TestLaggingFollowerCatchesUpFromStoredLog(t *testing.T) {
	core := raft.Config{TailEntriesMax: 4, MessageEntriesMax: 8}
	withCluster(t, 3, logmem.Options{}, core, func(c *cluster) {
		id, leader := c.leader()
		laggingID := id%3 + 1
		c.network.SetLink(id, laggingID, false)
		c.network.SetLink(laggingID, id, false)
		for i := range 200 {
			c.mustPropose(leader, fmt.Sprintf("%03d", i))
		}
		if s := leader.Status(); s.TailEntries > 50 {
			t.Errorf("the leader keeps %d entries in memory with TailEntriesMax = 4, want at most 50", s.TailEntries)
		}
		c.network.SetLink(id, laggingID, true)
		c.network.SetLink(laggingID, id, true)
		c.awaitApplied(200)
	})
}

func TestDiskErrorStopsTheNodeAndNotTheCluster(t *testing.T) {
	withCluster(t, 3, logmem.Options{}, raft.Config{}, func(c *cluster) {
		id, leader := c.leader()
		c.mustPropose(leader, "before")
		diskErr := errors.New("input/output error")
		leader.log.Fail(diskErr)
		if _, err := leader.ProposeWait(context.Background(), []byte("during")); err == nil {
			t.Error("a leader that cannot write acknowledged a proposal")
		}
		<-leader.Done()
		if !errors.Is(leader.Err(), diskErr) {
			t.Errorf("the node stopped with %v, want %v", leader.Err(), diskErr)
		}
		delete(c.nodes, id)
		_, newLeader := c.leader()
		c.mustPropose(newLeader, "after")
	})
}

func TestFailedSyncIsNeverAcknowledged(t *testing.T) {
	withCluster(t, 1, logmem.Options{ManualSync: true}, raft.Config{}, func(c *cluster) {
		stopSyncing := c.syncAll()
		_, leader := c.leader()
		stopSyncing()
		outcome := make(chan error, 1)
		go func() {
			_, err := leader.ProposeWait(context.Background(), []byte("x"))
			outcome <- err
		}()
		synctest.Wait() // the entry is now appended, but not synced
		leader.log.Fail(errors.New("sync failed"))
		if err := <-outcome; !errors.Is(err, replica.ErrUnknown) {
			t.Errorf("got %v, want ErrUnknown: the entry may or may not be durable", err)
		}
		<-leader.Done()
	})
}

func TestStalledDiskEndsLeadership(t *testing.T) {
	withCluster(t, 3, logmem.Options{ManualSync: true}, raft.Config{}, func(c *cluster) {
		stopSyncing := c.syncAll()
		id, leader := c.leader()
		stopSyncing()
		outcome := make(chan error, 1)
		go func() {
			_, err := leader.ProposeWait(context.Background(), []byte("during"))
			outcome <- err
		}()
		delete(c.nodes, id)
		stopSyncing = c.syncAll() // sync only the other two nodes
		_, newLeader := c.leader()
		c.mustPropose(newLeader, "after")
		if s := leader.Status(); s.Role == raft.Leader || s.Term > newLeader.Status().Term {
			t.Errorf(
				"node with the stalled disk: got role %v and term %d, want a non-leader role and at most the new leader's term",
				s.Role, s.Term)
		}
		if age := leader.Metrics().OldestWriteAge; age < time.Second {
			t.Errorf("OldestWriteAge = %v after the stall, want at least 1s", age)
		}

		stopSyncing()
		c.nodes[id] = leader
		stopSyncing = c.syncAll() // the disk recovers
		if err := <-outcome; err != nil {
			t.Errorf("proposal committed by the new leader: got %v, want success", err)
		}

		c.awaitApplied(2)
		for _, n := range c.nodes {
			if err := n.stop(); err != nil {
				t.Error(err)
			}
		}
		stopSyncing()
	})
}

func TestStateMachineErrorStopsTheNode(t *testing.T) {
	withCluster(t, 1, logmem.Options{}, raft.Config{}, func(c *cluster) {
		_, leader := c.leader()
		leader.stateMachine.mu.Lock()
		leader.stateMachine.injectedErr = errors.New("state machine failed")
		leader.stateMachine.mu.Unlock()
		_, err := leader.ProposeWait(context.Background(), []byte("x"))
		if !errors.Is(err, replica.ErrUnknown) {
			t.Errorf("got %v, want ErrUnknown: the entry is committed but not applied", err)
		}
		<-leader.Done()
		if leader.Err() == nil {
			t.Error("the node stopped without an error")
		}
	})
}

func TestStopCompletesEveryProposalOnce(t *testing.T) {
	withCluster(t, 3, logmem.Options{SyncDelay: time.Millisecond}, raft.Config{}, func(c *cluster) {
		_, leader := c.leader()
		const n = 500
		var mu sync.Mutex
		completions := map[*replica.Proposal]int{}
		var wg sync.WaitGroup
		wg.Add(n)
		for range n {
			leader.Propose(&replica.Proposal{
				Data: []byte("x"),
				Done: func(p *replica.Proposal) {
					mu.Lock()
					completions[p]++
					mu.Unlock()
					wg.Done()
				},
			})
		}

		if err := leader.stop(); err != nil {
			t.Error(err)
		}
		wg.Wait()
		for p, count := range completions {
			if count != 1 {
				t.Errorf("the proposal for entry %v was completed %d times, want once", p.ID, count)
			}
		}

		_, err := leader.ProposeWait(context.Background(), []byte("late"))
		if !errors.Is(err, raft.ErrClosed) || !replica.Definite(err) {
			t.Errorf("after Stop: got %v, want ErrClosed", err)
		}
	})
}

func TestDeposedLeaderDoesNotAcknowledgeReplacedEntry(t *testing.T) {
	withCluster(t, 3, logmem.Options{}, raft.Config{}, func(c *cluster) {
		id, oldLeader := c.leader()
		for peerID := range c.nodes {
			c.network.SetLink(id, peerID, false)
			c.network.SetLink(peerID, id, false)
		}

		outcome := make(chan error, 1)
		go func() {
			_, err := oldLeader.ProposeWait(context.Background(), []byte("lost"))
			outcome <- err
		}()
		time.Sleep(time.Second)
		_, newLeader := c.leader()
		if newLeader == oldLeader {
			t.Fatal("a leader without a majority still leads after a second")
		}

		for i := range 5 {
			c.mustPropose(newLeader, fmt.Sprint(i))
		}
		for peerID := range c.nodes {
			c.network.SetLink(id, peerID, true)
			c.network.SetLink(peerID, id, true)
		}
		if err := <-outcome; err == nil {
			t.Error("a replaced entry was acknowledged")
		}

		for _, command := range c.awaitApplied(5) {
			if string(command) == "lost" {
				t.Error("a replaced entry was applied")
			}
		}
	})
}

func TestSingleNodeElectsItself(t *testing.T) {
	withCluster(t, 1, logmem.Options{}, raft.Config{}, func(c *cluster) {
		_, leader := c.leader()
		c.mustPropose(leader, "alone")
	})
}

func TestStartRefusesBadOptions(t *testing.T) {
	_, err := replica.Start(replica.Options{Core: raft.Config{ID: 1, Voters: []raft.NodeID{2}}, TickInterval: 1})
	for _, want := range []string{
		"ID: 1 is not one of the servers", "TickInterval: 1ns", "Log, Transport, Machine, Snapshots",
	} {
		if err == nil || !bytes.Contains([]byte(err.Error()), []byte(want)) {
			t.Errorf("got %v, want an error that contains %q", err, want)
		}
	}
}
