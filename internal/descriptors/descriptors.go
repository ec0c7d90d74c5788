package descriptors

import (
	"errors"
	"fmt"
	"math"
	"os"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// awaitPause is the delay between attempts to open a file.
const awaitPause = 2 * time.Millisecond

// Short reports whether err means that the process or the system has run out of file descriptors.
func Short(err error) bool { return errors.Is(err, syscall.EMFILE) || errors.Is(err, syscall.ENFILE) }

// Await calls open, and retries for as long as it fails with EMFILE or ENFILE. A call to open that fails in this way
// must have no side effects.
func Await[T any](open func() (T, error)) (T, error) {
	for {
		opened, err := open()
		if !Short(err) {
			return opened, err
		}
		time.Sleep(awaitPause)
	}
}

// Limit returns the process's soft limit on file descriptors. Go raises it to the hard limit at startup.
func Limit() (int, error) {
	var limit unix.Rlimit
	if err := unix.Getrlimit(unix.RLIMIT_NOFILE, &limit); err != nil {
		return 0, fmt.Errorf("get the file descriptor limit: %w", err)
	}
	return int(min(limit.Cur, math.MaxInt32)), nil
}

// InUse counts the open descriptors of this process. If it cannot open /dev/fd because no descriptor is free, it
// returns the limit.
func InUse() (int, error) {
	dir, err := os.Open("/dev/fd") // on Linux, a symlink to /proc/self/fd
	if Short(err) {
		return Limit()
	}
	if err != nil {
		return 0, fmt.Errorf("count file descriptors: %w", err)
	}
	names, err := dir.Readdirnames(-1)
	if err = errors.Join(err, dir.Close()); err != nil {
		return 0, fmt.Errorf("count file descriptors: %w", err)
	}
	return len(names) - 1, nil // exclude the directory's own descriptor
}
