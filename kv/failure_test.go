package kv

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/faultfs"
)

func mustAddRules(t *testing.T, fs *faultfs.FS, rules ...faultfs.Rule) {
	t.Helper()
	if err := fs.Add(rules...); err != nil {
		t.Fatal(err)
	}
}

// tryPersist takes a snapshot of m, persists it and returns any error.
func tryPersist(m stateMachine) error {
	view, err := m.Snapshot()
	if err != nil {
		return err
	}
	return errors.Join(view.Persist(), view.Close())
}

// wantDiskFailure waits until f reports a disk failure, and checks that the error matches want.
func wantDiskFailure(t *testing.T, name string, f *storage.Failure, want error) {
	t.Helper()
	select {
	case <-f.Failed():
	case <-time.After(time.Minute):
		t.Fatalf("%s: timed out waiting for the failure", name)
	}
	if err := f.Get(); !errors.Is(err, want) {
		t.Errorf("%s: got the disk failure %v, want %v", name, err, want)
	}
}

// Any disk error, including a read error, stops the state machine: all later calls return the same error.
func TestReadErrorsAreSticky(t *testing.T) {
	for name, read := range map[string]func(*Pebble) error{
		"Read": func(m *Pebble) error { _, err := m.Read(AppendGet(nil, []byte("key-50"))); return err },
		"Hash": func(m *Pebble) error { _, _, err := m.Hash(); return err },
		"Stream": func(m *Pebble) error {
			view, err := m.Snapshot()
			if err != nil {
				return err
			}
			return errors.Join(view.Stream(func([]byte) error { return nil }), view.Close())
		},
	} {
		fs := faultfs.New(vfs.NewMem(), "")
		m := openTestPebble(t, fs)
		for i := range 100 {
			mustApply(t, m, AppendSet(nil, fmt.Appendf(nil, "key-%d", i), make([]byte, 1000), 0))
		}
		if err := m.Close(); err != nil {
			t.Fatal(err)
		}

		m = openTestPebble(t, fs) // reopen to start with an empty cache
		// Fail every read, because Pebble's background reads of table statistics could consume a one-time failure.
		mustAddRules(t, fs, faultfs.Rule{Op: faultfs.Read, Action: faultfs.Error})
		if err := read(m); !errors.Is(err, syscall.EIO) {
			t.Errorf("%s: got %v, want EIO", name, err)
		}

		wantDiskFailure(t, name, m.Failure(), syscall.EIO)
		fs.Clear()
		if err := read(m); !errors.Is(err, syscall.EIO) {
			t.Errorf("%s after the fault was cleared: got %v, want EIO", name, err)
		}
		if err := m.Apply(spanOf(100, AppendSet(nil, []byte("k"), nil, 0)), nil); !errors.Is(err, syscall.EIO) {
			t.Errorf("Apply after %s: got %v, want EIO", name, err)
		}
	}
}

// A background error that arrives while a snapshot view opens an iterator must not leak the iterator.
func TestBackgroundErrorDoesNotLeakIterator(t *testing.T) {
	m := openTestPebble(t, vfs.NewMem())
	v := mustSnapshot(t, m).(*pebbleView)
	m.failure.Background(syscall.EIO)
	iter, err := v.newIter()
	if err != nil {
		t.Errorf("newIter() = %v, want nil: callers do not close the iterator after an error", err)
	}
	_ = iter.Close()
	_ = m.report()
	if err := m.Close(); err != nil {
		t.Error(err)
	}
}

// A caller can abort Stream or Dump by returning an error from the callback. That error must not count as a disk
// failure.
func TestAbortedStreamIsNotADiskFailure(t *testing.T) {
	m := openTestPebble(t, vfs.NewMem())
	mustApply(t, m, AppendSet(nil, []byte("key"), make([]byte, 1<<20), 0))
	errAborted := errors.New("aborted")
	view, err := m.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	if err := view.Stream(func([]byte) error { return errAborted }); !errors.Is(err, errAborted) {
		t.Errorf("Stream = %v, want %v", err, errAborted)
	}
	_ = view.Close()
	if _, err := m.Dump(func(_, _ []byte) error { return errAborted }); !errors.Is(err, errAborted) {
		t.Errorf("Dump = %v, want %v", err, errAborted)
	}
	if err := m.Failure().Get(); err != nil {
		t.Errorf("got the disk failure %v, want none", err)
	}
}

// A failed background write is reported immediately, and the state machine then performs no further disk writes.
func TestWriteErrorsAreSticky(t *testing.T) {
	type failureReporter interface {
		stateMachine
		Failure() *storage.Failure
	}

	for kind, open := range durableStateMachines(t) {
		for _, rule := range []faultfs.Rule{
			{Op: faultfs.Sync, Path: "kv/", Action: faultfs.Error, Count: 1},
			{Op: faultfs.Write, Path: "kv/", Action: faultfs.Error, Error: faultfs.ENOSPC, Count: 1},
			{Op: faultfs.Write, Path: "kv/", Action: faultfs.Short, Count: 1},
		} {
			fs := faultfs.New(vfs.NewMem(), "")
			m := open(fs).(failureReporter)
			mustApply(t, m, AppendSet(nil, []byte("key"), []byte("value"), 0))
			countingRule := faultfs.Rule{Op: rule.Op, Path: "kv/", Action: faultfs.Delay, Delay: 1}
			mustAddRules(t, fs, rule, countingRule)
			name := fmt.Sprintf("%s: %s %s", kind, rule.Action, rule.Op)
			if err := tryPersist(m); err == nil {
				t.Errorf("%s: Persist succeeded, want an error", name)
			}

			want := error(syscall.ENOSPC)
			if rule.Op == faultfs.Sync {
				want = syscall.EIO
			}

			wantDiskFailure(t, name, m.Failure(), want)
			if err := tryPersist(m); !errors.Is(err, want) {
				t.Errorf("%s: second Persist: got %v, want %v", name, err, want)
			}

			_ = m.Close()
			if laterOperations := fs.Rules()[1].Matched; laterOperations != 0 {
				t.Errorf("%s: got %d disk operations after the error, want 0", name, laterOperations)
			}
			if applied, err := m.Applied(); kind == "pebble" && !errors.Is(err, raft.ErrClosed) {
				t.Errorf("%s: Applied() after Close = %d, %v, want ErrClosed", name, applied, err)
			}
		}
	}
}

func TestFlushDoesNotRecreateARenamedDirectory(t *testing.T) {
	data := filepath.Join(t.TempDir(), "data")
	m, err := OpenPebble(Options{Dir: filepath.Join(data, "kv")})
	if err != nil {
		t.Fatal(err)
	}
	mustApply(t, m, AppendSet(nil, []byte("key"), []byte("value"), 0))
	if err := os.Rename(data, data+".old"); err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(tryPersist(m), m.Close()); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("flush: got %v, want an error about the missing directory", err)
	}
	if _, err := os.Stat(data); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("got %v for the old path, want it not to exist", err)
	}
}
