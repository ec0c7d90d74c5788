package study

import (
	"errors"
	"fmt"
	"os"

	"golang.org/x/sys/unix"
)

// ErrLocked means that another process is running measurements in the same directory. Lock wraps it.
var ErrLocked = errors.New("in use by another study or league")

// Lock creates the directory and takes an exclusive flock on it, without waiting. A caller must hold the lock while it
// measures, because each measurement deletes the working files of the previous one. The lock leaves no file behind, and
// the kernel releases it if the process dies.
func (f Folder) Lock() (unlock func(), err error) {
	if err := os.MkdirAll(f.Path, 0o755); err != nil {
		return nil, err
	}
	dir, err := os.Open(f.Path)
	if err != nil {
		return nil, err
	}
	if err := unix.Flock(int(dir.Fd()), unix.LOCK_EX|unix.LOCK_NB); err != nil {
		_ = dir.Close() // nothing was written
		if errors.Is(err, unix.EWOULDBLOCK) {
			return nil, fmt.Errorf("output directory %s is %w: wait for it, or choose another with --output", f.Path, ErrLocked)
		}
		return nil, fmt.Errorf("lock output directory %s: %w", f.Path, err)
	}
	return func() {
		// Unlock explicitly. After Close alone, a child process between fork and exec would still hold the lock.
		_ = unix.Flock(int(dir.Fd()), unix.LOCK_UN)
		_ = dir.Close()
	}, nil
}
