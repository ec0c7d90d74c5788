package child

import (
	"errors"
	"fmt"
	"io/fs"

	"github.com/prometheus/procfs"
)

// processStopped reports whether all threads of a process are stopped (state T in proc_pid_stat(5)). A thread in an
// uninterruptible system call has not stopped yet, and may still write to the disk.
func processStopped(pid int) (bool, error) {
	threads, err := procfs.AllThreads(pid)
	if err != nil || len(threads) == 0 {
		return false, errors.Join(err, fmt.Errorf("process %d has no threads", pid))
	}
	for _, thread := range threads {
		stat, err := thread.Stat()
		if errors.Is(err, fs.ErrNotExist) {
			continue // the thread has exited
		}
		if err != nil || stat.State != "T" {
			return false, err
		}
	}
	return true, nil
}
