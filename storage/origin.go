package storage

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/raftmark/raftmark/internal/descriptors"
)

// mark identifies a file within its file system by attributes that a copy does not preserve.
type mark struct {
	inode uint64 // 0 if unknown or not stable
	born  int64  // birth time in Unix nanoseconds; 0 if unknown
}

// origin identifies the directory and inode in which a metadata file such as IDENTITY was written. It is stored in that
// file, so that a copy of the file can be detected.
//
// It omits the device number, which depends on the order of device discovery and can change on reboot.
type origin struct {
	system    string // file system type; empty in older record formats
	dir, file mark
}

// stableInodes reports whether the inode numbers of directories and files survive a remount on this file system type.
// Unlisted types (FUSE, SMB, 9P, FAT) may reassign them. OverlayFS reassigns those of directories if its layers are on
// different file systems.
func stableInodes(system string) (dirs, files bool) {
	switch system {
	case "ext4", "xfs", "btrfs", "f2fs", "zfs", "bcachefs", "tmpfs", "nfs", "apfs", "hfs":
		return true, true
	case "overlay":
		return false, true
	}
	return false, false
}

// originOf returns the origin of file, which is in dir.
func originOf(dir string, file *os.File) (origin, error) {
	dirFile, err := descriptors.Await(func() (*os.File, error) { return os.Open(dir) })
	if err != nil {
		return origin{}, fmt.Errorf("open directory: %w", err)
	}
	defer func() { _ = dirFile.Close() }()

	system, systemErr := systemOf(file)
	dirMark, dirErr := markOf(dirFile)
	fileMark, fileErr := markOf(file)
	if err := errors.Join(systemErr, dirErr, fileErr); err != nil {
		return origin{}, fmt.Errorf("stat %s: %w", file.Name(), err)
	}

	dirs, files := stableInodes(system)
	if !dirs {
		dirMark.inode = 0
	}
	if !files {
		fileMark.inode = 0
	}
	return origin{system: system, dir: dirMark, file: fileMark}, nil
}

// originOfName returns the origin of dir/name.
func originOfName(dir, name string) (origin, error) {
	file, err := descriptors.Await(func() (*os.File, error) { return os.Open(filepath.Join(dir, name)) })
	if err != nil {
		return origin{}, err
	}
	defer func() { _ = file.Close() }()
	return originOf(dir, file)
}

// detectsCopies reports whether a copy on the same file system would have a different origin.
func (o origin) detectsCopies() bool { return o.dir != mark{} || o.file != mark{} }

// checkOrigins compares the current inodes and birth times of the directory and its record files with the stored ones.
// It returns a description of the differences, or "" if there are none. Unknown attributes are not compared.
func checkOrigins(dir string, identity origin, incarnation mark) (string, error) {
	now, err := originOfName(dir, identityName)
	if err != nil {
		return "", fmt.Errorf("read the inode of %s: %w", identityName, err)
	}

	last, err := originOfName(dir, incarnationName)
	if err != nil {
		return "", fmt.Errorf("read the inode of %s: %w", incarnationName, err)
	}

	var found []string
	if identity.system != "" && now.system != identity.system {
		found = append(found, fmt.Sprintf("%s is on %s, but was written on %s", identityName, now.system, identity.system))
	}

	for _, m := range []struct {
		what         string
		now, written mark
	}{
		{"the directory", now.dir, identity.dir}, {identityName, now.file, identity.file},
		{incarnationName, last.file, incarnation},
	} {
		if m.now.differs(m.written) {
			found = append(found, fmt.Sprintf("%s is %v, was %v", m.what, m.now, m.written))
		}
	}

	return strings.Join(found, ", "), nil
}

func (m mark) differs(written mark) bool {
	return (m.inode != 0 && written.inode != 0 && m.inode != written.inode) ||
		(m.born != 0 && written.born != 0 && m.born != written.born)
}

// String returns "inode 12 born 2026-01-02T15:04:05.000000006Z", with "unknown" for a missing value.
func (m mark) String() string {
	inode := "unknown"
	born := "unknown"
	if m.inode != 0 {
		inode = strconv.FormatUint(m.inode, 10)
	}
	if m.born != 0 {
		born = time.Unix(0, m.born).UTC().Format(time.RFC3339Nano)
	}
	return "inode " + inode + " born " + born
}

func parseMark(text string) (m mark, err error) {
	words := strings.SplitN(text, " ", 5)
	if len(words) != 4 || words[0] != "inode" || words[2] != "born" {
		return m, fmt.Errorf("found %.64q, want inode and birth: %w", text, ErrCorrupt)
	}
	if words[1] != "unknown" {
		if m.inode, err = parsePositive("inode", words[1]); err != nil {
			return m, err
		}
	}

	if words[3] != "unknown" {
		born, err := time.Parse(time.RFC3339Nano, words[3])
		if err != nil {
			return m, fmt.Errorf("birth %.64q: %w", words[3], ErrCorrupt)
		}
		m.born = born.UnixNano()
	}
	return m, nil
}

// originFields returns the names of the record fields that store an origin.
func originFields() []string { return []string{"file system", "folder", "file"} }

func (o origin) fields() []field {
	names := originFields()
	return []field{{names[0], o.system}, {names[1], o.dir.String()}, {names[2], o.file.String()}}
}

// origin parses the fields that origin.fields wrote.
func (r *record) origin() origin {
	names := originFields()
	return origin{
		system: r.values[names[0]],
		dir:    parsed(r, names[1], parseMark),
		file:   parsed(r, names[2], parseMark),
	}
}
