package replica_test

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	logmem "github.com/raftmark/raftmark/storage/mem"
)

// hangingLog is a log whose compactions block until resume is closed.
type hangingLog struct {
	*logmem.Log
	resume chan struct{}
}

func (l hangingLog) Compact(s raft.Snapshot) error {
	<-l.resume
	return l.Log.Compact(s)
}

// newLeaderWithOptions restarts a follower with modified options, and transfers leadership to it.
func (c *cluster) newLeaderWithOptions(
	configure func(*replica.Options, raft.NodeID, *logmem.Log),
) (raft.NodeID, *node) {
	c.t.Helper()
	id, _ := c.follower()
	crashedLog := c.crash(id)
	o := c.options
	configure(&o, id, crashedLog)
	n, err := c.boot(id, crashedLog, o)
	if err != nil {
		c.t.Fatal(err)
	}
	_, leader := c.leader()
	c.await("leadership is transferred", func() bool { return leader.Transfer(context.Background(), id) == nil })
	c.leader()
	return id, n
}

func TestLeadershipIsTransferredIfCompactionHangs(t *testing.T) {
	o := replica.Options{DiskStallMax: 100 * time.Millisecond, SnapshotKeepEntries: replica.SnapshotKeepNone}
	withClusterOptions(t, 3, logmem.Options{}, o, func(c *cluster) {
		resume := make(chan struct{})
		release := sync.OnceFunc(func() { close(resume) })
		defer release()
		id, leader := c.newLeaderWithOptions(func(o *replica.Options, _ raft.NodeID, log *logmem.Log) {
			o.Log = hangingLog{Log: log, resume: resume}
		})
		c.mustPropose(leader, "before")
		compactResult := make(chan error, 1)
		go func() { compactResult <- leader.Compact(context.Background()) }()
		time.Sleep(100*time.Millisecond + electionMin/2)
		c.remove(id)
		newLeader := c.currentLeader()
		c.nodes[id] = leader
		if stalls := leader.events.ofKind(replica.EventDiskStall); newLeader == nil || len(stalls) != 1 {
			t.Errorf("half an election timeout after the stall: got the events %v, want one stall event and a new leader",
				leader.events.list)
		}

		release()
		if err := <-compactResult; err != nil {
			t.Error(err)
		}

		_, newLeader = c.leader()
		c.mustPropose(newLeader, "after")
		c.awaitApplied(2)
	})
}

func TestHungSnapshotInstallIsReportedAsDiskStall(t *testing.T) {
	o := frequentCompactionOptions()
	o.DiskStallMax = 100 * time.Millisecond
	withClusterOptions(t, 3, logmem.Options{}, o, func(c *cluster) {
		id, _ := c.follower()
		crashedLog := c.crash(id)
		_, leader := c.leader()
		c.growLog(leader, 500)
		resume := make(chan struct{})
		release := sync.OnceFunc(func() { close(resume) })
		defer release()
		o := c.options
		o.Log = hangingLog{Log: crashedLog, resume: resume}
		restarted, err := c.boot(id, crashedLog, o)
		if err != nil {
			t.Fatal(err)
		}
		c.await("the stall is detected", func() bool { return len(restarted.events.ofKind(replica.EventDiskStall)) == 1 })
		release()
		c.awaitApplied(500)
	})
}

func TestLeadershipIsTransferredIfStateMachineHangs(t *testing.T) {
	o := replica.Options{DiskStallMax: 100 * time.Millisecond}
	withClusterOptions(t, 3, logmem.Options{}, o, func(c *cluster) {
		id, leader := c.leader()
		c.mustPropose(leader, "before")
		resume := make(chan struct{})
		leader.stateMachine.hold(resume)
		leader.Propose(&replica.Proposal{Data: []byte("held"), Done: func(*replica.Proposal) {}})
		time.Sleep(100*time.Millisecond + electionMin/2)
		if age := leader.Metrics().ApplyAge; age < 100*time.Millisecond {
			t.Errorf("ApplyAge = %v, want at least 100ms", age)
		}
		c.remove(id)
		newLeader := c.currentLeader()
		c.nodes[id] = leader
		if newLeader == nil || leader.Metrics().DiskStalls != 1 {
			t.Errorf("half an election timeout after the stall: got the events %v, want one stall and a new leader",
				leader.events.list)
		}
		close(resume)
		c.awaitApplied(2)
	})
}

// The age of a log write is measured from the moment that the write is queued. The age of the second write therefore
// includes the time spent waiting for the first write.
func TestWriteAgeStartsWhenQueued(t *testing.T) {
	o := replica.Options{DiskStallMax: replica.DiskStallIgnored}
	withClusterOptions(t, 1, logmem.Options{ManualSync: true}, o, func(c *cluster) {
		stopSyncing := c.syncAll()
		_, leader := c.leader()
		c.mustPropose(leader, "before")
		stopSyncing()
		writeAge := func() time.Duration { return leader.Metrics().OldestWriteAge.Round(time.Millisecond) }
		if got := writeAge(); got != 0 {
			t.Errorf("OldestWriteAge = %v without a pending write, want 0", got)
		}

		propose := func(text string) {
			leader.Propose(&replica.Proposal{Data: []byte(text), Done: func(*replica.Proposal) {}})
		}
		propose("first")
		time.Sleep(300 * time.Millisecond)
		propose("second")
		time.Sleep(200 * time.Millisecond)
		if got := writeAge(); got != 500*time.Millisecond {
			t.Errorf("OldestWriteAge = %v while the first write is pending, want 500ms", got)
		}

		_ = leader.log.Sync()
		time.Sleep(100 * time.Millisecond)
		if got := writeAge(); got != 300*time.Millisecond {
			t.Errorf("OldestWriteAge = %v while the second write is pending, want 300ms", got)
		}

		stopSyncing = c.syncAll()
		c.awaitApplied(3)
		_ = leader.stop()
		stopSyncing()
	})
}

// The age of a log write includes the time spent waiting for a compaction, even if the compaction started after the
// write was queued.
func TestWriteAgeIncludesWaitForCompaction(t *testing.T) {
	o := replica.Options{DiskStallMax: replica.DiskStallIgnored, SnapshotKeepEntries: replica.SnapshotKeepNone}
	withClusterOptions(t, 1, logmem.Options{ManualSync: true}, o, func(c *cluster) {
		resume := make(chan struct{})
		log := c.crash(1)
		o := c.options
		o.Log = hangingLog{Log: log, resume: resume}
		leader, err := c.boot(1, log, o)
		if err != nil {
			t.Fatal(err)
		}

		stopSyncing := c.syncAll()
		c.leader()
		c.mustPropose(leader, "before")
		stopSyncing()
		propose := func(text string) {
			leader.Propose(&replica.Proposal{Data: []byte(text), Done: func(*replica.Proposal) {}})
			time.Sleep(10 * time.Millisecond)
		}
		propose("first")
		compactResult := make(chan error, 1)
		go func() { compactResult <- leader.Compact(context.Background()) }()
		propose("second")
		_ = leader.log.Sync() // completes the first write; the second write is batched with the compaction
		time.Sleep(10 * time.Millisecond)
		propose("third")
		time.Sleep(300 * time.Millisecond)
		_ = leader.log.Sync() // completes the second write; the compaction then hangs
		time.Sleep(100 * time.Millisecond)
		if age := leader.Metrics().OldestWriteAge; age < 400*time.Millisecond || age > 450*time.Millisecond {
			t.Errorf("OldestWriteAge = %v while the third write is pending, want about 410ms", age)
		}

		close(resume)
		stopSyncing = c.syncAll()
		if err := <-compactResult; err != nil {
			t.Error(err)
		}

		c.awaitApplied(4)
		_ = leader.stop()
		stopSyncing()
	})
}
