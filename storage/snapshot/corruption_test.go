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

// readFile reads a whole snapshot file. On an error, it also returns the data that was verified up to that point.
func readFile(raw []byte) (raft.Snapshot, []byte, error) {
	r, s, err := newReader(bytes.NewReader(raw))
	if err != nil {
		return raft.Snapshot{}, nil, err
	}
	state, err := io.ReadAll(r)
	return s, state, err
}

// wantCorruptionDetected checks that reading a corrupt file fails, and returns at most a prefix of the state before the
// error.
func wantCorruptionDetected(t *testing.T, name string, at int, raw, state []byte) {
	t.Helper()
	_, got, err := readFile(raw)
	if !errors.Is(err, storage.ErrCorrupt) && !errors.Is(err, storage.ErrFormat) {
		t.Fatalf("%s %d (file of %d bytes): got %v, want ErrCorrupt or ErrFormat", name, at, len(raw), err)
	}
	if !bytes.HasPrefix(state, got) {
		t.Fatalf("%s %d (file of %d bytes): the reader returned wrong data before the error", name, at, len(raw))
	}
}

func TestEveryFlippedBitIsDetected(t *testing.T) {
	for _, size := range []int{0, 10, blockDataBytes + 500} {
		state := randomState(size)
		good := encodeFile(t, snapshotAt(7, 30), state)
		step := 1
		if size > blockDataBytes {
			step = 997
		}
		check := func(bit int) {
			bad := bytes.Clone(good)
			bad[bit/8] ^= 1 << (bit % 8)
			wantCorruptionDetected(t, "flipped bit", bit, bad, state)
		}
		for bit := 0; bit < len(good)*8; bit += step {
			check(bit)
		}
		for bit := max(0, len(good)-trailerBytes-blockHeaderBytes) * 8; bit < len(good)*8; bit++ {
			check(bit)
		}
	}
}

func TestEveryTruncationIsDetected(t *testing.T) {
	for _, size := range []int{0, 10, 2 * blockDataBytes, blockDataBytes + 500} {
		state := randomState(size)
		good := encodeFile(t, snapshotAt(7, 30), state)
		step := 1
		if size > blockDataBytes {
			step = 211
		}
		for n := 0; n < len(good); n += step {
			wantCorruptionDetected(t, "truncated to", n, good[:n], state)
		}
		for n := max(0, len(good)-2*trailerBytes); n < len(good); n++ {
			wantCorruptionDetected(t, "truncated to", n, good[:n], state)
		}
		wantCorruptionDetected(t, "trailing bytes:", 1, append(bytes.Clone(good), 0), state)
	}
}

// TestMisplacedBlocksAreDetected swaps, repeats and drops whole blocks.
func TestMisplacedBlocksAreDetected(t *testing.T) {
	state := randomState(3 * blockDataBytes)
	good := encodeFile(t, snapshotAt(7, 30), state)
	begin := len(encodeHeader(version, appendName(nil, snapshotAt(7, 30))))
	block := func(i int) []byte { return good[begin+i*blockBytes : begin+(i+1)*blockBytes] }
	header, trailer := good[:begin], good[len(good)-trailerBytes:]
	for i, order := range [][]int{{1, 0, 2}, {0, 2, 1}, {0, 1, 1}, {0, 1}, {0, 1, 2, 2}, {}, {1, 2}} {
		bad := bytes.Clone(header)
		for _, b := range order {
			bad = append(bad, block(b)...)
		}
		wantCorruptionDetected(t, "block order case", i, append(bad, trailer...), state)
	}
}

// TestCorruptReceivedSnapshotIsDetected corrupts the file of a received snapshot while the server is stopped.
func TestCorruptReceivedSnapshotIsDetected(t *testing.T) {
	o := Options{Dir: t.TempDir()}
	s, state := snapshotAt(3, 40), randomState(100_000)
	good := encodeFile(t, s, state)
	for at := 0; at < len(good); at += 1 + len(good)/50 {
		for _, cut := range []bool{false, true} {
			bad := bytes.Clone(good)
			bad[at] ^= 0x10
			if cut {
				bad = bad[:at]
			}
			if err := os.WriteFile(filepath.Join(o.Dir, receivedName), bad, 0o644); err != nil {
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
				t.Fatalf("corruption at %d: %v, want ErrCorrupt", at, err)
			}
		}
	}
}
