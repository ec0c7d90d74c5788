package replica_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	logmem "github.com/raftmark/raftmark/storage/mem"
)

// smallLogOptions returns options with a small limit on the log size.
func smallLogOptions() replica.Options {
	return replica.Options{
		Core:             raft.Config{UncommittedBytesMax: 16 << 10, MessageBytesMax: 4 << 10, TailBytesMax: 4 << 10},
		SnapshotLogBytes: 16 << 10,
		LogBytesMax:      64 << 10,
	}
}

func TestLogStaysWithinSizeLimitIfCompactionIsBlocked(t *testing.T) {
	o := smallLogOptions()
	withClusterOptions(t, 3, logmem.Options{}, o, func(c *cluster) {
		for _, disk := range c.disks {
			disk.setDelay(20 * time.Second)
		}
		_, leader := c.leader()
		payload := strings.Repeat("x", 1000)
		var err error
		acceptedCount := 0
		for err == nil && acceptedCount < 500 {
			if _, err = leader.ProposeWait(context.Background(), []byte(payload)); err == nil {
				acceptedCount++
			}
			time.Sleep(5 * time.Millisecond)
		}
		if !errors.Is(err, replica.ErrDiskFull) || !replica.Definite(err) || acceptedCount < 32 {
			t.Fatalf(
				"got %d accepted proposals and then error %v, want at least 32 and then ErrDiskFull at the log limit of %d bytes",
				acceptedCount, err, o.LogBytesMax)
		}

		for id, n := range c.nodes {
			if m := n.Metrics(); m.LogBytes > int64(o.LogBytesMax+o.LogBytesMax/4) || m.LogBytesMax != int64(o.LogBytesMax) {
				t.Errorf(
					"node %d: got LogBytes = %d and LogBytesMax = %d, want at most 80 KiB and exactly 64 KiB",
					id, m.LogBytes, m.LogBytesMax)
			}
		}

		for _, disk := range c.disks {
			disk.setDelay(0)
		}
		c.await("the state machine persists, and the log is compacted", func() bool {
			_, n := c.leader()
			_, err := n.ProposeWait(context.Background(), []byte(payload))
			return err == nil
		})
		c.awaitApplied(acceptedCount)
	})
}

// hangingSnapshots is a snapshot store that blocks each Store call until resume is closed.
type hangingSnapshots struct {
	replica.Snapshots
	resume chan struct{}
}

func (s hangingSnapshots) Store(c raft.Chunk) error {
	<-s.resume
	return s.Snapshots.Store(c)
}

// The leader compacts the log to stay within LogBytesMax, even if a follower will need the compacted entries after
// installing a snapshot.
func TestLogSizeLimitIsEnforcedDuringSnapshotTransfer(t *testing.T) {
	o := smallLogOptions()
	withClusterOptions(t, 3, logmem.Options{}, o, func(c *cluster) {
		id, _ := c.follower()
		crashedLog := c.crash(id)
		_, leader := c.leader()
		payload := strings.Repeat("x", 1000)
		for range 100 {
			c.mustPropose(leader, payload)
			time.Sleep(5 * time.Millisecond)
		}

		resume := make(chan struct{})
		o := c.options
		o.Snapshots = hangingSnapshots{Snapshots: openSnapshotDir(t, c.dirs[id]), resume: resume}
		if _, err := c.boot(id, crashedLog, o); err != nil {
			t.Fatal(err)
		}

		for i := range 500 {
			if _, err := leader.ProposeWait(context.Background(), []byte(payload)); err != nil {
				close(resume)
				t.Fatalf("proposal %d, while a snapshot is being sent: %v", i, err)
			}
			time.Sleep(5 * time.Millisecond)
		}

		if m := leader.Metrics(); m.LogBytes > int64(o.LogBytesMax) || m.SnapshotsCreated == 0 {
			t.Errorf("got a log of %d bytes, want at most %d; got %d snapshots created, want at least 1", m.LogBytes,
				o.LogBytesMax, m.SnapshotsCreated)
		}

		close(resume)
		c.awaitApplied(600)
	})
}

func TestLogSizeIsKnownAfterRestart(t *testing.T) {
	withClusterOptions(t, 3, logmem.Options{}, frequentCompactionOptions(), func(c *cluster) {
		_, leader := c.leader()
		c.growLog(leader, 350)
		c.awaitApplied(350)
		waitForHeartbeats()
		checkLogBytes := func(stage string, r *node) {
			status := r.Status()
			got := r.Metrics().LogBytes
			want := 36 * int64(status.LastIndex-status.FirstIndex)
			if got < want-200 || got > want+200 {
				t.Errorf("LogBytes = %d %s, want about %d", got, stage, want)
			}
		}

		id, follower := c.follower()
		checkLogBytes("before a restart", follower)
		restarted := c.start(id, c.crash(id))
		waitForHeartbeats()
		checkLogBytes("after a restart", restarted)
		log := c.crash(id)
		_, leader = c.leader()
		c.growLog(leader, 500)
		waitForHeartbeats()
		caughtUpNode := c.start(id, log)
		c.awaitApplied(850)
		waitForHeartbeats()
		if caughtUpNode.Metrics().SnapshotsInstalled == 0 {
			t.Error("no snapshot was installed")
		}
		checkLogBytes("after installing a snapshot", caughtUpNode)
	})
}
