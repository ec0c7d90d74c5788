package snapshot

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/sweep"
)

// testSnapshot is a snapshot that a leader sends.
type testSnapshot struct {
	metadata raft.Snapshot
	state    []byte
	file     []byte
}

// testSnapshots returns snapshots with zero, one and several blocks.
func testSnapshots(t *testing.T) []testSnapshot {
	t.Helper()
	var snapshots []testSnapshot
	for i, size := range []int{0, 900, 5000, blockDataBytes, blockDataBytes + 1, 3 * blockDataBytes} {
		s := testSnapshot{metadata: snapshotAt(raft.Term(1+i), raft.Index(10*(1+i))), state: randomState(size)}
		s.file = encodeFile(t, s.metadata, s.state)
		snapshots = append(snapshots, s)
	}
	return snapshots
}

// The tests model the state of a snapshot directory as an int: the position of the received snapshot in testSnapshots,
// or noSnapshot if there is none.
const noSnapshot = -1

// newSweepSubject returns a snapshot directory (a Folder) as the subject of a sweep: an exhaustive test that injects a
// crash or an error at each disk operation. Only the received snapshot must be durable.
func newSweepSubject(t *testing.T, steps int) *sweep.Subject[int] {
	snapshots := testSnapshots(t)
	open := func(fs vfs.FS) (*Folder, error) { return Open(Options{Dir: "/node/snapshot", FS: fs}) }
	return &sweep.Subject[int]{
		Initial: noSnapshot,
		Live: func(fs vfs.FS, ledger *sweep.Ledger[int], rng *rand.Rand) error {
			r := &sweepWorkload{
				sentSnapshots: snapshots,
				open:          func() (*Folder, error) { return open(fs) },
				ledger:        ledger,
				rng:           rng,
			}
			return r.run(steps)
		},
		Check: func(fs vfs.FS, possibleStates []int) error {
			f, err := open(fs)
			if err != nil {
				return fmt.Errorf("open: %w", err)
			}
			_, err = findReceived(f, snapshots, possibleStates)
			names, listErr := fs.List("/node/snapshot")
			if err = errors.Join(err, listErr); err == nil {
				names = slices.DeleteFunc(names, func(name string) bool { return name == receivedName })
				if len(names) > 0 {
					err = sweep.Violation("the temporary files %v were not removed", names)
				}
			}
			return errors.Join(err, f.Close())
		},
	}
}

// findReceived verifies the snapshot that f has received, and returns its position in snapshots. That position must be
// in possibleStates.
func findReceived(f *Folder, snapshots []testSnapshot, possibleStates []int) (int, error) {
	metadata, state, ok, err := f.Received()
	if err != nil {
		return 0, err
	}

	snapshotIndex := noSnapshot
	if ok {
		snapshotIndex = slices.IndexFunc(snapshots, func(s testSnapshot) bool { return s.metadata.Last == metadata.Last })
		gotState, err := io.ReadAll(state)
		if err = errors.Join(err, state.Close()); err != nil {
			return 0, err
		}
		if snapshotIndex < 0 || !bytes.Equal(gotState, snapshots[snapshotIndex].state) ||
			!metadata.Configuration.Equal(snapshots[snapshotIndex].metadata.Configuration) {
			return 0, sweep.Violation("received snapshot %v with %d bytes was never sent", metadata.Last, len(gotState))
		}
	}
	if !slices.Contains(possibleStates, snapshotIndex) {
		return 0, sweep.Violation("the directory holds test snapshot %d (last entry %v), want one of the test snapshots %v",
			snapshotIndex, metadata.Last, possibleStates)
	}
	return snapshotIndex, nil
}

// sweepWorkload opens a Folder and performs random operations on it, until one fails or the given number is reached.
// Its ledger tracks the states that the directory may have after a crash.
type sweepWorkload struct {
	sentSnapshots []testSnapshot
	open          func() (*Folder, error)
	ledger        *sweep.Ledger[int]
	rng           *rand.Rand

	folder *Folder
}

func (w *sweepWorkload) run(steps int) error {
	if err := w.start(); err != nil {
		return err
	}
	for range steps {
		if err := w.step(); err != nil {
			return w.checkStopped(err)
		}
	}
	return w.folder.Close()
}

func (w *sweepWorkload) start() error {
	f, err := w.open()
	if err != nil {
		return fmt.Errorf("open: %w", err)
	}
	snapshotIndex, err := findReceived(f, w.sentSnapshots, w.ledger.Possible())
	if err != nil {
		_ = f.Close()
		return err
	}
	w.folder = f
	w.ledger.Settle(snapshotIndex)
	return nil
}

// checkStopped checks that Store and Discard also fail after an operation has failed with err. It closes the Folder and
// returns err.
func (w *sweepWorkload) checkStopped(err error) error {
	if errors.Is(err, raft.ErrClosed) || sweep.Violated(err) {
		return err
	}
	s := w.sentSnapshots[1]
	if storeAll(w.folder, splitIntoChunks(s.metadata, s.file, 400)) == nil {
		return sweep.Violation("Store succeeded after the disk error %w", err)
	}
	if w.folder.Discard() == nil {
		return sweep.Violation("Discard succeeded after the disk error %w", err)
	}
	_ = w.folder.Close() // may report the same failure again
	return err
}

// step performs one random operation on the Folder.
func (w *sweepWorkload) step() error {
	number := w.rng.IntN(len(w.sentSnapshots))
	s := w.sentSnapshots[number]
	chunks := splitIntoChunks(s.metadata, s.file, 1000+w.rng.IntN(60<<10))
	switch n := w.rng.IntN(100); {
	case n < 45:
		state := w.ledger.Begin(number)
		err := storeAll(w.folder, chunks)
		if err == nil {
			w.ledger.Done(state)
		}
		return err
	case n < 60: // the transfer is interrupted
		return storeAll(w.folder, chunks[:w.rng.IntN(len(chunks))])
	case n < 68: // the snapshot is corrupted in transit
		last := &chunks[len(chunks)-1]
		last.Data = slices.Clone(last.Data)
		last.Data[w.rng.IntN(len(last.Data))] ^= 0x10
		switch err := storeAll(w.folder, chunks); {
		case err == nil:
			return sweep.Violation("a corrupt snapshot was accepted")
		case w.ledger.Failed(): // the removal of the corrupt file may have failed
			return err
		case errors.Is(err, storage.ErrCorrupt), errors.Is(err, storage.ErrFormat):
			return nil
		default:
			return err
		}
	case n < 80:
		return w.create(s)
	case n < 92:
		state := w.ledger.Begin(noSnapshot)
		err := w.folder.Discard()
		if err == nil {
			w.ledger.Done(state)
		}
		return err
	default:
		if err := w.folder.Close(); err != nil {
			return err
		}
		return w.start()
	}
}

// create creates a snapshot for followers and reads it back. A created snapshot need not survive a crash.
func (w *sweepWorkload) create(s testSnapshot) error {
	if err := w.folder.Create(s.metadata, newStateStream(s.state)); err != nil {
		return err
	}
	var got []byte
	for done := false; !done; {
		c, err := w.folder.Read(s.metadata.Last, uint64(len(got)), 1+w.rng.IntN(100<<10))
		if err != nil {
			return err
		}
		got = append(got, c.Data...)
		done = c.Done
	}
	if !bytes.Equal(got, s.file) {
		return sweep.Violation("wrong data for the created snapshot %v: got %d bytes, want %d",
			s.metadata.Last, len(got), len(s.file))
	}
	return nil
}

// TestSweepSnapshotDirectoryCrash crashes a snapshot directory before each disk mutation.
func TestSweepSnapshotDirectoryCrash(t *testing.T) {
	s := sweep.Start(t, "snapshots: crash at every disk mutation")
	subject := newSweepSubject(t, 30)
	s.Each(s.Pick(1, 12), func(i int) error { return subject.EveryPoint(s, uint64(i), s.Pick(1, 5)) })
	s.Each(s.Pick(6, 200), func(i int) error { return subject.Incarnations(s, uint64(i), 5) })
}

// TestSweepSnapshotDirectoryFaults fails each disk operation of a snapshot directory, one at a time.
func TestSweepSnapshotDirectoryFaults(t *testing.T) {
	s := sweep.Start(t, "snapshots: every operation fails")
	s.EachFault(s.Pick(1, 3), s.Pick(4, 1), newSweepSubject(t, 30))
}
