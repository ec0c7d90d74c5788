//go:build unix

package storage

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/raftmark/raftmark/internal/descriptors"
	"github.com/raftmark/raftmark/internal/forksafe"
)

// takeLock locks dir with flock. forksafe.ReleaseLock or the exit of the process releases the lock.
func takeLock(dir string) (*os.File, error) {
	lock, err := descriptors.Await(func() (*os.File, error) {
		return os.OpenFile(filepath.Join(dir, lockName), os.O_CREATE|os.O_RDWR, 0o644)
	})
	if err != nil {
		return nil, fmt.Errorf("open lock: %w", err)
	}

	err = unix.Flock(int(lock.Fd()), unix.LOCK_EX|unix.LOCK_NB)
	if errors.Is(err, unix.EWOULDBLOCK) {
		return nil, errors.Join(fmt.Errorf("%w: %s: lock: held by %s, want free",
			ErrLocked, dir, lockHolder(lock)), lock.Close())
	}
	if err == nil {
		err = lock.Truncate(0)
	}
	if err == nil {
		_, err = lock.WriteAt([]byte(strconv.Itoa(os.Getpid())+"\n"), 0)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("lock directory %s: %w", dir, err), forksafe.ReleaseLock(lock))
	}

	return lock, nil
}

// lockHolder describes the process whose PID is in the lock file. The lock belongs to the open file, so a process that
// inherited the descriptor holds it after the original exits. Processes started by Go do not inherit it.
func lockHolder(lock *os.File) string {
	buf := make([]byte, 20)
	n, _ := lock.ReadAt(buf, 0)
	pid, err := strconv.Atoi(strings.TrimSpace(string(buf[:n])))
	if err != nil || pid <= 0 {
		return "process unknown"
	}
	if errors.Is(unix.Kill(pid, 0), unix.ESRCH) {
		return fmt.Sprintf("process %d, which is not visible here: it passed the lock to another process, or runs in "+
			"another container", pid)
	}
	return fmt.Sprintf("process %d", pid)
}
