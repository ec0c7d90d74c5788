package kv

import (
	"cmp"
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/storage"
	logpebble "github.com/raftmark/raftmark/storage/pebble"
	"github.com/raftmark/raftmark/storage/statefile"
)

const (
	// versionName is the file in the state machine's directory that holds the record format version. Version 1 has no such
	// file. Version 2 adds blob files; see versionFS.
	versionName    = "VERSION"
	recordsVersion = 2
	versionPrefix  = "raftmark-machine "
)

// CheckFormats returns an error that wraps storage.ErrFormat if the state machine in o.Dir, of any kind, has an unknown
// format version. It writes nothing. Opening the state machine handles missing or corrupt files.
func CheckFormats(o Options) error {
	o = o.WithDefaults()
	return cmp.Or(checkRecords(o.FS, o.Dir), logpebble.CheckEngineFormat(o.FS, o.Dir),
		checkStateFile(o.FS, o.FS.PathJoin(o.Dir, statefile.Name)))
}

func checkRecords(fsys vfs.FS, dir string) error {
	path := fsys.PathJoin(dir, versionName)
	file, err := fsys.Open(path)
	if err != nil {
		return nil
	}
	defer func() { _ = file.Close() }()

	text, err := io.ReadAll(io.LimitReader(file, 64))
	if err != nil {
		return fmt.Errorf("read %s: %w", path, err)
	}

	found, err := strconv.Atoi(strings.TrimSpace(strings.TrimPrefix(string(text), versionPrefix)))
	if err != nil || found < 1 {
		return fmt.Errorf("%s: found %.40q, want %q and a version: %w", path, text, versionPrefix, storage.ErrCorrupt)
	}
	if found > recordsVersion {
		return &storage.FormatError{What: "state machine in " + dir, Found: found, Known: recordsVersion}
	}
	return nil
}

func checkStateFile(fsys vfs.FS, path string) error {
	file, err := fsys.Open(path)
	if err != nil {
		return nil
	}
	defer func() { _ = file.Close() }()
	return CheckStreamFormat(path, file)
}

// CheckStreamFormat is like [CheckFormats], but checks the header of a state stream. The argument what names the stream
// in the error message.
func CheckStreamFormat(what string, stream io.Reader) error {
	head := make([]byte, len(streamMagic)+1)
	if _, err := io.ReadFull(stream, head); err != nil || string(head[:len(streamMagic)]) != streamMagic {
		return nil
	}
	if v := head[len(streamMagic)]; v != streamVersion {
		return &storage.FormatError{What: "state in " + what, Found: int(v), Known: streamVersion}
	}
	return nil
}
