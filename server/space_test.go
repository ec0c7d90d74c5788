package server

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
)

// fakeDisk is a fake 10 MiB file system with adjustable free space.
type fakeDisk struct{ free atomic.Uint64 }

func (f *fakeDisk) measure(string) (storage.Space, error) {
	return storage.Space{FreeBytes: f.free.Load(), TotalBytes: 10 << 20}, nil
}

func TestFullDiskRefusesWritesAndServesReads(t *testing.T) {
	var f fakeDisk
	f.free.Store(2 << 20)
	nodes := startCluster(t, 3, func(c *Config) {
		c.DiskReserve = 1 << 20
		c.measureSpace = f.measure
	})
	leader, _ := leaderOf(nodes)
	c := dial(t, leader.ClientAddr())
	c.sendLines("SET k before")
	c.expect("+OK")
	f.free.Store(1000)
	poll.Until(t, "all nodes report a full disk", func() bool {
		for _, n := range nodes {
			if n.Status().Disk.NoRoom == "" {
				return false
			}
		}
		return true
	})

	poll.Until(t, "the leader refuses a write with DISKFULL", func() bool {
		leader, _ = leaderOf(nodes)
		if leader == nil {
			return false
		}
		c = dial(t, leader.ClientAddr())
		c.sendLines("SET k after")
		line, err := c.r.ReadString('\n')
		if err != nil || line == "+OK\r\n" {
			t.Fatalf("SET on a full disk: got %q, %v, want an error reply", line, err)
		}
		return line == "-DISKFULL disk full: 1000 bytes free, reserve 1048576; this attempt was not executed\r\n"
	})

	c.sendLines("GET k")
	c.expect("$6", "before")
	checkDiskStatus(t, leader)
	f.free.Store(1<<20 + 100) // above the reserve, but within the hysteresis margin
	poll.Until(t, "the free space is measured again", func() bool { return leader.Status().Disk.FreeBytes == 1<<20+100 })
	if s := leader.Status().Disk; !s.Low {
		t.Errorf("got the disk status %+v within the hysteresis margin, want Low", s)
	}

	f.free.Store(2 << 20)
	poll.Until(t, "writes are accepted again", func() bool {
		leader, _ = leaderOf(nodes)
		if leader == nil {
			return false
		}
		c = dial(t, leader.ClientAddr())
		c.sendLines("SET k after")
		line, err := c.r.ReadString('\n')
		return err == nil && line == "+OK\r\n"
	})
}

// checkDiskStatus checks that the status and the metrics report low disk space, with 1000 bytes free.
func checkDiskStatus(t *testing.T, n *Node) {
	t.Helper()
	s := n.Status()
	want := DiskStatus{FreeBytes: 1000, TotalBytes: 10 << 20, ReserveBytes: 1 << 20, Low: true, NoRoom: s.Disk.NoRoom}
	if s.Disk != want || !strings.Contains(s.Disk.NoRoom, "1000 bytes free") {
		t.Errorf("/status: got %+v, want Low with 1000 bytes free", s.Disk)
	}

	response, err := http.Get("http://" + n.AdminAddr() + "/metrics")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = response.Body.Close() }()

	text, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}

	for _, line := range []string{
		"raftmark_disk_free_bytes 1000", "raftmark_disk_reserve_bytes 1.048576e+06", "raftmark_disk_low 1",
		"raftmark_disk_no_room 1", "raftmark_replica_log_bytes_max 1.073741824e+09", "raftmark_replica_disk_stalls_total 0",
		"raftmark_replica_oldest_write_age_seconds 0",
	} {
		if !strings.Contains(string(text), "\n"+line+"\n") {
			t.Errorf("/metrics: no line %q", line)
		}
	}
}

func TestLowDiskStateHasHysteresis(t *testing.T) {
	r := diskSpace{reserve: 1000}
	for _, step := range []struct {
		free uint64
		low  bool
	}{{1000, false}, {999, true}, {1000, true}, {1249, true}, {1250, false}, {1000, false}, {0, true}, {1 << 63, false}} {
		r.observe(storage.Space{FreeBytes: step.free}, nil)
		if s := r.status(); s.Low != step.low {
			t.Errorf("%d bytes free with a reserve of 1000: Low is wrongly %v", step.free, s.Low)
		}
	}
	r.observe(storage.Space{FreeBytes: 1}, nil)
	r.observe(storage.Space{}, errors.New("no such disk"))
	if s := r.status(); !s.Low || s.Err != "no such disk" || s.FreeBytes != 1 {
		t.Errorf("got %+v, want the previous measurement and the error", s)
	}
}

func TestStartFailsWithTooLittleDiskSpace(t *testing.T) {
	dir := t.TempDir() + "/node"
	var f fakeDisk
	c := Config{
		Cluster:      "test",
		Node:         1,
		DataDir:      dir,
		Peers:        map[raft.NodeID]Peer{1: {Peer: "127.0.0.1:0"}},
		DiskReserve:  1 << 20,
		measureSpace: f.measure,
	}

	f.free.Store(1<<19 - 1)
	n, err := Start(c)
	if !errors.Is(err, ErrNoSpace) {
		if err == nil {
			_ = n.Abort()
		}
		t.Fatalf("got %v, want ErrNoRoom", err)
	}

	for _, want := range []string{"524287 bytes free", dir, "want 524288 to start", "disk_reserve 1MiB"} {
		if !strings.Contains(err.Error(), want) {
			t.Errorf("got %q, want it to contain %q", err, want)
		}
	}
	if _, err := os.Stat(dir); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the data directory was created: %v", err)
	}

	f.free.Store(1 << 19)
	if n, err = Start(c); err != nil {
		t.Fatalf("Start with half of the reserve free: %v", err)
	}
	defer func() { _ = n.Abort() }()

	if s := n.Status().Disk; !s.Low {
		t.Errorf("got the disk status %+v with half of the reserve free, want Low", s)
	}
}

// A hung measurement of the free space must not prevent the node from stopping.
func TestHungSpaceMeasurementDoesNotBlockAbort(t *testing.T) {
	hang := make(chan struct{})
	defer close(hang)
	var measuredOnce atomic.Bool
	nodes := startCluster(t, 1, func(c *Config) {
		c.DiskReserve = 1 << 20
		c.measureSpace = func(string) (storage.Space, error) {
			if measuredOnce.Swap(true) {
				<-hang
			}
			return storage.Space{FreeBytes: 2 << 20, TotalBytes: 10 << 20}, nil
		}
	})

	abortResult := make(chan error, 1)
	go func() { abortResult <- nodes[1].Abort() }()
	select {
	case err := <-abortResult:
		if err != nil {
			t.Error(err)
		}
	case <-time.After(waitLimit):
		t.Fatal("the node did not stop while the measurement hung")
	}
}

func TestDiskConfigIsChecked(t *testing.T) {
	c := Config{
		Cluster: "test",
		Node:    1,
		DataDir: "x",
		Peers:   map[raft.NodeID]Peer{1: {Peer: "127.0.0.1:0"}},
	}.WithDefaults()
	if c.DiskReserve != DefaultDiskReserve || c.Validate() != nil {
		t.Fatalf("default configuration: got the disk reserve %v and the error %v, want DefaultDiskReserve and no error",
			c.DiskReserve, c.Validate())
	}

	c.DiskReserve = 1000
	c.LogBytesMax = -2
	err := c.Validate()
	for _, want := range []string{
		"disk_reserve: 1000, want at least 1MiB, or off", "log_bytes_max: -2, want more than 0, or off",
	} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error containing %q", err, want)
		}
	}

	c = Config{LogStorage: StorageMem}.WithDefaults()
	if c.DiskReserve != BytesOff {
		t.Errorf("got the disk reserve %v for a log in memory, want off", c.DiskReserve)
	}

	c = Config{LogStorage: StorageMem, DiskReserve: 5 << 20}.WithDefaults()
	if got := fmt.Sprint(c.DiskReserve); got != "5MiB" {
		t.Errorf("got %v, want the configured 5MiB", got)
	}
}

func TestLogPreallocationScalesWithFileSystem(t *testing.T) {
	for _, row := range []struct{ freeMiB, totalMiB, memTableMiB, walPrimeBytes int }{
		{90_000, 100_000, 16, 0}, {500, 100_000, 16, storage.WALPrimeOff}, {250, 300, 4, storage.WALPrimeOff},
		{10, 20, 1, storage.WALPrimeOff},
	} {
		c := Config{
			DiskReserve: DefaultDiskReserve,
			measureSpace: func(string) (storage.Space, error) {
				return storage.Space{FreeBytes: uint64(row.freeMiB) << 20, TotalBytes: uint64(row.totalMiB) << 20}, nil
			},
		}
		var o storage.Options
		c.fitLog(&o)
		if o.MemTableBytes>>20 != row.memTableMiB || o.WALPrimeBytes != row.walPrimeBytes {
			t.Errorf("%d of %d MiB free: got MemTableBytes %d and WALPrimeBytes %d; want %d MiB and %d",
				row.freeMiB, row.totalMiB, o.MemTableBytes, o.WALPrimeBytes, row.memTableMiB, row.walPrimeBytes)
		}
	}
}

func TestInodesHaveAReserve(t *testing.T) {
	r := diskSpace{reserve: 1 << 20}
	for _, step := range []struct {
		free, total uint64
		low         bool
	}{{256, 1e6, false}, {255, 1e6, true}, {319, 1e6, true}, {320, 1e6, false}, {0, 0, false}, {100, 200, false}} {
		r.observe(storage.Space{FreeBytes: 1 << 30, FreeInodes: step.free, TotalInodes: step.total}, nil)
		if d := r.disk(); d.Low != step.low || d.LacksInodes != step.low || r.status().Low != step.low {
			t.Errorf("%d of %d inodes free: got %+v, want Low = %v", step.free, step.total, d, step.low)
		}
	}

	r.measure = func(string) (storage.Space, error) { return storage.Space{FreeBytes: 1 << 30, TotalInodes: 1e6}, nil }
	if err := r.admit(restartReserves); !errors.Is(err, ErrNoSpace) || r.disk().FreeBytes != 0 {
		t.Errorf("start without inodes: got %v and %+v, want ErrNoRoom and no usable bytes", err, r.disk())
	}
}
