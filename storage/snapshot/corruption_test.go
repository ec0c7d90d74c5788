package snapshot

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
)

// decodeFile decodes the contents of a snapshot file. On an error, it also returns the state that was verified up to
// that point.
func decodeFile(raw []byte) (raft.Snapshot, []byte, error) {
	r, s, err := newReader(bytes.NewReader(raw))
	if err != nil {
		return raft.Snapshot{}, nil, err
	}
	state, err := io.ReadAll(r)
	return s, state, err
}

// wantCorruptionDetected checks that decoding the corrupt file raw fails. Any data returned before the error must be a
// prefix of the original state. The description and position identify the corruption in failure messages.
func wantCorruptionDetected(t *testing.T, description string, position int, raw, state []byte) {
	t.Helper()
	_, got, err := decodeFile(raw)
	if !errors.Is(err, storage.ErrCorrupt) && !errors.Is(err, storage.ErrFormat) {
		t.Fatalf("%s %d (file of %d bytes): got %v, want ErrCorrupt or ErrFormat", description, position, len(raw), err)
	}
	if !bytes.HasPrefix(state, got) {
		t.Fatalf("%s %d (file of %d bytes): the reader returned wrong data before the error", description, position, len(raw))
	}
}

func TestEveryFlippedBitIsDetected(t *testing.T) {
	for _, size := range []int{0, 10, blockDataBytes + 500} {
		state := randomState(size)
		original := encodeFile(t, snapshotAt(7, 30), state)
		step := 1
		if size > blockDataBytes {
			step = 997
		}
		check := func(bit int) {
			corrupted := bytes.Clone(original)
			corrupted[bit/8] ^= 1 << (bit % 8)
			wantCorruptionDetected(t, "flipped bit number", bit, corrupted, state)
		}
		for bit := 0; bit < len(original)*8; bit += step {
			check(bit)
		}
		for bit := max(0, len(original)-trailerBytes-blockHeaderBytes) * 8; bit < len(original)*8; bit++ {
			check(bit)
		}
	}
}

func TestEveryTruncationIsDetected(t *testing.T) {
	for _, size := range []int{0, 10, 2 * blockDataBytes, blockDataBytes + 500} {
		state := randomState(size)
		original := encodeFile(t, snapshotAt(7, 30), state)
		step := 1
		if size > blockDataBytes {
			step = 211
		}
		for n := 0; n < len(original); n += step {
			wantCorruptionDetected(t, "truncated to length", n, original[:n], state)
		}
		for n := max(0, len(original)-2*trailerBytes); n < len(original); n++ {
			wantCorruptionDetected(t, "truncated to length", n, original[:n], state)
		}
		wantCorruptionDetected(t, "number of trailing bytes:", 1, append(bytes.Clone(original), 0), state)
	}
}

// TestMisplacedBlocksAreDetected swaps, repeats and drops whole blocks.
func TestMisplacedBlocksAreDetected(t *testing.T) {
	state := randomState(3 * blockDataBytes)
	original := encodeFile(t, snapshotAt(7, 30), state)
	headerBytes := len(encodeHeader(version, appendName(nil, snapshotAt(7, 30))))
	block := func(i int) []byte { return original[headerBytes+i*blockBytes : headerBytes+(i+1)*blockBytes] }
	header := original[:headerBytes]
	trailer := original[len(original)-trailerBytes:]
	for i, order := range [][]int{{1, 0, 2}, {0, 2, 1}, {0, 1, 1}, {0, 1}, {0, 1, 2, 2}, {}, {1, 2}} {
		corrupted := bytes.Clone(header)
		for _, b := range order {
			corrupted = append(corrupted, block(b)...)
		}
		wantCorruptionDetected(t, "block order case", i, append(corrupted, trailer...), state)
	}
}

// TestCorruptReceivedSnapshotIsDetected corrupts the file of a received snapshot while the server is stopped.
func TestCorruptReceivedSnapshotIsDetected(t *testing.T) {
	o := Options{Dir: t.TempDir()}
	s := snapshotAt(3, 40)
	state := randomState(100_000)
	original := encodeFile(t, s, state)

	for offset := 0; offset < len(original); offset += 1 + len(original)/50 {
		for _, truncate := range []bool{false, true} {
			corrupted := bytes.Clone(original)
			corrupted[offset] ^= 0x10
			if truncate {
				corrupted = corrupted[:offset]
			}
			if err := os.WriteFile(filepath.Join(o.Dir, receivedName), corrupted, 0o644); err != nil {
				t.Fatal(err)
			}

			_, r, ok, err := mustOpen(t, o).Received()
			if err == nil {
				if !ok {
					t.Fatal("a corrupt snapshot was reported as absent")
				}
				_, err = io.Copy(io.Discard, r)
				_ = r.Close()
			}
			if !errors.Is(err, storage.ErrCorrupt) && !errors.Is(err, storage.ErrFormat) {
				t.Fatalf("corruption at offset %d: got %v, want ErrCorrupt or ErrFormat", offset, err)
			}
		}
	}
}
