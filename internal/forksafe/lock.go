//go:build unix

package forksafe

import (
	"errors"
	"os"

	"golang.org/x/sys/unix"
)

// ReleaseLock removes the flock on file, and closes it.
func ReleaseLock(file *os.File) error {
	err := unix.Flock(int(file.Fd()), unix.LOCK_UN)
	return errors.Join(os.NewSyscallError("flock", err), file.Close())
}
