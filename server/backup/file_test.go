package backup

import (
	"bytes"
	"errors"
	"io"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/raftmark/raftmark/storage"
)

var testHeader = Header{
	Cluster:   "test",
	ClusterID: 1<<63 + 1,
	Node:      2,
	Index:     9,
	Term:      3,
	Machine:   "kv",
	Taken:     time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC),
}

// encode returns a backup file with the given state, which is written in pieces of pieceBytes.
func encode(t testing.TB, h Header, state []byte, pieceBytes int) []byte {
	t.Helper()
	var file bytes.Buffer
	err := Write(&file, h, func(write func([]byte) error) error {
		for piece := range slices.Chunk(state, pieceBytes) {
			if err := write(piece); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return file.Bytes()
}

func decode(file []byte) (Header, []byte, error) {
	r, err := NewReader(bytes.NewReader(file))
	if err != nil {
		return Header{}, nil, err
	}
	state, err := io.ReadAll(r)
	return r.Header, state, err
}

// pattern returns n bytes of deterministic test data.
func pattern(n int) []byte {
	state := make([]byte, n)
	for i := range state {
		state[i] = byte(i % 251)
	}
	return state
}

func TestRoundTrip(t *testing.T) {
	for _, size := range []int{0, 1, frameBytes - 1, frameBytes, frameBytes + 1, 2*frameBytesMax + 5} {
		for _, pieceBytes := range []int{1000, 4 * frameBytesMax} {
			want := pattern(size)
			h, got, err := decode(encode(t, testHeader, want, pieceBytes))
			if err != nil || h != testHeader || !bytes.Equal(got, want) {
				t.Errorf("%d bytes written in pieces of %d: got header %+v, %d bytes and error %v, "+
					"want the written header and state", size, pieceBytes, h,
					len(got), err)
			}
		}
	}
}

// testdata/version-1.backup defines version 1 of the format. Never regenerate it.
func TestReadsVersion1(t *testing.T) {
	file, err := os.ReadFile("testdata/version-1.backup")
	if err != nil {
		t.Fatal(err)
	}
	if h, state, err := decode(file); err != nil || h != testHeader || string(state) != "the state" {
		t.Errorf("got header %+v, state %q and error %v, want testHeader and \"the state\"", h, state, err)
	}
}

func TestDetectsEveryTruncationAndBitFlip(t *testing.T) {
	want := pattern(40)
	file := encode(t, testHeader, want, 7)
	for n := range len(file) {
		if _, _, err := decode(file[:n]); !errors.Is(err, ErrTruncated) {
			t.Errorf("file truncated to %d of %d bytes: got %v, want ErrTruncated", n, len(file), err)
		}
		for bit := range 8 {
			corruptFile := bytes.Clone(file)
			corruptFile[n] ^= 1 << bit
			if _, state, err := decode(corruptFile); err == nil || !bytes.HasPrefix(want, state) {
				t.Errorf("bit %d of byte %d flipped: got error %v and state %x, want an error and no corrupt state", bit, n, err,
					state)
			}
		}
	}
}

func TestReaderRejectsInvalidFiles(t *testing.T) {
	file := encode(t, testHeader, pattern(2*frameBytes), 1000)
	const frame, endFrameBytes = lengthBytes + frameBytes + sumBytes, lengthBytes + sumBytes
	headerEnd := len(file) - endFrameBytes - 2*frame
	header := file[:headerEnd]
	frameA := file[headerEnd : headerEnd+frame]
	frameB := file[headerEnd+frame : headerEnd+2*frame]
	endFrame := file[headerEnd+2*frame:]

	for name, c := range map[string]struct {
		file []byte
		want error
	}{
		"not a backup":              {[]byte("hi"), ErrNotBackup},
		"a newer format version":    {[]byte(magic + "\x02 and another layout"), storage.ErrFormat},
		"a missing frame":           {slices.Concat(header, frameA, endFrame), ErrCorrupt},
		"a repeated frame":          {slices.Concat(header, frameA, frameA, frameB, endFrame), ErrCorrupt},
		"swapped frames":            {slices.Concat(header, frameB, frameA, endFrame), ErrCorrupt},
		"trailing data":             {slices.Concat(file, []byte{0}), ErrCorrupt},
		"a header with log index 0": {encode(t, Header{Term: 1}, nil, 1), ErrCorrupt},
	} {
		if _, _, err := decode(c.file); !errors.Is(err, c.want) {
			t.Errorf("%s: got %v, want %v", name, err, c.want)
		}
	}
}

func FuzzReader(f *testing.F) {
	f.Add(encode(f, testHeader, pattern(100), 7))
	f.Add(encode(f, testHeader, nil, 1))
	f.Add([]byte(magic + "\x01\xff\xff\xff\xff"))
	f.Add([]byte(`{"index": 1, "term": 1, "taken": "2026-01-02T03:04:05Z"}`))
	f.Fuzz(func(t *testing.T, data []byte) {
		// The fuzzer cannot guess checksums, so also build a file that has data as its header and a correct checksum.
		checksummedFile := bytes.NewBufferString(magic + "\x01")
		w := writer{
			out:   checksummedFile,
			sum:   checksum(0, checksummedFile.Bytes()),
			frame: append(make([]byte, lengthBytes), data...),
		}
		if err := errors.Join(w.flush(), w.flush()); err != nil {
			t.Fatal(err)
		}

		for _, file := range [][]byte{data, checksummedFile.Bytes()} {
			h, state, err := decode(file)
			isKnownError := slices.ContainsFunc([]error{nil, ErrNotBackup, ErrTruncated, ErrCorrupt, storage.ErrFormat},
				func(want error) bool { return errors.Is(err, want) })
			if !isKnownError || len(state) > len(file) || (err == nil && (h.Index == 0 || h.Term == 0)) {
				t.Fatalf("got header %+v, %d bytes of state and error %v, want a valid backup or a known error", h, len(state), err)
			}
			if err != nil {
				continue
			}
			if _, _, err := decode(file[:len(file)-1]); !errors.Is(err, ErrTruncated) {
				t.Fatalf("valid file without its last byte: got %v, want ErrTruncated", err)
			}
		}
	})
}
