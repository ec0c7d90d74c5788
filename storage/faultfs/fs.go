package faultfs

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/internal/hookfs"
)

// FS is a file system with faults. It is safe for concurrent use.
type FS struct {
	hooked
	dir string // what paths are relative to, with a separator at its end; or empty

	// inForce is nil without rules.
	inForce atomic.Pointer[rules]

	mu      sync.Mutex
	closed  bool
	release chan struct{} // of the rules in force
}

type hooked = hookfs.FS

// New returns a file system over base, or over the operating system's when that is nil. It has no rules.
func New(base vfs.FS) *FS { return NewIn(base, "") }

// NewIn is New with paths that rules see relative to dir. Those elsewhere they see whole.
func NewIn(base vfs.FS, dir string) *FS {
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

// ErrClosed says that the file system takes no rules any more.
var ErrClosed = errors.New("fault file system closed")

// Validate returns the faults of rules, each with the number of its rule; they get their defaults first.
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

// Add puts rules in force, after those that are: all of them or, with an error, none.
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
		a.errno, _ = errorNumber(a.Error)
		next = append(next, a)
	}
	if len(next) > 0 {
		f.inForce.Store(&next)
	}
	return nil
}

// Clear removes all rules. What they hold up goes on.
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

// Close removes all rules, and takes no others from then on. Operations still go through.
func (f *FS) Close() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if !f.closed {
		f.closed = true
		f.clear()
	}
	return nil
}

// Rules returns the rules in force and what became of them, in their order.
func (f *FS) Rules() []RuleState {
	states := []RuleState{}
	if now := f.inForce.Load(); now != nil {
		for _, a := range *now {
			states = append(states, a.state())
		}
	}
	return states
}

// hook has the rules in force act upon each operation.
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
