package datasync

import (
	"os"

	"golang.org/x/sys/unix"
)

// File makes the file's data durable with fdatasync(2), which skips metadata that is not needed to read the data back.
func File(file *os.File) error { return unix.Fdatasync(int(file.Fd())) }
