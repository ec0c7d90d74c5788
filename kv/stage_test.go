package kv

import (
	"bytes"
	"errors"
	"io"
	"math/rand/v2"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/snapshot"
	"github.com/raftmark/raftmark/storage/sweep"
)

const stagedPath = "/node/kv/" + stagedName

// follower combines a state machine with a snapshot directory. Each incoming snapshot is staged, which means that its
// chunks are converted into Pebble tables as they arrive.
type follower struct {
	*Pebble
	snapshotDir *snapshot.Folder
}

func openFollower(fs vfs.FS) (*follower, error) {
	m, err := openPebbleForSweep(fs)
	if err != nil {
		return nil, err
	}
	f := &follower{Pebble: m.(*Pebble)}
	if f.snapshotDir, err = snapshot.Open(snapshot.Options{Dir: "/node/snapshot", FS: fs, Stager: f.Pebble}); err != nil {
		return nil, errors.Join(err, m.Close())
	}
	return f, nil
}

func (f *follower) close() error { return errors.Join(f.Close(), f.snapshotDir.Close()) }

// snapshotChunks returns the snapshot chunks that a leader would send for state.
func (f *follower) snapshotChunks(index raft.Index, state []byte) (chunks []raft.Chunk) {
	metadata := raft.Snapshot{Last: raft.EntryID{Term: 1, Index: index}, Configuration: raft.NewConfiguration(1)}
	var file bytes.Buffer
	_ = f.snapshotDir.Encode(&file, metadata, func(write func([]byte) error) error { return write(state) })
	for offset := uint64(0); file.Len() > 0; offset += 20_000 {
		data := file.Next(20_000)
		chunks = append(chunks, raft.Chunk{Snapshot: metadata, Offset: offset, Data: data, Done: file.Len() == 0})
	}
	return chunks
}

func (f *follower) store(chunks []raft.Chunk) error {
	for _, c := range chunks {
		if err := f.snapshotDir.Store(c); err != nil {
			return err
		}
	}
	return nil
}

// install installs the received snapshot, if there is one, as a replica does.
func (f *follower) install() error {
	metadata, state, ok, err := f.snapshotDir.Received()
	if err != nil || !ok {
		return err
	}
	applied, err := f.Applied()
	if err == nil && applied < metadata.Last.Index {
		err = f.Restore(metadata.Last.Index, state)
	}
	if err = errors.Join(err, state.Close()); err != nil {
		return err
	}
	return f.snapshotDir.Discard()
}

// newStagingSubject returns a crash-test workload that receives and installs snapshots. Once the last chunk is stored,
// the snapshot must be installable after any crash, because the replica discards its log at that point.
func newStagingSubject(h *history) *sweep.Subject[raft.Index] {
	recoverAndRun := func(fs vfs.FS, possibleIndexes []raft.Index, action func(*follower, raft.Index) error) error {
		f, err := openFollower(fs)
		if err != nil {
			return err
		}
		var index raft.Index
		if err = f.install(); err == nil {
			index, err = h.checkRecovered(f.Pebble, possibleIndexes)
		}
		if err == nil {
			err = action(f, index)
		}
		return errors.Join(err, f.close())
	}

	return &sweep.Subject[raft.Index]{
		Live: func(fs vfs.FS, ledger *sweep.Ledger[raft.Index], rng *rand.Rand) error {
			return recoverAndRun(fs, ledger.Possible(), func(f *follower, index raft.Index) error {
				ledger.Settle(index)
				for range 2 {
					index += 10 * raft.Index(1+rng.IntN(4))
					if index > historyLength {
						break
					}
					chunks := f.snapshotChunks(index, h.streams[int(index)])
					if err := f.store(chunks[:rng.IntN(len(chunks))]); err != nil { // an interrupted transfer
						return err
					}
					operationID := ledger.Begin(index)
					if err := f.store(chunks); err != nil {
						return err
					}
					ledger.Done(operationID)
					if err := f.install(); err != nil {
						return err
					}
				}
				return nil
			})
		},
		Check: func(fs vfs.FS, possibleIndexes []raft.Index) error {
			return recoverAndRun(fs, possibleIndexes, func(*follower, raft.Index) error {
				if _, err := fs.Stat(stagedPath); err == nil {
					return sweep.Violation("the staging directory %s was not removed", stagedPath)
				}
				return nil
			})
		},
	}
}

// TestSweepStaging injects a crash, and separately an error, at each disk operation while a snapshot is staged and
// installed.
func TestSweepStaging(t *testing.T) {
	need.FullSuite(t)
	s := sweep.Start(t, "staged snapshot: crashes and faults")
	subject := newStagingSubject(newHistory(t))
	s.Each(s.Pick(1, 4), func(i int) error { return subject.EveryPoint(s, uint64(i), s.Pick(1, 3)) })
	s.Each(s.Pick(race.Pick(3, 1), 100), func(i int) error { return subject.Incarnations(s, uint64(i), 4) })
	s.EachFault(1, s.Pick(race.Pick(12, 48), 1), subject)
}

func mustOpenFollower(t *testing.T, fs vfs.FS) *follower {
	t.Helper()
	f, err := openFollower(fs)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = f.close() })
	return f
}

func TestBadSnapshotIsNotStaged(t *testing.T) {
	state := newHistory(t).streams[400]
	fs := vfs.NewMem()
	f := mustOpenFollower(t, fs)
	corruptChunks := f.snapshotChunks(400, state)
	lastChunk := corruptChunks[len(corruptChunks)-1].Data
	lastChunk[len(lastChunk)-1] ^= 1
	for name, chunks := range map[string][]raft.Chunk{
		"corrupt trailer":          corruptChunks,
		"truncated state":          f.snapshotChunks(400, state[:len(state)-1]),
		"wrong index":              f.snapshotChunks(7, state),
		"staging receipt as state": f.snapshotChunks(400, append([]byte(receiptMagic), make([]byte, 12)...)),
	} {
		err := f.store(chunks)
		_, _, received, _ := f.snapshotDir.Received()
		if _, statErr := fs.Stat(stagedPath); err == nil || received || statErr == nil {
			t.Errorf("%s: got Store error %v, received = %t, tables remain = %t; want an error and both flags false",
				name, err, received, statErr == nil)
		}
	}

	if err := errors.Join(f.store(f.snapshotChunks(400, state)), f.install()); err != nil {
		t.Errorf("installing a valid snapshot after the invalid ones: %v", err)
	}
}

// A replica reads a received snapshot in full before discarding the log. That read must detect corrupt staged tables.
func TestCorruptStagedStateIsFoundAfterARestart(t *testing.T) {
	state := newHistory(t).streams[400]
	table := tablePath(vfs.NewMem(), stagedPath, 1)
	for name, corrupt := range map[string]func(vfs.FS) error{
		"missing table": func(fs vfs.FS) error { return fs.Remove(table) },
		"changed bytes": func(fs vfs.FS) error {
			file, err := fs.OpenReadWrite(table, vfs.WriteCategoryUnspecified)
			if err != nil {
				return err
			}
			_, err = file.WriteAt([]byte("corrupt"), 100)
			return errors.Join(err, file.Close())
		},
	} {
		fs := vfs.NewMem()
		f := mustOpenFollower(t, fs)
		if err := errors.Join(f.store(f.snapshotChunks(400, state)), f.close(), corrupt(fs)); err != nil {
			t.Fatal(err)
		}
		_, receipt, _, err := mustOpenFollower(t, fs).snapshotDir.Received()
		if err != nil {
			t.Fatal(err)
		}
		if _, err := io.ReadAll(receipt); !errors.Is(err, storage.ErrCorrupt) {
			t.Errorf("%s: got %v, want ErrCorrupt", name, err)
		}
		_ = receipt.Close()
	}
}

// FuzzReceipt restores arbitrary receipts. A receipt is a short record that replaces the data of a snapshot after the
// data has been staged as tables. Nothing is staged here, so Restore must reject every receipt.
func FuzzReceipt(f *testing.F) {
	m, err := OpenPebble(Options{Dir: "/kv", FS: vfs.NewMem()})
	if err != nil {
		f.Fatal(err)
	}
	f.Cleanup(func() { _ = m.Close() })
	f.Add(make([]byte, 12))
	f.Add(bytes.Repeat([]byte{0xff}, 12))
	f.Fuzz(func(t *testing.T, payload []byte) {
		if m.Restore(0, bytes.NewReader(append([]byte(receiptMagic), payload...))) == nil || m.Failure().Get() != nil {
			t.Errorf("receipt %x: Restore succeeded or caused the disk failure %v, want a rejection and no disk failure",
				payload, m.Failure().Get())
		}
	})
}
