package server

import (
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/kv"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
)

// configWithFakeDisk returns the configuration of a single-node cluster that keeps its state in Pebble, and gets its
// free disk space from measure.
func configWithFakeDisk(dir string, measure func(string) (storage.Space, error)) Config {
	return Config{
		Cluster:      "test",
		Node:         1,
		DataDir:      dir,
		Peers:        map[raft.NodeID]Peer{1: {Peer: "127.0.0.1:0"}},
		DiskReserve:  1 << 20,
		measureSpace: measure,
	}
}

// startWithPorts starts a node with a client port and an admin port, and waits until it is the leader.
func startWithPorts(t *testing.T, c Config) *Node {
	t.Helper()
	c.ClientListener, c.AdminListener, c.Client.RequestTimeout = listen(t), listen(t), waitLimit
	n, err := Start(c)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = n.Abort() })
	poll.Until(t, "the node is the leader", func() bool { return n.Status().IsLeader() })
	return n
}

func TestStartRemovesTemporaryFilesBeforeCheckingSpace(t *testing.T) {
	dir := t.TempDir()
	leftovers := []string{
		"snapshot/incoming.tmp", "snapshot/created.snap", "snapshot/create.tmp", "kv/restore/000001.sst",
		"kv/staged/000001.sst", "kv/STATE.tmp", "log/converting/WATERMARK",
	}
	countLeftovers := func() (n int) {
		for _, name := range leftovers {
			if _, err := os.Stat(filepath.Join(dir, name)); !errors.Is(err, fs.ErrNotExist) {
				n++
			}
		}
		return n
	}

	c := configWithFakeDisk(dir, func(string) (storage.Space, error) {
		if countLeftovers() > 0 {
			return storage.Space{TotalBytes: 10 << 20}, nil
		}
		return storage.Space{FreeBytes: 5 << 20, TotalBytes: 10 << 20}, nil
	})

	runningNode := startWithPorts(t, c)
	for _, name := range leftovers {
		path := filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, nil, 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := Start(c); !errors.Is(err, storage.ErrLocked) || countLeftovers() != len(leftovers) {
		t.Fatalf("second Start: got %v and %d remaining temporary files; want ErrLocked and no file removed", err,
			countLeftovers())
	}
	if err := runningNode.Abort(); err != nil {
		t.Fatal(err)
	}
	startWithPorts(t, c)
}

func TestDeletesFreeSpaceOnFullDisk(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	var f fakeDisk
	f.free.Store(8 << 20)
	n := startWithPorts(t, configWithFakeDisk(t.TempDir(), f.measure))
	for i := range 8 {
		if _, err := n.Replica().ProposeWait(t.Context(),
			kv.AppendSet(nil, fmt.Appendf(nil, "k%d", i), make([]byte, 256<<10), 0)); err != nil {
			t.Fatal(err)
		}
	}

	reclaim := func() (sstableBytes uint64) {
		t.Helper()
		response, err := http.Post("http://"+n.AdminAddr()+"/reclaim", "application/json", strings.NewReader("{}"))
		if err != nil {
			t.Fatal(err)
		}
		_ = response.Body.Close()
		if response.StatusCode != http.StatusOK {
			t.Fatalf("POST /reclaim: %s", response.Status)
		}
		sstableBytes = n.machine.(reclaimer).DiskUsage().Total
		return sstableBytes
	}

	c := dial(t, n.ClientAddr())
	if sstableBytes := reclaim(); sstableBytes < 2<<20 {
		t.Fatalf("got %d bytes of SSTables before the deletes, want at least 2 MiB", sstableBytes)
	}

	c.sendLines("DEL k0 k1")
	c.expect(":2")
	if sstableBytes := reclaim(); sstableBytes > 1600<<10 {
		t.Errorf("got %d bytes of SSTables after the deletes and POST /reclaim, want about 1.5 MiB", sstableBytes)
	}

	f.free.Store(1<<20 - 1)
	query := func(command string) string {
		c.sendLines(command)
		line, err := c.r.ReadString('\n')
		if err != nil {
			t.Fatal(err)
		}
		return strings.TrimSpace(line)
	}

	poll.Until(t, "writes are refused", func() bool { return strings.HasPrefix(query("SET k v"), "-DISKFULL ") })
	session := strings.TrimPrefix(query("SESSION OPEN"), ":")
	for command, want := range map[string]string{
		"DEL k2 k3 k4": ":3",
		"SESSION DO " + session + " 1 1 DEL k5 k6": ":2",
		"SESSION DO " + session + " 2 1 SET k v":   "-DISKFULL ",
	} {
		if got := query(command); !strings.HasPrefix(got, want) {
			t.Errorf("%s on a full disk: got %q, want %q", command, got, want)
		}
	}

	poll.Until(t, "the node reclaims the space by itself", func() bool {
		sstableBytes := n.machine.(reclaimer).DiskUsage().Total
		return sstableBytes < 300<<10
	})
}

// The follower falls behind while its disk is full. It then gets enough free space for log entries, but not for the
// snapshot.
func TestFollowerReportsThatASnapshotDoesNotFit(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	disks := map[raft.NodeID]*fakeDisk{1: {}, 2: {}, 3: {}}
	nodes := startCluster(t, 3, func(c *Config) {
		disks[c.Node].free.Store(8 << 20)
		c.DiskReserve = 1 << 20
		c.measureSpace = disks[c.Node].measure
		c.LogStorage = StoragePebble
		c.Machine = MachinePebble
		c.Raft.SnapshotKeepEntries = -1
		c.Raft.TailBytesMax = 64 << 10
	})

	leader, follower := leaderOf(nodes)
	freeBytes := &disks[follower.config.Node].free
	freeBytes.Store(1000)
	poll.Until(t, "the follower reports a full disk", func() bool { return follower.Status().Disk.NoRoom != "" })
	for i := range 8 {
		if _, err := leader.Replica().ProposeWait(t.Context(),
			kv.AppendSet(nil, fmt.Appendf(nil, "k%d", i), make([]byte, 256<<10), 0)); err != nil {
			t.Fatal(err)
		}
	}
	if err := leader.Replica().Compact(t.Context()); err != nil {
		t.Fatal(err)
	}

	freeBytes.Store(2 << 20)
	poll.Until(t, "the follower reports the lack of space", func() bool {
		s := follower.Status().Disk
		return !s.Low && strings.Contains(s.NoRoom, "snapshot needs at least")
	})
	freeBytes.Store(4 << 20) // enough for one copy of the state, but not for two
	poll.Until(t, "the follower catches up", func() bool {
		s := follower.Status()
		return s.Disk.NoRoom == "" && s.Metrics.SnapshotsInstalled == 1
	})
}
