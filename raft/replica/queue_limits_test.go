package replica_test

import (
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	logmem "github.com/raftmark/raftmark/storage/mem"
)

// flood proposes payload continuously, without waiting for the results. The returned function stops proposing, waits
// for all proposals, and returns the number that succeeded.
func (c *cluster) flood(payload string) (stopProposing func() uint64) {
	var successCount atomic.Uint64
	var inFlight sync.WaitGroup
	quit := make(chan struct{})
	var writer sync.WaitGroup
	writer.Go(func() {
		for {
			select {
			case <-quit:
				return
			case <-time.After(time.Millisecond):
			}

			n := c.currentLeader()
			if n == nil {
				continue
			}

			for range 50 {
				inFlight.Add(1)
				n.Propose(&replica.Proposal{
					Data: []byte(payload),
					Done: func(p *replica.Proposal) {
						if p.Err == nil {
							successCount.Add(1)
						}
						inFlight.Done()
					},
				})
			}
		}
	})

	return func() uint64 {
		close(quit)
		writer.Wait()
		inFlight.Wait()
		return successCount.Load()
	}
}

// smallQueueOptions returns options with small queue limits, each of a different size.
func smallQueueOptions() replica.Options {
	return replica.Options{
		Core: raft.Config{
			MessageBytesMax:       4 << 10,
			InflightBytesMax:      16 << 10,
			UncommittedBytesMax:   48 << 10,
			TailBytesMax:          24 << 10,
			ApplyBytesMax:         20 << 10,
			SnapshotChunkBytes:    2 << 10,
			SnapshotInflightBytes: 8 << 10,
		},
		QueueBytesMax:       40 << 10,
		SnapshotLogBytes:    64 << 10,
		LogBytesMax:         256 << 10,
		SnapshotKeepEntries: 16,
		DiskStallMax:        replica.DiskStallIgnored,
	}
}

// checkQueueLimits checks that no queue of a node exceeds its limit by more than one item.
func (c *cluster) checkQueueLimits(n *node) {
	c.t.Helper()
	o := c.options
	const maxItemBytes = 4 << 10 // the size of the largest queue item, which is a message
	usage := n.QueueUsage()
	s := n.Status()
	m := n.Metrics()

	for _, row := range []struct {
		name        string
		size, limit int
	}{
		{"queued proposal bytes", usage.ProposalBytes, o.QueueBytesMax + maxItemBytes},
		{"queued message bytes", usage.MessageBytes, o.QueueBytesMax + maxItemBytes},
		{"bytes queued for writing", usage.WriteBytes, o.Core.UncommittedBytesMax + o.Core.InflightBytesMax + maxItemBytes},
		{"bytes queued for applying", usage.ApplyBytes, o.Core.ApplyBytesMax + maxItemBytes},
		{"snapshot bytes queued for storing", usage.StoreBytes, o.Core.SnapshotInflightBytes + maxItemBytes},
		{"queued snapshot chunk reads", usage.ChunkReads, len(o.Core.Voters)},
		{"queued log reads", usage.Fetches, len(o.Core.Voters)},
		{"queued compactions", usage.Compactions, 1},
		{"bytes in the in-memory log tail", s.TailBytes, o.Core.TailBytesMax + o.Core.UncommittedBytesMax + maxItemBytes},
		{"bytes in the log", int(m.LogBytes), o.LogBytesMax + o.Core.UncommittedBytesMax + maxItemBytes},
	} {
		if row.size > row.limit {
			c.t.Errorf("node %d: %s: got %d, want at most %d", s.ID, row.name, row.size, row.limit)
		}
	}

	for _, p := range s.Peers {
		if p.InflightBytes > o.Core.InflightBytesMax+maxItemBytes {
			c.t.Errorf("node %d: got %d bytes in flight to node %d, want at most %d plus one message", s.ID, p.InflightBytes,
				p.ID, o.Core.InflightBytesMax)
		}
	}
}

// With a slow or unreachable component, all queues stay within their limits, and the cluster still makes progress.
func TestQueuesStayWithinTheirLimits(t *testing.T) {
	need.FullSuite(t)
	for _, fault := range []struct {
		name   string
		inject func(c *cluster, leader, follower raft.NodeID) (repair func())
	}{
		{"a follower is isolated", func(c *cluster, _, follower raft.NodeID) func() {
			c.setLinksUp(follower, false)
			return func() { c.setLinksUp(follower, true) }
		}},
		{"a follower's state machine hangs", func(c *cluster, _, follower raft.NodeID) func() {
			return c.blockStateMachine(follower)
		}},
		{"the leader's state machine hangs", func(c *cluster, leader, _ raft.NodeID) func() {
			return c.blockStateMachine(leader)
		}},
		{"the state machines persist slowly", func(c *cluster, _, _ raft.NodeID) func() {
			for _, disk := range c.disks {
				disk.setDelay(3 * time.Second)
			}
			return func() {
				for _, disk := range c.disks {
					disk.setDelay(0)
				}
			}
		}},
	} {
		t.Run(fault.name, func(t *testing.T) {
			withClusterOptions(t, 3, logmem.Options{SyncDelay: 2 * time.Millisecond}, smallQueueOptions(), func(c *cluster) {
				leader, _ := c.leader()
				follower, _ := c.follower()
				stopProposing := c.flood(strings.Repeat("x", 1000))
				repair := fault.inject(c, leader, follower)
				for range 120 {
					time.Sleep(7 * time.Millisecond)
					for _, n := range c.nodes {
						c.checkQueueLimits(n)
					}
				}
				repair()
				if successCount := stopProposing(); successCount < 50 {
					t.Errorf("%d commands succeeded, want at least 50", successCount)
				}
				c.awaitApplied(50)
			})
		})
	}
}

// blockStateMachine blocks a node's state machine until the returned function is called.
func (c *cluster) blockStateMachine(id raft.NodeID) func() {
	resume := make(chan struct{})
	c.nodes[id].stateMachine.hold(resume)
	return func() { close(resume) }
}
