package datasync

import (
	"os"

	"golang.org/x/sys/unix"
)

// File makes the file's data durable, along with only the metadata needed to read it back.
func File(file *os.File) error { return unix.Fdatasync(int(file.Fd())) }
