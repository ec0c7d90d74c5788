package mem

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage/storagetest"
)

// asTestDisk adapts a Log to storagetest.Disk. There is no separate disk: Open copies the contents of the previously
// opened Log by simulating a crash that loses no data.
func asTestDisk(l *Log) storagetest.Disk {
	return storagetest.Disk{
		Open:  func() (storagetest.Log, error) { l = l.Crash(100, 0); return l, nil },
		Crash: func(percent int, seed uint64) storagetest.Disk { return asTestDisk(l.Crash(percent, seed)) },
		Fail:  func(err error) { l.Fail(err) },
	}
}

func TestConformance(t *testing.T) {
	for name, o := range map[string]Options{"instant": {}, "delayed": {SyncDelay: 10 * time.Microsecond}} {
		t.Run(name, func(t *testing.T) {
			storagetest.Run(t, func(t *testing.T) storagetest.Disk { return asTestDisk(newLog(t, o)) })
		})
	}
}

func newLog(t *testing.T, o Options) *Log {
	t.Helper()
	l, err := New(o)
	if err != nil {
		t.Fatal(err)
	}
	return l
}

// makeSpan returns n entries of the given term that follow prev.
func makeSpan(prev raft.EntryID, term raft.Term, n int) raft.Span {
	s := raft.Span{Prev: prev}
	for range n {
		s.Entries = append(s.Entries, raft.Entry{Term: term, Kind: raft.EntryCommand, Data: []byte("x")})
	}
	return s
}

// mustAppend appends s, and returns the function that waits until the append is durable.
func mustAppend(t *testing.T, l *Log, s raft.Span) func() error {
	t.Helper()
	wait, err := l.Append(nil, []raft.Span{s})
	if err != nil {
		t.Fatal(err)
	}
	return wait
}

func mustLoad(t *testing.T, l *Log) raft.LogState {
	t.Helper()
	state, err := l.Load()
	if err != nil {
		t.Fatal(err)
	}
	return state
}

func TestManualSyncControlsDurability(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLog(t, Options{ManualSync: true})
		mustLoad(t, l)
		waitFirst := mustAppend(t, l, makeSpan(raft.EntryID{}, 1, 2))
		done := make(chan error, 2)
		go func() { done <- waitFirst() }()
		synctest.Wait()
		if len(done) != 0 {
			t.Fatal("the append was reported as durable before Sync")
		}
		if got := mustLoad(t, l.Crash(0, 1)).Last; got != (raft.EntryID{}) {
			t.Errorf("after a crash before Sync: the last entry is %v, want an empty log", got)
		}
		if err := l.Sync(); err != nil {
			t.Fatal(err)
		}
		if err := <-done; err != nil {
			t.Fatal(err)
		}

		waitSecond := mustAppend(t, l, makeSpan(raft.EntryID{Term: 1, Index: 1}, 2, 4))
		if got, want := mustLoad(t, l.Crash(0, 1)).Last, (raft.EntryID{Term: 1, Index: 2}); got != want {
			t.Errorf("after a crash between two syncs: the last entry is %v, want %v", got, want)
		}
		if got, want := mustLoad(t, l.Crash(100, 1)).Last, (raft.EntryID{Term: 2, Index: 5}); got != want {
			t.Errorf("after a crash without data loss: the last entry is %v, want %v", got, want)
		}

		cause := errors.New("broken")
		l.Fail(cause)
		if err := waitSecond(); !errors.Is(err, cause) {
			t.Errorf("waiting for an append after Fail returned %v, want %v", err, cause)
		}
		if got, want := mustLoad(t, l.Crash(100, 1)).Last, (raft.EntryID{Term: 1, Index: 2}); got != want {
			t.Errorf("after Fail and a crash: the last entry is %v, want %v", got, want)
		}
	})
}

func TestSyncDelay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLog(t, Options{SyncDelay: time.Second})
		mustLoad(t, l)
		start := time.Now()
		waitFirst := mustAppend(t, l, makeSpan(raft.EntryID{}, 1, 1))
		time.Sleep(time.Second / 2)
		waitSecond := mustAppend(t, l, makeSpan(raft.EntryID{Term: 1, Index: 1}, 1, 1))
		for i, wait := range []func() error{waitFirst, waitSecond} {
			if err := wait(); err != nil {
				t.Fatal(err)
			}
			if got, want := time.Since(start), time.Second+time.Duration(i)*time.Second/2; got != want {
				t.Errorf("append %d became durable after %v, want %v", i, got, want)
			}
		}
	})
}

func TestOptionsValidate(t *testing.T) {
	for _, o := range []Options{{SyncDelay: -1}, {SyncDelay: time.Hour}, {SyncDelay: 1, ManualSync: true}} {
		if _, err := New(o); err == nil {
			t.Errorf("New(%+v) succeeded, want an error", o)
		}
	}
}
