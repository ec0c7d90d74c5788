package outdir

import (
	"errors"
	"os"

	"golang.org/x/sys/unix"

	"github.com/raftmark/raftmark/internal/forksafe"
)

// ErrLocked means that another process holds the lock on the directory.
var ErrLocked = errors.New("the directory is locked")

// Lock creates dir and takes an exclusive flock on it. If the lock is held, it waits or returns ErrLocked. The lock
// leaves no file behind, and the kernel releases it if the process dies. If the file system cannot lock directories, as
// with some network mounts, Lock succeeds without a lock.
func Lock(dir string, wait bool) (unlock func(), err error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, err
	}

	file, err := os.Open(dir)
	if err != nil {
		return nil, err
	}

	how := unix.LOCK_EX
	if !wait {
		how |= unix.LOCK_NB
	}

	err = unix.Flock(int(file.Fd()), how)
	for errors.Is(err, unix.EINTR) {
		err = unix.Flock(int(file.Fd()), how)
	}
	if errors.Is(err, unix.EWOULDBLOCK) {
		_ = file.Close() // nothing was written
		return nil, ErrLocked
	}

	return func() { _ = forksafe.ReleaseLock(file) }, nil
}
