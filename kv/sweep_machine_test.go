package kv

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/internal/testkit/race"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage/sweep"
)

// historyLength is the number of commands in a history.
const historyLength = 400

// history is a log of commands, with the expected state after each one. It is immutable once created.
type history struct {
	commands [][]byte
	hashes   []Hash         // by index
	streams  map[int][]byte // by index, for every tenth index
}

// newHistory generates random commands, and records the expected states by applying them to an in-memory state machine.
func newHistory(t *testing.T) *history {
	t.Helper()
	rng := rand.New(rand.NewPCG(11, 12))
	c := &history{hashes: make([]Hash, 1, historyLength+1), streams: map[int][]byte{}}
	m := NewMem()
	_, c.hashes[0], _ = m.Hash()
	sessions := []uint64{}
	for index := 1; index <= historyLength; index++ {
		command := randomCommand(rng)
		switch n := rng.IntN(20); {
		case n < 8:
			command = AppendSet(nil, fmt.Appendf(nil, "key%d", rng.IntN(60)),
				bytes.Repeat([]byte{byte(index)}, rng.IntN(1000)), 0)
		case n == 8: // large values, to fill the memtable
			command = AppendSet(nil, fmt.Appendf(nil, "key%d", rng.IntN(6)),
				bytes.Repeat([]byte{byte(index)}, 20<<10+rng.IntN(40<<10)), 0)
		case n == 9 && len(sessions) < 5:
			command = AppendOpenSession(nil)
			sessions = append(sessions, uint64(index))
		case n < 14 && len(sessions) > 0:
			command = AppendSession(nil, sessions[rng.IntN(len(sessions))], uint64(1+rng.IntN(30)), 0,
				AppendIncr(nil, []byte("counter")))
		}
		c.commands = append(c.commands, command)
		if err := m.Apply(spanOf(raft.Index(index-1), command), nil); err != nil {
			t.Fatal(err)
		}
		_, h, err := m.Hash()
		if err != nil {
			t.Fatal(err)
		}
		c.hashes = append(c.hashes, h)
		if index%10 == 0 {
			c.streams[index] = snapshotBytes(t, m)
		}
	}
	return c
}

// snapshotBytes returns the snapshot stream of the current state of m.
func snapshotBytes(t *testing.T, m stateMachine) []byte {
	t.Helper()
	v, err := m.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	if err := v.Stream(func(p []byte) error { out.Write(p); return nil }); err != nil {
		t.Fatal(err)
	}
	if err := v.Close(); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

// checkRecovered returns the applied index of m. It checks that the index is one of the possible indexes, and that the
// state matches the history.
func (c *history) checkRecovered(m stateMachine, possible []raft.Index) (raft.Index, error) {
	at, err := m.Applied()
	if err != nil {
		return 0, err
	}
	if !slices.Contains(possible, at) {
		return 0, sweep.Violation("recovered applied index %d, want the durable index %d or one of %d later indexes up to %d",
			at, possible[0], len(possible)-1, possible[len(possible)-1])
	}
	return at, c.check(m, at)
}

// check returns an error unless m is at index and has the expected hash.
func (c *history) check(m stateMachine, index raft.Index) error {
	at, hash, err := m.Hash()
	if err != nil {
		return err
	}
	if at != index || hash != c.hashes[index] {
		return sweep.Violation("at index %d: got hash %v and applied index %d, want hash %v",
			index, hash, at, c.hashes[index])
	}
	return nil
}

// sweepStateMachine returns a subject for the crash and fault injection of package sweep. The subject applies the
// history c to a state machine, with at most steps operations per run. closePersists tells whether Close makes the
// state durable.
func sweepStateMachine(
	c *history, steps int, closePersists bool, open func(vfs.FS) (stateMachine, error),
) *sweep.Subject[raft.Index] {
	return &sweep.Subject[raft.Index]{
		Live: func(fs vfs.FS, ledger *sweep.Ledger[raft.Index], rng *rand.Rand) error {
			r := &stateMachineRun{
				history: c, open: func() (stateMachine, error) { return open(fs) }, closePersists: closePersists,
				ledger: ledger, rng: rng,
			}
			return r.run(steps)
		},
		Check: func(fs vfs.FS, possible []raft.Index) error {
			m, err := open(fs)
			if err != nil {
				return fmt.Errorf("open: %w", err)
			}
			at, err := c.checkRecovered(m, possible)
			if upto := min(at+3, historyLength); err == nil && at < upto { // replay the next commands
				if err = m.Apply(spanOf(at, c.commands[at:upto]...), nil); err == nil {
					err = c.check(m, upto)
				}
			}
			if closeErr := m.Close(); err == nil {
				err = closeErr
			}
			return err
		},
	}
}

func openPebbleForSweep(fs vfs.FS) (stateMachine, error) {
	m, err := OpenPebble(Options{Dir: "/node/kv", MemTableBytes: MemTableBytesMin, CacheBytes: CacheBytesMin, FS: fs})
	if err != nil {
		return nil, err // avoid a non-nil interface that wraps a nil pointer
	}
	return m, nil
}

func openMemForSweep(fs vfs.FS) (stateMachine, error) {
	m, err := OpenMem(MemOptions{Dir: "/node/kv", FS: fs})
	if err != nil {
		return nil, err
	}
	return m, nil
}

// stateMachineRun drives a state machine through one run: it opens the state machine, and performs random operations
// until one fails or all are done.
type stateMachineRun struct {
	history       *history
	open          func() (stateMachine, error)
	closePersists bool
	ledger        *sweep.Ledger[raft.Index]
	rng           *rand.Rand

	stateMachine stateMachine
	at           raft.Index
	number       int // the number that ledger.Begin assigned to the current state
}

func (l *stateMachineRun) run(steps int) error {
	if err := l.start(); err != nil {
		return err
	}
	for i := 0; i < steps && l.at < historyLength; i++ {
		if err := l.step(); err != nil {
			return l.checkStopped(err)
		}
	}
	if err := l.stop(); err != nil {
		return l.checkStopped(err)
	}
	return nil
}

func (l *stateMachineRun) start() error {
	m, err := l.open()
	if err != nil {
		return fmt.Errorf("open: %w", err)
	}
	at, err := l.history.checkRecovered(m, l.ledger.Possible())
	if err != nil {
		_ = m.Close()
		return err
	}
	l.stateMachine, l.at, l.number = m, at, -1
	l.ledger.Settle(at)
	return nil
}

func (l *stateMachineRun) stop() error {
	m := l.stateMachine
	l.stateMachine = nil
	if err := m.Close(); err != nil {
		return err
	}
	if l.closePersists {
		l.markDurable(l.number)
	}
	return nil
}

// markDurable marks the state with the given ledger number as durable. It skips the state recovered at startup (number
// -1).
func (l *stateMachineRun) markDurable(number int) {
	if number >= 0 {
		l.ledger.Done(number)
	}
}

// checkStopped checks that the state machine persists nothing after the failure err. It then closes the state machine
// and returns err.
func (l *stateMachineRun) checkStopped(err error) error {
	if l.stateMachine == nil {
		return err
	}
	defer func() { _ = l.stateMachine.Close() }() // may report the same failure again
	if sweep.Violated(err) {
		return err
	}
	if next := (l.at/10 + 1) * 10; next <= historyLength {
		if l.stateMachine.Restore(next, bytes.NewReader(l.history.streams[int(next)])) == nil {
			return sweep.Violation("Restore succeeded after the failure %w", err)
		}
	}
	v, snapshotErr := l.stateMachine.Snapshot()
	if snapshotErr != nil {
		return err
	}
	defer func() { _ = v.Close() }()
	if l.number >= 0 && v.Persist() == nil && !slices.Contains(l.ledger.Possible()[:1], v.Index()) {
		return sweep.Violation("Persist succeeded after the failure %w", err)
	}
	return err
}

func (l *stateMachineRun) step() error {
	switch n := l.rng.IntN(100); {
	case n < 75:
		return l.apply()
	case n < 88:
		return l.persist()
	case n < 93:
		return l.restore()
	case n < 96:
		return l.history.check(l.stateMachine, l.at)
	default:
		if err := l.stop(); err != nil {
			return err
		}
		return l.start()
	}
}

func (l *stateMachineRun) apply() error {
	upto := min(l.at+raft.Index(1+l.rng.IntN(8)), historyLength)
	number := l.ledger.Begin(upto)
	if err := l.stateMachine.Apply(spanOf(l.at, l.history.commands[l.at:upto]...), nil); err != nil {
		return err
	}
	l.at, l.number = upto, number
	return nil
}

// persist takes a view and makes it durable. Half of the time, it applies more commands in between.
func (l *stateMachineRun) persist() (err error) {
	v, err := l.stateMachine.Snapshot()
	if err != nil {
		return err
	}
	defer func() {
		if closeErr := v.Close(); err == nil {
			err = closeErr
		}
	}()
	number, index := l.number, l.at
	if l.rng.IntN(2) == 0 {
		if err := l.apply(); err != nil {
			return err
		}
	}
	if err := v.Persist(); err != nil {
		return err
	}
	l.markDurable(number)
	stream := l.history.streams[int(index)]
	if stream == nil {
		return nil
	}
	var got bytes.Buffer
	if err := v.Stream(func(p []byte) error { _, err := got.Write(p); return err }); err != nil {
		return err
	}
	if !bytes.Equal(got.Bytes(), stream) {
		return sweep.Violation("wrong snapshot stream at index %d: got %d bytes, want %d", index, got.Len(), len(stream))
	}
	return nil
}

// restore skips ahead by restoring a snapshot.
func (l *stateMachineRun) restore() error {
	next := (l.at/10 + 1 + raft.Index(l.rng.IntN(3))) * 10
	if next > historyLength {
		return nil
	}
	var stream io.Reader = bytes.NewReader(l.history.streams[int(next)])
	number := l.ledger.Begin(next)
	if err := l.stateMachine.Restore(next, stream); err != nil {
		return err
	}
	l.ledger.Done(number)
	l.at, l.number = next, number
	return nil
}

// TestSweepMachineCrash crashes the Pebble state machine, which has no WAL, before each disk mutation.
func TestSweepMachineCrash(t *testing.T) {
	s := sweep.Start(t, "Pebble state machine: crash at every disk mutation")
	subject := sweepStateMachine(newHistory(t), s.Pick(6, 40), true, openPebbleForSweep)
	s.Each(s.Pick(1, 4), func(i int) error { return subject.EveryPoint(s, uint64(i), s.Pick(1, 5)) })
}

// TestSweepMachineRepeatedCrashes crashes the Pebble state machine at a random point in each of several consecutive
// runs.
func TestSweepMachineRepeatedCrashes(t *testing.T) {
	s := sweep.Start(t, "Pebble state machine: repeated crashes")
	subject := sweepStateMachine(newHistory(t), 40, true, openPebbleForSweep)
	s.Each(s.Pick(race.Pick(6, 2), 200), func(i int) error { return subject.Lives(s, uint64(i), 5) })
}

// TestSweepMachineFaults fails each disk operation of the Pebble state machine, one at a time.
func TestSweepMachineFaults(t *testing.T) {
	s := sweep.Start(t, "Pebble state machine: every operation fails")
	s.EachFault(1, s.Pick(race.Pick(24, 96), 1), sweepStateMachine(newHistory(t), 40, true, openPebbleForSweep))
}

// TestSweepMemMachine runs the same three sweeps on the in-memory state machine with a state file.
func TestSweepMemMachine(t *testing.T) {
	s := sweep.Start(t, "in-memory state machine with a file: crashes and faults")
	subject := sweepStateMachine(newHistory(t), 40, false, openMemForSweep)
	s.Each(s.Pick(1, 10), func(i int) error { return subject.EveryPoint(s, uint64(i), s.Pick(1, 5)) })
	s.Each(s.Pick(race.Pick(6, 2), 100), func(i int) error { return subject.Lives(s, uint64(i), 5) })
	s.EachFault(s.Pick(1, 3), s.Pick(race.Pick(8, 32), 1), subject)
}

// A background file removal can fail after the last operation. Close is then the only call left to report it.
func TestCloseReportsABackgroundFailure(t *testing.T) {
	m, err := OpenPebble(Options{Dir: "/node/kv", FS: vfs.NewMem()})
	if err != nil {
		t.Fatal(err)
	}
	_ = m.Failure().Set(io.ErrShortWrite)
	if err := m.Close(); !errors.Is(err, io.ErrShortWrite) {
		t.Errorf("Close() = %v, want the background failure", err)
	}
}
