package datasync

import (
	"errors"
	"os"

	"golang.org/x/sys/unix"
)

// File makes the file's data durable with fdatasync(2), which skips metadata that is not needed to read the data back.
func File(file *os.File) error { return unix.Fdatasync(int(file.Fd())) }

// FileSystem makes all files of the file system that contains dir durable, with syncfs(2).
func FileSystem(dir string) error {
	file, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(unix.Syncfs(int(file.Fd())), file.Close())
}
