package fusedisk_test

import (
	"os"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/harness/fusedisk"
)

// awaitBlocked waits until the given number of operations are blocked, and returns the disk's counters.
func (disk *testDisk) awaitBlocked(want int) fusedisk.Counts {
	disk.t.Helper()
	for deadline := time.Now().Add(20 * time.Second); ; {
		c, err := disk.Counts()
		disk.must(err)
		if c.Waiting == want {
			return c
		}
		if time.Now().After(deadline) {
			disk.t.Fatalf("got %d blocked operations, want %d", c.Waiting, want)
		}
	}
}

func TestStalledSyncResumesAfterHeal(t *testing.T) {
	disk := mountTestDisk(t)
	f, other := disk.open("log", os.O_RDWR|os.O_CREATE), disk.open("other", os.O_RDWR|os.O_CREATE)
	disk.must(disk.Stall())
	_, err := f.WriteString("text") // succeeds, because no sync is blocked yet
	disk.must(err)
	synced, written := make(chan error, 1), make(chan error, 1)
	go func() { synced <- f.Sync() }()
	disk.awaitBlocked(1)
	go func() {
		_, err := other.WriteString("behind it")
		written <- err
	}()
	c := disk.awaitBlocked(2)
	if c.HeldSyncs != 1 || c.HeldWrites != 1 {
		t.Errorf("got counters %+v, want one delayed sync and one delayed write", c)
	}
	select {
	case err := <-synced:
		t.Errorf("the sync returned during the stall: %v", err)
	case err := <-written:
		t.Errorf("the write returned during the stall: %v", err)
	default:
	}
	disk.must(disk.Heal())
	disk.must(<-synced)
	disk.must(<-written)
	disk.powerLoss()
	disk.checkContent("log", "text")
}

func TestSlowDiskDelaysSync(t *testing.T) {
	const delay = 50 * time.Millisecond
	disk := mountTestDisk(t)
	f := disk.open("log", os.O_RDWR|os.O_CREATE)
	disk.must(disk.Slow(delay))
	began := time.Now()
	disk.must(f.Sync())
	if took := time.Since(began); took < delay {
		t.Errorf("a sync took %v, want at least %v", took, delay)
	}
	disk.must(disk.Slow(time.Hour))
	synced := make(chan error, 1)
	go func() { synced <- f.Sync() }()
	disk.awaitBlocked(1)
	disk.must(disk.Heal())
	disk.must(<-synced)
	if c := disk.awaitBlocked(0); c.Syncs != 2 || c.HeldSyncs != 2 {
		t.Errorf("got counters %+v, want 2 syncs, both delayed", c)
	}
}

// A power cut during a stall fails the blocked sync, and discards the unsynced data.
func TestPowerCutDuringStall(t *testing.T) {
	disk := mountTestDisk(t)
	f := disk.open("log", os.O_RDWR|os.O_CREATE)
	disk.must(f.Sync())
	_, err := f.WriteString("text")
	disk.must(err)
	disk.must(disk.Stall())
	synced := make(chan error, 1)
	go func() { synced <- f.Sync() }()
	disk.awaitBlocked(1)
	disk.must(disk.Cut())
	if err := <-synced; err == nil {
		t.Error("the sync succeeded after the power cut")
	}
	disk.powerLoss()
	disk.checkContent("log", "")
}

func TestCloseDuringStall(t *testing.T) {
	disk := mountTestDisk(t)
	f := disk.open("log", os.O_RDWR|os.O_CREATE)
	disk.must(disk.Stall())
	synced := make(chan error, 1)
	go func() { synced <- f.Sync() }()
	disk.awaitBlocked(1)
	disk.must(disk.Close())
	<-synced // the sync must return, with or without an error
}

// As on Linux, directory entries and data eventually become durable without a sync.
func TestBackgroundWritebackPersistsData(t *testing.T) {
	disk := mountTestDisk(t)
	disk.must(disk.Close())
	disk.options.Commit, disk.options.Writeback = time.Millisecond, time.Millisecond
	disk.start()
	disk.must(os.WriteFile(disk.path("file"), []byte("text"), 0o600))
	for deadline := time.Now().Add(20 * time.Second); ; {
		disk.powerLoss()
		if text, err := os.ReadFile(disk.path("file")); err == nil && string(text) == "text" {
			return
		}
		if time.Now().After(deadline) {
			t.Fatal("the file was never written back")
		}
		disk.must(os.WriteFile(disk.path("file"), []byte("text"), 0o600))
		for range 1000 { // gives the writeback time to run
			_, err := disk.Counts()
			disk.must(err)
		}
	}
}
