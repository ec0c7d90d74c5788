package kv

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
	logpebble "github.com/raftmark/raftmark/storage/pebble"
)

// Pebble checks only the size of a table against its manifest, and block checksums do not detect a valid table under
// the wrong name. Two flushes of the same keys can have the same size and bounds, and ingested keys carry no sequence
// number. Therefore each ingested table records the applied index in the table property indexProperty.
const indexProperty = "raftmark.applied"

// indexStamp is a sstable.IntervalMapper that maps all keys to one applied index.
type indexStamp raft.Index

func (s indexStamp) MapPointKey(pebble.InternalKey, []byte) (sstable.BlockInterval, error) {
	return sstable.BlockInterval{Lower: uint64(s), Upper: uint64(s) + 1}, nil
}

func (indexStamp) MapRangeKeys(sstable.Span) (sstable.BlockInterval, error) {
	return sstable.BlockInterval{}, nil
}

func (s indexStamp) collector() sstable.BlockPropertyCollector {
	return sstable.NewBlockIntervalCollector(indexProperty, s, nil)
}

// checkIdentities opens the store read-only, and returns an error that wraps storage.ErrCorrupt if a file is not the
// table or the blob file that the manifest describes. It reads one data block per table.
func checkIdentities(dir string, opts *pebble.Options) (err error) {
	opts = opts.Clone()
	opts.ReadOnly = true
	db, err := logpebble.OpenEngine(dir, opts)
	if errors.Is(err, pebble.ErrDBDoesNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, db.Close()) }()

	if err := checkBlobFiles(db, opts.FS, dir); err != nil {
		return err
	}

	levels, err := db.SSTables()
	if err != nil {
		return err
	}

	tables := slices.Concat(levels...)
	slices.SortFunc(tables, func(a, b pebble.SSTableInfo) int { return cmp.Compare(a.LargestSeqNum, b.LargestSeqNum) })
	var newest raft.Index
	var newestPath string
	for _, table := range tables {
		path := opts.FS.PathJoin(dir, table.BackingSSTNum.String()+".sst")
		err := readTable(opts, path, func(r *sstable.Reader) error {
			index, err := identify(r, &table)
			if err != nil || index == 0 {
				return err
			}
			// The table with the applied index is the first one of its flush.
			if index < newest || (index == newest && bytes.Equal(table.Smallest.UserKey, appliedKey())) {
				return fmt.Errorf("%w: it has the state at index %d, but the older table %s has index %d",
					storage.ErrCorrupt, index, newestPath, newest)
			}
			newest = index
			newestPath = path
			return nil
		})
		if err != nil {
			return fmt.Errorf("table %s: %w", path, err)
		}
	}

	applied, err := readApplied(db)
	if err == nil && applied != 0 && applied < newest { // CheckApplied covers a store whose keys are invisible
		return fmt.Errorf("%w: table %s has the state at index %d, but the applied index is %d", storage.ErrCorrupt,
			newestPath, newest, applied)
	}
	return err
}

// identify compares the first key of a table with the manifest, and returns the table's applied index. The index is 0
// if the engine or an earlier release wrote the table.
func identify(r *sstable.Reader, listed *pebble.SSTableInfo) (index raft.Index, err error) {
	if listed.Virtual || listed.Smallest.Kind() == pebble.InternalKeyKindRangeDelete {
		return 0, nil // the bound need not be a point key of the file
	}

	// The context allows references to blob files, and never follows them.
	iter, err := r.NewIter(sstable.NoTransforms, nil, nil, sstable.DebugHandlesBlobContext)
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, iter.Close()) }()

	first := iter.First()
	if err := iter.Error(); err != nil {
		return 0, err
	}
	if first == nil {
		return 0, fmt.Errorf("%w: it has no keys", storage.ErrCorrupt)
	}

	property, stamped := r.UserProperties[indexProperty]
	// The manifest gives all keys of an ingested table one sequence number, which is not 0. In the file it is 0.
	maybeIngested := listed.LargestSeqNum != 0 && listed.LargestSeqNum == listed.SmallestSeqNum
	sameSeqNum := first.SeqNum() == listed.Smallest.SeqNum() || (maybeIngested && first.SeqNum() == 0)
	switch {
	case !sameSeqNum || !bytes.Equal(first.K.UserKey, listed.Smallest.UserKey):
		return 0, fmt.Errorf("%w: its first key is %.80q, but the manifest has %.80q", storage.ErrCorrupt, first.K,
			listed.Smallest)
	case stamped && !maybeIngested:
		return 0, fmt.Errorf("%w: it was ingested, but the manifest lists a table that the engine wrote", storage.ErrCorrupt)
	case !stamped:
		return 0, nil
	}

	lower, _ := binary.Uvarint([]byte(property[min(1, len(property)):])) // after the collector's number
	return raft.Index(lower), nil
}

// readTable calls read with the open table.
func readTable(opts *pebble.Options, path string, read func(*sstable.Reader) error) error {
	file, err := opts.FS.Open(path)
	if err != nil {
		return err
	}
	readable, err := sstable.NewSimpleReadable(file)
	if err != nil {
		return errors.Join(err, file.Close())
	}
	table, err := sstable.NewReader(context.Background(), readable, opts.MakeReaderOptions())
	if err != nil {
		return errors.Join(err, readable.Close())
	}
	return errors.Join(read(table), table.Close())
}
