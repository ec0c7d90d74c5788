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

// frequentCompactionOptions returns options with frequent compactions and small snapshot chunks.
func frequentCompactionOptions() replica.Options {
	return replica.Options{
		Core: raft.Config{
			TailEntriesMax:        16,
			MessageEntriesMax:     32,
			SnapshotChunkBytes:    64,
			SnapshotInflightBytes: 256,
		},
		SnapshotLogEntries:  100,
		SnapshotKeepEntries: 20,
	}
}

// growLog commits n commands of 4 bytes, and lets each compaction finish before the next command. Without a sync delay,
// commits take no virtual time, so all of them could otherwise overtake the first compaction.
func (c *cluster) growLog(leader *node, n int) {
	c.t.Helper()
	for i := range n {
		c.mustPropose(leader, fmt.Sprintf("%04d", i))
		synctest.Wait()
	}
}

// A former leader that restarts soon after a crash must catch up from the new leader's log, without a snapshot. The new
// leader must retain the entries even though it compacts frequently and has not yet heard from the former leader.
func TestCompactionRetainsEntriesForPreviousLeader(t *testing.T) {
	withClusterOptions(t, 3, logmem.Options{}, frequentCompactionOptions(), func(c *cluster) {
		id, leader := c.leader()
		for i := range 200 {
			c.mustPropose(leader, "x")
			if i%10 == 9 { // keep the followers up to date, so that the next leader has all entries in its log
				c.awaitApplied(i + 1)
			}
		}
		log := c.crash(id)
		_, newLeader := c.leader()
		c.growLog(newLeader, 50)
		restarted := c.start(id, log)
		c.awaitApplied(250)
		if n := restarted.Metrics().SnapshotsInstalled; n != 0 {
			t.Errorf("got %d snapshots installed, want 0 because the node was only 50 entries behind", n)
		}
	})
}

// Writing a snapshot takes longer than the interval between compactions. The entries after the snapshot must still be
// in the log when the snapshot is complete.
func TestCompactionRetainsEntriesAfterSlowSnapshot(t *testing.T) {
	o := frequentCompactionOptions()
	o.SnapshotLogEntries = 400
	o.SnapshotKeepEntries = replica.SnapshotKeepNone
	withClusterOptions(t, 3, logmem.Options{SyncDelay: time.Millisecond}, o, func(c *cluster) {
		id, _ := c.follower()
		log := c.crash(id)
		_, leader := c.leader()
		for range 900 { // more entries than compaction retains for a follower
			c.mustPropose(leader, "x")
		}

		disk := c.diskOf(leader.Status().ID)
		disk.mu.Lock()
		disk.streamDelay = 100 * time.Millisecond
		disk.mu.Unlock()
		restarted := c.start(id, log)
		for range 300 {
			c.mustPropose(leader, "x")
		}
		if n := restarted.Metrics().SnapshotsInstalled; n != 1 {
			t.Errorf("the follower installed %d snapshots under load, want 1 (the leader created %d)", n,
				leader.Metrics().SnapshotsCreated)
		}
		c.awaitApplied(1200)
	})
}

func TestLogIsCompacted(t *testing.T) {
	withClusterOptions(t, 3, logmem.Options{SyncDelay: time.Millisecond}, frequentCompactionOptions(), func(c *cluster) {
		_, leader := c.leader()
		for i := range 1000 {
			c.mustPropose(leader, fmt.Sprintf("%04d", i))
		}

		c.awaitApplied(1000)
		for id, n := range c.nodes {
			s := n.Status()
			m := n.Metrics()
			retainedEntries := s.LastIndex - s.FirstIndex
			compactionEvents := len(n.events.ofKind(replica.EventCompacted))
			if retainedEntries > 250 || m.Compactions < 5 || compactionEvents < 5 {
				t.Errorf(
					"node %d: got %d retained entries and %d compactions, want at most 250 entries and at least 5 compactions",
					id, retainedEntries, m.Compactions)
			}
			if m.SnapshotsSent+m.CompactionsFailed > 0 {
				t.Errorf("node %d: got %d snapshots sent and %d failed compactions, want 0 and 0",
					id, m.SnapshotsSent, m.CompactionsFailed)
			}
		}

		id, n := c.follower()
		commandsBeforeCrash := n.stateMachine.list()
		crashedLog := c.crash(id)
		if restarted := c.start(id, crashedLog); len(restarted.stateMachine.list()) < 700 ||
			len(commandsBeforeCrash) != 1000 {
			t.Errorf("after a crash, the state machine recovered %d of %d commands, want at least 700 of 1000",
				len(restarted.stateMachine.list()), len(commandsBeforeCrash))
		}
		c.awaitApplied(1000)
	})
}

func TestCompactOnDemand(t *testing.T) {
	o := frequentCompactionOptions()
	o.SnapshotLogBytes = replica.SnapshotOff
	withClusterOptions(t, 3, logmem.Options{}, o, func(c *cluster) {
		_, leader := c.leader()
		for i := range 300 {
			c.mustPropose(leader, fmt.Sprintf("%04d", i))
		}
		if firstIndex := leader.Status().FirstIndex; firstIndex != 0 {
			t.Fatalf("the log was compacted up to index %d despite SnapshotOff", firstIndex)
		}

		for range 2 {
			if err := leader.Compact(context.Background()); err != nil {
				t.Fatal(err)
			}
		}

		s := leader.Status()
		if retainedEntries := s.LastIndex - s.FirstIndex; retainedEntries != 20 {
			t.Errorf("got %d retained entries, want 20", retainedEntries)
		}
		if _, err := leader.log.Read(0, 1, 1); !errors.Is(err, raft.ErrCompacted) {
			t.Errorf("reading the first entry from the log: got %v, want ErrCompacted", err)
		}
	})
}

func TestRestartedFollowerCatchesUpBySnapshot(t *testing.T) {
	withClusterOptions(t, 3, logmem.Options{SyncDelay: time.Millisecond}, frequentCompactionOptions(), func(c *cluster) {
		currentTerm := func() raft.Term { _, l := c.leader(); return l.Status().Term }
		id, _ := c.follower()
		crashedLog := c.crash(id)
		termBefore := currentTerm()
		stop := c.writeUnderLoad(8)
		_, leader := c.leader()
		c.await("the log is compacted", func() bool { return leader.Status().FirstIndex > 500 })
		restarted := c.start(id, crashedLog)
		c.await("the snapshot is installed", func() bool { return restarted.Metrics().SnapshotsInstalled > 0 })
		time.Sleep(100 * time.Millisecond)
		acked := stop()
		c.checkNoneLost(acked)
		if termAfter := currentTerm(); termAfter != termBefore {
			t.Errorf("the term changed from %d to %d, want a stable leader", termBefore, termAfter)
		}

		m := restarted.Metrics()
		if m.SnapshotBytesReceived < 1000 || len(restarted.events.ofKind(replica.EventSnapshotInstalled)) == 0 ||
			len(leader.events.ofKind(replica.EventSnapshotSent)) == 0 {
			t.Errorf("the snapshot transfer is missing from the metrics %+v or the events %v", m, restarted.events.list)
		}
		c.checkSnapshotDiscarded(id)
	})
}

func TestSlowSnapshotsDoNotDelayCommits(t *testing.T) {
	withClusterOptions(t, 3, logmem.Options{SyncDelay: time.Millisecond}, frequentCompactionOptions(), func(c *cluster) {
		id, _ := c.follower()
		crashedLog := c.crash(id)
		leaderID, leader := c.leader()
		for _, n := range []raft.NodeID{1, 2, 3} {
			c.diskOf(n).ioDelay = time.Second
		}

		restarted := (*node)(nil)
		maxLatency := time.Duration(0)
		for i := range 6_000 {
			start := time.Now()
			c.mustPropose(leader, fmt.Sprintf("%04d", i))
			maxLatency = max(maxLatency, time.Since(start))
			if restarted == nil && i%100 == 0 && leader.Status().FirstIndex > 500 {
				restarted = c.start(id, crashedLog)
			}
		}

		if restarted == nil {
			t.Fatal("the log was not compacted")
		}
		if m := leader.Metrics(); maxLatency > 10*time.Millisecond || m.Compactions < 2 || m.SnapshotsSent == 0 {
			t.Errorf(
				"slowest commit: %v, want at most 10ms; compactions: %d, want at least 2; snapshots sent: %d, want at least 1",
				maxLatency, m.Compactions, m.SnapshotsSent)
		}

		c.await("the snapshot is installed", func() bool { return restarted.Metrics().SnapshotsInstalled > 0 })
		c.awaitApplied(6_000)
		if currentLeaderID, _ := c.leader(); currentLeaderID != leaderID ||
			len(restarted.events.ofKind(replica.EventCampaign)) > 0 {
			t.Errorf("got leader %d, want leader %d and no election started by the restarted follower; follower events: %v",
				currentLeaderID, leaderID, restarted.events.list)
		}
	})
}

// checkSnapshotDiscarded stops a node, and checks that the node has deleted the snapshot file after installing it.
func (c *cluster) checkSnapshotDiscarded(id raft.NodeID) {
	c.t.Helper()
	synctest.Wait()
	c.crash(id)
	dir := openSnapshotDir(c.t, c.dirs[id])
	if received, _, ok, err := dir.Received(); ok || err != nil {
		c.t.Errorf("the received snapshot at entry %v was not removed (error %v)", received.Last, err)
	}
	if err := dir.Close(); err != nil {
		c.t.Error(err)
	}
}

// injectedFailure specifies the step of creating or installing a snapshot at which a simulated failure occurs.
type injectedFailure struct {
	step                string
	chunksBeforeFailure int // used by the step "during transfer"
}

var errPower = errors.New("power lost")

// failingLog is a log whose Compact fails before or after resetting the log, depending on failure.step.
type failingLog struct {
	*logmem.Log
	failure *injectedFailure
}

func (l failingLog) Compact(s raft.Snapshot) error {
	if l.failure.step == "before log reset" {
		return errPower
	}
	err := l.Log.Compact(s)
	if l.failure.step == "after log reset" {
		return errors.Join(err, errPower)
	}
	return err
}

// failingSnapshots is a snapshot store whose Create, Store or Discard fails, depending on failure.step.
type failingSnapshots struct {
	replica.Snapshots
	failure *injectedFailure
}

func (s failingSnapshots) Create(snapshot raft.Snapshot, stream func(write func([]byte) error) error) error {
	if s.failure.step == "creating" {
		return errors.New("no space left")
	}
	return s.Snapshots.Create(snapshot, stream)
}

func (s failingSnapshots) Store(c raft.Chunk) error {
	if s.failure.step == "during transfer" {
		s.failure.chunksBeforeFailure--
		if s.failure.chunksBeforeFailure < 0 {
			return errPower
		}
	}
	return s.Snapshots.Store(c)
}

func (s failingSnapshots) Discard() error {
	if s.failure.step == "before discard" {
		return errPower
	}
	return s.Snapshots.Discard()
}

func TestFailedSnapshotCreationBacksOff(t *testing.T) {
	withClusterOptions(t, 3, logmem.Options{}, frequentCompactionOptions(), func(c *cluster) {
		failure := &injectedFailure{step: "creating"}
		_, leader := c.newLeaderWithOptions(func(o *replica.Options, id raft.NodeID, _ *logmem.Log) {
			o.Snapshots = failingSnapshots{Snapshots: openSnapshotDir(t, c.dirs[id]), failure: failure}
		})
		id, _ := c.follower()
		crashedLog := c.crash(id)
		c.growLog(leader, 500)
		c.start(id, crashedLog)
		time.Sleep(10 * time.Second)
		if failedAttempts := leader.Metrics().SnapshotsAborted; failedAttempts < 4 || failedAttempts > 10 {
			t.Errorf("got %d failed attempts to create a snapshot in 10 s, want 4 to 10", failedAttempts)
		}
	})
}

func TestCrashAtEachStepOfAnInstall(t *testing.T) {
	for _, step := range []string{
		"during transfer", "before log reset", "after log reset", "before restore", "before discard", "never",
	} {
		t.Run(step, func(t *testing.T) {
			withClusterOptions(t, 3, logmem.Options{}, frequentCompactionOptions(), func(c *cluster) {
				id, _ := c.follower()
				crashedLog := c.crash(id)
				_, leader := c.leader()
				c.growLog(leader, 500)
				failure := &injectedFailure{step: step, chunksBeforeFailure: 5}
				crashedLog = c.failInstall(id, crashedLog, failure)
				restarted := c.start(id, crashedLog)
				c.mustPropose(leader, "last")
				c.awaitApplied(501)
				if s := restarted.Status(); s.FirstIndex == 0 {
					t.Errorf("got status %+v, want FirstIndex > 0 after a snapshot was installed", s)
				}
				c.checkSnapshotDiscarded(id)
			})
		})
	}
}

// failInstall starts a node, injects the failure while the node installs a snapshot, and crashes the node. It returns
// the log that survives the crash.
func (c *cluster) failInstall(id raft.NodeID, log *logmem.Log, failure *injectedFailure) *logmem.Log {
	c.t.Helper()
	o := c.options
	o.SnapshotLogBytes = replica.SnapshotOff // so that only the installation compacts the log
	o.Log = failingLog{Log: log, failure: failure}
	stateMachine := c.diskOf(id).open()
	if failure.step == "before restore" {
		stateMachine.injectedErr = errPower
	}

	o.Machine = stateMachine
	o.Snapshots = failingSnapshots{Snapshots: openSnapshotDir(c.t, c.dirs[id]), failure: failure}
	n, err := c.boot(id, log, o)
	if err != nil {
		c.t.Fatal(err)
	}

	switch failure.step {
	case "during transfer":
		c.await("the transfer is aborted", func() bool { return n.Metrics().SnapshotsAborted > 0 })
	case "before discard", "never":
		c.await("the snapshot is installed", func() bool { return n.Metrics().SnapshotsInstalled > 0 })
	default:
		select {
		case <-n.Done():
		case <-time.After(time.Minute):
			c.t.Fatalf("the node did not stop; status: %+v", n.Status())
		}
		if !errors.Is(n.Err(), errPower) {
			c.t.Fatalf("the node stopped with %v, want the injected power loss", n.Err())
		}
	}
	return c.crash(id)
}
