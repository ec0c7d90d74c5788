package child

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// processStopped reports whether all threads of a process are stopped (state T in proc_pid_stat(5)). A thread in an
// uninterruptible system call has not stopped yet, and may still write to the disk.
func processStopped(pid int) (bool, error) {
	files, err := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/stat", pid))
	if err != nil || len(files) == 0 {
		return false, errors.Join(err, fmt.Errorf("process %d has no threads", pid))
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if errors.Is(err, fs.ErrNotExist) {
			continue // the thread has exited
		}
		if err != nil {
			return false, err
		}
		// The state follows the command name, which is in parentheses and may contain any character.
		if _, after, ok := bytes.Cut(text[max(0, bytes.LastIndexByte(text, ')')):], []byte(") ")); !ok || after[0] != 'T' {
			return false, nil
		}
	}
	return true, nil
}
