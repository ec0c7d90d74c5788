package sweep

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage/internal/logmodel"
	"github.com/raftmark/raftmark/storage/storagetest"
)

// Log returns a Subject for a raft log, whose workload has the given number of steps. If the argument waits is true, an
// append is acknowledged when its wait function returns. Otherwise only Compact acknowledges data.
func Log(open func(fs vfs.FS) (storagetest.Log, error), steps int, waits bool) *Subject[logmodel.State] {
	return &Subject[logmodel.State]{
		Live: func(fs vfs.FS, ledger *Ledger[logmodel.State], rng *rand.Rand) error {
			incarnationID := &logWorkload{
				open:   func() (storagetest.Log, error) { return open(fs) },
				ledger: ledger,
				rng:    rng,
				waits:  waits,
			}
			return incarnationID.live(steps)
		},
		Check: func(fs vfs.FS, possible []logmodel.State) error { return checkLog(open, fs, possible) },
	}
}

// loadLog opens a log and returns which of the possible states it holds.
func loadLog(open func() (storagetest.Log, error), possible []logmodel.State) (storagetest.Log, logmodel.State, error) {
	log, err := open()
	if err != nil {
		return nil, logmodel.State{}, fmt.Errorf("open: %w", err)
	}

	got, err := log.Load()
	if err != nil {
		_ = log.Close()
		return nil, logmodel.State{}, fmt.Errorf("load: %w", err)
	}

	// Search backward, because a step without effect has the same state as its predecessor.
	for _, s := range slices.Backward(possible) {
		if s.Is(got) {
			if err := sameEntries(s, log); err != nil {
				_ = log.Close()
				return nil, s, fmt.Errorf("%v: %w", s, err)
			}
			return log, s, nil
		}
	}

	_ = log.Close()
	return nil, logmodel.State{}, Violation("loaded %+v; %v is acknowledged, and %d later states are possible, up to %v",
		got, possible[0], len(possible)-1, possible[len(possible)-1])
}

// checkLog opens a log after a crash, and checks that it is in a possible state and accepts appends.
func checkLog(open func(vfs.FS) (storagetest.Log, error), fs vfs.FS, possible []logmodel.State) error {
	log, s, err := loadLog(func() (storagetest.Log, error) { return open(fs) }, possible)
	if err != nil {
		return err
	}
	span := raft.Span{Prev: s.Last(), Entries: []raft.Entry{{Term: s.Last().Term + 1, Kind: raft.EntryNoop}}}
	wait, err := log.Append(nil, []raft.Span{span})
	if err == nil {
		err = wait()
	}
	return cmp.Or(err, log.Close())
}

// MemoryLog runs the workload for seed on an in-memory log, and crashes it after each step. crash returns the log as it
// would be after a power loss.
func MemoryLog[L storagetest.Log](
	sw *Sweep, seed uint64, steps int, log L, crash func(log L, percent int, seed uint64) L,
) error {
	ledger := NewLedger(logmodel.State{})
	incarnationID := &logWorkload{ledger: ledger, rng: rand.New(rand.NewPCG(seed, 1)), waits: true}
	incarnationID.open = func() (storagetest.Log, error) {
		log = crash(log, 100, 0)
		return log, nil
	}
	incarnationID.stepped = func() error {
		for _, way := range cuts(2) {
			sw.Clone()
			left := crash(log, way.percent, way.seed)
			reopen := func(vfs.FS) (storagetest.Log, error) { return left, nil }
			if err := checkLog(reopen, nil, ledger.Possible()); err != nil {
				sw.Outcome("wrong after a crash")
				return fmt.Errorf("crash with %d %% of the unsynced data kept: %w", way.percent, err)
			}
			sw.Outcome("as acknowledged")
		}
		return nil
	}

	return incarnationID.live(steps)
}

// logWorkload runs random operations on a log.
type logWorkload struct {
	open   func() (storagetest.Log, error)
	ledger *Ledger[logmodel.State]
	rng    *rand.Rand
	waits  bool

	stepped func() error // called after each step, if not nil

	log     storagetest.Log
	state   logmodel.State
	pending []pendingAppend
}

// pendingAppend is an append whose wait function has not been called yet.
type pendingAppend struct {
	number int
	wait   func() error
}

func (l *logWorkload) live(steps int) error {
	if err := l.start(); err != nil {
		return err
	}

	for range steps {
		err := l.step()
		if err == nil && l.stepped != nil {
			err = l.stepped()
		}
		if err != nil {
			return l.stopped(err)
		}
	}

	if err := l.stop(); err != nil {
		return l.stopped(err)
	}
	return nil
}

func (l *logWorkload) start() error {
	log, state, err := loadLog(l.open, l.ledger.Possible())
	if err != nil {
		return err
	}
	l.log = log
	l.state = state
	l.ledger.Settle(state)
	return nil
}

// stop waits for all appends and closes the log.
func (l *logWorkload) stop() error {
	if err := l.settle(0); err != nil {
		return err
	}
	err := l.log.Close()
	l.log = nil
	return err
}

// stopped checks that the log acknowledges no further writes after failing with err. It closes the log and returns err.
func (l *logWorkload) stopped(err error) error {
	if l.log == nil {
		return err
	}
	defer func() { _ = l.log.Close() }() // may report the failure again
	if Violated(err) {
		return err
	}

	for _, p := range l.pending {
		if p.wait() == nil {
			l.ledger.Done(p.number) // the append may have been synced before the failure
		}
	}

	for range 2 {
		span := drawSpan(l.rng, l.state, l.state.Last().Index, l.state.Last().Term+1, false)
		wait, again := l.log.Append(nil, []raft.Span{span})
		if again == nil {
			again = wait()
		}
		if again == nil && l.waits {
			return Violation("an append after %w was acknowledged", err)
		}
	}

	beyond := raft.EntryID{Term: l.state.Last().Term + 1, Index: l.state.Last().Index + 1}
	if l.log.Compact(logmodel.SnapshotOf(beyond)) == nil {
		return Violation("a compaction after %w was acknowledged", err)
	}
	return err
}

// settle waits until at most the given number of appends is outstanding.
func (l *logWorkload) settle(pending int) error {
	for len(l.pending) > pending {
		p := l.pending[0]
		l.pending = l.pending[1:]
		if err := p.wait(); err != nil {
			return err
		}
		if l.waits {
			l.ledger.Done(p.number)
		}
	}
	return nil
}

func (l *logWorkload) step() error {
	if l.rng.IntN(3) == 0 {
		if err := l.settle(l.rng.IntN(6)); err != nil {
			return err
		}
	}

	switch n := l.rng.IntN(100); {
	case n < 60:
		return l.append(false)
	case n < 72:
		return l.append(true)
	case n < 80:
		return l.vote()
	case n < 90:
		return l.compact()
	case n < 95:
		return sameEntries(l.state, l.log)
	case n < 97:
		return l.again()
	default:
		return l.settle(0)
	}
}

// append appends one or two spans. If cut is set, they may replace uncommitted entries.
func (l *logWorkload) append(cut bool) error {
	s, term := l.state, max(l.state.HardState.Term, l.state.Last().Term)
	if cut || term == 0 {
		term++
	}

	after := s.Last().Index
	if low := max(s.First().Index, s.HardState.Commit); cut && low < after {
		after -= raft.Index(l.rng.IntN(int(after - low + 1)))
	}

	spans := []raft.Span{drawSpan(l.rng, s, after, term, l.rng.IntN(12) == 0)}
	if next := s.Append(nil, spans); l.rng.IntN(6) == 0 {
		spans = append(spans, drawSpan(l.rng, next, spans[0].LastIndex(), term, false))
	}

	var hs *raft.HardState
	if term != s.HardState.Term || l.rng.IntN(2) == 0 {
		commit := max(s.HardState.Commit, min(s.First().Index, after))
		if commit < after {
			commit += raft.Index(l.rng.IntN(int(after - commit + 1)))
		}
		hs = &raft.HardState{Term: term, Vote: raft.NodeID(l.rng.IntN(4)), Commit: commit}
	}
	return l.write(hs, spans)
}

// vote appends only a hard state.
func (l *logWorkload) vote() error {
	hs := l.state.HardState
	hs.Term, hs.Vote = hs.Term+1, raft.NodeID(1+l.rng.IntN(3))
	return l.write(&hs, nil)
}

func (l *logWorkload) write(hs *raft.HardState, spans []raft.Span) error {
	next := l.state.Append(hs, spans)
	number := l.ledger.Begin(next)
	wait, err := l.log.Append(hs, spans)
	if err != nil {
		return err
	}
	l.state = next
	l.pending = append(l.pending, pendingAppend{number, wait})
	return nil
}

// compact compacts up to an entry of the log, or replaces the whole log with a snapshot.
func (l *logWorkload) compact() error {
	s := l.state
	first, last := s.First().Index, s.Last().Index
	var upto raft.Snapshot
	switch n := l.rng.IntN(4); {
	case n > 0 && first < last:
		index := first + 1 + raft.Index(l.rng.IntN(int(last-first)))
		upto = logmodel.SnapshotOf(raft.EntryID{Term: s.Term(index), Index: index})
	case max(first, s.HardState.Commit) < last: // conflict with the term of the last entry
		upto = logmodel.SnapshotOf(raft.EntryID{Term: s.Last().Term + 1, Index: last})
	default:
		upto = logmodel.SnapshotOf(raft.EntryID{Term: s.Last().Term + 1, Index: last + 1 + raft.Index(l.rng.IntN(4))})
	}

	next := s.Compact(upto)
	number := l.ledger.Begin(next)
	if err := l.log.Compact(upto); err != nil {
		return err
	}

	l.ledger.Done(number)
	l.state = next
	return nil
}

// again closes and reopens the log.
func (l *logWorkload) again() error {
	if err := l.stop(); err != nil {
		return err
	}
	l.pending = nil
	return l.start()
}
