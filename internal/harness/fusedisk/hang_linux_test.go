package fusedisk_test

import (
	"os"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/harness/fusedisk"
)

// waiting waits until so many operations hang.
func (l *lab) waiting(want int) fusedisk.Counts {
	l.t.Helper()
	for deadline := time.Now().Add(20 * time.Second); ; {
		c, err := l.Counts()
		l.must(err)
		if c.Waiting == want {
			return c
		}
		if time.Now().After(deadline) {
			l.t.Fatalf("got %d operations that wait, want %d", c.Waiting, want)
		}
	}
}

func TestAStalledSyncGoesOnAfterHeal(t *testing.T) {
	l := newLab(t)
	f, other := l.open("log", os.O_RDWR|os.O_CREATE), l.open("other", os.O_RDWR|os.O_CREATE)
	l.must(l.Stall())
	_, err := f.WriteString("text") // no sync waits yet
	l.must(err)
	synced, written := make(chan error, 1), make(chan error, 1)
	go func() { synced <- f.Sync() }()
	l.waiting(1)
	go func() {
		_, err := other.WriteString("behind it")
		written <- err
	}()
	c := l.waiting(2)
	if c.HeldSyncs != 1 || c.HeldWrites != 1 {
		t.Errorf("got %+v, want a sync and a write that were held", c)
	}
	select {
	case err := <-synced:
		t.Errorf("the sync ended while the disk hung: %v", err)
	case err := <-written:
		t.Errorf("the write ended while the disk hung: %v", err)
	default:
	}
	l.must(l.Heal())
	l.must(<-synced)
	l.must(<-written)
	l.powerLoss()
	l.want("log", "text")
}

func TestASlowSync(t *testing.T) {
	const delay = 50 * time.Millisecond
	l := newLab(t)
	f := l.open("log", os.O_RDWR|os.O_CREATE)
	l.must(l.Slow(delay))
	begun := time.Now()
	l.must(f.Sync())
	if took := time.Since(begun); took < delay {
		t.Errorf("a sync took %v, want at least %v", took, delay)
	}
	l.must(l.Slow(time.Hour))
	synced := make(chan error, 1)
	go func() { synced <- f.Sync() }()
	l.waiting(1)
	l.must(l.Heal())
	l.must(<-synced)
	if c := l.waiting(0); c.Syncs != 2 || c.HeldSyncs != 2 {
		t.Errorf("got %+v, want 2 syncs that were held", c)
	}
}

// TestACutInAStall: the sync that waits fails, and what it was to save is gone.
func TestACutInAStall(t *testing.T) {
	l := newLab(t)
	f := l.open("log", os.O_RDWR|os.O_CREATE)
	l.must(f.Sync())
	_, err := f.WriteString("text")
	l.must(err)
	l.must(l.Stall())
	synced := make(chan error, 1)
	go func() { synced <- f.Sync() }()
	l.waiting(1)
	l.must(l.Cut())
	if err := <-synced; err == nil {
		t.Error("a sync ended well without power")
	}
	l.powerLoss()
	l.want("log", "")
}

func TestCloseInAStall(t *testing.T) {
	l := newLab(t)
	f := l.open("log", os.O_RDWR|os.O_CREATE)
	l.must(l.Stall())
	synced := make(chan error, 1)
	go func() { synced <- f.Sync() }()
	l.waiting(1)
	l.must(l.Close())
	<-synced // well or not
}

// TestLinuxWritesBack: without any sync, a disk has names and data some time later.
func TestLinuxWritesBack(t *testing.T) {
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
			t.Fatal("it is never written back")
		}
		l.must(os.WriteFile(l.path("file"), []byte("text"), 0o600))
		for range 1000 { // some time
			_, err := l.Counts()
			l.must(err)
		}
	}
}
