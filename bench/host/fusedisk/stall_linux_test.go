package fusedisk_test

import (
	"os"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/host/fusedisk"
	"github.com/raftmark/raftmark/internal/quantity"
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
	f := disk.open("log", os.O_RDWR|os.O_CREATE)
	otherFile := disk.open("other", os.O_RDWR|os.O_CREATE)
	disk.must(disk.Stall())
	_, err := f.WriteString("text") // succeeds, because no sync is blocked yet
	disk.must(err)
	syncResult := make(chan error, 1)
	writeResult := make(chan error, 1)
	go func() { syncResult <- f.Sync() }()
	disk.awaitBlocked(1)
	go func() {
		_, err := otherFile.WriteString("behind it")
		writeResult <- err
	}()
	c := disk.awaitBlocked(2)
	if c.HeldSyncs != 1 || c.HeldWrites != 1 {
		t.Errorf("got counters %+v, want one delayed sync and one delayed write", c)
	}

	select {
	case err := <-syncResult:
		t.Errorf("the sync returned during the stall: %v", err)
	case err := <-writeResult:
		t.Errorf("the write returned during the stall: %v", err)
	default:
	}

	disk.must(disk.Heal())
	disk.must(<-syncResult)
	disk.must(<-writeResult)
	disk.simulatePowerLoss()
	disk.checkContent("log", "text")
}

func TestSlowDiskDelaysSync(t *testing.T) {
	const delay = 50 * time.Millisecond
	disk := mountTestDisk(t)
	f := disk.open("log", os.O_RDWR|os.O_CREATE)
	disk.must(disk.Slow(quantity.Spread{Min: delay, Max: 2 * delay}))
	began := time.Now()
	disk.must(f.Sync())
	if syncDuration := time.Since(began); syncDuration < delay {
		t.Errorf("a sync took %v, want at least %v", syncDuration, delay)
	}
	disk.must(disk.Slow(quantity.Fixed(time.Hour)))
	syncResult := make(chan error, 1)
	go func() { syncResult <- f.Sync() }()
	disk.awaitBlocked(1)
	disk.must(disk.Heal())
	disk.must(<-syncResult)
	if c := disk.awaitBlocked(0); c.Syncs != 2 || c.HeldSyncs != 2 {
		t.Errorf("got counters %+v, want 2 syncs, both delayed", c)
	}
}

// A power loss during a stall fails the blocked sync, and discards the unsynced data.
func TestPowerLossDuringStallFailsBlockedSync(t *testing.T) {
	disk := mountTestDisk(t)
	f := disk.open("log", os.O_RDWR|os.O_CREATE)
	disk.must(f.Sync())
	_, err := f.WriteString("text")
	disk.must(err)
	disk.must(disk.Stall())
	syncResult := make(chan error, 1)
	go func() { syncResult <- f.Sync() }()
	disk.awaitBlocked(1)
	disk.must(disk.Cut())
	if err := <-syncResult; err == nil {
		t.Error("the sync succeeded after the power loss")
	}
	disk.simulatePowerLoss()
	disk.checkContent("log", "")
}

func TestCloseDuringStallUnblocksSync(t *testing.T) {
	disk := mountTestDisk(t)
	f := disk.open("log", os.O_RDWR|os.O_CREATE)
	disk.must(disk.Stall())
	syncResult := make(chan error, 1)
	go func() { syncResult <- f.Sync() }()
	disk.awaitBlocked(1)
	disk.must(disk.Close())
	<-syncResult // the sync must return, with or without an error
}

// As on Linux, directory entries and data eventually become durable without a sync.
func TestBackgroundWritebackPersistsData(t *testing.T) {
	disk := mountTestDisk(t)
	disk.must(disk.Close())
	disk.options.Commit = time.Millisecond
	disk.options.Writeback = time.Millisecond
	disk.start()
	disk.must(os.WriteFile(disk.path("file"), []byte("text"), 0o600))
	for deadline := time.Now().Add(20 * time.Second); ; {
		disk.simulatePowerLoss()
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
