package spill

import (
	"os"

	"golang.org/x/sys/unix"
)

// startWriteback starts to write a range to the disk. It does not wait, commit the journal or flush the disk's cache.
func startWriteback(file *os.File, offset, size int64) {
	_ = unix.SyncFileRange(int(file.Fd()), offset, size, unix.SYNC_FILE_RANGE_WRITE) // only a hint
}
