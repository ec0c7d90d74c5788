package logkind

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/storage"
)

// Log implementations (kinds), as named in the log_storage setting.
const (
	Pebble   = "pebble"
	Segments = "segments"
	Mem      = "mem" // has no files
)

// File names of a segment log.
const (
	SegmentEnd  = ".segment" // suffix of a segment
	SpareEnd    = ".spare"   // suffix of a segment that compaction has emptied
	SegmentCopy = "copy"     // temporary copy of the last segment
)

// pebbleFile matches the names of Pebble's files.
var pebbleFile = regexp.MustCompile(`^(\d+\.(log|sst|blob)|(MANIFEST|OPTIONS)-\d+|marker\..+|.+\.dbtmp|LOCK)$`)

// Files returns the sorted names of the files in dir that belong to a log of the given kind. The directory may hold
// other files, such as lost+found.
func Files(list Lister, dir, kind string) ([]string, error) {
	names, err := list(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("list the raft log: %w", err)
	}
	slices.Sort(names)
	return slices.DeleteFunc(names, func(name string) bool {
		if kind == Pebble {
			return !pebbleFile.MatchString(name)
		}
		return !strings.HasSuffix(name, SegmentEnd) && !strings.HasSuffix(name, SpareEnd) && name != SegmentCopy
	}), nil
}

// ConvertedDir returns the marker directory that exists while raftmark convert-log replaces the log in the data
// directory dir.
func ConvertedDir(dir string) string { return filepath.Join(dir, "converted") }

// CommittedDir returns the directory that holds a fully converted log of the given kind until its files are moved into
// place.
func CommittedDir(dir, kind string) string {
	return filepath.Join(storage.LogDir(dir), "converted-to-"+kind)
}

// IsManifestMarker reports whether name is Pebble's manifest marker, the file that makes a directory a Pebble store.
func IsManifestMarker(name string) bool { return strings.HasPrefix(name, "marker.manifest.") }

// Lister lists the names in a directory.
type Lister func(dir string) ([]string, error)

// Of returns the kind of log in the data directory dir, or "" if there is none.
func Of(list Lister, dir string) (string, error) {
	names, err := list(storage.LogDir(dir))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", fmt.Errorf("inspect the raft log: %w", err)
	}
	for _, name := range names {
		switch {
		case strings.HasSuffix(name, SegmentEnd):
			return Segments, nil
		case IsManifestMarker(name):
			return Pebble, nil
		}
	}
	return "", nil
}

// Check returns an error if the data directory holds another kind of log, or an interrupted conversion.
func Check(list Lister, dir, kind string) error {
	for _, sign := range []string{ConvertedDir(dir), CommittedDir(dir, Pebble), CommittedDir(dir, Segments)} {
		if _, err := list(sign); err == nil {
			return fmt.Errorf("%s: the conversion of its raft log was interrupted: run raftmark convert-log again", dir)
		} else if !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("look for a converted raft log: %w", err)
		}
	}

	found, err := Of(list, dir)
	switch {
	case err != nil || found == "" || found == kind:
	case kind == Mem:
		err = fmt.Errorf("log_storage: mem, but %s has a durable raft log: use --log-storage %s, or another directory",
			dir, found)
	default:
		err = fmt.Errorf("log_storage: %s, but the raft log in %s is of kind %s: start the node with --log-storage %s, "+
			"or convert the log with raftmark convert-log --to %s %s", kind, dir, found, found, kind, dir)
	}

	return err
}
