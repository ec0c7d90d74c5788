package snapshot

import (
	"bytes"
	"errors"
	"testing"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
)

// TestHostileStreams sends oversized and malformed snapshots. Store must reject each one without writing more than
// BytesMax bytes, remove the partial file, and keep the previously received snapshot.
func TestHostileStreams(t *testing.T) {
	o := Options{Dir: t.TempDir(), BytesMax: 150_000}
	f := mustOpen(t, o)
	oldSnapshot := snapshotAt(1, 5)
	oldState := randomState(1000)
	if err := storeAll(f, splitIntoChunks(oldSnapshot, encodeFile(t, oldSnapshot, oldState), 100)); err != nil {
		t.Fatal(err)
	}

	s := snapshotAt(2, 10)
	validFile := encodeFile(t, s, randomState(100_000))
	flippedFile := bytes.Clone(validFile)
	flippedFile[70_000] ^= 1
	otherSnapshotFile := encodeFile(t, snapshotAt(2, 11), randomState(100_000))
	twoFiles := append(bytes.Clone(validFile[:len(validFile)-trailerBytes]), validFile...)
	missingBlock := append(bytes.Clone(validFile[:100]), validFile[100+blockBytes:]...)

	for name, c := range map[string]struct {
		chunks []raft.Chunk
		want   error
	}{
		"oversized snapshot":      {splitIntoChunks(s, encodeFile(t, s, randomState(1_000_000)), 10_000), ErrTooLarge},
		"one chunk too large":     {splitIntoChunks(s, encodeFile(t, s, randomState(1_000_000)), 1<<30), ErrTooLarge},
		"trailing data":           {splitIntoChunks(s, append(bytes.Clone(validFile), 0), 10_000), storage.ErrCorrupt},
		"flipped bit":             {splitIntoChunks(s, flippedFile, 10_000), storage.ErrCorrupt},
		"mismatched metadata":     {splitIntoChunks(s, otherSnapshotFile, 10_000), storage.ErrCorrupt},
		"Done set before the end": {splitIntoChunks(s, validFile[:50_000], 10_000), storage.ErrCorrupt},
		"empty final chunk":       {[]raft.Chunk{{Snapshot: s, Done: true}}, storage.ErrCorrupt},
		"two concatenated files":  {splitIntoChunks(s, twoFiles, 9999), ErrTooLarge},
		"missing block":           {splitIntoChunks(s, missingBlock, 9999), storage.ErrCorrupt},
		"oversized metadata": {splitIntoChunks(s, append([]byte(magic), 1, 0xff, 0xff, 0xff, 0x7f), 100),
			storage.ErrCorrupt},
		"newer version": {splitIntoChunks(s, append([]byte(magic), 9, 0, 0, 0, 0), 100), storage.ErrFormat},
	} {
		if err := storeAll(f, c.chunks); !errors.Is(err, c.want) {
			t.Errorf("%s: Store() = %v, want %v", name, err, c.want)
		}
		wantFiles(t, o.Dir, receivedName)
		wantReceived(t, f, oldSnapshot, oldState)
	}

	// A stream that never ends.
	endlessChunk := raft.Chunk{Snapshot: s, Data: validFile[:10_000]}
	var err error
	for n := 0; err == nil; n++ {
		if n > 20 {
			t.Fatal("an endless stream was not rejected")
		}
		err = f.Store(endlessChunk)
		endlessChunk.Offset += 10_000
	}

	if !errors.Is(err, ErrTooLarge) {
		t.Errorf("endless stream: got %v, want ErrTooLarge", err)
	}
	wantFiles(t, o.Dir, receivedName)
	if err := storeAll(f, splitIntoChunks(s, validFile, 33_333)); err != nil {
		t.Fatal(err)
	}
	wantReceived(t, f, s, randomState(100_000))
}
