package kv

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage/sweep"
)

// historyLength is the number of commands in a history.
const historyLength = 400

// history is a log of commands, with the expected state after each command. A history is immutable.
type history struct {
	commands [][]byte
	hashes   []Hash         // expected state hash at each log index
	streams  map[int][]byte // expected snapshot stream at every tenth log index
}

// newHistory generates random commands, and records the expected states by applying them to an in-memory state machine.
func newHistory(t *testing.T) *history {
	t.Helper()
	rng := rand.New(rand.NewPCG(11, 12))
	h := &history{hashes: make([]Hash, 1, historyLength+1), streams: map[int][]byte{}}
	m := NewMem()
	_, h.hashes[0], _ = m.Hash()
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

		h.commands = append(h.commands, command)
		if err := m.Apply(spanOf(raft.Index(index-1), command), nil); err != nil {
			t.Fatal(err)
		}

		_, hash, err := m.Hash()
		if err != nil {
			t.Fatal(err)
		}

		h.hashes = append(h.hashes, hash)
		if index%10 == 0 {
			h.streams[index] = snapshotBytes(t, m)
		}
	}
	return h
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

// checkRecovered returns the applied index of m after a restart. It checks that the index is in possibleIndexes, and
// that the state matches the history.
func (h *history) checkRecovered(m stateMachine, possibleIndexes []raft.Index) (raft.Index, error) {
	appliedIndex, err := m.Applied()
	if err != nil {
		return 0, err
	}
	if !slices.Contains(possibleIndexes, appliedIndex) {
		return 0, sweep.Violation("recovered applied index %d, want the durable index %d or one of %d later indexes up to %d",
			appliedIndex, possibleIndexes[0], len(possibleIndexes)-1, possibleIndexes[len(possibleIndexes)-1])
	}
	return appliedIndex, h.checkState(m, appliedIndex)
}

// checkState returns an error unless m has applied the log up to index and has the expected hash.
func (h *history) checkState(m stateMachine, index raft.Index) error {
	appliedIndex, hash, err := m.Hash()
	if err != nil {
		return err
	}
	if appliedIndex != index || hash != h.hashes[index] {
		return sweep.Violation("at index %d: got hash %v and applied index %d, want hash %v",
			index, hash, appliedIndex, h.hashes[index])
	}
	return nil
}

// newSweepSubject returns a workload for package sweep, which injects a crash or an error at each disk operation. The
// workload applies the history h to a state machine, with at most steps operations per run. closePersists reports
// whether Close makes the state durable.
func newSweepSubject(
	h *history, steps int, closePersists bool, open func(vfs.FS) (stateMachine, error),
) *sweep.Subject[raft.Index] {
	return &sweep.Subject[raft.Index]{
		Live: func(fs vfs.FS, ledger *sweep.Ledger[raft.Index], rng *rand.Rand) error {
			r := &stateMachineRun{
				history:       h,
				open:          func() (stateMachine, error) { return open(fs) },
				closePersists: closePersists,
				ledger:        ledger,
				rng:           rng,
			}
			return r.run(steps)
		},
		Check: func(fs vfs.FS, possibleIndexes []raft.Index) error {
			m, err := open(fs)
			if err != nil {
				return fmt.Errorf("open: %w", err)
			}
			appliedIndex, err := h.checkRecovered(m, possibleIndexes)
			// Replay the next commands.
			if lastIndex := min(appliedIndex+3, historyLength); err == nil && appliedIndex < lastIndex {
				if err = m.Apply(spanOf(appliedIndex, h.commands[appliedIndex:lastIndex]...), nil); err == nil {
					err = h.checkState(m, lastIndex)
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
	ledger        *sweep.Ledger[raft.Index] // tracks the applied indexes that are valid after a crash
	rng           *rand.Rand

	stateMachine stateMachine
	appliedIndex raft.Index
	operationID  int // the ledger's ID of the operation that produced the current state
}

func (r *stateMachineRun) run(steps int) error {
	if err := r.start(); err != nil {
		return err
	}
	for i := 0; i < steps && r.appliedIndex < historyLength; i++ {
		if err := r.step(); err != nil {
			return r.checkStopped(err)
		}
	}
	if err := r.stop(); err != nil {
		return r.checkStopped(err)
	}
	return nil
}

func (r *stateMachineRun) start() error {
	m, err := r.open()
	if err != nil {
		return fmt.Errorf("open: %w", err)
	}
	appliedIndex, err := r.history.checkRecovered(m, r.ledger.Possible())
	if err != nil {
		_ = m.Close()
		return err
	}
	r.stateMachine = m
	r.appliedIndex = appliedIndex
	r.operationID = -1
	r.ledger.Settle(appliedIndex)
	return nil
}

func (r *stateMachineRun) stop() error {
	m := r.stateMachine
	r.stateMachine = nil
	if err := m.Close(); err != nil {
		return err
	}
	if r.closePersists {
		r.markDurable(r.operationID)
	}
	return nil
}

// markDurable records in the ledger that the result of an operation is durable. The ID -1 denotes the state recovered
// at startup, which is already durable.
func (r *stateMachineRun) markDurable(operationID int) {
	if operationID >= 0 {
		r.ledger.Done(operationID)
	}
}

// checkStopped checks that the state machine persists nothing after the failure err. It then closes the state machine
// and returns err.
func (r *stateMachineRun) checkStopped(err error) error {
	if r.stateMachine == nil {
		return err
	}
	defer func() { _ = r.stateMachine.Close() }() // may report the same failure again

	if sweep.Violated(err) {
		return err
	}
	if snapshotIndex := (r.appliedIndex/10 + 1) * 10; snapshotIndex <= historyLength {
		if r.stateMachine.Restore(snapshotIndex, bytes.NewReader(r.history.streams[int(snapshotIndex)])) == nil {
			return sweep.Violation("Restore succeeded after the failure %w", err)
		}
	}

	v, snapshotErr := r.stateMachine.Snapshot()
	if snapshotErr != nil {
		return err
	}
	defer func() { _ = v.Close() }()

	if r.operationID >= 0 && v.Persist() == nil && !slices.Contains(r.ledger.Possible()[:1], v.Index()) {
		return sweep.Violation("Persist succeeded after the failure %w", err)
	}
	return err
}

func (r *stateMachineRun) step() error {
	switch n := r.rng.IntN(100); {
	case n < 72:
		return r.apply()
	case n < 75:
		return r.reclaim()
	case n < 88:
		return r.persist()
	case n < 93:
		return r.restore()
	case n < 96:
		return r.history.checkState(r.stateMachine, r.appliedIndex)
	default:
		if err := r.stop(); err != nil {
			return err
		}
		return r.start()
	}
}

func (r *stateMachineRun) apply() error {
	lastIndex := min(r.appliedIndex+raft.Index(1+r.rng.IntN(8)), historyLength)
	operationID := r.ledger.Begin(lastIndex)
	if err := r.stateMachine.Apply(
		spanOf(r.appliedIndex, r.history.commands[r.appliedIndex:lastIndex]...), nil,
	); err != nil {
		return err
	}
	r.appliedIndex = lastIndex
	r.operationID = operationID
	return nil
}

// persist takes a snapshot view and persists it. With probability 1/2, more commands are applied between the two steps.
func (r *stateMachineRun) persist() (err error) {
	v, err := r.stateMachine.Snapshot()
	if err != nil {
		return err
	}
	defer func() {
		if closeErr := v.Close(); err == nil {
			err = closeErr
		}
	}()

	operationID := r.operationID
	index := r.appliedIndex
	if r.rng.IntN(2) == 0 {
		if err := r.apply(); err != nil {
			return err
		}
	}
	if err := v.Persist(); err != nil {
		return err
	}

	r.markDurable(operationID)
	stream := r.history.streams[int(index)]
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

// reclaim makes a Pebble state machine compact its tables and rewrite its blob files.
func (r *stateMachineRun) reclaim() error {
	m, ok := r.stateMachine.(*Pebble)
	if !ok {
		return r.apply()
	}
	_, err := m.Reclaim(context.Background(), unlimited)
	return err
}

// restore skips ahead by restoring a snapshot.
func (r *stateMachineRun) restore() error {
	snapshotIndex := (r.appliedIndex/10 + 1 + raft.Index(r.rng.IntN(3))) * 10
	if snapshotIndex > historyLength {
		return nil
	}
	var stream io.Reader = bytes.NewReader(r.history.streams[int(snapshotIndex)])
	operationID := r.ledger.Begin(snapshotIndex)
	if err := r.stateMachine.Restore(snapshotIndex, stream); err != nil {
		return err
	}
	r.ledger.Done(operationID)
	r.appliedIndex = snapshotIndex
	r.operationID = operationID
	return nil
}

// TestSweepMachineCrash crashes the Pebble state machine, which has no WAL, before each disk mutation.
func TestSweepMachineCrash(t *testing.T) {
	need.FullSuite(t)
	s := sweep.Start(t, "Pebble state machine: crash at every disk mutation")
	subject := newSweepSubject(newHistory(t), s.Pick(6, 40), true, openPebbleForSweep)
	s.Each(s.Pick(1, 4), func(i int) error { return subject.EveryPoint(s, uint64(i), s.Pick(1, 5)) })
}

// TestSweepMachineRepeatedCrashes crashes the Pebble state machine at a random point in each of several consecutive
// runs.
func TestSweepMachineRepeatedCrashes(t *testing.T) {
	s := sweep.Start(t, "Pebble state machine: repeated crashes")
	subject := newSweepSubject(newHistory(t), 40, true, openPebbleForSweep)
	s.Each(s.Pick(race.Pick(6, 2), 200), func(i int) error { return subject.Incarnations(s, uint64(i), 5) })
}

// TestSweepMachineFaults fails each disk operation of the Pebble state machine, one at a time.
func TestSweepMachineFaults(t *testing.T) {
	need.FullSuite(t)
	s := sweep.Start(t, "Pebble state machine: error at every disk operation")
	s.EachFault(1, s.Pick(race.Pick(24, 96), 1), newSweepSubject(newHistory(t), 40, true, openPebbleForSweep))
}

// TestSweepMemMachine runs the three crash and error tests above on the in-memory state machine, which persists its
// state to a file.
func TestSweepMemMachine(t *testing.T) {
	s := sweep.Start(t, "in-memory state machine with a file: crashes and faults")
	subject := newSweepSubject(newHistory(t), 40, false, openMemForSweep)
	s.Each(s.Pick(1, 10), func(i int) error { return subject.EveryPoint(s, uint64(i), s.Pick(1, 5)) })
	s.Each(s.Pick(race.Pick(6, 2), 100), func(i int) error { return subject.Incarnations(s, uint64(i), 5) })
	s.EachFault(s.Pick(1, 3), s.Pick(race.Pick(8, 32), 1), subject)
}

// A background file removal can fail after the caller's last operation, so Close must report the failure.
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
