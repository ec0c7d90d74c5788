package replica_test

import (
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	logmem "github.com/raftmark/raftmark/storage/mem"
	"github.com/raftmark/raftmark/storage/snapshot"
)

// streamableView is a snapshot view that a leader can stream to a follower without writing a snapshot file.
type streamableView struct{ *recordedView }

func (v streamableView) EstimateStreamBytes() (size uint64) {
	for _, command := range v.commands {
		size += uint64(len(command))
	}
	return size
}

func (v streamableView) Close() error {
	v.disk.openViews.Add(-1)
	return nil
}

// withFileAndStreamedSnapshots runs test twice: with a leader that first writes each snapshot to a file, and with a
// leader that streams snapshots directly from the state machine.
func withFileAndStreamedSnapshots(t *testing.T, o replica.Options, test func(c *cluster, streaming bool)) {
	for name, streaming := range map[string]bool{"file": false, "stream": true} {
		t.Run(name, func(t *testing.T) {
			o := o
			o.EncodeSnapshot = openSnapshotDir(t, t.TempDir()).Encode
			withClusterOptions(t, 3, logmem.Options{SyncDelay: time.Millisecond}, o, func(c *cluster) {
				for _, disk := range c.disks {
					disk.streamable.Store(streaming)
				}
				test(c, streaming)
			})
		})
	}
}

// makeLaggingFollower crashes a follower and commits 500 commands of 10 bytes. It returns the follower's ID, the
// leader, and a function that restarts the follower with modified options.
func (c *cluster) makeLaggingFollower() (id raft.NodeID, leader *node, restart func(func(*replica.Options)) *node) {
	id, _ = c.follower()
	log := c.crash(id)
	_, leader = c.leader()
	for i := range 500 {
		c.mustPropose(leader, fmt.Sprintf("%010d", i))
	}
	return id, leader, func(configure func(*replica.Options)) *node {
		o := c.options
		configure(&o)
		n, err := c.boot(id, log, o)
		if err != nil {
			c.t.Fatal(err)
		}
		return n
	}
}

// snapshotBytes returns the size of a node's snapshot files.
func (c *cluster) snapshotBytes(id raft.NodeID) (size int64) {
	names, _ := filepath.Glob(filepath.Join(c.dirs[id], "*"))
	for _, name := range names {
		if info, err := os.Stat(name); err == nil {
			size += info.Size()
		}
	}
	return size
}

// awaitSnapshotReleased waits until the leader has closed its snapshot views and removed its snapshot files.
func (c *cluster) awaitSnapshotReleased(leader *node) {
	c.t.Helper()
	id := leader.Status().ID
	c.await("the leader releases the snapshot", func() bool {
		return c.snapshotBytes(id) == 0 && c.diskOf(id).openViews.Load() == 0
	})
}

// slowStore takes 10 ms to store a chunk.
type slowStore struct{ *snapshot.Folder }

func (s slowStore) Store(c raft.Chunk) error {
	time.Sleep(10 * time.Millisecond)
	return s.Folder.Store(c)
}

// A follower must catch up with a single snapshot under load. The log reaches the compaction threshold many times while
// the leader creates the snapshot, sends the snapshot, and sends the subsequent entries.
func TestFollowerCatchesUpWithOneSnapshotUnderLoad(t *testing.T) {
	o := frequentCompactionOptions()
	o.Core.InflightMessagesMax = 1
	o.Core.MessageEntriesMax = 4
	withFileAndStreamedSnapshots(t, o, func(c *cluster, streaming bool) {
		id, leader, restart := c.makeLaggingFollower()
		leaderID := leader.Status().ID
		disk := c.diskOf(leaderID)
		disk.mu.Lock()
		disk.streamDelay = time.Second
		disk.mu.Unlock()
		restarted := restart(func(o *replica.Options) { o.Snapshots = slowStore{openSnapshotDir(c.t, c.dirs[id])} })
		var fileBytes int64
		for i := 0; restarted.Status().LastApplied+10 < leader.Status().LastApplied; i++ {
			if i == 5000 {
				c.t.Fatalf("the follower has not caught up after %d snapshots", leader.Metrics().SnapshotsCreated)
			}
			c.mustPropose(leader, "x")
			if i%50 == 0 {
				fileBytes = max(fileBytes, c.snapshotBytes(leaderID))
			}
		}

		if n := leader.Metrics().SnapshotsCreated; n != 1 || streaming != (fileBytes == 0) {
			c.t.Errorf(
				"got %d snapshots created and %d bytes of snapshot files, want 1 snapshot and 0 bytes only if streaming", n,
				fileBytes)
		}

		c.awaitSnapshotReleased(leader)
		for range 300 {
			c.mustPropose(leader, "x")
		}
		if s := leader.Status(); s.LastIndex-s.FirstIndex > 250 {
			c.t.Errorf("the log still has %d entries after the catch-up, want at most 250", s.LastIndex-s.FirstIndex)
		}
	})
}

func TestSnapshotTransferSurvivesLossAndRestart(t *testing.T) {
	withFileAndStreamedSnapshots(t, frequentCompactionOptions(), func(c *cluster, _ bool) {
		id, leader, restart := c.makeLaggingFollower()
		leaderID := leader.Status().ID
		restarted := restart(func(o *replica.Options) { o.Snapshots = slowStore{openSnapshotDir(c.t, c.dirs[id])} })
		c.await("chunks arrive", func() bool { return restarted.Metrics().SnapshotBytesReceived > 1000 })
		c.network.SetLink(leaderID, id, false)
		time.Sleep(30 * time.Millisecond)
		c.network.SetLink(leaderID, id, true)
		c.await("more chunks arrive", func() bool { return restarted.Metrics().SnapshotBytesReceived > 2000 })
		c.setLinksUp(id, false)
		time.Sleep(2 * time.Second)
		c.mustPropose(leader, "x") // a new snapshot would now have a different index
		c.setLinksUp(id, true)
		c.await("the transfer resumes", func() bool { return restarted.Metrics().SnapshotBytesReceived > 3500 })
		if m := leader.Metrics(); m.SnapshotsCreated != 1 || m.SnapshotsAborted > 0 {
			c.t.Errorf("after chunks were lost: got %d snapshots created and %d aborted, want 1 and 0", m.SnapshotsCreated,
				m.SnapshotsAborted)
		}

		c.start(id, c.crash(id))
		c.awaitApplied(501)
		c.awaitSnapshotReleased(leader)
	})
}

func TestAbandonedSnapshotTransferIsCleanedUpOnBothNodes(t *testing.T) {
	need.FullSuite(t)
	withFileAndStreamedSnapshots(t, frequentCompactionOptions(), func(c *cluster, _ bool) {
		id, leader, restart := c.makeLaggingFollower()
		restarted := restart(func(o *replica.Options) { o.Snapshots = slowStore{openSnapshotDir(c.t, c.dirs[id])} })
		c.await("chunks arrive", func() bool { return restarted.Metrics().SnapshotBytesReceived > 1000 })
		c.setLinksUp(id, false)
		c.awaitSnapshotReleased(leader)
		firstIndexBefore := leader.Status().FirstIndex
		for range 300 {
			c.mustPropose(leader, "x")
		}
		time.Sleep(time.Minute)
		if firstIndexAfter, followerBytes := leader.Status().FirstIndex,
			c.snapshotBytes(id); firstIndexAfter < firstIndexBefore+100 || followerBytes > 0 {
			c.t.Errorf(
				"got a compaction from index %d to %d, want at least 100 entries; got %d snapshot bytes on the follower, want 0",
				firstIndexBefore, firstIndexAfter, followerBytes)
		}
		c.setLinksUp(id, true)
		c.awaitApplied(800)
	})
}

// estimateDropper removes the snapshot size estimate from incoming chunks, as if the leader's state machine
// had no estimate.
type estimateDropper struct{ replica.Transport }

func (t estimateDropper) Start(deliver func(raft.Message), peer func(raft.NodeID, bool)) error {
	return t.Transport.Start(func(m raft.Message) {
		if m.Kind == raft.MsgSnapshot {
			m.Match = 0
		}
		deliver(m)
	}, peer)
}

// The snapshot has about 5500 bytes. The follower needs disk space for both the snapshot file and the restored state,
// but has only 8000 bytes. Replica.CheckSpace returns an error while a node lacks disk space.
func TestFollowerRefusesASnapshotThatDoesNotFit(t *testing.T) {
	need.FullSuite(t)
	for _, hasEstimate := range []bool{true, false} {
		t.Run(fmt.Sprint("estimate=", hasEstimate), func(t *testing.T) {
			withFileAndStreamedSnapshots(t, frequentCompactionOptions(), func(c *cluster, _ bool) {
				id, leader, restart := c.makeLaggingFollower()
				var capacity atomic.Int64
				capacity.Store(8000)
				restarted := restart(func(o *replica.Options) {
					o.SpareDiskBytes = func() uint64 { return uint64(capacity.Load() - c.snapshotBytes(id)) }
					if !hasEstimate {
						c.wrapTransport = func(t replica.Transport) replica.Transport { return estimateDropper{t} }
					}
				})

				c.await("the follower refuses the snapshot",
					func() bool { return errors.Is(restarted.CheckSpace(), replica.ErrDiskFull) })
				c.awaitSnapshotReleased(leader)
				time.Sleep(20 * time.Second)
				m := restarted.Metrics()
				if m.SnapshotsInstalled > 0 || restarted.CheckSpace() == nil || c.snapshotBytes(id) > 0 ||
					hasEstimate != (m.SnapshotBytesReceived == 0) || leader.Metrics().SnapshotsCreated != 1 {
					c.t.Errorf(
						"got %d snapshots created, want 1; %d installed, want 0; %d bytes received; %d on disk, want 0; Room() = %v",
						leader.Metrics().SnapshotsCreated, m.SnapshotsInstalled, m.SnapshotBytesReceived, c.snapshotBytes(id),
						restarted.CheckSpace())
				}

				c.await("the leader offers another snapshot", func() bool { return leader.Metrics().SnapshotsCreated > 1 })
				capacity.Store(math.MaxInt32)
				start := time.Now()
				c.awaitApplied(500)
				if restarted.CheckSpace() != nil || time.Since(start) > 10*time.Second {
					c.t.Errorf("got a catch-up time of %v after space was freed, want at most 10s; got Room() = %v, want nil",
						time.Since(start), restarted.CheckSpace())
				}
			})
		})
	}
}

func TestLeaderWritesNoSnapshotFileWithoutSpareDiskSpace(t *testing.T) {
	o := frequentCompactionOptions()
	o.SpareDiskBytes = func() uint64 { return 5 }
	withFileAndStreamedSnapshots(t, o, func(c *cluster, streaming bool) {
		_, leader, restart := c.makeLaggingFollower()
		restarted := restart(func(o *replica.Options) { o.SpareDiskBytes = nil })
		time.Sleep(3 * time.Second)
		c.mustPropose(leader, "x")
		if installed := restarted.Metrics().SnapshotsInstalled; streaming != (installed == 1) {
			c.t.Errorf("got %d snapshots installed, want 1 with streaming and 0 without", installed)
		}
	})
}

func TestCommandsThatFreeSpaceAreAcceptedOnFullDisks(t *testing.T) {
	o := replica.Options{FreesSpace: func(command []byte) bool { return strings.HasPrefix(string(command), "del") }}
	withClusterOptions(t, 3, logmem.Options{}, o, func(c *cluster) {
		setAllDisks := func(d replica.Disk) {
			for _, n := range c.nodes {
				n.SetDisk(d)
			}
			waitForHeartbeats()
		}
		_, leader := c.leader()
		setAllDisks(replica.Disk{Low: true, FreeBytes: 200, ReserveBytes: 1000})
		for range 20 { // in total, far more bytes than a nearly full disk accepts for ordinary commands
			c.wantDiskFull(leader)
			c.mustPropose(leader, "del"+strings.Repeat("k", 100))
		}
		c.awaitApplied(20)
		setAllDisks(almostFullDisk())
		if _, err := leader.ProposeWait(context.Background(), []byte("del")); !errors.Is(err, replica.ErrDiskFull) {
			t.Errorf("delete with only one percent of the disk reserve free: got %v, want ErrDiskFull", err)
		}
	})
}

func TestDeletesAreRefusedUnlessMajorityHasSpace(t *testing.T) {
	o := replica.Options{FreesSpace: func(command []byte) bool { return string(command) == "del" }}
	for _, isLagging := range []bool{false, true} {
		withClusterOptions(t, 3, logmem.Options{}, o, func(c *cluster) {
			id, leader := c.leader()
			_, follower := c.follower()
			if isLagging { // the follower has space for deletes, but cannot store the large write that precedes them
				follower.SetDisk(lowDisk())
				waitForHeartbeats()
				c.mustPropose(leader, strings.Repeat("x", 500))
			}

			for nodeID, n := range c.nodes {
				if nodeID != id && (n != follower || !isLagging) {
					n.SetDisk(almostFullDisk())
				}
			}

			waitForHeartbeats()
			lastIndexBefore := leader.Status().LastIndex
			ctx, cancel := context.WithTimeout(context.Background(), time.Second)
			defer cancel()

			_, err := leader.ProposeWait(ctx, []byte("del"))
			if lastIndexAfter := leader.Status().LastIndex; !errors.Is(err, replica.ErrDiskFull) ||
				lastIndexAfter != lastIndexBefore {
				c.t.Fatalf("lagging follower = %t: got %v and %d new entries, want ErrDiskFull and no new entries", isLagging, err,
					lastIndexAfter-lastIndexBefore)
			}

			for nodeID, n := range c.nodes {
				if nodeID != id && n != follower {
					n.SetDisk(lowDisk())
				}
			}

			waitForHeartbeats()
			c.mustPropose(leader, "del")
		})
	}
}

func TestShrinkBoundsTheLogInBytes(t *testing.T) {
	withClusterOptions(t, 1, logmem.Options{}, replica.Options{SnapshotLogBytes: replica.SnapshotOff}, func(c *cluster) {
		_, leader := c.leader()
		for range 24 {
			c.mustPropose(leader, strings.Repeat("x", 1<<20))
		}
		if err := leader.Shrink(context.Background()); err != nil {
			t.Fatal(err)
		}
		waitForHeartbeats()
		if size := leader.Metrics().LogBytes; size > 16<<20 || size < 14<<20 {
			t.Errorf("the log keeps %d bytes, want just under 16 MiB", size)
		}
	})
}
