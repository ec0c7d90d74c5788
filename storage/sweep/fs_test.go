package sweep

import (
	"errors"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/storage/hookfs"
)

// writeAndSync writes data to a new file, syncs the file and its directory, and returns the first error.
func writeAndSync(fs vfs.FS, name, data string) error {
	f, err := fs.Create(name, vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	if _, err := f.Write([]byte(data)); err != nil {
		return errors.Join(err, f.Close())
	}
	if err := errors.Join(f.Sync(), f.Close()); err != nil {
		return err
	}
	dir, err := fs.OpenDir("/")
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}

func readFileOrError(t *testing.T, fs vfs.FS, name string) string {
	t.Helper()
	f, err := fs.Open(name)
	if err != nil {
		return err.Error()
	}
	defer f.Close()
	data, err := io.ReadAll(f)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

// writeAndSync performs five file system operations, and the test fails each of them in turn. The injected error must
// always reach the caller.
func TestFaultCanBeInjectedIntoEveryOperation(t *testing.T) {
	var kinds []hookfs.Kind
	fs := NewFS(vfs.NewCrashableMem(), func(op Op) *Fault { kinds = append(kinds, op.Kind); return nil })
	if err := writeAndSync(fs, "/a", "text"); err != nil {
		t.Fatal(err)
	}
	want := []hookfs.Kind{hookfs.Create, hookfs.Write, hookfs.Sync, hookfs.Open, hookfs.Sync}
	if !slices.Equal(kinds, want) {
		t.Fatalf("got operations %v, want %v", kinds, want)
	}

	for failingOp := 1; failingOp <= len(kinds); failingOp++ {
		fs := NewFS(vfs.NewCrashableMem(), func(op Op) *Fault {
			if op.Number == failingOp {
				return &Fault{Err: syscall.ENOSPC}
			}
			return nil
		})
		if err := writeAndSync(fs, "/a", "text"); !errors.Is(err, syscall.ENOSPC) {
			t.Errorf("fault at %v: %v, want ENOSPC", kinds[failingOp-1], err)
		}
	}
}

// TestShortWrite checks that a short write stores half of the data.
func TestShortWrite(t *testing.T) {
	fs := NewFS(vfs.NewCrashableMem(), func(op Op) *Fault {
		if op.Kind == hookfs.Write {
			return &Fault{Err: syscall.ENOSPC, Short: true}
		}
		return nil
	})
	if err := writeAndSync(fs, "/a", "text"); !errors.Is(err, syscall.ENOSPC) {
		t.Errorf("short write: %v, want ENOSPC", err)
	}
	if got := readFileOrError(t, fs, "/a"); got != "te" {
		t.Errorf("after a short write of \"text\": the file contains %q, want \"te\"", got)
	}
}

// After a failed sync of a file, another sync of that file reports success but persists nothing. Resyncs counts such
// retries.
func TestFailedSyncLosesData(t *testing.T) {
	disk := vfs.NewCrashableMem()
	faultInjected := false
	fs := NewFS(disk, func(op Op) *Fault {
		if op.Kind == hookfs.Sync && !faultInjected {
			faultInjected = true
			return &Fault{Err: syscall.EIO}
		}
		return nil
	})

	f, err := fs.Create("/a", vfs.WriteCategoryUnspecified)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()

	if _, err := f.Write([]byte("text")); err != nil {
		t.Fatal(err)
	}
	if err := f.Sync(); !errors.Is(err, syscall.EIO) {
		t.Fatalf("first sync: %v, want EIO", err)
	}
	if err := errors.Join(f.Sync(), writeAndSync(fs, "/b", "more")); err != nil {
		t.Fatalf("second sync: %v", err)
	}
	if fs.Resyncs() != 1 {
		t.Errorf("Resyncs() = %d, want 1", fs.Resyncs())
	}

	crashedDisk := disk.CrashClone(vfs.CrashCloneCfg{RNG: rand.New(rand.NewPCG(0, 0))})
	if a, b := readFileOrError(t, crashedDisk, "/a"), readFileOrError(t, crashedDisk, "/b"); a != "" || b != "more" {
		t.Errorf("after a crash: /a contains %q and /b contains %q, want an empty file and \"more\"", a, b)
	}
}

// A Ledger tracks the states that a disk may hold after a crash. Begin adds the state that a write will produce. Done
// acknowledges that write, which rules out all earlier states. Settle records the state found after a restart. Late
// counts the acknowledged writes that began after the disk failed.
func TestLedger(t *testing.T) {
	l := NewLedger("a")
	b := l.Begin("b")
	c := l.Begin("c")
	wantPossible := func(states string) {
		t.Helper()
		if got := strings.Join(l.Possible(), ""); got != states {
			t.Errorf("Possible() = %s, want %s", got, states)
		}
	}

	wantPossible("abc")
	l.Done(b)
	wantPossible("bc")
	l.Done(b)
	wantPossible("bc")
	l.Fail()
	d := l.Begin("d")
	l.Done(c)
	if !l.Failed() || l.Late() != 0 {
		t.Errorf("Failed() = %v, Late() = %d, want true and 0", l.Failed(), l.Late())
	}

	l.Done(d)
	wantPossible("d")
	if l.Late() != 1 {
		t.Errorf("Late() = %d, want 1", l.Late())
	}

	l.Settle("x")
	wantPossible("x")
	l.Done(l.Begin("y"))
	wantPossible("y")
}
