package kv

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"sort"
	"sync"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/storage"
)

// lookupsBeforeListing is the number of lookups after which direct reads list the tables. A state that is rarely read
// thus loads no indexes.
const lookupsBeforeListing = 1000

// directReads looks keys up in the engine's tables, without the engine. The engine's iterator opens a table in each
// level, and allocates and caches each block that it reads, which takes most of the time of a lookup.
//
// A list of tables stays correct until the next flush or restore, because compactions change no value. The engine's
// memtable can be ignored: it holds only a flush in progress, whose records are still in the write-back cache.
//
// While there is no list, lookups use the engine. That includes states whose tables exceed the limits.
type directReads struct {
	fs      vfs.FS
	dir     string
	options *pebble.Options
	failure *storage.Failure

	bytesMax int // of all indexes and filters
	filesMax int // in dir

	unlisted atomic.Int64 // lookups since the list was dropped
	listing  sync.WaitGroup
	buffers  sync.Pool // of *directBuffers

	// openMu is held throughout a listing, which reads from the disk. Lookups and flushes therefore never wait for it.
	openMu       sync.Mutex
	open         map[string]*directTable // by path; outlasts a list, so that the next one loads only new tables
	release      func()                  // returns the memory of the open tables to the block cache
	checked      bool                    // whether a listing has checked the limits since the last dropList
	refusedBytes uint64                  // size of the tables when their indexes and filters last exceeded bytesMax, or 0

	mu         sync.RWMutex     // acquired after openMu
	runs       [][]*directTable // the list, newest first; the tables of a run are disjoint and sorted
	generation atomic.Uint64    // incremented under mu when the list becomes invalid
}

// configure takes at most half of the block cache and of the engine's file descriptors, because the engine may need as
// much for the same tables.
func (d *directReads) configure(o Options, engine *pebble.Options, tableFiles int) {
	d.fs, d.dir, d.options = o.FS, o.Dir, engine
	d.bytesMax, d.filesMax = o.CacheBytes/2, tableFiles/2
	d.open = map[string]*directTable{}
	d.buffers.New = func() any { return newDirectBuffers() }
}

// lookUp finds the newest version of a prefixed key. It never waits for a listing.
func (d *directReads) lookUp(db *pebble.DB, key []byte, b *directBuffers) (directOutcome, error) {
	if !d.mu.TryRLock() {
		return directUnknown, nil
	}
	defer d.mu.RUnlock()
	if d.runs == nil {
		if d.unlisted.Add(1) == lookupsBeforeListing {
			d.listing.Go(func() {
				err, _ := d.failure.Guard(func() error { return d.list(db) })
				_ = d.failure.Set(err)
			})
		}
		return directUnknown, nil
	}

	for _, run := range d.runs {
		i := sort.Search(len(run), func(i int) bool { return bytes.Compare(key, run[i].largest) <= 0 })
		if i == len(run) || bytes.Compare(key, run[i].smallest) < 0 {
			continue
		}
		switch outcome, err := run[i].lookUp(key, b); {
		case errors.Is(err, errLargeBlock):
			return directUnknown, nil
		case err != nil || outcome != directAbsent:
			return outcome, tableError(run[i].path, err)
		}
	}
	return directAbsent, nil
}

func tableError(path string, err error) error {
	switch {
	case err == nil:
		return nil
	case pebble.IsCorruptionError(err):
		return fmt.Errorf("state machine's table %s: %w: %w", path, storage.ErrCorrupt, err)
	default:
		return fmt.Errorf("state machine's table %s: %w", path, err)
	}
}

// list makes the current tables of db readable, if they are within the limits.
func (d *directReads) list(db *pebble.DB) error {
	d.openMu.Lock()
	defer d.openMu.Unlock()
	generation := d.generation.Load()
	runs, err := d.currentRuns(db)
	d.checked = true

	d.mu.Lock()
	if d.generation.Load() == generation {
		d.runs = runs
	}
	d.mu.Unlock()
	d.closeAllBut(runs)

	if errors.Is(err, fs.ErrNotExist) { // a compaction has replaced a table meanwhile
		d.unlisted.Store(0)
		return nil
	}
	return err
}

func (d *directReads) currentRuns(db *pebble.DB) ([][]*directTable, error) {
	files, err := d.fs.List(d.dir)
	if err != nil || len(files) > d.filesMax {
		return nil, err
	}
	levels, err := db.SSTables()
	if err != nil || estimateTailBytes(levels) > d.bytesMax {
		return nil, err
	}

	// After a refusal, loading the tables again is futile until they have shrunk.
	var tableBytes uint64
	for _, table := range slices.Concat(levels...) {
		tableBytes += table.Size
	}
	if d.refusedBytes > 0 && tableBytes > d.refusedBytes/8*7 {
		return nil, nil
	}

	// The tables of level 0 overlap, and are listed from the oldest to the newest.
	runs := slices.Collect(slices.Chunk(levels[0], 1))
	slices.Reverse(runs)
	return d.openRuns(append(runs, levels[1:]...), tableBytes)
}

// estimateTailBytes returns the size of all indexes and filters. It is too low while the engine still counts the keys.
func estimateTailBytes(levels [][]pebble.SSTableInfo) (total int) {
	const indexBytesPerBlock = 24
	for _, table := range slices.Concat(levels...) {
		total += int(table.TableStats.NumEntries*filterBitsPerKey/8 + table.Size/blockBytes*indexBytesPerBlock)
	}
	return total
}

// openRuns returns nil if the tables exceed bytesMax, or if one of them needs the engine to interpret it.
func (d *directReads) openRuns(infos [][]pebble.SSTableInfo, tableBytes uint64) ([][]*directTable, error) {
	runs := make([][]*directTable, len(infos))
	bytesLeft := d.bytesMax
	for i, run := range infos {
		for j := range run {
			path := d.fs.PathJoin(d.dir, run[j].BackingSSTNum.String()+".sst")
			t := d.open[path]
			if t == nil {
				var err error
				if t, err = openDirectTable(d.fs, path, &run[j], d.options); err != nil {
					return nil, tableError(path, err)
				}
				d.open[path] = t
			}

			if bytesLeft -= len(t.file.tail); bytesLeft < 0 {
				d.refusedBytes = tableBytes
				return nil, nil
			}
			if run[j].Virtual || t.reader.Attributes.Has(sstable.AttributeRangeDels) {
				return nil, nil
			}
			runs[i] = append(runs[i], t)
		}
	}
	d.refusedBytes = 0
	return runs, nil
}

// closeAllBut closes the tables that are not in runs, and charges the others to the block cache.
func (d *directReads) closeAllBut(runs [][]*directTable) {
	listed := slices.Concat(runs...)
	tailBytes := 0
	for _, t := range d.open {
		if slices.Contains(listed, t) {
			tailBytes += len(t.file.tail)
		} else {
			d.closeTable(t)
		}
	}

	if d.release != nil {
		d.release()
	}
	d.release = d.options.Cache.Reserve(tailBytes)
}

func (d *directReads) closeTable(t *directTable) {
	_ = t.reader.Close() // the file was only read
	delete(d.open, t.path)
}

// invalidate stops the use of the list, and of the result of a listing in progress.
func (d *directReads) invalidate() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.runs = nil
	d.generation.Add(1)
	d.unlisted.Store(0)
}

// dropList must be called after the engine's records change, and before the write-back cache can forget that change.
// If listings have stopped, it also closes the tables, because the directory could outgrow filesMax unnoticed.
func (d *directReads) dropList() {
	if !d.openMu.TryLock() {
		d.invalidate()
		return
	}
	defer d.openMu.Unlock()

	d.invalidate()
	if !d.checked {
		d.closeAllBut(nil)
	}
	d.checked = false
}

// tableDeleted closes a table that the engine has deleted, which frees its disk space.
func (d *directReads) tableDeleted(info pebble.TableDeleteInfo) {
	d.openMu.Lock()
	defer d.openMu.Unlock()
	if t := d.open[info.Path]; t != nil {
		d.invalidate()
		d.closeTable(t)
	} else if len(d.open) == 0 {
		d.unlisted.Store(0) // the tables may now be within the limits
	}
}

// close closes all tables. No lookup may be in progress.
func (d *directReads) close() {
	d.listing.Wait()
	d.openMu.Lock()
	defer d.openMu.Unlock()
	d.invalidate()
	d.closeAllBut(nil)
}
