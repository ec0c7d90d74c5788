package storage

import (
	"fmt"
	"os"

	"golang.org/x/sys/unix"
)

// markOf returns the inode number of file. It omits the birth time, because on macOS a copy may preserve it and a user
// may set it.
func markOf(file *os.File) (mark, error) {
	var s unix.Stat_t
	if err := unix.Fstat(int(file.Fd()), &s); err != nil {
		return mark{}, fmt.Errorf("fstat: %w", err)
	}
	return mark{inode: s.Ino}, nil
}

// systemOf returns the type of the file system that holds file.
func systemOf(file *os.File) (string, error) {
	var s unix.Statfs_t
	if err := unix.Fstatfs(int(file.Fd()), &s); err != nil {
		return "", fmt.Errorf("fstatfs: %w", err)
	}
	return unix.ByteSliceToString(s.Fstypename[:]), nil
}
