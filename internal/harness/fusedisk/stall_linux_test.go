package fusedisk_test

import (
	"os"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/harness/fusedisk"
)

// awaitBlocked waits until the given number of operations are blocked, and returns the disk's counters.
func (l *lab) awaitBlocked(want int) fusedisk.Counts {
	l.t.Helper()
	for deadline := time.Now().Add(20 * time.Second); ; {
		c, err := l.Counts()
		l.must(err)
		if c.Waiting == want {
			return c
		}
		if time.Now().After(deadline) {
			l.t.Fatalf("got %d blocked operations, want %d", c.Waiting, want)
		}
	}
}

func TestStalledSyncResumesAfterHeal(t *testing.T) {
	l := newLab(t)
	f, other := l.open("log", os.O_RDWR|os.O_CREATE), l.open("other", os.O_RDWR|os.O_CREATE)
	l.must(l.Stall())
	_, err := f.WriteString("text") // succeeds, because no sync is blocked yet
	l.must(err)
	synced, written := make(chan error, 1), make(chan error, 1)
	go func() { synced <- f.Sync() }()
	l.awaitBlocked(1)
	go func() {
		_, err := other.WriteString("behind it")
		written <- err
	}()
	c := l.awaitBlocked(2)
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
	l.must(l.Heal())
	l.must(<-synced)
	l.must(<-written)
	l.powerLoss()
	l.want("log", "text")
}

func TestSlowDelaysSync(t *testing.T) {
	const delay = 50 * time.Millisecond
	l := newLab(t)
	f := l.open("log", os.O_RDWR|os.O_CREATE)
	l.must(l.Slow(delay))
	began := time.Now()
	l.must(f.Sync())
	if took := time.Since(began); took < delay {
		t.Errorf("a sync took %v, want at least %v", took, delay)
	}
	l.must(l.Slow(time.Hour))
	synced := make(chan error, 1)
	go func() { synced <- f.Sync() }()
	l.awaitBlocked(1)
	l.must(l.Heal())
	l.must(<-synced)
	if c := l.awaitBlocked(0); c.Syncs != 2 || c.HeldSyncs != 2 {
		t.Errorf("got counters %+v, want 2 syncs, both delayed", c)
	}
}

// A power cut during a stall fails the blocked sync, and discards the unsynced data.
func TestPowerCutDuringStall(t *testing.T) {
	l := newLab(t)
	f := l.open("log", os.O_RDWR|os.O_CREATE)
	l.must(f.Sync())
	_, err := f.WriteString("text")
	l.must(err)
	l.must(l.Stall())
	synced := make(chan error, 1)
	go func() { synced <- f.Sync() }()
	l.awaitBlocked(1)
	l.must(l.Cut())
	if err := <-synced; err == nil {
		t.Error("the sync succeeded after the power cut")
	}
	l.powerLoss()
	l.want("log", "")
}

func TestCloseDuringStall(t *testing.T) {
	l := newLab(t)
	f := l.open("log", os.O_RDWR|os.O_CREATE)
	l.must(l.Stall())
	synced := make(chan error, 1)
	go func() { synced <- f.Sync() }()
	l.awaitBlocked(1)
	l.must(l.Close())
	<-synced // the sync must return, with or without an error
}

// As on Linux, directory entries and data eventually become durable without a sync.
func TestBackgroundWritebackPersistsData(t *testing.T) {
	l := newLab(t)
	l.must(l.Close())
	l.options.Commit, l.options.Writeback = time.Millisecond, time.Millisecond
	l.start()
	l.must(os.WriteFile(l.path("file"), []byte("text"), 0o600))
	for deadline := time.Now().Add(20 * time.Second); ; {
		l.powerLoss()
		if text, err := os.ReadFile(l.path("file")); err == nil && string(text) == "text" {
			return
		}
		if time.Now().After(deadline) {
			t.Fatal("the file was never written back")
		}
		l.must(os.WriteFile(l.path("file"), []byte("text"), 0o600))
		for range 1000 { // gives the writeback time to run
			_, err := l.Counts()
			l.must(err)
		}
	}
}
