package snapshot

import (
	"bytes"
	"errors"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
)

func snapshotAt(term raft.Term, index raft.Index) raft.Snapshot {
	c := raft.NewConfiguration(1, 2, raft.NodeID(index))
	c.Members[0].Address = "localhost:1"
	return raft.Snapshot{
		Last:               raft.EntryID{Term: term, Index: index},
		Configuration:      c,
		ConfigurationIndex: index / 2,
	}
}

// randomState returns n pseudorandom bytes, seeded by n.
func randomState(n int) []byte {
	state := make([]byte, n)
	rng := rand.NewChaCha8([32]byte{byte(n), byte(n >> 8)})
	_, _ = rng.Read(state)
	return state
}

// newStateStream returns a function that writes state in pieces of varying sizes, as a state machine does for Create.
func newStateStream(state []byte) func(write func([]byte) error) error {
	return func(write func([]byte) error) error {
		for size := 1; len(state) > 0; size = size*3 + 1 {
			n := min(size%200_000, len(state))
			if err := write(state[:n]); err != nil {
				return err
			}
			state = state[n:]
		}
		return nil
	}
}

// mustOpen opens a Folder: the directory that holds a node's locally created snapshot and its received snapshot.
func mustOpen(t *testing.T, o Options) *Folder {
	t.Helper()
	f, err := Open(o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = f.Close() })
	return f
}

// encodeFile returns the encoded file of a snapshot.
func encodeFile(t *testing.T, s raft.Snapshot, state []byte) []byte {
	t.Helper()
	var out bytes.Buffer
	w, err := newWriter(&out, encodeHeader(version, appendName(nil, s)), BytesMaxDefault)
	if err == nil {
		err = newStateStream(state)(w.write)
	}
	if err == nil {
		_, err = w.finish()
	}
	if err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

// splitIntoChunks splits file into chunks of the given size.
func splitIntoChunks(s raft.Snapshot, file []byte, size int) []raft.Chunk {
	var chunks []raft.Chunk
	for offset := 0; offset < len(file); offset += size {
		end := min(offset+size, len(file))
		chunks = append(chunks, raft.Chunk{
			Snapshot: s,
			Offset:   uint64(offset),
			Data:     file[offset:end],
			Done:     end == len(file),
		})
	}
	return chunks
}

func storeAll(f *Folder, chunks []raft.Chunk) error {
	for _, c := range chunks {
		if err := f.Store(c); err != nil {
			return err
		}
	}
	return nil
}

func wantReceived(t *testing.T, f *Folder, s raft.Snapshot, state []byte) {
	t.Helper()
	got, r, ok, err := f.Received()
	if err != nil || !ok {
		t.Fatalf("Received() = %v, %t, %v, want %v", got.Last, ok, err, s.Last)
	}
	defer r.Close()
	if got.Last != s.Last || got.ConfigurationIndex != s.ConfigurationIndex || !got.Configuration.Equal(s.Configuration) {
		t.Errorf("Received() = %+v, want %+v", got, s)
	}
	if gotState, err := io.ReadAll(r); err != nil || !bytes.Equal(gotState, state) {
		t.Errorf("read %d bytes of received state (error %v), want the %d bytes that were sent", len(gotState), err,
			len(state))
	}
}

func wantNothingReceived(t *testing.T, f *Folder) {
	t.Helper()
	if s, r, ok, err := f.Received(); ok || err != nil || r != nil {
		t.Errorf("Received() = %v, %t, %v, want no snapshot", s.Last, ok, err)
	}
}

func wantFiles(t *testing.T, dir string, want ...string) {
	t.Helper()
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, e := range entries {
		got = append(got, e.Name())
	}
	if strings.Join(got, " ") != strings.Join(want, " ") {
		t.Errorf("got files %v, want %v", got, want)
	}
}

// TestTransferRoundTrip transfers snapshots of various sizes in chunks of various sizes, and reopens the receiver.
func TestTransferRoundTrip(t *testing.T) {
	sender := mustOpen(t, Options{Dir: filepath.Join(t.TempDir(), "a", "b")})
	if _, ok := sender.Created(); ok {
		t.Error("Created() reports a snapshot in a new directory")
	}

	o := Options{Dir: t.TempDir()}
	for i, size := range []int{0, 1, blockDataBytes - 1, blockDataBytes, blockDataBytes + 1, 3 * blockDataBytes, 1 << 20} {
		s := snapshotAt(3, raft.Index(10+i))
		state := randomState(size)
		if err := sender.Create(s, newStateStream(state)); err != nil {
			t.Fatal(err)
		}
		if got, ok := sender.Created(); !ok || got.Last != s.Last {
			t.Fatalf("Created() = %v, %t, want %v", got.Last, ok, s.Last)
		}

		receiver := mustOpen(t, o)
		chunkBytes := []int{1 << 30, 7_777, blockDataBytes, 256 << 10}[i%4]
		for offset, done := uint64(0), false; !done; {
			c, err := sender.Read(s.Last, offset, chunkBytes)
			if err != nil || len(c.Data) == 0 || len(c.Data) > chunkBytes || c.Offset != offset {
				t.Fatalf("Read(offset %d, limit %d) = %d bytes at offset %d, %v, want a non-empty chunk within the limit", offset,
					chunkBytes, len(c.Data), c.Offset, err)
			}
			if err := receiver.Store(c); err != nil {
				t.Fatal(err)
			}
			offset = offset + uint64(len(c.Data))
			done = c.Done
		}

		wantReceived(t, receiver, s, state)
		if err := receiver.Close(); err != nil {
			t.Fatal(err)
		}

		wantFiles(t, o.Dir, receivedName)
		receiver = mustOpen(t, o)
		wantReceived(t, receiver, s, state)
		if err := receiver.Discard(); err != nil {
			t.Fatal(err)
		}

		wantNothingReceived(t, receiver)
		wantFiles(t, o.Dir)
		if err := errors.Join(receiver.Discard(), receiver.Close()); err != nil {
			t.Fatal(err)
		}
	}
}

func TestReadOfReplacedSnapshot(t *testing.T) {
	f := mustOpen(t, Options{Dir: t.TempDir()})
	oldSnapshot := snapshotAt(1, 10)
	state := randomState(300_000)
	if _, err := f.Read(oldSnapshot.Last, 0, 10); !errors.Is(err, raft.ErrOutOfRange) {
		t.Errorf("Read before Create = %v, want ErrOutOfRange", err)
	}
	if err := f.Create(oldSnapshot, newStateStream(state)); err != nil {
		t.Fatal(err)
	}

	firstChunk, err := f.Read(oldSnapshot.Last, 0, 1000)
	if err != nil {
		t.Fatal(err)
	}

	originalData := bytes.Clone(firstChunk.Data)
	if c, err := f.Read(oldSnapshot.Last, 0, 0); err != nil || len(c.Data) != 1 {
		t.Errorf("Read with a limit of 0 bytes returned %d bytes (error %v), want 1 byte", len(c.Data), err)
	}

	for _, offset := range []uint64{f.created.size(), 1 << 40, 1<<64 - 1} {
		if _, err := f.Read(oldSnapshot.Last, offset, 10); !errors.Is(err, raft.ErrOutOfRange) {
			t.Errorf("Read at %d = %v, want ErrOutOfRange", offset, err)
		}
	}
	if err := f.Create(snapshotAt(1, 20), newStateStream(state)); err != nil {
		t.Fatal(err)
	}
	if _, err := f.Read(oldSnapshot.Last, 1000, 1000); !errors.Is(err, raft.ErrOutOfRange) {
		t.Errorf("Read of the replaced snapshot = %v, want ErrOutOfRange", err)
	}
	if !bytes.Equal(firstChunk.Data, originalData) {
		t.Error("a previously returned chunk was modified")
	}
}

func TestFailedCreateKeepsPreviousSnapshot(t *testing.T) {
	o := Options{Dir: t.TempDir(), BytesMax: 200_000}
	f := mustOpen(t, o)
	oldSnapshot := snapshotAt(1, 10)
	if err := f.Create(oldSnapshot, newStateStream(randomState(100_000))); err != nil {
		t.Fatal(err)
	}

	streamErr := errors.New("state machine failed")
	invalidSnapshot := snapshotAt(1, 12)
	invalidSnapshot.Configuration.Members = append(invalidSnapshot.Configuration.Members, raft.Member{ID: 1})
	for name, c := range map[string]struct {
		s      raft.Snapshot
		stream func(write func([]byte) error) error
		want   error
	}{
		"stream fails": {snapshotAt(1, 11), func(write func([]byte) error) error {
			return errors.Join(write(randomState(10)), streamErr)
		}, streamErr},
		"stream never ends": {snapshotAt(1, 11), func(write func([]byte) error) error {
			for {
				if err := write(randomState(1000)); err != nil {
					return err
				}
			}
		}, ErrTooLarge},
		"stream ignores the write error": {snapshotAt(1, 11), func(write func([]byte) error) error {
			for range 1000 {
				_ = write(randomState(1000))
			}
			return nil
		}, ErrTooLarge},
		"bad configuration": {invalidSnapshot, newStateStream(nil), nil},
	} {
		if err := f.Create(c.s, c.stream); err == nil || (c.want != nil && !errors.Is(err, c.want)) {
			t.Errorf("%s: Create() = %v, want %v", name, err, c.want)
		}
		wantFiles(t, o.Dir, createdName)
		if got, ok := f.Created(); !ok || got.Last != oldSnapshot.Last {
			t.Errorf("%s: Created() = %v, %t, want %v", name, got.Last, ok, oldSnapshot.Last)
		}
		if _, err := f.Read(oldSnapshot.Last, 0, 1<<20); err != nil {
			t.Errorf("%s: Read of the old snapshot: %v", name, err)
		}
	}
}

// TestCorruptCreatedSnapshotIsDetected flips bits in the file of a locally created snapshot between two reads.
func TestCorruptCreatedSnapshotIsDetected(t *testing.T) {
	dir := t.TempDir()
	f := mustOpen(t, Options{Dir: dir})
	s := snapshotAt(1, 10)
	state := randomState(150_000)

	for offset := int64(100); offset < 150_000; offset += 20_011 {
		if err := f.Create(s, newStateStream(state)); err != nil {
			t.Fatal(err)
		}
		chunk, err := f.Read(s.Last, 0, 1<<20)
		if err != nil {
			t.Fatal(err)
		}

		path := filepath.Join(dir, createdName)
		raw, err := os.ReadFile(path)
		if err != nil || !bytes.Equal(raw, chunk.Data) {
			t.Fatalf("the file has %d bytes (error %v) and Read returned %d bytes, want identical contents", len(raw), err,
				len(chunk.Data))
		}

		raw[offset] ^= 0x20
		if err := os.WriteFile(path, raw, 0o644); err != nil {
			t.Fatal(err)
		}

		_, err = f.Read(s.Last, uint64(offset)-50, 100)
		if !errors.Is(err, storage.ErrCorrupt) {
			t.Fatalf("Read over a flipped bit at %d = %v, want ErrCorrupt", offset, err)
		}
		if _, ok := f.Created(); ok {
			t.Fatal("Created() still reports the corrupt snapshot")
		}
		wantFiles(t, dir)
	}
}

func TestStoreAcceptsOnlyTheNextChunk(t *testing.T) {
	o := Options{Dir: t.TempDir()}
	f := mustOpen(t, o)
	snapshotA := snapshotAt(1, 10)
	stateA := randomState(100_000)
	snapshotB := snapshotAt(2, 10)
	chunks := splitIntoChunks(snapshotA, encodeFile(t, snapshotA, stateA), 30_000)
	wantRefused := func(c raft.Chunk) {
		t.Helper()
		if err := f.Store(c); !errors.Is(err, raft.ErrOutOfRange) {
			t.Errorf("Store at %d of %v = %v, want ErrOutOfRange", c.Offset, c.Snapshot.Last, err)
		}
	}

	wantRefused(chunks[1])
	for i, c := range chunks {
		if i > 0 {
			if previous := chunks[i-1]; previous.Offset > 0 {
				wantRefused(previous)
			}
		}
		if i+1 < len(chunks) && i > 0 {
			wantRefused(chunks[i+1])
		}
		if i > 0 {
			chunkOfB := c
			chunkOfB.Snapshot = snapshotB
			wantRefused(chunkOfB)
		}
		if err := f.Store(c); err != nil {
			t.Fatal(err)
		}
	}

	wantReceived(t, f, snapshotA, stateA)
	// A second snapshot replaces the first only after all of its chunks have arrived. Its first two transfers are
	// incomplete.
	fileB := encodeFile(t, snapshotB, stateA[:50_000])
	for range 2 {
		if err := storeAll(f, splitIntoChunks(snapshotB, fileB, 10_000)[:2]); err != nil {
			t.Fatal(err)
		}
		wantReceived(t, f, snapshotA, stateA)
	}
	if err := storeAll(f, splitIntoChunks(snapshotB, fileB, 10_000)); err != nil {
		t.Fatal(err)
	}

	wantReceived(t, f, snapshotB, stateA[:50_000])
	wantFiles(t, o.Dir, receivedName)
}

func TestOpenRemovesPartialAndLocallyCreatedSnapshots(t *testing.T) {
	o := Options{Dir: t.TempDir()}
	f := mustOpen(t, o)
	s := snapshotAt(1, 10)
	if err := f.Create(s, newStateStream(randomState(10))); err != nil {
		t.Fatal(err)
	}
	if err := f.Store(splitIntoChunks(s, encodeFile(t, s, randomState(100_000)), 1000)[0]); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(o.Dir, createName), []byte("half"), 0o644); err != nil {
		t.Fatal(err)
	}
	reopened := mustOpen(t, o) // as after a crash
	wantFiles(t, o.Dir)
	wantNothingReceived(t, reopened)
	if _, ok := reopened.Created(); ok {
		t.Error("Created() still reports a snapshot after a restart")
	}
}

func TestCallsAfterCloseReturnErrClosed(t *testing.T) {
	f := mustOpen(t, Options{Dir: t.TempDir()})
	if err := f.Close(); err != nil {
		t.Fatal(err)
	}
	_, readErr := f.Read(raft.EntryID{}, 0, 1)
	_, _, _, receivedErr := f.Received()
	for i, err := range []error{
		f.Create(snapshotAt(1, 1), newStateStream(nil)), readErr, f.Store(raft.Chunk{}), receivedErr, f.Discard(), f.Close(),
	} {
		if !errors.Is(err, raft.ErrClosed) {
			t.Errorf("call %d after Close = %v, want ErrClosed", i, err)
		}
	}
}

func TestOptionsValidate(t *testing.T) {
	err := Options{BytesMax: 1}.WithDefaults().Validate()
	for _, field := range []string{"snapshot.Dir: ", "snapshot.BytesMax: "} {
		if err == nil || !strings.Contains(err.Error(), field) {
			t.Errorf("Validate() = %v, want it to name %s", err, field)
		}
	}
	if _, err := Open(Options{}); err == nil {
		t.Error("Open without a directory succeeded")
	}
}
