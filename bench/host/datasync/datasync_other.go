//go:build !linux

package datasync

import (
	"errors"
	"os"
)

// File makes the file durable. On darwin this is F_FULLFSYNC.
func File(file *os.File) error { return file.Sync() }

// FileSystem requires Linux.
func FileSystem(string) error { return errors.ErrUnsupported }
