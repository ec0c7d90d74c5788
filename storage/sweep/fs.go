package sweep

import (
	"fmt"
	"io/fs"
	"sync"
	"syscall"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/storage/hookfs"
)

// Op is an operation that is about to run.
type Op struct {
	Number int // starts at 1
	Kind   hookfs.Kind
	Path   string
}

// String describes the operation for failure messages.
func (o Op) String() string { return fmt.Sprintf("operation %d, %v %s", o.Number, o.Kind, o.Path) }

// Fault is an injected disk error.
type Fault struct {
	Name  string // such as "EIO"
	Err   error
	Short bool // if set, a write stores half of its bytes before it fails
}

// faults returns the disk errors that are injected at each operation.
func faults() []Fault {
	return []Fault{
		{Name: "EIO", Err: syscall.EIO}, {Name: "ENOSPC", Err: syscall.ENOSPC},
		{Name: "short write", Err: syscall.ENOSPC, Short: true},
	}
}

// FS is a file system that serializes operations and reports each one before it runs.
type FS struct {
	hooked

	mu      sync.Mutex // held during each operation
	watch   func(Op) *Fault
	ops     int
	lost    map[string]bool // paths with a failed sync
	resyncs int
}

type hooked = hookfs.FS

// NewFS wraps base. If watch is not nil, it is called before each operation, and can fail it by returning a fault. It
// may read or clone base, but must not call the FS.
func NewFS(base vfs.FS, watch func(Op) *Fault) *FS {
	if watch == nil {
		watch = func(Op) *Fault { return nil }
	}
	f := &FS{watch: watch, lost: map[string]bool{}}
	f.hooked = hookfs.New(base, hook{f})
	return f
}

// Resyncs returns the number of syncs attempted on paths after a failed sync.
func (f *FS) Resyncs() (n int) {
	f.Quiet(func() { n = f.resyncs })
	return n
}

// Quiet calls the given function while no operation is in progress, so that it can safely read variables that the watch
// callback writes.
func (f *FS) Quiet(look func()) {
	f.mu.Lock()
	defer f.mu.Unlock()
	look()
}

// Ops returns the number of operations so far.
func (f *FS) Ops() (n int) {
	f.Quiet(func() { n = f.ops })
	return n
}

// hook calls watch before each operation.
type hook struct{ of *FS }

func (h hook) Before(kind hookfs.Kind, path string) hookfs.Verdict {
	f := h.of
	f.mu.Lock()
	f.ops++
	fault := f.watch(Op{Number: f.ops, Kind: kind, Path: path})
	again := kind == hookfs.Sync && f.lost[path]
	if again {
		f.resyncs++
	}
	if fault == nil {
		return hookfs.Verdict{Skip: again} // a repeated sync reports success without syncing
	}
	if kind == hookfs.Sync {
		f.lost[path] = true
	}

	return hookfs.Verdict{Skip: true, Half: fault.Short, Err: &fs.PathError{Op: kind.String(), Path: path, Err: fault.Err}}
}

func (h hook) After() { h.of.mu.Unlock() }
