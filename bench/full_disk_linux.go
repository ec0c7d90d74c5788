package bench

import (
	"os"

	"golang.org/x/sys/unix"
)

// preallocate gives a file disk space without writing to it.
func preallocate(file *os.File, bytes int64) error {
	return unix.Fallocate(int(file.Fd()), 0, 0, bytes)
}
