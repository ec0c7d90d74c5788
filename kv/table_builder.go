package kv

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"iter"
	"os"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage/pace"
)

// tablePath returns the path of the table with the given number, counted from 1.
func tablePath(fsys vfs.FS, dir string, number int) string {
	return fsys.PathJoin(dir, fmt.Sprintf("%06d.sst", number))
}

// tableBuilder writes records, in key order, to sstables that Pebble can ingest.
type tableBuilder struct {
	fs       vfs.FS
	owner    string // the state machine's directory
	dir      string
	options  sstable.WriterOptions
	bytesMax uint64 // approximate maximum size of one table

	tables []string
	bytes  int             // total size of all tables
	writer *sstable.Writer // writer of the last table; nil once it is complete
	added  uint64          // bytes of keys and values in the last table
	end    []byte          // see sectionEnd
}

func (m *Pebble) newTableBuilder(dir string, level int, bytesMax uint64) *tableBuilder {
	options := m.options.MakeWriterOptions(level, m.db.TableFormat())
	return &tableBuilder{fs: m.options.FS, owner: m.dir, dir: dir, options: options, bytesMax: bytesMax}
}

// build writes the applied index, followed by the state in r.
func (b *tableBuilder) build(index raft.Index, r io.Reader) (raft.Index, error) {
	if err := b.begin(index); err != nil {
		return 0, errors.Join(err, b.finish())
	}
	got, _, err := readStream(r, func(key, value []byte) error { return b.add(pebble.InternalKeyKindSet, key, value) })
	return got, errors.Join(err, b.finish())
}

// buildFrom writes the applied index, followed by the cache records that are being flushed. It subtracts their
// sizes from unwritten.
func (b *tableBuilder) buildFrom(index raft.Index, sorted iter.Seq[cacheRecord], unwritten *atomic.Int64) error {
	if err := b.begin(index); err != nil {
		return errors.Join(err, b.finish())
	}
	for r := range sorted {
		kind := pebble.InternalKeyKindSet
		if r.tombstone() {
			kind = pebble.InternalKeyKindDeleteSized // the tombstone's value holds the deleted size, or is empty
		}
		if err := b.add(kind, r.key(), r.value()); err != nil {
			return errors.Join(err, b.finish())
		}
		unwritten.Add(-int64(r.size() + dirtyOverheadBytes))
	}
	return b.finish()
}

func (b *tableBuilder) makeDir() error {
	// MkdirAll would put a new directory in the place of one that an operator has moved away.
	if _, err := b.fs.Stat(b.owner); errors.Is(err, os.ErrNotExist) {
		return err
	}
	return b.fs.MkdirAll(b.dir, 0o755)
}

func (b *tableBuilder) begin(index raft.Index) error {
	if err := b.makeDir(); err != nil {
		return err
	}
	b.options.BlockPropertyCollectors = []func() sstable.BlockPropertyCollector{indexStamp(index).collector}
	return b.add(pebble.InternalKeyKindSet, appliedKey(), binary.LittleEndian.AppendUint64(nil, uint64(index)))
}

func (b *tableBuilder) add(kind pebble.InternalKeyKind, key, value []byte) error {
	if b.end != nil && bytes.Compare(key, b.end) >= 0 {
		if err := b.finish(); err != nil {
			return err
		}
	}

	if b.writer == nil {
		path := tablePath(b.fs, b.dir, len(b.tables)+1)
		file, err := b.fs.Create(path, vfs.WriteCategoryUnspecified)
		if err != nil {
			return err
		}
		file = vfs.NewSyncingFile(file, vfs.SyncingFileOptions{BytesPerSync: pace.StepBytes})
		b.tables, b.added, b.end = append(b.tables, path), 0, sectionEnd(key)
		out := &tableFile{file: file, buffer: bufio.NewWriterSize(file, pace.StepBytes), bytes: &b.bytes}
		b.writer = sstable.NewWriter(out, b.options)
	}

	if err := b.writer.Raw().Add(pebble.MakeInternalKey(key, 0, kind), value, false); err != nil {
		return err
	}

	b.added += uint64(len(key) + len(value))
	if b.added < b.bytesMax {
		return nil
	}
	return b.finish()
}

// finish completes the last table and makes it durable.
func (b *tableBuilder) finish() error {
	if b.writer == nil {
		return nil
	}
	err := b.writer.Close()
	b.writer = nil
	return err
}

// tableFile implements objstorage.Writable. Pebble's own implementation makes a system call per block.
type tableFile struct {
	file   vfs.File
	buffer *bufio.Writer
	bytes  *int
}

func (t *tableFile) Write(p []byte) error {
	*t.bytes += len(p)
	_, err := t.buffer.Write(p)
	return err
}

func (t *tableFile) Finish() error {
	err := t.buffer.Flush()
	if err == nil {
		err = t.file.Sync()
	}
	return errors.Join(err, t.file.Close())
}

func (t *tableFile) Abort() { _ = t.file.Close() }
