package kv

import (
	"bytes"
	"context"
	"errors"
	"runtime"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/sstable/block"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// directBlockBytesMax is the size of the largest data block that a lookup reads directly. A larger block holds a large
// value. Reading it again for each lookup would cost more than finding it in the engine's block cache.
const directBlockBytesMax = 2 * blockBytes

var errLargeBlock = errors.New("block is too large for a direct read")

// directTable is an open table whose index and Bloom filter are in memory, so that a lookup reads at most one block
// from the file. It is safe for concurrent use.
type directTable struct {
	path              string
	smallest, largest []byte
	reader            *sstable.Reader
	file              *tailedFile
	filter            []byte // part of file.tail; nil if the table has none
}

// tailedFile serves the end of a table, which has all but the data blocks, from memory. Once it has that tail,
// it refuses to read large blocks.
type tailedFile struct {
	vfs.File
	tail       []byte
	tailOffset int64
}

// ReadAt implements vfs.File.
func (f *tailedFile) ReadAt(p []byte, offset int64) (int, error) {
	if start := offset - f.tailOffset; start >= 0 && int(start)+len(p) <= len(f.tail) {
		return copy(p, f.tail[start:]), nil
	}
	if f.tail != nil && len(p) > directBlockBytesMax {
		return 0, errLargeBlock
	}
	return f.File.ReadAt(p, offset)
}

func openDirectTable(fsys vfs.FS, path string, info *pebble.SSTableInfo, o *pebble.Options) (*directTable, error) {
	file, err := fsys.Open(path, vfs.RandomReadsOption)
	if err != nil {
		return nil, err
	}
	t := &directTable{path: path, file: &tailedFile{File: file}}
	t.smallest, t.largest = info.Smallest.UserKey, info.Largest.UserKey
	readable, err := sstable.NewSimpleReadable(t.file)
	if err == nil {
		t.reader, err = sstable.NewReader(context.Background(), readable, o.MakeReaderOptions())
	}
	if err == nil {
		err = t.loadTail(readable.Size())
	}
	if err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return t, nil
}

func (t *directTable) loadTail(fileBytes int64) error {
	layout, err := t.reader.Layout()
	if err != nil {
		return err
	}

	var offset uint64
	for _, data := range layout.Data {
		offset = max(offset, data.Offset+data.Length+block.TrailerLen)
	}
	tail := make([]byte, uint64(fileBytes)-offset)
	if _, err := t.file.ReadAt(tail, int64(offset)); err != nil {
		return err
	}
	t.file.tail, t.file.tailOffset = tail, int64(offset)

	handle, ok := layout.FilterByName("fullfilter." + bloom.FilterPolicy(filterBitsPerKey).Name())
	if !ok {
		return nil
	}
	// The reader checks the other blocks each time it uses them. Filters are never compressed.
	filter := tail[handle.Offset-offset:]
	t.filter = filter[:handle.Length]
	return block.ValidateChecksum(t.reader.BlockReader().ChecksumType(), filter, handle)
}

// directOutcome is the result of a direct lookup.
type directOutcome int

const (
	directAbsent directOutcome = iota // an older table may have the key
	directFound
	directDeleted
	directUnknown // only the engine can tell
)

// directBuffers is the memory that direct lookups reuse.
type directBuffers struct {
	blocks *block.BufferPool
	stats  pebble.InternalIteratorStats // of the reads since the caller cleared them
	value  []byte                       // of the last lookup that found one
}

func newDirectBuffers() *directBuffers {
	const blocksPerLookup = 3 // two levels of the index, and the data
	b := &directBuffers{blocks: new(block.BufferPool)}
	b.blocks.Init(blocksPerLookup)
	runtime.AddCleanup(b, (*block.BufferPool).Release, b.blocks) // with cgo, the blocks are outside the Go heap
	return b
}

// lookUp finds the table's newest version of a prefixed key.
func (t *directTable) lookUp(key []byte, b *directBuffers) (_ directOutcome, err error) {
	if t.filter != nil && !bloom.FilterPolicy(filterBitsPerKey).MayContain(pebble.TableFilter, t.filter, key) {
		return directAbsent, nil
	}
	if t.reader.Attributes.Intersects(sstable.AttributeBlobValues | sstable.AttributeValueBlocks) {
		return directUnknown, nil
	}

	iter, err := t.reader.NewPointIter(context.Background(), sstable.IterOptions{
		FilterBlockSizeLimit: sstable.NeverUseFilterBlock,
		Env:                  sstable.ReadEnv{Block: block.ReadEnv{BufferPool: b.blocks, Stats: &b.stats}},
	})
	if err != nil {
		return directUnknown, err
	}
	defer func() { err = errors.Join(err, iter.Close()) }() // Close returns the error of the seek

	record := iter.SeekGE(key, 0)
	if record == nil || !bytes.Equal(record.K.UserKey, key) {
		return directAbsent, nil
	}
	switch record.Kind() {
	case pebble.InternalKeyKindSet, pebble.InternalKeyKindSetWithDelete:
		b.value = append(b.value[:0], record.InPlaceValue()...)
		return directFound, nil
	case pebble.InternalKeyKindDelete, pebble.InternalKeyKindDeleteSized:
		return directDeleted, nil
	default:
		return directUnknown, nil
	}
}
