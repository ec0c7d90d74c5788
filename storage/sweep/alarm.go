package sweep

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/internal/logmodel"
	"github.com/raftmark/raftmark/storage/storagetest"
)

// Alarm tests for false alarms: a log must never report a lost tail (HardState.Recover) after a crash that lost no
// durable data.
type Alarm struct {
	// Open opens the log on fs.
	Open func(o storage.Options, fs vfs.FS) (storagetest.Log, error)
	// Options configure the log. Run overrides Options.Sync and Options.WatermarkSyncInterval with random values.
	Options storage.Options
	// Disturb, if not nil, triggers background work in the log.
	Disturb func(storagetest.Log) error
}

// Run runs a random history of operations, seeded by i, across several restarts, with and without fsync. Crashes occur
// at any time and keep any part of the unsynced data, but corrupt nothing. The log must never report a loss.
func (a Alarm) Run(s *Sweep, i int) error {
	h := history{
		Alarm:  a,
		sweep:  s,
		rng:    rand.New(rand.NewPCG(uint64(i), 0)),
		chance: rand.New(rand.NewPCG(uint64(i), 1)),
		fs:     vfs.NewCrashableMem(),
	}
	return h.run(5)
}

// history is a random sequence of operations and crashes on one disk.
type history struct {
	Alarm
	sweep *Sweep
	rng   *rand.Rand
	fs    *vfs.MemFS
	log   storagetest.Log
	state raft.LogState
	waits []func() error // wait functions of the appends in flight
	acked raft.HardState // newest hard state that was acknowledged with SyncFsync
	class storage.Sync

	mu     sync.Mutex
	chance *rand.Rand   // decides whether to simulate a crash during an operation
	clones []*vfs.MemFS // disk states after those simulated crashes
}

// watch takes a crash clone, a copy of the disk as it would be after a crash, before randomly chosen disk operations,
// including background ones.
func (h *history) watch(op Op) *Fault {
	h.mu.Lock()
	defer h.mu.Unlock()
	if op.Kind.Changes() && h.chance.IntN(50) == 0 {
		percent := []int{0, 10, 50, 100}[h.chance.IntN(4)]
		h.sweep.Clone()
		h.clones = append(h.clones, cut{percent, h.chance.Uint64()}.clone(h.fs))
	}
	return nil
}

// checkClones checks the crash clones taken so far.
func (h *history) checkClones() error {
	h.mu.Lock()
	clones := h.clones
	h.clones = nil
	h.mu.Unlock()
	for _, clone := range clones {
		l, _, err := h.check(clone, raft.HardState{})
		if err == nil {
			err = l.Close()
		}
		if err != nil {
			return fmt.Errorf("crash during an operation: %w", err)
		}
	}
	return nil
}

func (h *history) options() storage.Options {
	o := h.Options
	o.Sync = h.class
	o.WatermarkSyncInterval = []storage.Options{
		{WatermarkSyncInterval: storage.WatermarkSyncAlways}, {WatermarkSyncInterval: storage.WatermarkSyncIntervalMin},
		{WatermarkSyncInterval: storage.WatermarkSyncIntervalMax},
	}[h.rng.IntN(3)].WatermarkSyncInterval
	return o
}

func (h *history) run(incarnations int) error {
	for incarnationID := range incarnations {
		h.class = storage.SyncFsync
		if h.rng.IntN(8) == 0 {
			h.class = storage.SyncNone
		}
		if err := h.begin(); err != nil {
			return fmt.Errorf("run %d: %w", incarnationID, err)
		}

		for step := range 5 + h.rng.IntN(40) {
			if err := errors.Join(h.step(), h.checkClones()); err != nil {
				return errors.Join(fmt.Errorf("run %d, step %d: %w", incarnationID, step, err), h.log.Close())
			}
		}

		if err := h.end(); err != nil {
			return fmt.Errorf("run %d: %w", incarnationID, err)
		}
	}

	return nil
}

// check loads the log on fs, and verifies that it reports no loss and has the acknowledged term.
func (h *history) check(fs vfs.FS, acked raft.HardState) (storagetest.Log, raft.LogState, error) {
	l, err := h.Open(h.options(), fs)
	if err != nil {
		return nil, raft.LogState{}, err
	}

	state, err := l.Load()
	if err == nil && state.HardState.Recover != (raft.EntryID{}) {
		err = fmt.Errorf("false alarm: %+v", state)
	}
	if err == nil && state.HardState.Term < acked.Term {
		err = fmt.Errorf("got term %d, but term %d was acknowledged", state.HardState.Term, acked.Term)
	}
	if err != nil {
		return nil, state, errors.Join(err, l.Close())
	}

	return l, state, nil
}

func (h *history) begin() (err error) {
	h.log, h.state, err = h.check(NewFS(h.fs, h.watch), h.acked)
	return err
}

// crash returns the disk as it would be after a crash now.
func (h *history) crash() (fs *vfs.MemFS, percent int) {
	percent = []int{0, 10, 50, 100}[h.rng.IntN(4)]
	h.sweep.Clone()
	return cut{percent, h.rng.Uint64()}.clone(h.fs), percent
}

// end stops the log with a clean shutdown or a crash. The log is next opened on the resulting disk.
func (h *history) end() error {
	kind := "clean end"
	fs := h.fs
	if h.rng.IntN(3) > 0 {
		var percent int
		fs, percent = h.crash()
		kind = fmt.Sprintf("crash, %d %% kept", percent)
	} else if err := h.settle(); err != nil {
		return err
	}

	h.sweep.Outcome(kind)
	h.waits = nil
	if err := errors.Join(h.log.Close(), h.checkClones()); err != nil {
		return err
	}

	h.fs = fs
	return nil
}

func (h *history) settle() error {
	for _, wait := range h.waits {
		if err := wait(); err != nil {
			return err
		}
	}
	h.waits = h.waits[:0]
	if h.class == storage.SyncFsync {
		h.acked = h.state.HardState
	}
	return nil
}

func (h *history) step() error {
	state := &h.state
	switch h.rng.IntN(16) {
	case 0: // check a crash clone
		fs, percent := h.crash()
		l, _, err := h.check(fs, h.acked)
		if err != nil {
			return fmt.Errorf("crash, %d %% kept: %w", percent, err)
		}
		return l.Close()
	case 1:
		if h.Disturb == nil {
			return nil
		}
		return h.Disturb(h.log)
	case 2, 3:
		if state.Last.Index == state.First.Index {
			return nil
		}
		index := state.First.Index + 1 + raft.Index(h.rng.Int64N(int64(state.Last.Index-state.First.Index)))
		span, err := h.log.Read(index-1, index, 0)
		if err != nil {
			return err
		}
		return h.compact(raft.EntryID{Term: span.Entries[0].Term, Index: index})
	case 4: // install a snapshot
		return h.compact(raft.EntryID{Term: state.Last.Term + 1, Index: state.Last.Index + 1 + raft.Index(h.rng.IntN(5))})
	case 5:
		return h.append(&raft.HardState{
			Term:   state.HardState.Term + 1,
			Vote:   raft.NodeID(h.rng.IntN(3)),
			Commit: state.HardState.Commit,
		})
	default:
		return h.appendEntries()
	}
}

func (h *history) compact(upto raft.EntryID) error {
	err := h.log.Compact(logmodel.SnapshotOf(upto))
	if err == nil {
		h.state, err = h.log.Load()
	}
	return err
}

func (h *history) appendEntries() error {
	state := &h.state
	prev := state.Last
	term := max(state.Last.Term, state.HardState.Term, 1)
	floor := max(state.First.Index, state.HardState.Commit)
	if h.rng.IntN(4) == 0 && prev.Index > floor { // overwrite a conflicting suffix
		index := floor + raft.Index(h.rng.Int64N(int64(prev.Index-floor)))
		prev = state.First
		if index > prev.Index {
			span, err := h.log.Read(index-1, index, 0)
			if err != nil {
				return err
			}
			prev = span.Last()
		}
		term++
	}

	s := raft.Span{Prev: prev}
	for range 1 + h.rng.IntN(4) {
		s.Entries = append(s.Entries, raft.Entry{Term: term, Kind: raft.EntryCommand, Data: []byte("entry")})
	}

	if h.rng.IntN(6) == 0 {
		s.Entries[0].Data = bytes.Repeat([]byte{byte(term)}, 200<<10)
	}

	hs := &raft.HardState{Term: max(term, state.HardState.Term), Vote: state.HardState.Vote, Commit: floor}
	if h.rng.IntN(3) == 0 {
		hs = nil
	}
	return h.append(hs, s)
}

// append appends to the log, and randomly either waits for durability or leaves the append in flight.
func (h *history) append(hs *raft.HardState, spans ...raft.Span) error {
	wait, err := h.log.Append(hs, spans)
	if err != nil {
		return err
	}
	h.waits = append(h.waits, wait)
	if h.state, err = h.log.Load(); err != nil {
		return err
	}
	if h.rng.IntN(3) > 0 || len(h.waits) > 20 {
		return h.settle()
	}
	return nil
}
