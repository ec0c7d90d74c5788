package mem

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/raftmark/raftmark/internal/invariant"
	"github.com/raftmark/raftmark/internal/valid"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage/internal/runs"
)

// Options configure how the log simulates syncs.
type Options struct {
	// SyncDelay is the minimum time from an Append until its wait function returns, at most SyncDelayMax. It cannot be
	// combined with ManualSync. Default: 0, so appends are durable immediately.
	SyncDelay time.Duration `json:"sync_delay"`
	// ManualSync makes the wait functions of appends block until Log.Sync is called. Default: false.
	ManualSync bool `json:"manual_sync"`
}

// SyncDelayMax bounds Options.SyncDelay.
const SyncDelayMax = time.Minute

// WithDefaults returns a copy with every zero field set to its default.
func (o Options) WithDefaults() Options { return o }

// Validate returns all validation errors. Call it on the result of WithDefaults.
func (o Options) Validate() error {
	var errs valid.Errors
	errs.Check(o.SyncDelay >= 0 && o.SyncDelay <= SyncDelayMax, "mem.SyncDelay: %v, need 0 to %v", o.SyncDelay,
		SyncDelayMax)
	errs.Check(o.SyncDelay <= 0 || !o.ManualSync, "mem.SyncDelay: %v, need 0 with ManualSync", o.SyncDelay)
	return errs.Err()
}

// Log is a raft log in memory. It implements replica.Log.
type Log struct {
	options Options

	mu      sync.Mutex
	now     contents // the state that reads see
	durable contents // the state that survives a crash
	pending []*batch // appended and not durable, in order
	err     error    // sticky error, set by Fail
	loaded  bool
	closed  bool
}

// batch is one append or compaction.
type batch struct {
	hs       *raft.HardState
	spans    []raft.Span
	compact  *raft.Snapshot // set for a compaction, which has no hs or spans
	appended time.Time      // used for SyncDelay
	done     chan struct{}  // closed when the batch is durable or has failed
	err      error          // set before done is closed
}

// New returns an empty log.
func New(o Options) (*Log, error) {
	o = o.WithDefaults()
	if err := o.Validate(); err != nil {
		return nil, err
	}
	return &Log{options: o}, nil
}

// Load implements replica.Log.
func (l *Log) Load() (raft.LogState, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if err := l.usable(); err != nil {
		return raft.LogState{}, err
	}
	l.loaded = true
	return l.now.state(), nil
}

func (l *Log) usable() error {
	if l.closed {
		return fmt.Errorf("raft log: %w", raft.ErrClosed)
	}
	return nil
}

func (l *Log) writable() error {
	if err := l.usable(); err != nil {
		return err
	}
	invariant.Check(l.loaded, "raft log written before Load")
	return l.err
}

// Append implements replica.Log.
func (l *Log) Append(hs *raft.HardState, spans []raft.Span) (wait func() error, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()

	if err := l.writable(); err != nil {
		return nil, err
	}
	if _, err := runs.NewPlan(l.now.state(), hs, spans, nil); err != nil {
		return nil, fmt.Errorf("append to log: %w", err)
	}

	b := &batch{done: make(chan struct{})}
	if hs != nil {
		copied := *hs
		b.hs = &copied
	}

	for _, s := range spans {
		b.spans = append(b.spans, raft.Span{Prev: s.Prev, Entries: slices.Clone(s.Entries)})
	}
	l.now.apply(b)
	l.pending = append(l.pending, b)

	switch {
	case l.options.ManualSync:
		return func() error { <-b.done; return b.err }, nil
	case l.options.SyncDelay > 0:
		b.appended = time.Now()
		return func() error { return l.syncLater(b) }, nil
	}

	l.sync(len(l.pending))
	return func() error { return b.err }, nil
}

// syncLater waits for the rest of SyncDelay, and then makes all batches up to b durable.
func (l *Log) syncLater(b *batch) error {
	time.Sleep(time.Until(b.appended.Add(l.options.SyncDelay)))
	l.mu.Lock()
	defer l.mu.Unlock()
	l.sync(slices.Index(l.pending, b) + 1)
	return b.err
}

// sync makes the first n pending batches durable, or fails them. mu must be held.
func (l *Log) sync(n int) {
	for _, b := range l.pending[:n] {
		if b.err = l.err; b.err == nil {
			l.durable.apply(b)
		}
		close(b.done)
	}
	l.pending = slices.Delete(l.pending, 0, n)
}

// Sync immediately makes all appends durable and unblocks their wait functions. It returns the sticky error.
func (l *Log) Sync() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.sync(len(l.pending))
	return l.err
}

// Pending returns how many appends are not durable.
func (l *Log) Pending() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.pending)
}

// Fail sets the sticky error, which fails all pending and future writes.
func (l *Log) Fail(err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.err == nil {
		l.err = err
	}
	l.sync(len(l.pending))
}

// Crash returns the log as it would be after a power loss now: the durable state and a prefix of the pending batches.
// Each pending batch survives with the given probability in percent, until the first one is lost. seed seeds the random
// choices. l is not modified.
func (l *Log) Crash(percent int, seed uint64) *Log {
	l.mu.Lock()
	defer l.mu.Unlock()
	survivor := &Log{options: l.options, durable: l.durable.clone()}
	rng := rand.New(rand.NewPCG(seed, uint64(percent)))
	for _, b := range l.pending {
		if rng.IntN(100) >= percent {
			break
		}
		survivor.durable.apply(b)
	}
	survivor.now = survivor.durable.clone()
	return survivor
}

// Read implements replica.Log.
func (l *Log) Read(after, upto raft.Index, bytesMax int) (raft.Span, error) {
	l.mu.Lock()
	defer l.mu.Unlock()

	if err := l.usable(); err != nil {
		return raft.Span{}, err
	}

	first := l.now.first.Last
	if after < first.Index {
		return raft.Span{}, fmt.Errorf("read log (%d, %d], log begins after %v: %w",
			after, upto, first, raft.ErrCompacted)
	}
	if upto > l.now.last().Index || after >= upto {
		return raft.Span{}, fmt.Errorf("read log (%d, %d], log ends at %v: %w",
			after, upto, l.now.last(), raft.ErrOutOfRange)
	}

	from := int(after - first.Index)
	to := int(upto - first.Index)
	n := 1
	size := l.now.entries[from].Size()
	for from+n < to && size+l.now.entries[from+n].Size() <= bytesMax {
		size += l.now.entries[from+n].Size()
		n++
	}

	return raft.Span{
		Prev:    raft.EntryID{Term: l.now.term(after), Index: after},
		Entries: slices.Clone(l.now.entries[from : from+n]),
	}, nil
}

// Compact implements replica.Log. As on a disk, it also makes earlier appends durable, even with ManualSync.
func (l *Log) Compact(upto raft.Snapshot) error {
	b, err := l.compact(upto)
	if err != nil || b == nil {
		return err
	}
	return l.syncLater(b)
}

// compact applies the compaction to the visible state. It returns a nil batch if there is nothing to do.
func (l *Log) compact(upto raft.Snapshot) (*batch, error) {
	l.mu.Lock()
	defer l.mu.Unlock()

	if err := l.writable(); err != nil {
		return nil, err
	}
	if !l.now.state().Changes(upto) {
		return nil, nil
	}
	if err := runs.CheckCompact(l.now.state(), upto, l.now.holds(upto.Last)); err != nil {
		return nil, fmt.Errorf("compact log: %w", err)
	}

	b := &batch{compact: &upto, appended: time.Now(), done: make(chan struct{})}
	l.now.apply(b)
	l.pending = append(l.pending, b)
	return b, nil
}

// Close implements replica.Log. It makes all appends durable and unblocks their wait functions.
func (l *Log) Close() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if err := l.usable(); err != nil {
		return err
	}
	l.closed = true
	l.sync(len(l.pending))
	return nil
}
