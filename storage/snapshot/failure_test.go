package snapshot

import (
	"errors"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage/faultfs"
)

// A Folder stores the snapshots that a node creates or receives. After a disk error, every later call returns that
// error and does not access the disk. In particular, a failed sync is never retried.
func TestDiskErrorsAreSticky(t *testing.T) {
	s := snapshotAt(1, 10)
	state := randomState(200_000)
	chunks := splitIntoChunks(s, encodeFile(t, s, state), 64<<10)
	store := func(f *Folder) error { return storeAll(f, chunks) }
	create := func(f *Folder) error { return f.Create(s, newStateStream(state)) }
	read := func(f *Folder) error {
		_, err := f.Read(s.Last, 0, 1<<20)
		return err
	}
	openReceived := func(f *Folder) error {
		_, r, _, err := f.Received()
		if err == nil {
			err = r.Close()
		}
		return err
	}

	noop := func(*Folder) error { return nil }
	for name, c := range map[string]struct {
		setup, op func(*Folder) error
		rule      faultfs.Rule
	}{
		"sync of the incoming snapshot":    {noop, store, faultfs.Rule{Op: faultfs.Sync, Path: "incoming.tmp"}},
		"sync of the directory":            {noop, store, faultfs.Rule{Op: faultfs.Sync, Path: "snapshot/", After: 1}},
		"write of the incoming snapshot":   {noop, store, faultfs.Rule{Op: faultfs.Write, After: 1}},
		"rename of the incoming snapshot":  {noop, store, faultfs.Rule{Op: faultfs.Create, Path: "received.snap"}},
		"write of the created snapshot":    {noop, create, faultfs.Rule{Op: faultfs.Write, After: 1}},
		"read of the created snapshot":     {create, read, faultfs.Rule{Op: faultfs.Read}},
		"read of the received snapshot":    {store, openReceived, faultfs.Rule{Op: faultfs.Read}},
		"removal of the received snapshot": {store, (*Folder).Discard, faultfs.Rule{Op: faultfs.Remove}},
	} {
		t.Run(name, func(t *testing.T) {
			fs := faultfs.New(vfs.NewMem(), "")
			f, err := Open(Options{Dir: "snapshot", FS: fs})
			if err != nil {
				t.Fatal(err)
			}
			if err := c.setup(f); err != nil {
				t.Fatal(err)
			}

			c.rule.Action = faultfs.Error
			c.rule.Count = 1
			countAllOps := faultfs.Rule{Op: faultfs.Any, Action: faultfs.Delay, Delay: 1}
			if err := fs.Add(c.rule); err != nil {
				t.Fatal(err)
			}
			if err := c.op(f); !errors.Is(err, syscall.EIO) {
				t.Fatalf("got %v, want EIO", err)
			}

			select {
			case <-f.Failure().Failed():
			default:
				t.Error("the error was not reported through Failure")
			}
			if err := fs.Add(countAllOps); err != nil {
				t.Fatal(err)
			}

			for call, op := range map[string]func(*Folder) error{"the same call": c.op, "Store": store, "Create": create} {
				if err := op(f); !errors.Is(err, syscall.EIO) {
					t.Errorf("%s after the error: got %v, want EIO", call, err)
				}
			}
			if err := f.Close(); errors.Is(err, raft.ErrClosed) {
				t.Error(err)
			}
			if n := fs.Rules()[1].Matched; n != 0 {
				t.Errorf("%d disk operations after the error, want none", n)
			}
		})
	}
}
