package kv

import (
	"bytes"
	"fmt"
	"testing"

	"github.com/raftmark/raftmark/internal/need"
)

// newLargeState returns a state machine with 640 flushed values of 64 KiB, their keys, and a function that applies
// commands. The state is large enough that Stream reads it in several batches.
func newLargeState(t *testing.T) (m *Pebble, keys [][]byte, apply func(...[]byte)) {
	m, err := OpenPebble(Options{Dir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = m.Close() })

	apply = func(commands ...[]byte) {
		appliedIndex, _ := m.Applied()
		if err := m.Apply(spanOf(appliedIndex, commands...), nil); err != nil {
			t.Fatal(err)
		}
	}

	for i := range 640 {
		keys = append(keys, fmt.Appendf(nil, "key%04d", i))
		apply(AppendSet(nil, keys[i], bytes.Repeat([]byte{byte(i)}, 64<<10), 0))
	}
	if err := m.flush(); err != nil {
		t.Fatal(err)
	}
	return m, keys, apply
}

func TestLongStreamIsUnchangedByCompactionAndRestore(t *testing.T) {
	need.FullSuite(t)
	m, keys, apply := newLargeState(t)
	want := snapshotBytes(t, m)
	view, err := m.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	if got := view.(*pebbleView).EstimateStreamBytes(); got < 30<<20 || got > 41<<20 {
		t.Errorf("EstimateStreamBytes() = %d, want 30 to 41 MiB for a stream of %d bytes", got, len(want))
	}

	pieces := 0
	err = view.Stream(func(piece []byte) (err error) {
		if !bytes.HasPrefix(want, piece) {
			return fmt.Errorf("stream chunk %d differs from the original stream", pieces)
		}
		want = want[len(piece):]
		switch pieces++; pieces {
		case 10:
			apply(AppendDel(nil, keys[300:]...))
			_, err = m.Reclaim(t.Context(), func() uint64 { return 1 << 30 })
		case 300:
			var emptySnapshot bytes.Buffer
			_ = newStreamWriter(1000, func(p []byte) error { _, err := emptySnapshot.Write(p); return err }).finish()
			err = m.Restore(1000, &emptySnapshot)
		}
		return err
	})
	if err != nil || len(want) > 0 {
		t.Errorf("Stream() = %v with %d bytes missing, want nil and the complete stream", err, len(want))
	}
}

func TestReclaimFreesDeletedDataWithinTheAvailableSpace(t *testing.T) {
	need.FullSuite(t)
	m, keys, apply := newLargeState(t)
	reclaim := func(available uint64) (shortfall, tableBytes uint64) {
		shortfall, err := m.Reclaim(t.Context(), func() uint64 { return available })
		if err != nil {
			t.Fatal(err)
		}
		return shortfall, m.DiskUsage().Total
	}

	// A restored state has its values in the tables, so their compaction needs space for the live values.
	appliedIndex, _ := m.Applied()
	mustSucceed(t, m.Restore(appliedIndex, bytes.NewReader(snapshotBytes(t, m))))
	reclaim(1 << 30)
	for i := 1; i < 4; i++ { // delete three of every four keys
		for k := i; k < len(keys); k += 4 {
			apply(AppendDel(nil, keys[k]))
		}
	}
	if dead := measureDead(t, m, true); dead < 29<<20 || dead > 31<<20 {
		t.Errorf("the meter reports %d dead bytes, want about 30 MiB", dead)
	}

	_, hashBefore, _ := m.Hash()
	if shortfall, tableBytes := reclaim(100 << 10); shortfall == 0 || tableBytes < 40<<20 {
		t.Errorf(
			"100 KiB available: got a shortfall of %d bytes and %d bytes of tables, want a shortfall > 0 and at least 40 MiB",
			shortfall, tableBytes)
	}
	if shortfall, tableBytes := reclaim(12 << 20); shortfall > 0 || tableBytes > 11<<20 {
		t.Errorf(
			"12 MiB available: got a shortfall of %d bytes and %d bytes of tables, want a shortfall of 0 and about 10 MiB",
			shortfall, tableBytes)
	}
	if _, hashAfter, _ := m.Hash(); hashAfter != hashBefore {
		t.Error("Reclaim changed the state hash")
	}
}

func TestReclaimFreesDeletedValuesInBlobFiles(t *testing.T) {
	need.FullSuite(t)
	m, keys, apply := newLargeState(t)
	for k := range keys {
		if k%4 != 0 {
			apply(AppendDel(nil, keys[k]))
		}
	}

	_, hashBefore, _ := m.Hash()
	lacking, err := m.Reclaim(t.Context(), func() uint64 { return 100 << 10 }) // enough to compact the keys
	if usage := m.DiskUsage(); err != nil || lacking > 0 || usage.Total > 11<<20 || usage.Garbage > 0 {
		t.Errorf("Reclaim() = %d, %v, and left %+v; want about 10 MiB without garbage", lacking, err, usage)
	}
	if _, hashAfter, _ := m.Hash(); hashAfter != hashBefore {
		t.Error("Reclaim changed the state hash")
	}
}

func TestFreesSpaceClassifiesCommands(t *testing.T) {
	del := AppendDel(nil, []byte("k"))
	set := AppendSet(nil, []byte("k"), nil, 0)
	for _, command := range [][]byte{del, AppendSession(nil, 1, 2, 1, del), AppendOpenSession(nil)} {
		if !FreesSpace(command) {
			t.Errorf("FreesSpace(%x) = false, want true", command)
		}
	}
	for _, command := range [][]byte{nil, set, AppendSession(nil, 1, 2, 1, set), {commandVersion, byte(OpSession)}} {
		if FreesSpace(command) {
			t.Errorf("FreesSpace(%x) = true, want false", command)
		}
	}
}
