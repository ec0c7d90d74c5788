package kv

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/storage"
)

func numberedKey(i int) []byte { return fmt.Appendf(nil, "key%06d", i) }

// setNumbered sets so many keys to values of 100 B, and flushes them.
func setNumbered(t *testing.T, m *Pebble, keys int, fill byte) {
	t.Helper()
	commands := make([][]byte, keys)
	for i := range commands {
		commands[i] = setLarge(i, 100, fill)
	}
	mustApply(t, m, commands...)
	mustSucceed(t, m.flush())
}

// lookUpUncached bypasses the write-back cache, and reports whether the lookup needed no iterator.
func lookUpUncached(m *Pebble, key []byte) (value []byte, found, direct bool, err error) {
	reader := m.reader(m.db)
	value, found, err = reader.get(key)
	value, direct = bytes.Clone(value), reader.iter == nil
	return value, found, direct, errors.Join(err, reader.release())
}

// onTableRead returns a file system that calls onRead before each read from a table.
func onTableRead(onRead func() error) vfs.FS {
	return errorfs.Wrap(vfs.NewMem(), errorfs.InjectorFunc(func(op errorfs.Op) error {
		if op.Kind == errorfs.OpFileReadAt && strings.HasSuffix(op.Path, ".sst") {
			return onRead()
		}
		return nil
	}))
}

// openCountingReads returns a state machine and the number of its reads from tables.
func openCountingReads(t *testing.T) (*Pebble, *atomic.Int64) {
	t.Helper()
	reads := new(atomic.Int64)
	return openTestPebble(t, onTableRead(func() error {
		reads.Add(1)
		return nil
	})), reads
}

func awaitListing(t *testing.T, m *Pebble) {
	t.Helper()
	poll.Until(t, "the tables are listed", func() bool {
		for range lookupsBeforeListing {
			if _, _, direct, err := lookUpUncached(m, []byte("absent")); direct || err != nil {
				mustSucceed(t, err)
				return true
			}
		}
		return false
	})
}

func TestDirectReadsFindTheNewestVersion(t *testing.T) {
	const keys = 3000
	m := openTestPebble(t, vfs.NewMem())
	rng := rand.New(rand.NewPCG(1, 2))
	model := map[int][]byte{}
	outcomes := map[string]int{}
	for round := range 12 {
		var commands [][]byte
		for range keys / 3 {
			key, size := rng.IntN(keys), rng.IntN(200)
			if round == 9 { // this flush writes a blob file
				key, size = key/10, 2*separatedBytesMin
			}
			if rng.IntN(4) == 0 {
				delete(model, key)
				commands = append(commands, AppendDel(nil, numberedKey(key)))
				continue
			}
			model[key] = bytes.Repeat([]byte{byte(round)}, size)
			commands = append(commands, AppendSet(nil, numberedKey(key), model[key], 0))
		}
		mustApply(t, m, commands...)
		mustSucceed(t, m.flush())

		if round == 2 { // from now on, compactions keep two versions of a key in one table
			defer m.db.NewSnapshot().Close()
		}

		// The first pass begins with the list from before the flush, unless the flush has dropped it.
		for range 2 {
			for key := range keys {
				want, wantFound := model[key]
				got, found, direct, err := lookUpUncached(m, numberedKey(key))
				if err != nil || found != wantFound || !bytes.Equal(got, want) {
					t.Fatalf("round %d, key %d, direct %v: got %v, %v and error %v, want %v",
						round, key, direct, got, found, err, want)
				}
				outcomes[fmt.Sprintf("direct %v, found %v", direct, found)]++
			}
			awaitListing(t, m)
		}
	}

	if len(outcomes) != 4 {
		t.Errorf("got only the outcomes %v", outcomes)
	}
}

func TestDirectReadsSeeRestoredState(t *testing.T) {
	m, source := openTestPebble(t, vfs.NewMem()), openTestPebble(t, vfs.NewMem())
	setNumbered(t, m, 10, 'o')
	setNumbered(t, source, 20, 'n')
	awaitListing(t, m)

	iter, err := m.db.NewIter(nil) // keeps the old tables, whose deletion would also drop the list
	mustSucceed(t, err)
	defer iter.Close()

	mustRestore(t, m, source.applied, streamOf(t, source))
	if got, _, _, err := lookUpUncached(m, numberedKey(0)); err != nil || got[0] != 'n' {
		t.Errorf("got %q and error %v, want the restored value", got, err)
	}
}

// By default, Pebble queues an ingested table behind a memtable that it overlaps, and does not list it meanwhile.
func TestIngestedTablesAreNeverQueued(t *testing.T) {
	m := openTestPebble(t, vfs.NewMem())
	mustSucceed(t, m.db.Set(append([]byte{prefixData}, numberedKey(0)...), nil, pebble.NoSync))
	setNumbered(t, m, 10, 1)
	mustSucceed(t, m.db.Flush())
	if n := m.db.Metrics().Flush.AsIngestCount; n > 0 {
		t.Errorf("%d ingestions were queued", n)
	}
}

func openDirectTables(m *Pebble) map[string]*directTable {
	m.direct.openMu.Lock()
	defer m.direct.openMu.Unlock()
	return maps.Clone(m.direct.open)
}

func TestDirectReadsCloseDeletedTables(t *testing.T) {
	m := openTestPebble(t, vfs.NewMem())
	setNumbered(t, m, 100, 1)
	setNumbered(t, m, 100, 2)
	awaitListing(t, m)

	mustSucceed(t, m.db.Compact(t.Context(), appliedKey(), []byte{prefixEnd}, false))
	poll.Until(t, "the replaced tables are closed", func() bool { return len(openDirectTables(m)) == 0 })

	awaitListing(t, m)
	mustSucceed(t, m.Close())
	if open := openDirectTables(m); len(open) > 0 {
		t.Errorf("%d tables are open after Close", len(open))
	}
}

func TestDirectReadsStayWithinTheirLimits(t *testing.T) {
	m := openTestPebble(t, vfs.NewMem())
	setNumbered(t, m, 2000, 1)
	mustSucceed(t, m.direct.list(m.db))
	tailBytes := 0
	for _, table := range openDirectTables(m) {
		tailBytes += len(table.file.tail)
	}
	files, err := m.direct.fs.List(m.dir)
	mustSucceed(t, err)

	for _, c := range []struct {
		bytesMax, filesMax int
		want               bool
	}{
		{2 * tailBytes, len(files), true},
		{2 * tailBytes, len(files) - 1, false},
		{tailBytes - 1, len(files), false},
	} {
		m.direct.bytesMax, m.direct.filesMax = c.bytesMax, c.filesMax
		mustSucceed(t, m.direct.list(m.db))
		_, found, direct, err := lookUpUncached(m, numberedKey(1))
		if open := len(openDirectTables(m)); err != nil || !found || direct != c.want || (open > 0) != c.want {
			t.Errorf("%+v: found %v, direct %v, %d open tables, error %v", c, found, direct, open, err)
		}
	}
}

func TestDirectReadsBeginOnceCompactionsMeetTheLimits(t *testing.T) {
	m := openTestPebble(t, vfs.NewMem())
	setNumbered(t, m, 100, 1)
	setNumbered(t, m, 100, 2)

	filesMax := m.direct.filesMax
	m.direct.filesMax = 0
	for range lookupsBeforeListing {
		_, _, _, err := lookUpUncached(m, []byte("absent"))
		mustSucceed(t, err)
	}
	m.direct.listing.Wait()
	m.direct.filesMax = filesMax

	mustSucceed(t, m.db.Compact(t.Context(), appliedKey(), []byte{prefixEnd}, false))
	awaitListing(t, m)
}

func TestRefusedTablesAreLoadedAgainOnlyAfterTheyShrink(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m, reads := openCountingReads(t)
		setNumbered(t, m, 100, 1)
		listingReads := func() int64 {
			synctest.Wait()
			reads.Store(0)
			mustSucceed(t, m.direct.list(m.db))
			return reads.Load()
		}

		m.direct.bytesMax = 500 // more than the estimate, which omits the tables' properties
		if listingReads() == 0 || len(openDirectTables(m)) > 0 {
			t.Fatal("the first listing did not load and refuse the tables")
		}
		setNumbered(t, m, 1, 2)
		if n := listingReads(); n > 0 {
			t.Errorf("got %d reads after a flush, want 0", n)
		}

		small := openTestPebble(t, vfs.NewMem())
		setNumbered(t, small, 1, 1)
		mustRestore(t, m, small.applied, streamOf(t, small))
		if listingReads() == 0 {
			t.Error("the tables of a smaller state are refused unread")
		}
	})
}

func TestFlushOvertakesListing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var stall atomic.Bool
		resume := make(chan struct{})
		m := openTestPebble(t, onTableRead(func() error {
			if stall.CompareAndSwap(true, false) {
				<-resume
			}
			return nil
		}))
		setNumbered(t, m, 10, 'o')
		synctest.Wait()

		stall.Store(true)
		listed := make(chan error)
		go func() { listed <- m.direct.list(m.db) }()
		synctest.Wait()
		setNumbered(t, m, 10, 'n') // hangs if the flush waits for the listing
		close(resume)
		mustSucceed(t, <-listed)

		if got, _, _, err := lookUpUncached(m, numberedKey(0)); err != nil || got[0] != 'n' {
			t.Errorf("got %q and error %v, want the flushed value", got, err)
		}
	})
}

func TestSecondFlushWithoutListingClosesTheTables(t *testing.T) {
	m := openTestPebble(t, vfs.NewMem())
	setNumbered(t, m, 10, 1)
	iter, err := m.db.NewIter(nil) // keeps the tables, whose deletion would also close them
	mustSucceed(t, err)
	defer iter.Close()
	mustSucceed(t, m.direct.list(m.db))

	for flush, wantOpen := range []bool{true, false} {
		setNumbered(t, m, 10, 2)
		if open := len(openDirectTables(m)); (open > 0) != wantOpen {
			t.Errorf("%d tables are open after flush %d", open, flush+1)
		}
	}
}

// A flush of mostly small values leaves the large ones in its tables.
func TestRepeatedLookupsOfLargeValueInTableReadNoFile(t *testing.T) {
	for _, c := range []struct {
		valueBytes int
		command    []byte
	}{
		{separatedBytesMin, AppendExists(nil, numberedKey(0))},
		{4 * blockBytes, AppendExists(nil, numberedKey(0))},
		{4 * blockBytes, AppendSet(nil, numberedKey(0), nil, FlagNX)},
	} {
		synctest.Test(t, func(t *testing.T) {
			m, reads := openCountingReads(t)
			for key := range 1000 {
				mustApply(t, m, setLarge(1+key, 100, 1))
			}
			mustApply(t, m, setLarge(0, c.valueBytes, 1))
			mustSucceed(t, m.flush())
			mustSucceed(t, m.load(m.db)) // empties the write-back cache
			synctest.Wait()
			mustSucceed(t, m.direct.list(m.db))

			for _, wantReads := range []bool{true, false} {
				reads.Store(0)
				if ReadOnly(c.command) {
					_, err := m.Read(c.command)
					mustSucceed(t, err)
				} else {
					mustApply(t, m, c.command)
				}
				if n := reads.Load(); (n > 0) != wantReads {
					t.Errorf("command %q on %d B: got %d reads, want any: %v", c.command, c.valueBytes, n, wantReads)
				}
			}
		})
	}
}

func TestDirectReadsDetectCorruption(t *testing.T) {
	for name, corrupted := range map[string]func(*directTable) []byte{
		"data block": func(*directTable) []byte { return bytes.Repeat([]byte{'v'}, 100) },
		"filter":     func(table *directTable) []byte { return table.filter },
	} {
		disk := vfs.NewMem()
		m := openTestPebble(t, disk)
		setNumbered(t, m, 100, 'v')
		mustSucceed(t, m.direct.list(m.db))
		tables := openDirectTables(m)
		m.direct.close()

		for path, table := range tables {
			content := contentOf(t, disk, path)
			if i := bytes.Index(content, corrupted(table)); i >= 0 {
				content[i] ^= 1
				replaceFile(t, disk, path, content)
			}
		}

		err := m.direct.list(m.db)
		if err == nil {
			_, _, _, err = lookUpUncached(m, numberedKey(0))
		}
		if !errors.Is(err, storage.ErrCorrupt) {
			t.Errorf("%s: got error %v, want ErrCorrupt", name, err)
		}
	}
}

func TestErrorOfDirectReadStopsTheStateMachine(t *testing.T) {
	for _, listed := range []bool{false, true} {
		var failing atomic.Bool
		disk := onTableRead(func() error {
			if failing.Load() {
				return errorfs.ErrInjected
			}
			return nil
		})
		m := openTestPebble(t, disk)
		setNumbered(t, m, 100, 1)
		mustSucceed(t, m.Close())

		m = openTestPebble(t, disk)
		if listed {
			awaitListing(t, m)
		}
		// From now on, the engine would find the key in its block cache.
		_, closer, err := m.db.Get(append([]byte{prefixData}, numberedKey(0)...))
		mustSucceed(t, errors.Join(err, closer.Close()))

		failing.Store(true)
		if listed {
			_, _ = m.Read(AppendGet(nil, numberedKey(0)))
		} else {
			for range lookupsBeforeListing {
				_, _ = m.direct.lookUp(m.db, nil, nil)
			}
			m.direct.listing.Wait()
		}
		if err := m.Failure().Get(); !errors.Is(err, errorfs.ErrInjected) {
			t.Errorf("listed %v: got the sticky error %v, want the injected one", listed, err)
		}
	}
}
