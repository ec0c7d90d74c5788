package forksafe

import (
	"os"
	"syscall"
)

// Block delays the start of child processes until unblock is called. In between, the caller must neither start a
// process nor call Block again. On macOS, it must not create a socket or a pipe either, which takes the same lock.
func Block() (unblock func()) {
	// On Linux, package os forks once without the lock, to test for pidfd support. FindProcess completes that test.
	if self, err := os.FindProcess(os.Getpid()); err == nil {
		_ = self.Release() // cannot fail on Unix
	}

	syscall.ForkLock.RLock()
	return syscall.ForkLock.RUnlock
}
