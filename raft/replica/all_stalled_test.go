package replica_test

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	logmem "github.com/raftmark/raftmark/storage/mem"
)

// slowDisk is a log that simulates a slow disk. The test controls the duration of fsyncs and of one background file
// operation, such as a compaction.
type slowDisk struct {
	*logmem.Log
	fsyncDuration     atomic.Int64
	operationInterval atomic.Pointer[[2]time.Time] // start and end
}

func (d *slowDisk) Append(hs *raft.HardState, spans []raft.Span) (func() error, error) {
	wait, err := d.Log.Append(hs, spans)
	return func() error {
		for start := time.Now(); time.Since(start) < time.Duration(d.fsyncDuration.Load()); {
			time.Sleep(10 * time.Millisecond)
		}
		return wait()
	}, err
}

// startOperation simulates the start of a background file operation with the given duration.
func (d *slowDisk) startOperation(duration time.Duration) {
	d.operationInterval.Store(&[2]time.Time{time.Now(), time.Now().Add(duration)})
}

// operationAge returns how long the current file operation has been running, or 0 if there is none.
func (d *slowDisk) operationAge() time.Duration {
	if op := d.operationInterval.Load(); op != nil && time.Now().Before(op[1]) {
		return time.Since(op[0])
	}
	return 0
}

// withSlowDisks runs test in virtual time, on a cluster of n nodes that each use a slowDisk. The cluster has a leader.
// A node considers its disk stalled after the default DiskStallMax of 1 s.
func withSlowDisks(t *testing.T, n int, core raft.Config, test func(*cluster, map[raft.NodeID]*slowDisk)) {
	withClusterOptions(t, n, logmem.Options{}, replica.Options{Core: core}, func(c *cluster) {
		disks := map[raft.NodeID]*slowDisk{}
		for _, id := range c.options.Core.Voters {
			d := &slowDisk{Log: c.crash(id)}
			o := c.options
			disks[id], o.Log, o.OldestDiskOperation = d, d, d.operationAge
			if _, err := c.boot(id, d.Log, o); err != nil {
				c.t.Fatal(err)
			}
			defer d.fsyncDuration.Store(0)
		}
		_, leader := c.leader()
		c.mustPropose(leader, "before")
		test(c, disks)
	})
}

// writeFor writes for the given time, and returns the longest interval without an acknowledgement.
func (c *cluster) writeFor(d time.Duration) (outage time.Duration) {
	c.t.Helper()
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(20 * time.Millisecond) {
		start := time.Now()
		if err := c.write("during"); err != nil {
			c.t.Fatal(err)
		}
		outage = max(outage, time.Since(start))
	}
	return outage
}

func (c *cluster) term() raft.Term {
	_, leader := c.leader()
	return leader.Status().Term
}

func TestSlowFileOperationOnAllNodesKeepsTheLeader(t *testing.T) {
	for _, n := range []int{1, 3, 5} {
		withSlowDisks(t, n, raft.Config{}, func(c *cluster, disks map[raft.NodeID]*slowDisk) {
			term := c.term()
			for _, d := range disks {
				d.startOperation(3 * time.Second)
			}
			if outage := c.writeFor(4 * time.Second); outage > 0 || c.term() != term {
				c.t.Errorf("%d nodes: got an outage of %v and term %d, want no outage and term %d", n, outage, c.term(), term)
			}
			for id, node := range c.nodes {
				if stalls := node.Metrics().DiskStalls; stalls != 1 || node.Stalled() {
					c.t.Errorf("node %d of %d: got %d stalls and Stalled() = %v, want 1 and false", id, n, stalls, node.Stalled())
				}
			}
		})
	}
}

func TestRepeatedSlowFileOperationsDoNotKeepMovingLeadership(t *testing.T) {
	race.SkipSequential(t) // shorter tests move the leadership too
	need.FullSuite(t)
	withSlowDisks(t, 3, raft.Config{}, func(c *cluster, disks map[raft.NodeID]*slowDisk) {
		term := c.term()
		stallLeader := func() {
			id, _ := c.leader()
			disks[id].startOperation(3 * time.Second)
			if outage := c.writeFor(12 * time.Second); outage > 20*time.Millisecond {
				c.t.Errorf("got an outage of %v, want at most 20ms", outage)
			}
		}

		for range 6 {
			stallLeader()
		}
		if got := c.term() - term; got != 2 {
			c.t.Errorf("got %d leader changes, want 2 (one to each node whose disk had not stalled yet)", got)
		}

		time.Sleep(10 * time.Minute)
		stallLeader()
		if c.term()-term != 3 {
			c.t.Error("got no leader change after 10 minutes, want one because the followers' earlier stalls have expired")
		}
	})
}

func TestNodesWithSlowFileOperationsElectALeader(t *testing.T) {
	withSlowDisks(t, 3, raft.Config{}, func(c *cluster, disks map[raft.NodeID]*slowDisk) {
		for _, d := range disks {
			d.startOperation(time.Hour)
		}
		time.Sleep(2 * time.Second)
		id, _ := c.leader()
		c.crash(id)
		if outage := c.writeFor(time.Second); outage > time.Second {
			c.t.Errorf("got an outage of %v, want at most 1s", outage)
		}
	})
}

// timeoutNowDropper drops TimeoutNow messages, so that every leadership transfer fails.
type timeoutNowDropper struct{ replica.Transport }

func (d timeoutNowDropper) Send(m raft.Message) bool {
	return m.Kind != raft.MsgTimeoutNow && d.Transport.Send(m)
}

func TestFailedTransferEndsLeadershipOnlyIfWritesAreBlocked(t *testing.T) {
	withClusterOptions(t, 3, logmem.Options{}, replica.Options{}, func(c *cluster) {
		c.wrapTransport = func(link replica.Transport) replica.Transport { return timeoutNowDropper{link} }
		d := &slowDisk{}
		defer d.fsyncDuration.Store(0)
		id, leader := c.newLeaderWithOptions(func(o *replica.Options, _ raft.NodeID, log *logmem.Log) {
			d.Log, o.Log, o.OldestDiskOperation = log, d, d.operationAge
		})
		term := c.term()
		d.startOperation(8 * time.Second)
		c.writeFor(9 * time.Second)
		if transfers := len(leader.events.ofKind(replica.EventTransfer)); transfers != 1 || c.term() != term {
			c.t.Errorf("got %d transfer attempts and term %d, want 1 attempt and the unchanged term %d", transfers, c.term(),
				term)
		}

		d.fsyncDuration.Store(int64(time.Hour))
		leader.Propose(&replica.Proposal{Data: []byte("blocked"), Done: func(*replica.Proposal) {}})
		time.Sleep(2 * time.Second)
		if leaderID, _ := c.leader(); leaderID == id {
			c.t.Error("the leader did not step down although its fsync hangs")
		}
	})
}

func TestSlowLogOnAllNodesKeepsTheLeader(t *testing.T) {
	need.FullSuite(t)
	for _, n := range []int{1, 3} {
		for _, applyUnsynced := range []bool{false, true} {
			withSlowDisks(t, n, raft.Config{ApplyUnsynced: applyUnsynced}, func(c *cluster, disks map[raft.NodeID]*slowDisk) {
				_, leader := c.leader()
				term := c.term()
				for _, fsyncDuration := range []time.Duration{1500 * time.Millisecond, 20 * time.Second, 0} {
					for _, d := range disks {
						d.fsyncDuration.Store(int64(fsyncDuration))
					}
					for i := range 5 {
						leader.Propose(&replica.Proposal{Data: []byte("first"), Done: func(*replica.Proposal) {}})
						time.Sleep(time.Duration(i) * 100 * time.Millisecond)
						ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
						_, err := leader.ProposeWait(ctx, fmt.Append(nil, fsyncDuration, i))
						cancel()
						if err != nil {
							c.t.Fatalf("%d nodes with fsyncs of %v: %v", n, fsyncDuration, err)
						}
					}
				}

				if c.term() != term || leader.Metrics().DiskStalls == 0 {
					c.t.Errorf("got term %d, want the unchanged term %d; got %d disk stalls, want at least 1", c.term(), term,
						leader.Metrics().DiskStalls)
				}
			})
		}
	}
}

func TestHungLeaderStepsDownOnceFollowersRecover(t *testing.T) {
	withSlowDisks(t, 3, raft.Config{}, func(c *cluster, disks map[raft.NodeID]*slowDisk) {
		id, leader := c.leader()
		for _, d := range disks {
			d.fsyncDuration.Store(int64(3 * time.Second))
		}

		disks[id].fsyncDuration.Store(int64(time.Hour))
		leader.Propose(&replica.Proposal{Data: []byte("blocked"), Done: func(*replica.Proposal) {}})
		time.Sleep(2900 * time.Millisecond)
		if leader.Status().Role != raft.Leader {
			c.t.Error("the leader stepped down although the followers' disks were also stalled")
		}

		for nodeID, d := range disks {
			if nodeID != id {
				d.fsyncDuration.Store(0)
			}
		}

		time.Sleep(3500 * time.Millisecond)
		if leaderID, _ := c.leader(); leaderID == id {
			c.t.Error("the leader did not step down although its fsync hangs and the followers have recovered")
		}
	})
}

func TestHungApplyOnAllNodesKeepsTheLeader(t *testing.T) {
	withSlowDisks(t, 3, raft.Config{}, func(c *cluster, _ map[raft.NodeID]*slowDisk) {
		_, leader := c.leader()
		term := c.term()
		resume := make(chan struct{})
		for _, n := range c.nodes {
			n.stateMachine.hold(resume)
		}
		time.AfterFunc(10*time.Second, func() { close(resume) })
		c.mustPropose(leader, "held")
		c.mustPropose(leader, "after")
		if c.term() != term {
			c.t.Errorf("got term %d, want the unchanged term %d", c.term(), term)
		}
	})
}

func TestFollowerCanVoteWhileApplyHangs(t *testing.T) {
	withSlowDisks(t, 3, raft.Config{}, func(c *cluster, _ map[raft.NodeID]*slowDisk) {
		id, leader := c.leader()
		hungID, follower := c.follower()
		resume := make(chan struct{})
		defer close(resume)
		follower.stateMachine.hold(resume)
		c.mustPropose(leader, "held")
		time.Sleep(2 * time.Second)
		c.crash(id)
		leaderID, successor := c.leader()
		if _, err := successor.ProposeWait(context.Background(), []byte("after")); leaderID == hungID || err != nil {
			c.t.Errorf("got node %d as the new leader, want a node other than %d (hung Apply); got proposal error %v, want nil",
				leaderID, hungID, err)
		}
	})
}

// newLeaderWithNonReportingFollowers returns a leader that uses the disk d. The followers do not report disk delays to
// the leader, as if they ran an older version of raftmark.
func (c *cluster) newLeaderWithNonReportingFollowers(d *slowDisk) (raft.NodeID, *node) {
	c.options.DiskStallMax = replica.DiskStallIgnored
	for _, id := range c.options.Core.Voters {
		if _, err := c.boot(id, c.crash(id), c.options); err != nil {
			c.t.Fatal(err)
		}
	}
	return c.newLeaderWithOptions(func(o *replica.Options, _ raft.NodeID, log *logmem.Log) {
		d.Log, o.Log, o.OldestDiskOperation, o.DiskStallMax = log, d, d.operationAge, time.Second
	})
}

func TestNonReportingFollowerTakesOverOnlyIfWritesAreBlocked(t *testing.T) {
	withClusterOptions(t, 3, logmem.Options{}, replica.Options{}, func(c *cluster) {
		d := &slowDisk{}
		defer d.fsyncDuration.Store(0)
		id, leader := c.newLeaderWithNonReportingFollowers(d)
		term := c.term()
		d.startOperation(8 * time.Second)
		c.writeFor(9 * time.Second)
		if c.term() != term {
			c.t.Fatal("a slow file operation moved leadership to a follower that does not report its disk delays")
		}
		d.fsyncDuration.Store(int64(time.Hour))
		leader.Propose(&replica.Proposal{Data: []byte("blocked"), Done: func(*replica.Proposal) {}})
		time.Sleep(2 * time.Second)
		if leaderID, _ := c.leader(); leaderID == id {
			c.t.Error("the leader did not step down although its fsync hangs")
		}
	})
}

func TestHungFileOperationMovesLeadershipSoonAfterASharedStall(t *testing.T) {
	need.FullSuite(t)
	for _, stallSpacing := range []time.Duration{0, 2 * time.Second} {
		withSlowDisks(t, 3, raft.Config{}, func(c *cluster, disks map[raft.NodeID]*slowDisk) {
			for range disks { // stall all nodes at once or, if stallSpacing > 0, each successive leader
				id, _ := c.leader()
				for nodeID, d := range disks {
					if nodeID == id || stallSpacing == 0 {
						d.startOperation(time.Minute)
					}
				}
				time.Sleep(stallSpacing)
			}
			time.Sleep(80 * time.Second)
			id, _ := c.leader()
			disks[id].startOperation(time.Hour)
			time.Sleep(3500 * time.Millisecond)
			if leaderID, _ := c.leader(); leaderID == id {
				c.t.Errorf("earlier stalls %v apart: the leader did not step down within 3.5 s after its file operation hung",
					stallSpacing)
			}
		})
	}
}

func TestLeadershipSettlesAmongNodesWithLongFileOperations(t *testing.T) {
	race.SkipSequential(t) // shorter tests move the leadership too
	need.FullSuite(t)
	withSlowDisks(t, 3, raft.Config{}, func(c *cluster, disks map[raft.NodeID]*slowDisk) {
		countLeaderChanges := func(rounds int) raft.Term {
			term := c.term()
			for range rounds {
				for _, id := range c.options.Core.Voters {
					disks[id].startOperation(20 * time.Second)
					time.Sleep(21 * time.Second)
				}
			}
			return c.term() - term
		}
		// The last 11 rounds together take longer than a node needs to forget one slow operation.
		if earlyChanges, laterChanges := countLeaderChanges(4), countLeaderChanges(11); earlyChanges > 6 ||
			laterChanges != 0 {
			c.t.Errorf("got %d leader changes in the first 4 rounds and %d in the next 11, want at most 6 and 0", earlyChanges,
				laterChanges)
		}
	})
}

// A leader whose fsync hangs steps down only if a quorum can elect a successor. A follower can still vote if Apply
// hangs, but not if its fsync hangs.
func TestHungLeaderStepsDownOnlyIfQuorumCanVote(t *testing.T) {
	for _, logHangs := range []bool{false, true} {
		withSlowDisks(t, 3, raft.Config{}, func(c *cluster, disks map[raft.NodeID]*slowDisk) {
			id, leader := c.leader()
			hungID, follower := c.follower()
			term := c.term()
			resume := make(chan struct{})
			defer close(resume)

			if logHangs {
				disks[hungID].fsyncDuration.Store(int64(time.Hour))
			} else {
				follower.stateMachine.hold(resume)
			}

			c.mustPropose(leader, "held")
			disks[id].fsyncDuration.Store(int64(time.Hour))
			leader.Propose(&replica.Proposal{Data: []byte("blocked"), Done: func(*replica.Proposal) {}})
			time.Sleep(3 * time.Second)
			if logHangs {
				if s := leader.Status(); s.Role != raft.Leader || s.Term != term {
					c.t.Error("the leader stepped down although no quorum could vote")
				}
			} else if leaderID, _ := c.leader(); leaderID == id || leaderID == hungID {
				c.t.Errorf("got node %d as the leader, want neither node %d (hung fsync) nor node %d (hung Apply)", leaderID, id,
					hungID)
			}
		})
	}
}
