package hookfs

import (
	"slices"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// Watch tracks the file operations in progress, to detect a hung disk. The zero value is ready to use, and a nil Watch
// tracks nothing.
type Watch struct {
	mu    sync.Mutex
	slots []Operation // a slot is free if its Name is empty
}

// Operation is a file operation in progress.
type Operation struct {
	Name, Path string
	began      time.Time
}

// Age returns how long the operation has taken so far. It is 0 for the zero Operation.
func (o Operation) Age() time.Duration {
	if o.Name == "" {
		return 0
	}
	return time.Since(o.began)
}

// Over wraps base in a file system that reports its operations to w.
func (w *Watch) Over(base vfs.FS) *FS { return &FS{base: base, hook: pass{}, watch: w} }

// Begin starts to track an operation. The caller passes the result to End.
func (w *Watch) Begin(name, path string) (slot int) {
	if w == nil {
		return 0
	}
	op := Operation{name, path, time.Now()}
	w.mu.Lock()
	defer w.mu.Unlock()
	slot = slices.IndexFunc(w.slots, func(o Operation) bool { return o.Name == "" })
	if slot < 0 {
		slot, w.slots = len(w.slots), append(w.slots, op)
	}
	w.slots[slot] = op
	return slot
}

// End stops tracking an operation.
func (w *Watch) End(slot int) {
	if w == nil {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.slots[slot] = Operation{}
}

// Oldest returns the operation that has been in progress for the longest time, or the zero Operation.
func (w *Watch) Oldest() (oldest Operation) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, o := range w.slots {
		if o.Name != "" && (oldest.Name == "" || o.began.Before(oldest.began)) {
			oldest = o
		}
	}
	return oldest
}

// pass is a no-op Hook.
type pass struct{}

func (pass) Before(Kind, string) Verdict { return Verdict{} }
func (pass) After()                      {}
