package faultfs

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/storage/hookfs"
)

// FS is a file system with fault injection. It is safe for concurrent use.
type FS struct {
	hooked
	dir string // base for relative paths, with a trailing slash; may be empty

	// inForce holds the active rules, or nil if there are none.
	inForce atomic.Pointer[rules]

	mu      sync.Mutex
	closed  bool
	release chan struct{} // closed to release the operations that the active rules block
}

type hooked = hookfs.FS

// New returns an FS without rules that wraps base, or the operating system's file system if base is nil. Rules match on
// paths relative to dir. Paths outside dir, and all paths if dir is empty, are matched in full.
func New(base vfs.FS, dir string) *FS {
	if base == nil {
		base = vfs.Default
	}
	if dir != "" {
		dir = strings.TrimSuffix(filepath.ToSlash(filepath.Clean(dir)), "/") + "/"
	}
	f := &FS{dir: dir, release: make(chan struct{})}
	f.hooked = hookfs.New(base, hook{f})
	return f
}

// ErrClosed is returned by Add after Close.
var ErrClosed = errors.New("fault file system closed")

// Validate applies the defaults to rules and returns all validation errors, each with its rule's index.
func Validate(rules []Rule) error {
	var errs []error
	if len(rules) > RulesMax {
		errs = append(errs, fmt.Errorf("rules: %d, want at most %d", len(rules), RulesMax))
	}
	for i, r := range rules {
		if err := r.WithDefaults().Validate(); err != nil {
			errs = append(errs, fmt.Errorf("rules[%d].%w", i, err))
		}
	}
	return errors.Join(errs...)
}

// Add atomically appends rules to the active ones. On error, it adds none.
func (f *FS) Add(added ...Rule) error {
	if err := Validate(added); err != nil {
		return err
	}

	f.mu.Lock()
	defer f.mu.Unlock()

	if f.closed {
		return ErrClosed
	}

	var next rules
	if now := f.inForce.Load(); now != nil {
		next = append(next, *now...)
	}
	if n := len(next) + len(added); n > RulesMax {
		return fmt.Errorf("rules: %d including the active ones, want at most %d", n, RulesMax)
	}

	for _, r := range added {
		a := &active{Rule: r.WithDefaults(), released: f.release}
		a.delay = r.Delays().Draws(f.dir)
		a.errno, _ = errorNumber(a.Error)
		next = append(next, a)
	}

	if len(next) > 0 {
		f.inForce.Store(&next)
	}
	return nil
}

// Clear removes all rules and releases blocked operations.
func (f *FS) Clear() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.clear()
}

func (f *FS) clear() {
	f.inForce.Store(nil)
	close(f.release)
	f.release = make(chan struct{})
}

// Close removes all rules and rejects new ones. File operations keep working.
func (f *FS) Close() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if !f.closed {
		f.closed = true
		f.clear()
	}
	return nil
}

// Rules returns the active rules and their counters, in order.
func (f *FS) Rules() []RuleState {
	states := []RuleState{}
	if now := f.inForce.Load(); now != nil {
		for _, a := range *now {
			states = append(states, a.state())
		}
	}
	return states
}

// hook applies the active rules to each operation.
type hook struct{ of *FS }

func (h hook) Before(kind hookfs.Kind, path string) hookfs.Verdict {
	now := h.of.inForce.Load()
	if now == nil {
		return hookfs.Verdict{}
	}

	seen := strings.TrimPrefix(filepath.ToSlash(path), h.of.dir)
	switch kind {
	case hookfs.Sync:
		return now.before(Sync, seen, path)
	case hookfs.Write, hookfs.Allocate:
		return now.before(Write, seen, path)
	case hookfs.Read:
		return now.before(Read, seen, path)
	case hookfs.Create, hookfs.Link, hookfs.Rename, hookfs.MakeDir:
		return now.before(Create, seen, path)
	case hookfs.Remove:
		return now.before(Remove, seen, path)
	default:
		return hookfs.Verdict{}
	}
}

func (hook) After() {}
