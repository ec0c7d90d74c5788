package kv

import (
	"encoding/binary"
	"errors"
	"iter"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/raft"
)

// flushCategory is the write category that Pebble uses for the files of a flushed batch.
const flushCategory vfs.DiskWriteCategory = "pebble-memtable-flush"

// commitAndFlush makes a flush durable through one batch, because the engine cannot ingest blob files. The engine never
// splits a batch between its own flushes, so the records and the applied index become durable in one edit of the
// manifest.
func (m *Pebble) commitAndFlush(f *flush, sorted iter.Seq[cacheRecord]) error {
	size := int(f.unwritten.Load()) // more than the records need in a batch
	m.progress.unwritten.Store(&f.unwritten)
	defer m.progress.unwritten.Store(nil)

	m.procs.Borrow() // copying cannot be paced
	batch := m.db.NewBatchWithSize(size + batchOverheadBytes)
	err := fillBatch(batch, f.index, sorted)
	m.procs.Return()
	if err == nil {
		err = batch.Commit(pebble.NoSync)
	}
	if err := errors.Join(err, batch.Close()); err != nil {
		return err
	}

	m.flushed.Add(int64(size))
	flushed, err := m.db.AsyncFlush()
	if err != nil {
		return err
	}
	select {
	case <-flushed:
		f.unwritten.Store(0) // the files are not exactly as large as the records
	case <-m.failure.Failed():
	}
	return m.failure.Get() // the file system reports errors only through m.failure
}

// batchOverheadBytes covers a batch's header and the applied index.
const batchOverheadBytes = 64

func fillBatch(batch *pebble.Batch, index raft.Index, sorted iter.Seq[cacheRecord]) error {
	if err := batch.Set(appliedKey(), binary.LittleEndian.AppendUint64(nil, uint64(index)), nil); err != nil {
		return err
	}

	for r := range sorted {
		var err error
		switch {
		case !r.tombstone():
			err = batch.Set(r.key(), r.value(), nil)
		case r.valueBytes() == 0:
			err = batch.Delete(r.key(), nil)
		default:
			deletedBytes, _ := binary.Uvarint(r.value()) // of the key and its value; see pebbleState.del
			err = batch.DeleteSized(r.key(), uint32(int(deletedBytes)-len(r.key())), nil)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// flushProgressFS subtracts the bytes that the engine writes for a batch from flush.unwritten, which slowDown needs.
type flushProgressFS struct {
	vfs.FS
	unwritten atomic.Pointer[atomic.Int64] // of the flush whose batch is being written, or nil
}

// Unwrap implements vfs.FS.
func (fs *flushProgressFS) Unwrap() vfs.FS { return fs.FS }

// Create implements vfs.FS.
func (fs *flushProgressFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	file, err := fs.FS.Create(name, category)
	unwritten := fs.unwritten.Load()
	if err != nil || category != flushCategory || unwritten == nil {
		return file, err
	}
	return &flushOutput{File: file, unwritten: unwritten}, nil
}

type flushOutput struct {
	vfs.File
	unwritten *atomic.Int64
}

// Write implements vfs.File.
func (f *flushOutput) Write(p []byte) (int, error) {
	f.unwritten.Add(-int64(len(p)))
	return f.File.Write(p)
}
