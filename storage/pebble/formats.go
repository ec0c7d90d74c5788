package pebble

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/atomicfs"

	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/internal/watermark"
)

// CheckFormats returns an error that wraps storage.ErrFormat if the log or watermark in the data directory dir has an
// unknown format. It writes nothing. Open reports missing or corrupt files.
func CheckFormats(fsys vfs.FS, dir string) error {
	log := storage.LogDir(dir)
	return cmp.Or(CheckEngineFormat(fsys, log), checkLayout(fsys, log), watermark.Check(fsys, dir))
}

// CheckEngineFormat is like CheckFormats, but checks only Pebble's format version, in any Pebble directory.
func CheckEngineFormat(fsys vfs.FS, dir string) error {
	value, err := atomicfs.ReadMarker(fsys, dir, "format-version")
	if err != nil {
		return nil
	}
	if n, err := strconv.Atoi(value); err == nil && n > int(EngineFormat) {
		return &storage.FormatError{What: "engine files in " + dir, Found: n, Known: int(EngineFormat)}
	}
	return nil
}

// guardTableBytesMax is an upper bound on the size of the table that holds only the guard record, a one-byte value with
// the layout version; see placeGuard.
const guardTableBytesMax = 4 << 10

// checkLayout reads the layout version from the guard record, which it finds in the small tables of dir. Opening Pebble
// read-only would also work, but would replay all WALs, which takes about 200 ms.
func checkLayout(fsys vfs.FS, dir string) error {
	names, err := fsys.List(dir)
	if err != nil {
		return nil
	}

	slices.Sort(names)
	for _, name := range names {
		path := fsys.PathJoin(dir, name)
		info, err := fsys.Stat(path)
		if !strings.HasSuffix(name, ".sst") || err != nil || info.Size() > guardTableBytesMax {
			continue
		}
		value, err := readGuard(fsys, path)
		if err == nil && len(value) > 0 && value[0] != layoutVersion {
			return wrongVersion("raft log in "+dir, value[0])
		}
	}

	return nil
}

// readGuard returns the value of the guard record in a table, or nil if the table has none.
func readGuard(fsys vfs.FS, path string) (value []byte, err error) {
	file, err := fsys.Open(path)
	if err != nil {
		return nil, err
	}

	readable, err := sstable.NewSimpleReadable(file)
	if err != nil {
		return nil, errors.Join(err, file.Close())
	}

	options := new(pebble.Options)
	options.EnsureDefaults()
	table, err := sstable.NewReader(context.Background(), readable, options.MakeReaderOptions())
	if err != nil {
		return nil, errors.Join(err, readable.Close())
	}
	defer func() { err = errors.Join(err, table.Close()) }()

	records, err := table.NewIter(sstable.NoTransforms, nil, nil, sstable.AssertNoBlobHandles)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, records.Close()) }()

	if found := records.SeekGE(guardKey(), 0); found != nil && string(found.K.UserKey) == string(guardKey()) {
		read, _, err := found.V.Value(nil)
		return slices.Clone(read), err
	}
	return nil, records.Error()
}
