package pebble

import (
	"errors"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
)

// Prime writes filler data to a store to prefill its WAL files. Afterwards, those WALs are ready for recycling and the
// memtable has its full size. The filler data is not in the store, either immediately or after reopening.
func TestPrimePrefillsWALsAndLeavesNoData(t *testing.T) {
	fs := vfs.NewMem()
	o := &pebble.Options{FS: fs, MemTableSize: storage.MemTableBytesMin, FormatMajorVersion: EngineFormat}
	db, err := pebble.Open("store", o)
	if err != nil {
		t.Fatal(err)
	}
	if err := Prime(db, fillerKey(), 1, storage.MemTableBytesMin, 4*storage.MemTableBytesMin); err != nil {
		t.Fatal(err)
	}

	m := db.Metrics()
	if m.MemTable.Size < storage.MemTableBytesMin {
		t.Errorf("the memtables have %d bytes, want at least %d", m.MemTable.Size, storage.MemTableBytesMin)
	}
	if m.WAL.ObsoletePhysicalSize < 2*storage.MemTableBytesMin {
		t.Errorf("recyclable WALs have %d bytes, want at least 2 WALs of %d bytes each", m.WAL.ObsoletePhysicalSize,
			storage.MemTableBytesMin)
	}
	if tables := m.Total().TablesCount; tables != 0 {
		t.Errorf("got %d SSTables, want none", tables)
	}
	if err := db.Close(); err != nil {
		t.Fatal(err)
	}
	if db, err = pebble.Open("store", o); err != nil {
		t.Fatal(err)
	}

	iter, err := db.NewIter(nil)
	if err != nil {
		t.Fatal(err)
	}
	if iter.First() {
		t.Errorf("after reopening: found the key %x, want an empty store", iter.Key())
	}
	if err := iter.Close(); err != nil {
		t.Fatal(err)
	}
	if err := db.Close(); err != nil {
		t.Fatal(err)
	}
}

// The planned appends overwrite a prefilled file and a recycled memtable, whatever the node's offset. Node 8 has the
// largest offset of the first ten.
func TestPlannedAppendsReusePrefilledFileAndMemory(t *testing.T) {
	const appendBytes = 1 << 10

	for _, planned := range []int{100 << 10, 700 << 10, 1500 << 10} {
		var active string
		var recycled bool
		fs := vfs.NewMem()
		db, err := pebble.Open("store", &pebble.Options{
			FS:                 fs,
			MemTableSize:       storage.MemTableBytesDefault,
			FormatMajorVersion: EngineFormat,
			EventListener: &pebble.EventListener{
				WALCreated: func(wal pebble.WALCreateInfo) { active, recycled = wal.Path, wal.RecycledFileNum != 0 },
			},
		})
		if err != nil {
			t.Fatal(err)
		}

		if err := Prime(db, fillerKey(), 8, storage.MemTableBytesDefault, PrimeBytesFor(planned)); err != nil {
			t.Fatal(err)
		}
		if m := db.Metrics().MemTable; m.ZombieCount != 1 || m.ZombieSize != m.Size {
			t.Errorf("%d bytes: got the memtables %+v, want an active and a spare one of the same size", planned, m)
		}

		wal := active
		for i := range planned / appendBytes {
			if err := db.Set(runKey(raft.Index(i)), make([]byte, appendBytes-64), pebble.Sync); err != nil {
				t.Fatal(err)
			}
		}

		file, err := fs.Stat(wal)
		if err != nil {
			t.Fatal(err)
		}
		if written := db.Metrics().WAL.Size; active != wal || !recycled || int64(written) >= file.Size() {
			t.Errorf("%d bytes: got %d bytes in %s (recycled: %v), want them within the %d prefilled bytes of %s",
				planned, written, active, recycled, file.Size(), wal)
		}
		if err := db.Close(); err != nil {
			t.Fatal(err)
		}
	}
}

// A new store prefills its WALs in Open. An existing store does so in the background after the first append, and must
// lose no concurrent append.
func TestRestartPrefillsInTheBackground(t *testing.T) {
	fs := vfs.NewMem()
	o := testOptions("/node")
	o.WALPrimeBytes = 4 * o.MemTableBytes
	var last raft.EntryID

	for start := range 3 {
		l, err := OpenFS(o, fs)
		if err != nil {
			t.Fatal(err)
		}

		isPrefilled := func() bool { return l.db.Metrics().WAL.ObsoletePhysicalSize >= uint64(o.MemTableBytes) }
		if state, err := l.Load(); err != nil || state.Last != last || isPrefilled() != (start == 0) {
			t.Fatalf("start %d: got last entry %v (error %v), want %v; got prefilled WALs: %v, want true only at start 0", start,
				state.Last, err, last, isPrefilled())
		}

		for range 200 {
			span := raft.Span{Prev: last, Entries: []raft.Entry{{Term: 1, Kind: raft.EntryCommand, Data: []byte("x")}}}
			wait, err := l.Append(&raft.HardState{Term: 1}, []raft.Span{span})
			if err != nil || wait() != nil {
				t.Fatalf("start %d: append after %v: %v", start, last, errors.Join(err, l.failure.Get()))
			}
			last = span.Last()
		}

		if start == 2 { // the previous start skips this wait, so that Close interrupts the prefilling
			l.priming.Wait()
			if !isPrefilled() {
				t.Error("the WALs were not prefilled after the first append")
			}
		}
		if err := l.Close(); err != nil {
			t.Fatal(err)
		}
	}
}
