package sweep

import (
	"fmt"
	"io/fs"
	"sync"
	"syscall"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/internal/hookfs"
)

// Kind is a kind of operation on a file system.
type Kind = hookfs.Kind

// The kinds. Those from Create on change what is stored, or make it durable.
const (
	Open     = hookfs.Open
	List     = hookfs.List
	Stat     = hookfs.Stat
	Read     = hookfs.Read
	Create   = hookfs.Create
	Write    = hookfs.Write
	Allocate = hookfs.Allocate
	Sync     = hookfs.Sync
	Link     = hookfs.Link
	Rename   = hookfs.Rename
	Remove   = hookfs.Remove
	MakeDir  = hookfs.MakeDir
	Lock     = hookfs.Lock
)

// Op is an operation that is about to be done.
type Op struct {
	Number int // the first is 1
	Kind   Kind
	Path   string
}

// String returns how a failure names the operation.
func (o Op) String() string { return fmt.Sprintf("operation %d, %v %s", o.Number, o.Kind, o.Path) }

// Fault is an error of the disk.
type Fault struct {
	Name  string // such as "EIO"
	Err   error
	Short bool // a write writes half of its bytes before it fails
}

// The faults that a disk has.
func faults() []Fault {
	return []Fault{
		{Name: "EIO", Err: syscall.EIO}, {Name: "ENOSPC", Err: syscall.ENOSPC},
		{Name: "short write", Err: syscall.ENOSPC, Short: true},
	}
}

// FS is a file system that tells of each operation before it is done. Operations are done one at a time.
type FS struct {
	hooked

	mu      sync.Mutex // held while an operation is done
	watch   func(Op) *Fault
	ops     int
	lost    map[string]bool // paths of which a sync failed
	resyncs int
}

type hooked = hookfs.FS

// NewFS returns a file system over base. Watch is called before each operation, which fails when it returns a fault; it
// may look at base, and clone it, and must not call the FS. Nil watches nothing.
func NewFS(base vfs.FS, watch func(Op) *Fault) *FS {
	if watch == nil {
		watch = func(Op) *Fault { return nil }
	}
	f := &FS{watch: watch, lost: map[string]bool{}}
	f.hooked = hookfs.New(base, hook{f})
	return f
}

// Resyncs returns how many syncs were tried of paths of which a sync had failed before.
func (f *FS) Resyncs() (n int) {
	f.Quiet(func() { n = f.resyncs })
	return n
}

// Quiet runs look with no operation under way, so that it may read what watch writes.
func (f *FS) Quiet(look func()) {
	f.mu.Lock()
	defer f.mu.Unlock()
	look()
}

// Ops returns how many operations there were.
func (f *FS) Ops() (n int) {
	f.Quiet(func() { n = f.ops })
	return n
}

// hook asks watch.
type hook struct{ of *FS }

func (h hook) Before(kind Kind, path string) hookfs.Verdict {
	f := h.of
	f.mu.Lock()
	f.ops++
	fault := f.watch(Op{Number: f.ops, Kind: kind, Path: path})
	again := kind == Sync && f.lost[path]
	if again {
		f.resyncs++
	}
	if fault == nil {
		return hookfs.Verdict{Skip: again} // which says that it succeeded
	}
	if kind == Sync {
		f.lost[path] = true
	}
	return hookfs.Verdict{Skip: true, Half: fault.Short, Err: &fs.PathError{Op: kind.String(), Path: path, Err: fault.Err}}
}

func (h hook) After() { h.of.mu.Unlock() }
