//go:build unix

package forksafe

import (
	"errors"
	"os"
	"syscall"

	"golang.org/x/sys/unix"
)

// ReleaseLock removes the flock on file, and closes it.
func ReleaseLock(file *os.File) error {
	err := unix.Flock(int(file.Fd()), unix.LOCK_UN)
	return errors.Join(os.NewSyscallError("flock", err), file.Close())
}

// Block delays the start of child processes until unblock is called. In between, the caller must neither start a
// process nor call Block again.
func Block() (unblock func()) {
	// On Linux, package os forks once without the lock, to test for pidfd support. FindProcess completes that test.
	if self, err := os.FindProcess(os.Getpid()); err == nil {
		_ = self.Release() // cannot fail on Unix
	}

	syscall.ForkLock.RLock()
	return syscall.ForkLock.RUnlock
}
