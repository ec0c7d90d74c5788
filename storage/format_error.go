package storage

import (
	"errors"
	"fmt"
	"io/fs"
)

// FormatError means that this program cannot read the version of the stored data. It wraps [ErrFormat].
type FormatError struct {
	What         string // the format and its location; empty if a wrapping error names them
	Found, Known int
}

// Error names the version found, the versions supported, and the program to use instead.
func (e *FormatError) Error() string {
	reads := "up to"
	writer := "newer"
	if e.Found < e.Known {
		reads = "from"
		writer = "older"
	}
	text := fmt.Sprintf("%v: found version %d, this raftmark reads %s %d; start the %s one that wrote it",
		ErrFormat, e.Found, reads, e.Known, writer)
	if e.What != "" {
		text = e.What + ": " + text
	}
	return text
}

// Unwrap returns ErrFormat.
func (e *FormatError) Unwrap() error { return ErrFormat }

// checkFormats validates the format of the PEERS file, and then calls check if it is not nil. Without this step, PEERS
// would be read only after NewClaim has modified the directory.
func checkFormats(dir string, check func() error) error {
	if _, err := readPeers(dir); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("read peer incarnations: %w", err)
	}
	if check == nil {
		return nil
	}
	return check()
}
