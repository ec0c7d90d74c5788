package datafiles

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/statefile"
)

// Loss says what happened to a file or directory. It is empty if nothing is known to have happened.
type Loss string

// The ways to lose a file.
const (
	Removed   Loss = "was removed, renamed or unmounted"
	Replaced  Loss = "was replaced or unmounted"
	Truncated Loss = "was truncated"
	// zeroed means that the file begins with zeros. A write after a truncation restores the size, but leaves a hole.
	zeroed Loss = "was truncated or zeroed"
)

// At returns the error that reports this loss of path.
func (l Loss) At(path string) error {
	return fmt.Errorf("%s %s while the node was running, so a restart would not find its data", path, l)
}

// IsMissing reports whether err proves that a path leads to no file. Errors such as EMFILE and EACCES prove nothing.
func IsMissing(err error) bool {
	return errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR) || errors.Is(err, syscall.ESTALE)
}

// kind determines when a restart needs a file.
type kind int

const (
	unwatched kind = iota // never: locks, Pebble's options, spare and temporary files
	state                 // always
	marker                // always, but only its name
	manifest              // while it is open
	wal                   // until Engine.Repair
	table                 // if Engine.Needed says so
	blob                  // always, because Pebble does not name those in use; a new one is empty if it got no filler
	segment               // like a table, but it begins with zeros until its first record
)

func kindOf(name string) kind {
	switch extension := filepath.Ext(name); {
	case name == storage.WatermarkName, name == statefile.Name:
		return state
	case strings.HasPrefix(name, "marker."):
		return marker
	case strings.HasPrefix(name, "MANIFEST-"):
		return manifest
	case extension == ".log":
		return wal
	case extension == ".sst":
		return table
	case extension == ".blob":
		return blob
	case extension == ".segment":
		return segment
	}

	return unwatched
}

// file is a file that should exist.
type file struct {
	path   string
	kind   kind
	handle vfs.File // nil, or the writer's handle, which the writer may close at any time

	// Only Check uses these fields.
	intact   fs.FileInfo // from the last inspection that found no loss
	open     bool
	loss     Loss
	misses   int // consecutive checks that found a loss
	repaired bool
}

// inspect updates f.open and f.intact, and returns the file's loss.
func (f *file) inspect(workingDir string) Loss {
	path := f.path
	found, err := os.Stat(path)
	if IsMissing(err) && !filepath.IsAbs(path) { // the process may have changed its working directory
		path = filepath.Join(workingDir, path)
		found, err = os.Stat(path)
	}

	replaced := f.loss == Replaced // closing the file does not add the missed writes to its replacement
	if f.handle != nil {
		own, ownErr := f.handle.Stat()
		f.open = !errors.Is(ownErr, fs.ErrClosed)
		if err == nil && ownErr == nil {
			replaced = !sameFile(own, found)
		}
	}

	switch {
	case IsMissing(err):
		return Removed
	case err != nil, f.kind == marker:
		return ""
	case replaced:
		return Replaced
	case f.intact != nil && found.Size() < f.intact.Size(), found.Size() == 0 && f.mustHaveContent():
		return Truncated
	case filepath.Base(path) == storage.WatermarkName: // any of its slots may be corrupt
	case f.mayHaveChanged(found) && beginsWithZeros(path):
		return zeroed
	}

	f.intact = found
	return ""
}

// mustHaveContent reports whether the file is never empty while a restart needs it.
func (f *file) mustHaveContent() bool { return f.kind != wal && f.kind != manifest && f.kind != blob }

// mayHaveChanged keeps Check from reading files that are at rest.
func (f *file) mayHaveChanged(found fs.FileInfo) bool {
	if f.intact == nil {
		return f.handle != nil
	}
	return f.open || found.Size() != f.intact.Size() || !found.ModTime().Equal(f.intact.ModTime())
}

// sameFile is like os.SameFile, which does not accept a vfs.FileInfo.
func sameFile(a, b fs.FileInfo) bool {
	x, y := a.Sys().(*syscall.Stat_t), b.Sys().(*syscall.Stat_t)
	return x.Dev == y.Dev && x.Ino == y.Ino
}

// headBytes covers a field that is never zero in each watched format.
const headBytes = 32

func beginsWithZeros(path string) bool {
	handle, err := os.Open(path)
	if err != nil {
		return false
	}
	var head [headBytes]byte
	n, _ := handle.Read(head[:]) // an error proves nothing
	_ = handle.Close()           // opened read-only
	return n > 0 && head == [headBytes]byte{}
}
