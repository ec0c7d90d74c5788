//go:build !race

package cluster

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/kv"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/storage"
)

// Environment variables that configure the memory test. "make test-memory" sets them.
const (
	memoryMinutesEnv = "RAFTMARK_MEMORY_MINUTES" // minutes for which the follower is paused; default 4 seconds
	memoryValueEnv   = "RAFTMARK_MEMORY_VALUE"   // value size in bytes; default 1 KiB
	memoryOutEnv     = "RAFTMARK_MEMORY_OUT"     // optional directory for memory.csv and memory.md
)

const mib = 1 << 20

// Memory bounds of the leader. memoryLimit applies to the Go runtime: heap, stacks and metadata. It excludes Pebble's
// memtables and block cache, which come from the C allocator. The block cache shrinks as the memtables grow.
const (
	memoryLimit = 256 * mib
	// GOMEMLIMIT is a soft limit: the runtime may exceed it until a GC cycle ends. This margin is needed because usage
	// comes within a few KiB of the limit when the leader retains 64 MiB of entries for followers.
	memoryOverrun = memoryLimit / 32
	// The log and the state machine each have a Pebble store. A store may use its maximum number of memtables
	// (memTablesMax in storage/pebble and kv), plus cache blocks that iterators pin even if the memtables fill the cache.
	logNonGoBytes          = 3*storage.MemTableBytesDefault + storage.CacheBytesDefault
	stateMachineNonGoBytes = 4*kv.MemTableBytesDefault + kv.CacheBytesDefault
	// Overhead of the C allocator, and thread stacks.
	allocatorNonGoBytes = 16 * mib
)

// Disk bounds of the leader's data directory.
const (
	// Disk space that the log may use beyond log_bytes_max: one recycled WAL file per memtable, and one SSTable of already
	// compacted entries. An SSTable can only be deleted as a whole (see tableBytes in storage/pebble).
	logDiskOverhead = storage.WALPrimeBytesDefault + 3*storage.MemTableBytesDefault + 64*mib
	// Disk space that the state machine may use in addition to the state and the copy that a compaction writes. It covers
	// LSM level 0 at its maximum size, at which Pebble stalls writes (see sublevelsToStop in package kv).
	stateMachineDiskOverhead = 64 * kv.MemTableBytesDefault
	// Maximum number of snapshot files: two complete and two in progress.
	snapshotFiles = 4
)

// Goroutine bounds: for an idle node, and per client connection.
const (
	goroutinesIdle    = 128
	goroutinesPerConn = 4
)

// TestLeaderMemoryIsBoundedWithPausedFollower pauses a follower under full load and then lets it catch up. The leader
// must stay within its memory and disk bounds, keep its leadership, and lose no acknowledged write.
func TestLeaderMemoryIsBoundedWithPausedFollower(t *testing.T) {
	need.FullSuite(t)
	pauseDuration := time.Duration(envNumber(t, memoryMinutesEnv, 4.0/60, 0) * float64(time.Minute))
	valueBytes := int(envNumber(t, memoryValueEnv, memoryValueDefault, memoryDigits))
	c := startCluster(t, Options{
		Nodes: 3,
		Env:   []string{fmt.Sprintf("GOMEMLIMIT=%dMiB", memoryLimit/mib), "GOGC=100"},
		Config: server.Config{
			LogStorage: server.StoragePebble,
			Machine:    server.MachinePebble,
			Sync:       storage.SyncFsync,
			// The load saturates the host, and elections are not under test.
			Heartbeat:     250 * time.Millisecond,
			ElectionMin:   2500 * time.Millisecond,
			ElectionMax:   4 * time.Second,
			DiskStallMax:  server.StallLimit(20 * time.Second),
			WALPrimeBytes: storage.WALPrimeBytesDefault,
		},
	})

	leader := awaitLeader(t, c)
	var follower *Node
	for _, n := range c.Nodes() {
		if n != leader {
			follower = n
		}
	}

	m := &memoryTrial{t: t, c: c, leader: leader, follower: follower}
	m.recordStart()
	m.load = startMemoryLoad(t, leader.ClientAddr(), valueBytes)
	defer m.load.stop()
	defer m.reportUsage()

	m.samplePhase("before", time.Second, nil)
	m.pause()
	m.samplePhase("paused", pauseDuration, nil)
	targetIndex := m.resume()
	caughtUp := func() bool { return m.appliedBy(follower) >= targetIndex }
	m.samplePhase("catching up", max(2*time.Second, min(2*time.Minute, pauseDuration)), caughtUp)
	m.load.stop()
	m.awaitFollowerState()
	m.verify()
}

// envNumber parses a number from an environment variable, and returns a default if the variable is unset.
func envNumber(t *testing.T, name string, fallback, minimum float64) float64 {
	t.Helper()
	text := os.Getenv(name)
	if text == "" {
		return fallback
	}
	number, err := strconv.ParseFloat(text, 64)
	if err != nil || number < minimum {
		t.Fatalf("%s is %q, want a number of at least %v", name, text, minimum)
	}
	return number
}

// memoryTrial is one run of the test.
type memoryTrial struct {
	t                *testing.T
	c                *Cluster
	leader, follower *Node
	load             *memoryLoad

	start          time.Time
	term           raft.Term
	paused         bool
	samples        []memorySample
	lastOps        uint64
	lastSampleTime time.Time
	lagAtResume    raft.Index    // the follower's lag in entries when it resumed
	catchUpTime    time.Duration // time from resumeTime until the follower had applied its backlog
	resumeTime     time.Time
}

func (m *memoryTrial) recordStart() {
	s := m.status(m.leader)
	m.start, m.lastSampleTime, m.term = time.Now(), time.Now(), s.Raft.Term
}

func (m *memoryTrial) status(n *Node) server.Status {
	m.t.Helper()
	s, err := n.Status(m.t.Context())
	if err != nil {
		m.t.Fatalf("node %d under load: %v", n.ID(), err)
	}
	return s
}

func (m *memoryTrial) appliedBy(n *Node) raft.Index { return m.status(n).Raft.LastApplied }

func (m *memoryTrial) pause() {
	m.t.Helper()
	if _, _, err := m.follower.Pause(); err != nil {
		m.t.Fatal(err)
	}
	m.paused = true
}

// resume resumes the follower and returns the leader's commit index at that time.
func (m *memoryTrial) resume() raft.Index {
	m.t.Helper()
	targetIndex := m.status(m.leader).Raft.CommitIndex
	if err := m.follower.Resume(); err != nil {
		m.t.Fatal(err)
	}
	m.paused, m.resumeTime = false, time.Now()
	m.lagAtResume = targetIndex - min(targetIndex, m.appliedBy(m.follower))
	return targetIndex
}

// samplePhase samples resource usage once per second, until the duration has passed or done returns true.
func (m *memoryTrial) samplePhase(phase string, duration time.Duration, done func() bool) {
	m.t.Helper()
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	timeout := time.After(duration)

	for {
		select {
		case <-tick.C:
			m.sample(phase)
			if done != nil && done() {
				m.catchUpTime = time.Since(m.resumeTime)
				return
			}
		case <-timeout:
			return
		case <-m.c.Failed():
			m.t.Fatal(m.c.Err())
		case <-m.load.failed:
			m.t.Fatal(m.load.err)
		}
	}
}

// awaitFollowerState waits, without load, until the follower has the state of the leader.
func (m *memoryTrial) awaitFollowerState() {
	m.t.Helper()
	ctx, cancel := context.WithTimeout(m.t.Context(), time.Minute)
	defer cancel()
	for m.appliedBy(m.follower) < m.appliedBy(m.leader) {
		select {
		case <-ctx.Done():
			m.t.Fatalf("the follower has not caught up: its applied index is %d, and the leader's is %d",
				m.appliedBy(m.follower),
				m.appliedBy(m.leader))
		case <-time.After(pollInterval):
		}
	}

	if m.catchUpTime == 0 {
		m.catchUpTime = time.Since(m.resumeTime)
	}
	want, err := m.leader.StatusWithHash(ctx)
	if err != nil {
		m.t.Fatal(err)
	}

	got, err := m.follower.StatusWithHash(ctx)
	if err != nil {
		m.t.Fatal(err)
	}
	if got.StateIndex != want.StateIndex || got.StateHash != want.StateHash {
		m.t.Errorf("the state hashes differ: the leader has %s at index %d, the follower has %s at index %d", want.StateHash,
			want.StateIndex, got.StateHash,
			got.StateIndex)
	}
	m.sample("after")
}

// verify checks that the leader kept its term, stayed within its resource limits and lost no acknowledged write.
func (m *memoryTrial) verify() {
	t := m.t
	t.Helper()
	if s := m.status(m.leader); !s.IsLeader() || s.Raft.Term != m.term {
		t.Errorf("the leader changed: node %d is %s in term %d, want leader in term %d", m.leader.ID(), s.Raft.Role,
			s.Raft.Term, m.term)
	}

	for _, b := range m.bounds() {
		if b.peakValue > b.limit {
			t.Errorf("leader's peak %s: got %d, want at most %d (%s)", b.name, b.peakValue, b.limit, b.derivation)
		}
	}
	if runtime.GOOS != "linux" {
		t.Log("RSS was not checked, because the system has no /proc")
	}

	acknowledged, lost := m.load.check(m.leader.ClientAddr())
	if acknowledged == 0 {
		t.Error("no write was acknowledged")
	}

	for _, l := range lost {
		t.Error(l)
	}
}

// memoryBound compares the leader's peak usage of one resource with its limit.
type memoryBound struct {
	name             string
	peakValue, limit int64
	derivation       string
}

func (m *memoryTrial) bounds() []memoryBound {
	peak := peakUsageOf(m.samples, m.leader.ID())
	stateBytes := m.load.stateBytes()
	binaryBytes := fileBytes(m.c.binary)
	nonGoRSSMax := binaryBytes + logNonGoBytes + stateMachineNonGoBytes + allocatorNonGoBytes
	logMax := int64(replicaLogBytesMax)
	return []memoryBound{
		{"Go runtime memory", peak.goRuntimeBytes, memoryLimit + memoryOverrun, fmt.Sprintf(
			"GOMEMLIMIT of %d MiB, plus %d MiB because it is a soft limit", memoryLimit/mib, memoryOverrun/mib)},
		{"RSS outside the Go runtime", peak.nonGoRSS, nonGoRSSMax, fmt.Sprintf("memtables and cache: %d MiB for the log and "+
			"%d MiB for the state machine; C allocator: %d MiB; binary: %d MiB", logNonGoBytes/mib, stateMachineNonGoBytes/mib,
			allocatorNonGoBytes/mib, binaryBytes/mib)},
		{"total RSS", peak.rss, memoryLimit + memoryOverrun + nonGoRSSMax,
			"the sum of the Go runtime limit and the non-Go RSS limit"},
		{"goroutines", peak.goroutines, goroutinesIdle + goroutinesPerConn*memoryClients, fmt.Sprintf(
			"%d for an idle node, plus %d for each of %d clients", goroutinesIdle, goroutinesPerConn, memoryClients)},
		{"size of the log entries", peak.logBytes, logMax, "log_bytes_max"},
		{"disk usage of the log", peak.logDisk, logMax + logDiskOverhead,
			fmt.Sprintf("log_bytes_max of %d MiB, plus %d MiB of overhead",
				logMax/mib, logDiskOverhead/mib)},
		{"disk usage of the state machine", peak.stateMachineDisk, 2*stateBytes + stateMachineDiskOverhead, fmt.Sprintf(
			"two copies of the %d MiB state, plus at most %d MiB for LSM level 0", stateBytes/mib,
			stateMachineDiskOverhead/mib)},
		{"disk usage of snapshots", peak.snapshotDisk, snapshotFiles * stateBytes, fmt.Sprintf(
			"%d snapshot files of %d MiB each", snapshotFiles, stateBytes/mib)},
	}
}

// replicaLogBytesMax is the default of replica.Options.LogBytesMax.
const replicaLogBytesMax = 1 << 30

func fileBytes(name string) int64 {
	info, err := os.Stat(name)
	if err != nil {
		return 0
	}
	return info.Size()
}

// reportUsage logs the peak resource usage and writes the samples to files, even if the test failed.
func (m *memoryTrial) reportUsage() {
	m.t.Log("\n" + m.table())
	dir := os.Getenv(memoryOutEnv)
	if dir == "" {
		return
	}
	for name, text := range map[string]string{"memory.csv": csvOf(m.samples), "memory.md": m.table()} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			m.t.Error(err)
		}
	}
}
