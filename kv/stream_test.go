package kv

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/raftmark/raftmark/internal/allocation"
	"github.com/raftmark/raftmark/raft"
)

func mustSnapshot(t testing.TB, m stateMachine) raft.View {
	t.Helper()
	v, err := m.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = v.Close() })
	return v
}

// streamOfView returns the complete snapshot stream (the serialized state) of v.
func streamOfView(t testing.TB, v raft.View) []byte {
	t.Helper()
	var stream []byte
	err := v.Stream(func(piece []byte) error {
		stream = append(stream, piece...)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return stream
}

// streamOf returns the snapshot stream of the current state of m.
func streamOf(t testing.TB, m stateMachine) []byte {
	t.Helper()
	v := mustSnapshot(t, m)
	stream := streamOfView(t, v)
	if err := v.Close(); err != nil {
		t.Fatal(err)
	}
	return stream
}

func persist(t testing.TB, m stateMachine) {
	t.Helper()
	v := mustSnapshot(t, m)
	if err := errors.Join(v.Persist(), v.Close()); err != nil {
		t.Fatal(err)
	}
}

func mustRestore(t testing.TB, m stateMachine, index raft.Index, stream []byte) {
	t.Helper()
	if err := m.Restore(index, bytes.NewReader(stream)); err != nil {
		t.Fatal(err)
	}
}

// filterStream returns a well-formed copy of stream that has only the records for which keep(key) is true.
func filterStream(t testing.TB, stream []byte, keep func(key []byte) bool) []byte {
	t.Helper()
	type record struct{ key, value []byte }
	var records []record
	index, _, err := readStream(bytes.NewReader(stream), func(key, value []byte) error {
		records = append(records, record{bytes.Clone(key), bytes.Clone(value)})
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}

	var out []byte
	w := newStreamWriter(index, func(piece []byte) error {
		out = append(out, piece...)
		return nil
	})
	for _, r := range records {
		if keep(r.key) {
			err = errors.Join(err, w.record(r.key, r.value))
		}
	}
	if err := errors.Join(err, w.finish()); err != nil {
		t.Fatal(err)
	}
	return out
}

// newPopulatedStateMachine returns a state machine populated with keys, sessions and cached replies.
func newPopulatedStateMachine(t testing.TB, kind string, rng *rand.Rand, rounds int) stateMachine {
	t.Helper()
	m := newStateMachine(t, kind)
	mustApply(t, m, AppendOpenSession(nil), AppendOpenSession(nil))
	c := &sessionClient{id: 2, commands: map[uint64][]byte{}}
	for range rounds {
		mustApply(t, m, randomCommand(rng), c.nextCommand(rng))
	}
	return m
}

// TestSnapshotStreamRestoresAcrossImplementations restores a snapshot between every pair of state machine
// implementations.
func TestSnapshotStreamRestoresAcrossImplementations(t *testing.T) {
	for _, sourceKind := range stateMachineKinds {
		source := newPopulatedStateMachine(t, sourceKind, rand.New(rand.NewPCG(1, 2)), 200)
		index, err := source.Applied()
		if err != nil {
			t.Fatal(err)
		}

		stream := streamOf(t, source)
		for _, targetKind := range stateMachineKinds {
			target := newPopulatedStateMachine(t, targetKind, rand.New(rand.NewPCG(3, 4)), 100)
			mustRestore(t, target, index, stream)
			requireSameHash(t, source, target)
			if !bytes.Equal(streamOf(t, target), stream) {
				t.Errorf("%s restored from %s produces a different stream", targetKind, sourceKind)
			}
			sessionIncr := AppendSession(nil, 2, 1<<40, 1<<40, AppendIncr(nil, []byte("n")))
			mustApply(t, target, sessionIncr)
			if got := mustApply(t, target, AppendGet(nil, []byte("n")))[0]; got.Kind != ReplyBulk {
				t.Errorf("%s restored from %s: GET after a session INCR = %+v, want a value", targetKind, sourceKind, got)
			}
		}

		null := NewNull()
		mustRestore(t, null, index, stream)
		mustRestore(t, NewNull(), index, streamOf(t, null))
		if err := source.Restore(index, bytes.NewReader(streamOf(t, null))); !errors.Is(err, errNullState) {
			t.Errorf("%s restored from the null state machine: got %v, want %v", sourceKind, err, errNullState)
		}
		if !bytes.Equal(streamOf(t, source), stream) {
			t.Errorf("the state of %s changed after a rejected restore from the null state machine", sourceKind)
		}
	}
}

// TestMalformedStreamLeavesStateUnchanged truncates a stream at every offset and flips each of its bits.
func TestMalformedStreamLeavesStateUnchanged(t *testing.T) {
	rng := rand.New(rand.NewPCG(5, 6))
	source := newPopulatedStateMachine(t, "mem", rng, 8)
	index, _ := source.Applied()
	stream := streamOf(t, source)

	for _, kind := range append(stateMachineKinds, "null") {
		var m stateMachine = NewNull()
		if kind != "null" {
			m = newPopulatedStateMachine(t, kind, rng, 20)
		}

		_, hashBefore, err := m.Hash()
		if err != nil {
			t.Fatal(err)
		}

		applied, _ := m.Applied()
		wantRejected := func(name string, index raft.Index, stream []byte) {
			if err := m.Restore(index, bytes.NewReader(stream)); !errors.Is(err, ErrStream) {
				t.Fatalf("%s: %s: Restore = %v, want ErrStream", kind, name, err)
			}
		}

		stride := 1
		if kind == "pebble" {
			stride = 7 // each attempt builds a table, which is slow
		}

		for n := 0; n < len(stream); n += stride {
			wantRejected(fmt.Sprintf("truncated at %d", n), index, stream[:n])
		}
		for bit := 0; bit < 8*len(stream); bit += stride {
			corruptStream := bytes.Clone(stream)
			corruptStream[bit/8] ^= 1 << (bit % 8)
			wantRejected(fmt.Sprintf("bit %d flipped", bit), index, corruptStream)
		}

		wantRejected("trailing byte", index, append(bytes.Clone(stream), 0))
		wantRejected("wrong index", index+1, stream)
		failingReader := io.MultiReader(bytes.NewReader(stream[:len(stream)/2]), iotest.ErrReader(io.ErrClosedPipe))
		if err := m.Restore(index, failingReader); !errors.Is(err, io.ErrClosedPipe) || errors.Is(err, ErrStream) {
			t.Errorf("%s: Restore from a failing reader = %v, want the reader's error and not ErrStream", kind, err)
		}
		if got, hashAfter, err := m.Hash(); err != nil || got != applied || hashAfter != hashBefore {
			t.Errorf("%s: rejected streams changed the state hash or index: got index %d (error %v), want %d", kind, got, err,
				applied)
		}
		mustRestore(t, m, index, stream)
	}
}

// TestStreamRefusesImpossibleRecords restores streams that have valid framing and checksums, but contain records that a
// state machine never writes. Each map key is a substring of the expected error.
func TestStreamRefusesImpossibleRecords(t *testing.T) {
	type record struct{ key, value string }
	session := func(id uint64, value string) record { return record{string(sessionKey(id)), value} }
	reply := func(id, seq uint64, value string) record { return record{string(replyKey(id, seq)), value} }
	okReply := string(appendOK(nil))
	cases := map[string][]record{
		"no such key":         {{"\x00", "12345678"}},
		"no such key ":        {{"\x04", ""}},
		"after":               {{"\x01b", ""}, {"\x01a", ""}},
		"after ":              {{"\x01a", ""}, {"\x01a", ""}},
		"malformed value":     {session(1, "\x05")},
		"impossible index":    {session(1, "\x65\x00")},
		"impossible index ":   {session(7, "\x05\x00")},
		"no such session":     {session(7, "\x07\x00"), reply(8, 1, okReply)},
		"would not have":      {session(7, "\x07\x05"), reply(7, 4, okReply)},
		"malformed reply":     {session(7, "\x07\x00"), reply(7, 4, "\x09")},
		"two sessions active": {session(7, "\x09\x00"), session(8, "\x09\x00")},
		"value bytes of":      {{"\x01a", strings.Repeat("x", ValueBytesMax+1)}},
	}

	for wantText, records := range cases {
		var stream []byte
		w := newStreamWriter(100, func(piece []byte) error {
			stream = append(stream, piece...)
			return nil
		})
		for _, r := range records {
			if err := w.record([]byte(r.key), []byte(r.value)); err != nil {
				t.Fatal(err)
			}
		}
		if err := w.finish(); err != nil {
			t.Fatal(err)
		}
		err := NewMem().Restore(100, bytes.NewReader(stream))
		if !errors.Is(err, ErrStream) || !strings.Contains(err.Error(), strings.TrimSpace(wantText)) {
			t.Errorf("Restore = %v, want ErrStream containing %q", err, wantText)
		}
	}
}

// FuzzStream restores arbitrary bytes. It must not panic, and an accepted stream must survive a round trip.
func FuzzStream(f *testing.F) {
	f.Add(streamOf(f, newPopulatedStateMachine(f, "mem", rand.New(rand.NewPCG(7, 8)), 20)))
	f.Add(streamOf(f, NewMem()))
	f.Fuzz(func(t *testing.T, stream []byte) {
		m := NewMem()
		var index raft.Index
		var err error
		// The allocation limit covers a fixed-size stream buffer, a record buffer that grows by doubling, and the record of
		// each session plus a few machine words.
		allocation.AtMost(t, 32*len(stream)+3*allocation.Slack, func() {
			index, _, err = readStream(bytes.NewReader(stream), func([]byte, []byte) error { return nil })
		})
		if err != nil {
			if !errors.Is(err, ErrStream) {
				t.Fatal(err)
			}
			return
		}
		mustRestore(t, m, index, stream)
		restoredCopy := NewMem()
		mustRestore(t, restoredCopy, index, streamOf(t, m))
		requireSameHash(t, m, restoredCopy)
	})
}
