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
	name  raft.Snapshot
	state []byte
	file  []byte
}

// testSnapshots returns snapshots with zero, one and several blocks.
func testSnapshots(t *testing.T) []testSnapshot {
	t.Helper()
	var all []testSnapshot
	for i, size := range []int{0, 900, 5000, blockDataBytes, blockDataBytes + 1, 3 * blockDataBytes} {
		s := testSnapshot{name: snapshotAt(raft.Term(1+i), raft.Index(10*(1+i))), state: randomState(size)}
		s.file = encodeFile(t, s.name, s.state)
		all = append(all, s)
	}
	return all
}

// noSnapshot is the state of a directory without a received snapshot. Any other state is the index of a test snapshot.
const noSnapshot = -1

// newSweepSubject returns a snapshot directory as the subject of a sweep, which injects a crash or an error at each
// disk operation. The durable state of the directory is the received snapshot.
func newSweepSubject(t *testing.T, steps int) *sweep.Subject[int] {
	all := testSnapshots(t)
	open := func(fs vfs.FS) (*Folder, error) { return Open(Options{Dir: "/node/snapshot", FS: fs}) }
	return &sweep.Subject[int]{
		Initial: noSnapshot,
		Live: func(fs vfs.FS, ledger *sweep.Ledger[int], rng *rand.Rand) error {
			r := &sweepWorkload{sent: all, open: func() (*Folder, error) { return open(fs) }, ledger: ledger, rng: rng}
			return r.run(steps)
		},
		Check: func(fs vfs.FS, possible []int) error {
			f, err := open(fs)
			if err != nil {
				return fmt.Errorf("open: %w", err)
			}
			_, err = findReceived(f, all, possible)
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

// findReceived verifies the snapshot that f has received, and returns its index in the slice all. That index must be
// one of the possible states.
func findReceived(f *Folder, all []testSnapshot, possible []int) (int, error) {
	name, state, ok, err := f.Received()
	if err != nil {
		return 0, err
	}
	found := noSnapshot
	if ok {
		found = slices.IndexFunc(all, func(s testSnapshot) bool { return s.name.Last == name.Last })
		read, err := io.ReadAll(state)
		if err = errors.Join(err, state.Close()); err != nil {
			return 0, err
		}
		if found < 0 || !bytes.Equal(read, all[found].state) || !name.Configuration.Equal(all[found].name.Configuration) {
			return 0, sweep.Violation("received snapshot %v with %d bytes was never sent", name.Last, len(read))
		}
	}
	if !slices.Contains(possible, found) {
		return 0, sweep.Violation("the directory holds test snapshot %d (last entry %v), want one of the test snapshots %v",
			found, name.Last, possible)
	}
	return found, nil
}

// sweepWorkload drives a Folder through one run, from opening it until it fails or the steps are done.
type sweepWorkload struct {
	sent   []testSnapshot
	open   func() (*Folder, error)
	ledger *sweep.Ledger[int]
	rng    *rand.Rand

	folder *Folder
}

func (l *sweepWorkload) run(steps int) error {
	if err := l.start(); err != nil {
		return err
	}
	for range steps {
		if err := l.step(); err != nil {
			return l.checkStopped(err)
		}
	}
	return l.folder.Close()
}

func (l *sweepWorkload) start() error {
	f, err := l.open()
	if err != nil {
		return fmt.Errorf("open: %w", err)
	}
	found, err := findReceived(f, l.sent, l.ledger.Possible())
	if err != nil {
		_ = f.Close()
		return err
	}
	l.folder = f
	l.ledger.Settle(found)
	return nil
}

// checkStopped checks that the Folder acknowledges nothing after the failure err. It closes the Folder and returns err.
func (l *sweepWorkload) checkStopped(err error) error {
	if errors.Is(err, raft.ErrClosed) || sweep.Violated(err) {
		return err
	}
	s := l.sent[1]
	if storeAll(l.folder, splitIntoChunks(s.name, s.file, 400)) == nil {
		return sweep.Violation("Store succeeded after the disk error %w", err)
	}
	if l.folder.Discard() == nil {
		return sweep.Violation("Discard succeeded after the disk error %w", err)
	}
	_ = l.folder.Close() // may report the same failure again
	return err
}

// step performs one random operation on the Folder.
func (l *sweepWorkload) step() error {
	number := l.rng.IntN(len(l.sent))
	s := l.sent[number]
	chunks := splitIntoChunks(s.name, s.file, 1000+l.rng.IntN(60<<10))
	switch n := l.rng.IntN(100); {
	case n < 45:
		state := l.ledger.Begin(number)
		err := storeAll(l.folder, chunks)
		if err == nil {
			l.ledger.Done(state)
		}
		return err
	case n < 60: // the transfer is interrupted
		return storeAll(l.folder, chunks[:l.rng.IntN(len(chunks))])
	case n < 68: // the snapshot is corrupted in transit
		last := &chunks[len(chunks)-1]
		last.Data = slices.Clone(last.Data)
		last.Data[l.rng.IntN(len(last.Data))] ^= 0x10
		switch err := storeAll(l.folder, chunks); {
		case err == nil:
			return sweep.Violation("a corrupt snapshot was accepted")
		case l.ledger.Failed(): // the removal of the corrupt file may have failed
			return err
		case errors.Is(err, storage.ErrCorrupt), errors.Is(err, storage.ErrFormat):
			return nil
		default:
			return err
		}
	case n < 80:
		return l.create(s)
	case n < 92:
		state := l.ledger.Begin(noSnapshot)
		err := l.folder.Discard()
		if err == nil {
			l.ledger.Done(state)
		}
		return err
	default:
		if err := l.folder.Close(); err != nil {
			return err
		}
		return l.start()
	}
}

// create creates a snapshot for followers and reads it back. A created snapshot need not survive a crash.
func (l *sweepWorkload) create(s testSnapshot) error {
	if err := l.folder.Create(s.name, streamOf(s.state)); err != nil {
		return err
	}
	var got []byte
	for done := false; !done; {
		c, err := l.folder.Read(s.name.Last, uint64(len(got)), 1+l.rng.IntN(100<<10))
		if err != nil {
			return err
		}
		got, done = append(got, c.Data...), c.Done
	}
	if !bytes.Equal(got, s.file) {
		return sweep.Violation("wrong data for the created snapshot %v: got %d bytes, want %d",
			s.name.Last, len(got), len(s.file))
	}
	return nil
}

// TestSweepSnapshotDirectoryCrash crashes a snapshot directory before each disk mutation.
func TestSweepSnapshotDirectoryCrash(t *testing.T) {
	s := sweep.Start(t, "snapshots: crash at every disk mutation")
	subject := newSweepSubject(t, 30)
	s.Each(s.Pick(1, 12), func(i int) error { return subject.EveryPoint(s, uint64(i), s.Pick(1, 5)) })
	s.Each(s.Pick(6, 200), func(i int) error { return subject.Lives(s, uint64(i), 5) })
}

// TestSweepSnapshotDirectoryFaults fails each disk operation of a snapshot directory, one at a time.
func TestSweepSnapshotDirectoryFaults(t *testing.T) {
	s := sweep.Start(t, "snapshots: every operation fails")
	s.EachFault(s.Pick(1, 3), s.Pick(4, 1), newSweepSubject(t, 30))
}
