package replica_test

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	logmem "github.com/raftmark/raftmark/storage/mem"
)

func TestReadsSeeAcknowledgedWrites(t *testing.T) {
	for name, core := range map[string]raft.Config{
		"read index": {},
		"lease":      {LeaseNanos: int64(100 * time.Millisecond)},
	} {
		t.Run(name, func(t *testing.T) {
			withCluster(t, 3, logmem.Options{SyncDelay: time.Millisecond}, core, func(c *cluster) {
				_, leader := c.leader()
				var acked atomic.Int64
				quit := make(chan struct{})
				var wg sync.WaitGroup
				wg.Go(func() {
					for i := 0; ; i++ {
						select {
						case <-quit:
							return
						default:
						}
						if _, err := leader.ProposeWait(context.Background(), fmt.Append(nil, i)); err != nil {
							t.Error(err)
							return
						}
						acked.Add(1)
					}
				})

				for _, n := range c.nodes {
					wg.Go(func() { c.readRepeatedly(n, &acked, quit) })
				}
				time.Sleep(200 * time.Millisecond)
				close(quit)
				wg.Wait()
				for id, n := range c.nodes {
					if m := n.Metrics(); m.Reads < 50 || m.ReadsFailed > 0 {
						t.Errorf("node %d: got %d reads and %d failed reads, want at least 50 and 0", id, m.Reads, m.ReadsFailed)
					}
				}
			})
		})
	}
}

// readRepeatedly reads from a node repeatedly, and checks that each read sees all previously acknowledged commands.
func (c *cluster) readRepeatedly(n *node, acked *atomic.Int64, quit <-chan struct{}) {
	for {
		select {
		case <-quit:
			return
		default:
		}

		ackedBefore := int(acked.Load())
		index, err := n.ReadIndex(context.Background())
		if err != nil {
			c.t.Errorf("read: %v", err)
			return
		}
		if applied, _ := n.stateMachine.Applied(); applied < index {
			c.t.Errorf("read index is %d, but the state machine has applied only %d", index, applied)
		}
		if got := len(n.stateMachine.list()); got < ackedBefore {
			c.t.Errorf("a read saw %d commands, want at least the %d commands that were acknowledged before the read", got,
				ackedBefore)
		}
		time.Sleep(time.Millisecond)
	}
}

func TestQueuedReadsShareHeartbeatRound(t *testing.T) {
	withCluster(t, 3, logmem.Options{}, raft.Config{}, func(c *cluster) {
		_, leader := c.leader()
		const n = 1000
		var wg sync.WaitGroup
		wg.Add(n)
		for range n {
			leader.Read(&replica.Read{Done: func(read *replica.Read) {
				if read.Err != nil || read.Index == 0 {
					t.Errorf("got read index %d and error %v, want a nonzero index", read.Index, read.Err)
				}
				wg.Done()
			}})
		}
		wg.Wait()
		if m := leader.Metrics(); m.Reads != n || m.ReadBatches > n/4 {
			t.Errorf("got %d reads in %d batches, want 1000 reads in at most 250 batches", m.Reads, m.ReadBatches)
		}
	})
}

func TestReadsFailCleanlyWithoutALeader(t *testing.T) {
	withCluster(t, 3, logmem.Options{}, raft.Config{}, func(c *cluster) {
		id, leader := c.leader()
		c.mustPropose(leader, "x")
		c.setLinksUp(id, false)
		start := time.Now()
		outcome := make(chan error, 1)
		go func() {
			_, err := leader.ReadIndex(context.Background())
			outcome <- err
		}()
		err := <-outcome
		elapsed := time.Since(start)
		if !errors.Is(err, replica.ErrUnconfirmed) || !replica.Definite(err) || elapsed > 2*time.Second {
			t.Errorf("read on an isolated leader: got %v after %v, want ErrUnconfirmed within 2s", err, elapsed)
		}

		// The other nodes have elected a leader by now, and serve reads.
		for nodeID, n := range c.nodes {
			if nodeID != id {
				if _, err := n.ReadIndex(context.Background()); err != nil {
					t.Errorf("node %d: %v", nodeID, err)
				}
			}
		}

		c.setLinksUp(id, true)
		if _, err := leader.ReadIndex(context.Background()); err != nil {
			t.Errorf("after the partition healed: %v", err)
		}
	})
}

func TestReadsAreRetriedAcrossElection(t *testing.T) {
	withCluster(t, 3, logmem.Options{}, raft.Config{}, func(c *cluster) {
		id, leader := c.leader()
		c.mustPropose(leader, "x")
		c.crash(id)
		for nodeID, n := range c.nodes {
			if _, err := n.ReadIndex(context.Background()); err != nil {
				t.Errorf("node %d: %v", nodeID, err)
			}
		}
	})
}

func TestConfirmOnlyReadDoesNotWaitForStateMachine(t *testing.T) {
	withCluster(t, 3, logmem.Options{}, raft.Config{}, func(c *cluster) {
		_, leader := c.leader()
		id, follower := c.follower()
		release := c.blockStateMachine(id)
		c.mustPropose(leader, "x")
		outcomes := make(chan *replica.Read, 2)
		done := func(read *replica.Read) { outcomes <- read }
		follower.Read(&replica.Read{Done: done})
		follower.Read(&replica.Read{Done: done, ConfirmOnly: true})
		if read := <-outcomes; !read.ConfirmOnly || read.Err != nil {
			t.Errorf("got %+v while the state machine is blocked, want the ConfirmOnly read", read)
		}
		release()
		if read := <-outcomes; read.ConfirmOnly || read.Err != nil {
			t.Errorf("got %+v after the state machine was unblocked, want the ordinary read", read)
		}
	})
}

func TestReadsAreBounded(t *testing.T) {
	o := replica.Options{ReadsMax: 10}
	withClusterOptions(t, 3, logmem.Options{}, o, func(c *cluster) {
		id, leader := c.leader()
		c.setLinksUp(id, false)
		outcomes := make(chan error, 20)
		for range 20 {
			leader.Read(&replica.Read{Done: func(read *replica.Read) { outcomes <- read.Err }})
		}
		rejectedCount := 0
		for range 20 {
			if err := <-outcomes; errors.Is(err, raft.ErrBusy) {
				rejectedCount++
			}
		}
		if rejectedCount != 10 || leader.Metrics().ReadsBusy != 10 {
			t.Errorf("got %d of 20 reads rejected with ReadsMax = 10, want 10 rejected", rejectedCount)
		}
	})
}

// One Read can represent several client reads (Read.Count). Each client read counts toward ReadsMax.
func TestBatchedReadsCountTowardReadsMax(t *testing.T) {
	withClusterOptions(t, 3, logmem.Options{}, replica.Options{ReadsMax: 10}, func(c *cluster) {
		id, leader := c.leader()
		outcomes := make(chan error, 2)
		submitRead := func() {
			leader.Read(&replica.Read{Count: 16, Done: func(read *replica.Read) { outcomes <- read.Err }})
		}
		submitRead()
		if err := <-outcomes; err != nil {
			t.Errorf("a Read whose Count exceeds ReadsMax, on an idle leader: got %v, want success", err)
		}
		c.setLinksUp(id, false)
		for range 2 {
			submitRead()
			submitRead()
			if firstErr, secondErr := <-outcomes, <-outcomes; !errors.Is(firstErr, raft.ErrBusy) ||
				!errors.Is(secondErr, replica.ErrUnconfirmed) {
				t.Errorf("two reads on an isolated leader: got %v and %v, want ErrBusy and ErrUnconfirmed", firstErr, secondErr)
			}
		}
	})
}

func TestHaltFailsPendingReads(t *testing.T) {
	withCluster(t, 3, logmem.Options{}, raft.Config{}, func(c *cluster) {
		id, leader := c.leader()
		c.setLinksUp(id, false)
		outcome := make(chan error, 2)
		leader.Read(&replica.Read{Done: func(read *replica.Read) { outcome <- read.Err }})
		_ = leader.Halt()
		leader.Read(&replica.Read{Done: func(read *replica.Read) { outcome <- read.Err }})
		for range 2 {
			if err := <-outcome; !errors.Is(err, raft.ErrClosed) {
				t.Errorf("got %v, want ErrClosed", err)
			}
		}
	})
}
