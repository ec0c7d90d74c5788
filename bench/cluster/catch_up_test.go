//go:build !race

package cluster

import (
	"bufio"
	"context"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/storage"
)

// catchUpStateEnv names the environment variable that gives the state machine's size in MB. "make test-catch-up" sets
// it.
const catchUpStateEnv = "RAFTMARK_CATCH_UP_MB"

const (
	catchUpClients = 16
	catchUpDepth   = 16 // writes that a client sends at once
	catchUpKey     = "key%013d"
	catchUpKeySize = 16

	catchUpMemoryMax = 512 * mib
	// The follower's disk usage may exceed the state size by half, or by this many bytes if that is more. This minimum
	// allowance covers the Raft log and the upper LSM levels, whose sizes do not depend on the state size.
	catchUpAllowanceMin = 500e6
)

// TestCatchUpUnderLoad replaces a follower by an empty one while clients overwrite random keys at half the sustainable
// rate. It checks the follower's disk usage, every node's memory usage, and that no write fails.
func TestCatchUpUnderLoad(t *testing.T) {
	if os.Getenv(catchUpStateEnv) == "" {
		t.Skip("needs an idle host for several minutes; run it with make test-catch-up")
	}
	stateBytes := int64(envNumber(t, catchUpStateEnv, 0, 100) * 1e6)
	valueBytes := int(envNumber(t, memoryValueEnv, memoryValueDefault, 1))
	c := startCluster(t, Options{
		Nodes: 3,
		Config: server.Config{
			LogStorage: server.StoragePebble,
			Machine:    server.MachinePebble,
			Sync:       storage.SyncFsync,
			// Measuring the sustainable rate saturates the host, and elections are not under test.
			Heartbeat:     250 * time.Millisecond,
			ElectionMin:   2500 * time.Millisecond,
			ElectionMax:   4 * time.Second,
			DiskStallMax:  server.StallLimit(20 * time.Second),
			WALPrimeBytes: storage.WALPrimeBytesDefault,
		},
	})

	leader := awaitLeader(t, c)
	load := &catchUpLoad{
		t:          t,
		address:    leader.ClientAddr(),
		keys:       stateBytes / int64(catchUpKeySize+valueBytes),
		valueBytes: valueBytes,
	}

	stop := load.start(0)
	for load.ackedWrites.Load() < load.keys*3/2 && !t.Failed() { // write all keys, and let compactions stabilize
		time.Sleep(pollInterval)
	}

	currentRate := load.rateSince()
	time.Sleep(max(5*time.Second, time.Duration(float64(stateBytes)/1e9*float64(30*time.Second))))
	sustainableRate := currentRate()
	stop()
	t.Logf("state: %d MB; sustainable rate: %.0f writes/s of %d B; failed writes: %d", stateBytes/1e6, sustainableRate,
		valueBytes,
		load.failedWrites.Swap(0))

	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Minute)
	defer cancel()
	if err := c.RemoveNode(ctx, leader.ID()%3+1); err != nil {
		t.Fatal(err)
	}

	stop = load.start(sustainableRate / 2)
	defer stop()
	follower, err := c.StartJoining(ctx)
	if err != nil {
		t.Fatal(err)
	}

	stopWatching := watchPeaks(c.Nodes())
	defer stopWatching()
	startTime, currentRate := time.Now(), load.rateSince()
	if err := c.Control().AddLearner(ctx, server.MemberChange{ID: follower.ID(), Peer: follower.Addresses()}); err != nil {
		t.Fatal(err)
	}

	m := &memoryTrial{t: t, c: c, leader: leader, follower: follower}
	for lag := raft.Index(sustainableRate / 20); m.appliedBy(follower)+lag < m.status(leader).Raft.CommitIndex; {
		if ctx.Err() != nil {
			t.Fatalf("the follower did not catch up: %v", m.status(follower))
		}
		time.Sleep(100 * time.Millisecond)
	}

	catchUpTime := time.Since(startTime)
	time.Sleep(catchUpTime / 2) // keep sampling, because the follower's compactions continue after it has caught up
	rate := currentRate()
	peaks := stopWatching()
	stop()

	snapshotsInstalled := m.status(follower).Metrics.SnapshotsInstalled
	t.Logf("caught up in %.1f s at %.0f writes/s; %d snapshots installed; %d writes failed", catchUpTime.Seconds(), rate,
		snapshotsInstalled, load.failedWrites.Load())
	if snapshotsInstalled != 1 || load.failedWrites.Load() > 0 || rate < 0.9*sustainableRate/2 {
		t.Errorf("the catch-up (see the log above) missed a goal: want 1 snapshot, no failed write and about %.0f writes/s",
			sustainableRate/2)
	}

	for id, p := range peaks {
		t.Logf("node %d (leader %d, new follower %d): peak RSS %d MiB; peak disk %d MB (%.2f times the state, log %d MB); "+
			"snapshot files %d B", id, leader.ID(), follower.ID(), p.rss/mib, p.disk/1e6, float64(p.disk)/float64(stateBytes),
			p.log/1e6, p.snapshots)
		if p.rss >= catchUpMemoryMax || p.snapshots > mib {
			t.Errorf("node %d exceeded a limit (see the log above): want RSS below %d MiB and at most 1 MiB of snapshot files",
				id,
				catchUpMemoryMax/mib)
		}
	}

	if limit := stateBytes + max(stateBytes/2, catchUpAllowanceMin); peaks[follower.ID()].disk > limit {
		t.Errorf("the follower used %d MB of disk, want at most %d", peaks[follower.ID()].disk/1e6, limit/1e6)
	}
	for m.appliedBy(follower) < m.appliedBy(leader) && ctx.Err() == nil {
		time.Sleep(pollInterval)
	}
	if want, got := stateHashOf(t, leader), stateHashOf(t, follower); got != want {
		t.Errorf("got follower state hash %s, want the leader's state hash %s", got, want)
	}
}

func stateHashOf(t *testing.T, n *Node) string {
	t.Helper()
	s, err := n.StatusWithHash(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprintf("%s at %d", s.StateHash, s.StateIndex)
}

// peakUsage holds the maximum resource usage of one node, in bytes. The field log is the size of the Raft log at the
// time of the maximum disk usage.
type peakUsage struct{ rss, disk, log, snapshots int64 }

// watchPeaks samples the running nodes until the returned function is called.
func watchPeaks(nodes []*Node) func() map[raft.NodeID]peakUsage {
	peaks := map[raft.NodeID]peakUsage{}
	ctx, cancel := context.WithCancel(context.Background())
	var sampler sync.WaitGroup
	sampler.Go(func() {
		for ; ctx.Err() == nil; time.Sleep(100 * time.Millisecond) {
			for _, n := range nodes {
				if !n.Running() {
					continue
				}
				p := peaks[n.ID()]
				rss, _ := readRSS(n.Pid())
				p.rss, p.snapshots = max(p.rss, rss), max(p.snapshots, diskBytes(storage.SnapshotDir(n.DataDir())))
				if disk := allocatedBytes(n.DataDir()); disk > p.disk {
					p.disk, p.log = disk, allocatedBytes(storage.LogDir(n.DataDir()))
				}
				peaks[n.ID()] = p
			}
		}
	})
	return func() map[raft.NodeID]peakUsage { cancel(); sampler.Wait(); return peaks }
}

// allocatedBytes returns the disk space of the files below dir, as du counts it.
func allocatedBytes(dir string) (sum int64) {
	seenInodes := map[uint64]bool{}
	_ = filepath.WalkDir(dir, func(path string, _ fs.DirEntry, _ error) error {
		var stat syscall.Stat_t
		if syscall.Lstat(path, &stat) == nil && !seenInodes[stat.Ino] {
			seenInodes[stat.Ino] = true
			sum += stat.Blocks * 512
		}
		return nil
	})
	return sum
}

// catchUpLoad writes every key once, in order, and then random keys.
type catchUpLoad struct {
	t          *testing.T
	address    string
	keys       int64
	valueBytes int

	sentWrites, ackedWrites, failedWrites atomic.Int64
}

// rateSince returns a function that returns the acknowledged writes per second from now until it is called.
func (l *catchUpLoad) rateSince() func() float64 {
	startTime := time.Now()
	initialCount := l.ackedWrites.Load()
	return func() float64 { return float64(l.ackedWrites.Load()-initialCount) / time.Since(startTime).Seconds() }
}

// start writes at rate per second, or as fast as possible if rate is 0, until stop is called.
func (l *catchUpLoad) start(rate float64) (stop func()) {
	ctx, cancel := context.WithCancel(l.t.Context())
	var clients sync.WaitGroup
	var period time.Duration
	if rate > 0 {
		period = time.Duration(catchUpClients * catchUpDepth / rate * float64(time.Second))
	}
	for i := range catchUpClients {
		clients.Go(func() {
			if err := l.write(ctx, time.Now().Add(period*time.Duration(i)/catchUpClients), period); err != nil {
				l.t.Errorf("client %d: %v", i, err)
			}
		})
	}
	return func() { cancel(); clients.Wait() }
}

// write sends catchUpDepth writes per period. If it falls behind this schedule, it sends without pausing until it has
// caught up.
func (l *catchUpLoad) write(ctx context.Context, dueTime time.Time, period time.Duration) error {
	conn, err := net.Dial("tcp", l.address)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }()

	reader := bufio.NewReader(conn)
	value := make([]byte, l.valueBytes)
	random := rand.NewChaCha8([32]byte{byte(rand.Int())})
	for batch := []byte(nil); ctx.Err() == nil; batch, dueTime = batch[:0], dueTime.Add(period) {
		time.Sleep(time.Until(dueTime))
		for range catchUpDepth {
			key := l.sentWrites.Add(1) - 1
			if key >= l.keys {
				key = rand.Int64N(l.keys)
			}
			_, _ = random.Read(value)
			batch = fmt.Appendf(batch, "*3\r\n$3\r\nSET\r\n$%d\r\n"+catchUpKey+"\r\n$%d\r\n%s\r\n", catchUpKeySize, key,
				len(value), value)
		}

		if _, err := conn.Write(batch); err != nil {
			return err
		}
		for range catchUpDepth {
			line, err := reader.ReadString('\n')
			switch {
			case err != nil:
				return err
			case line == "+OK\r\n":
				l.ackedWrites.Add(1)
			case l.failedWrites.Add(1) == 1:
				l.t.Logf("a write failed: %q", line)
			}
		}
	}
	return nil
}
