package replica_test

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	logmem "github.com/raftmark/raftmark/storage/mem"
)

// slowDisk is a log with a variable fsync time, and a background file operation of variable duration.
type slowDisk struct {
	*logmem.Log
	fsync     atomic.Int64
	operation atomic.Pointer[[2]time.Time] // start and end
}

func (d *slowDisk) Append(hs *raft.HardState, spans []raft.Span) (func() error, error) {
	wait, err := d.Log.Append(hs, spans)
	return func() error {
		for began := time.Now(); time.Since(began) < time.Duration(d.fsync.Load()); {
			time.Sleep(10 * time.Millisecond)
		}
		return wait()
	}, err
}

func (d *slowDisk) startOperation(takes time.Duration) {
	d.operation.Store(&[2]time.Time{time.Now(), time.Now().Add(takes)})
}

func (d *slowDisk) operationAge() time.Duration {
	if op := d.operation.Load(); op != nil && time.Now().Before(op[1]) {
		return time.Since(op[0])
	}
	return 0
}

// onSlowDisks runs test in virtual time, on n nodes that have a leader and the default stall limit of 1 s.
func onSlowDisks(t *testing.T, n int, core raft.Config, test func(*cluster, map[raft.NodeID]*slowDisk)) {
	inClusterOf(t, n, logmem.Options{}, replica.Options{Core: core}, func(c *cluster) {
		disks := map[raft.NodeID]*slowDisk{}
		for _, id := range c.options.Core.Voters {
			d, o := &slowDisk{Log: c.crash(id)}, c.options
			disks[id], o.Log, o.OldestDiskOperation = d, d, d.operationAge
			if _, err := c.boot(id, d.Log, o); err != nil {
				c.t.Fatal(err)
			}
			defer d.fsync.Store(0)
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
		began := time.Now()
		if err := c.write("during"); err != nil {
			c.t.Fatal(err)
		}
		outage = max(outage, time.Since(began))
	}
	return outage
}

func (c *cluster) term() raft.Term {
	_, leader := c.leader()
	return leader.Status().Term
}

func TestSlowFileOperationOnAllNodesKeepsTheLeader(t *testing.T) {
	for _, n := range []int{1, 3, 5} {
		onSlowDisks(t, n, raft.Config{}, func(c *cluster, disks map[raft.NodeID]*slowDisk) {
			term := c.term()
			for _, d := range disks {
				d.startOperation(3 * time.Second)
			}
			if outage := c.writeFor(4 * time.Second); outage > 0 || c.term() != term {
				c.t.Errorf("%d nodes: outage of %v, and term %d after %d", n, outage, c.term(), term)
			}
			for id, node := range c.nodes {
				if stalls := node.Metrics().DiskStalls; stalls != 1 || node.Stalled() {
					c.t.Errorf("node %d of %d: %d stalls, still stalled: %v", id, n, stalls, node.Stalled())
				}
			}
		})
	}
}

func TestSlowFileOperationsInTurnDoNotCirculateLeadership(t *testing.T) {
	onSlowDisks(t, 3, raft.Config{}, func(c *cluster, disks map[raft.NodeID]*slowDisk) {
		term := c.term()
		slowLeader := func() {
			id, _ := c.leader()
			disks[id].startOperation(3 * time.Second)
			if outage := c.writeFor(12 * time.Second); outage > 20*time.Millisecond {
				c.t.Errorf("outage of %v", outage)
			}
		}
		for range 6 {
			slowLeader()
		}
		if got := c.term() - term; got != 2 {
			c.t.Errorf("%d leader changes, want one to each node that had not been slow", got)
		}
		time.Sleep(10 * time.Minute)
		if slowLeader(); c.term()-term != 3 {
			c.t.Error("the followers still count as slow after 10 minutes")
		}
	})
}

func TestNodesWithSlowFileOperationsElectALeader(t *testing.T) {
	onSlowDisks(t, 3, raft.Config{}, func(c *cluster, disks map[raft.NodeID]*slowDisk) {
		for _, d := range disks {
			d.startOperation(time.Hour)
		}
		time.Sleep(2 * time.Second)
		id, _ := c.leader()
		c.crash(id)
		if outage := c.writeFor(time.Second); outage > time.Second {
			c.t.Errorf("outage of %v", outage)
		}
	})
}

// dropsTimeoutNow makes every leadership transfer fail.
type dropsTimeoutNow struct{ replica.Transport }

func (d dropsTimeoutNow) Send(m raft.Message) bool {
	return m.Kind != raft.MsgTimeoutNow && d.Transport.Send(m)
}

func TestFailedTransferEndsLeadershipOnlyIfWritesAreBlocked(t *testing.T) {
	inClusterOf(t, 3, logmem.Options{}, replica.Options{}, func(c *cluster) {
		c.wrapTransport = func(link replica.Transport) replica.Transport { return dropsTimeoutNow{link} }
		d := &slowDisk{}
		defer d.fsync.Store(0)
		id, leader := c.leaderWith(func(o *replica.Options, _ raft.NodeID, log *logmem.Log) {
			d.Log, o.Log, o.OldestDiskOperation = log, d, d.operationAge
		})
		term := c.term()
		d.startOperation(8 * time.Second)
		c.writeFor(9 * time.Second)
		if transfers := len(leader.events.of(replica.EventTransfer)); transfers != 1 || c.term() != term {
			c.t.Errorf("%d transfers, and term %d after %d; want one attempt and no election", transfers, c.term(), term)
		}
		d.fsync.Store(int64(time.Hour))
		leader.Propose(&replica.Proposal{Data: []byte("blocked"), Done: func(*replica.Proposal) {}})
		time.Sleep(2 * time.Second)
		if next, _ := c.leader(); next == id {
			c.t.Error("the blocked leader did not step down")
		}
	})
}

func TestSlowLogOnAllNodesKeepsTheLeader(t *testing.T) {
	for _, n := range []int{1, 3} {
		for _, unsynced := range []bool{false, true} {
			onSlowDisks(t, n, raft.Config{ApplyUnsynced: unsynced}, func(c *cluster, disks map[raft.NodeID]*slowDisk) {
				_, leader := c.leader()
				term := c.term()
				for _, fsync := range []time.Duration{1500 * time.Millisecond, 20 * time.Second, 0} {
					for _, d := range disks {
						d.fsync.Store(int64(fsync))
					}
					for i := range 5 {
						leader.Propose(&replica.Proposal{Data: []byte("first"), Done: func(*replica.Proposal) {}})
						time.Sleep(time.Duration(i) * 100 * time.Millisecond)
						ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
						_, err := leader.ProposeWait(ctx, fmt.Append(nil, fsync, i))
						if cancel(); err != nil {
							c.t.Fatalf("%d nodes with fsyncs of %v: %v", n, fsync, err)
						}
					}
				}
				if c.term() != term || leader.Metrics().DiskStalls == 0 {
					c.t.Errorf("term %d after %d, and %d stalls", c.term(), term, leader.Metrics().DiskStalls)
				}
			})
		}
	}
}

func TestHungLeaderYieldsOnceTheFollowersRecover(t *testing.T) {
	onSlowDisks(t, 3, raft.Config{}, func(c *cluster, disks map[raft.NodeID]*slowDisk) {
		id, leader := c.leader()
		for _, d := range disks {
			d.fsync.Store(int64(3 * time.Second))
		}
		disks[id].fsync.Store(int64(time.Hour))
		leader.Propose(&replica.Proposal{Data: []byte("blocked"), Done: func(*replica.Proposal) {}})
		time.Sleep(2900 * time.Millisecond)
		if leader.Status().Role != raft.Leader {
			c.t.Error("the leader yielded to followers that were blocked too")
		}
		for other, d := range disks {
			if other != id {
				d.fsync.Store(0)
			}
		}
		time.Sleep(3500 * time.Millisecond)
		if next, _ := c.leader(); next == id {
			c.t.Error("the hung leader did not yield")
		}
	})
}

func TestHungApplyOnAllNodesKeepsTheLeader(t *testing.T) {
	onSlowDisks(t, 3, raft.Config{}, func(c *cluster, _ map[raft.NodeID]*slowDisk) {
		_, leader := c.leader()
		term, resume := c.term(), make(chan struct{})
		for _, n := range c.nodes {
			n.ledger.hold(resume)
		}
		time.AfterFunc(10*time.Second, func() { close(resume) })
		c.mustPropose(leader, "held")
		if c.mustPropose(leader, "after"); c.term() != term {
			c.t.Errorf("term %d after %d", c.term(), term)
		}
	})
}

func TestFollowerWithHungApplyVotes(t *testing.T) {
	onSlowDisks(t, 3, raft.Config{}, func(c *cluster, _ map[raft.NodeID]*slowDisk) {
		id, leader := c.leader()
		hung, follower := c.follower()
		resume := make(chan struct{})
		defer close(resume)
		follower.ledger.hold(resume)
		c.mustPropose(leader, "held")
		time.Sleep(2 * time.Second)
		c.crash(id)
		next, successor := c.leader()
		if _, err := successor.ProposeWait(context.Background(), []byte("after")); next == hung || err != nil {
			c.t.Errorf("node %d leads, and node %d is hung: %v", next, hung, err)
		}
	})
}

// leaderWithoutReports returns a leader on d whose followers report no delays, like those of older versions.
func (c *cluster) leaderWithoutReports(d *slowDisk) (raft.NodeID, *node) {
	c.options.DiskStallMax = replica.DiskStallIgnored
	for _, id := range c.options.Core.Voters {
		if _, err := c.boot(id, c.crash(id), c.options); err != nil {
			c.t.Fatal(err)
		}
	}
	return c.leaderWith(func(o *replica.Options, _ raft.NodeID, log *logmem.Log) {
		d.Log, o.Log, o.OldestDiskOperation, o.DiskStallMax = log, d, d.operationAge, time.Second
	})
}

func TestFollowerWithoutReportSucceedsOnlyABlockedLeader(t *testing.T) {
	inClusterOf(t, 3, logmem.Options{}, replica.Options{}, func(c *cluster) {
		d := &slowDisk{}
		defer d.fsync.Store(0)
		id, leader := c.leaderWithoutReports(d)
		term := c.term()
		d.startOperation(8 * time.Second)
		if c.writeFor(9 * time.Second); c.term() != term {
			c.t.Fatal("a slow file operation moved leadership to a follower that sent no report")
		}
		d.fsync.Store(int64(time.Hour))
		leader.Propose(&replica.Proposal{Data: []byte("blocked"), Done: func(*replica.Proposal) {}})
		time.Sleep(2 * time.Second)
		if next, _ := c.leader(); next == id {
			c.t.Error("the blocked leader did not yield")
		}
	})
}

func TestHungFileOperationMovesLeadershipSoonAfterASharedStall(t *testing.T) {
	for _, stagger := range []time.Duration{0, 2 * time.Second} {
		onSlowDisks(t, 3, raft.Config{}, func(c *cluster, disks map[raft.NodeID]*slowDisk) {
			for range disks { // if the stall reaches the leader first, leadership moves ahead of it
				id, _ := c.leader()
				for other, d := range disks {
					if other == id || stagger == 0 {
						d.startOperation(time.Minute)
					}
				}
				time.Sleep(stagger)
			}
			time.Sleep(80 * time.Second)
			id, _ := c.leader()
			disks[id].startOperation(time.Hour)
			time.Sleep(3500 * time.Millisecond)
			if next, _ := c.leader(); next == id {
				c.t.Errorf("stagger of %v: the hung leader did not yield within 3.5 s", stagger)
			}
		})
	}
}

func TestLeadershipSettlesAmongNodesWithLongFileOperations(t *testing.T) {
	onSlowDisks(t, 3, raft.Config{}, func(c *cluster, disks map[raft.NodeID]*slowDisk) {
		changesIn := func(rounds int) raft.Term {
			term := c.term()
			for range rounds {
				for _, id := range c.options.Core.Voters {
					disks[id].startOperation(20 * time.Second)
					time.Sleep(21 * time.Second)
				}
			}
			return c.term() - term
		}
		// The second period is longer than a node remembers a single operation.
		if first, later := changesIn(4), changesIn(11); first > 6 || later != 0 {
			c.t.Errorf("%d leader changes and then %d, want at most 6 and then none", first, later)
		}
	})
}

func TestHungLeaderCountsAFollowersVoteUnlessItsLogHangs(t *testing.T) {
	for _, logHangs := range []bool{false, true} {
		onSlowDisks(t, 3, raft.Config{}, func(c *cluster, disks map[raft.NodeID]*slowDisk) {
			id, leader := c.leader()
			hung, follower := c.follower()
			term, resume := c.term(), make(chan struct{})
			defer close(resume)
			if logHangs {
				disks[hung].fsync.Store(int64(time.Hour))
			} else {
				follower.ledger.hold(resume)
			}
			c.mustPropose(leader, "held")
			disks[id].fsync.Store(int64(time.Hour))
			leader.Propose(&replica.Proposal{Data: []byte("blocked"), Done: func(*replica.Proposal) {}})
			time.Sleep(3 * time.Second)
			if logHangs {
				if s := leader.Status(); s.Role != raft.Leader || s.Term != term {
					c.t.Error("the leader yielded, although no quorum could vote")
				}
			} else if next, _ := c.leader(); next == id || next == hung {
				c.t.Errorf("node %d leads; the log of node %d and Apply on node %d are hung", next, id, hung)
			}
		})
	}
}
