package cpuwait

import (
	"bytes"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"golang.org/x/sys/unix"
)

// threadsMax limits the open files. With more threads, the waits count as unknown.
const threadsMax = 512

// threads reads the scheduler statistics of some threads. It keeps their files open, because opening one costs more
// than reading it.
type threads map[string]*thread // by path

type thread struct {
	file            int
	waited, wakeups int64 // as of the last read
}

// find adds the threads that the processes have now, and reports whether all of them fit. Their earlier waits do not
// count.
func (all threads) find(proc string, pids []int) (complete bool) {
	for _, pid := range pids {
		dir := filepath.Join(proc, strconv.Itoa(pid), "task")
		entries, _ := os.ReadDir(dir) // the process may have exited
		for _, e := range entries {
			path := filepath.Join(dir, e.Name(), "schedstat")
			if all[path] != nil {
				continue
			}
			if len(all) == threadsMax {
				return false
			}
			if file, err := unix.Open(path, unix.O_RDONLY|unix.O_CLOEXEC, 0); err == nil {
				t := &thread{file: file}
				t.waited, t.wakeups, _ = t.read() // the next read removes it after a failure
				all[path] = t
			}
		}
	}
	return true
}

// read returns the waits since the last read, and forgets the threads that have exited. ok is false if the kernel
// counts none of the threads.
func (all threads) read() (w waits, ok bool) {
	for path, t := range all {
		waited, wakeups, alive := t.read()
		if !alive {
			_ = unix.Close(t.file) // the file is read-only
			delete(all, path)
			continue
		}

		w = w.plus(waitsOf(time.Duration(waited-t.waited), wakeups-t.wakeups))
		t.waited = waited
		t.wakeups = wakeups
		ok = ok || wakeups > 0 // a kernel that has the statistics turned off reports zeros
	}
	return w, ok
}

// close closes all files.
func (all threads) close() {
	for _, t := range all {
		_ = unix.Close(t.file) // the file is read-only
	}
	clear(all)
}

// read returns the thread's nanoseconds on a run queue, and how often it got a CPU.
func (t *thread) read() (waited, wakeups int64, ok bool) {
	var text [80]byte
	n, _ := unix.Pread(t.file, text[:], 0) // -1 if the thread has exited
	fields := bytes.Fields(text[:max(0, n)])
	if len(fields) != 3 {
		return 0, 0, false
	}

	waited, waitedErr := strconv.ParseInt(string(fields[1]), 10, 64)
	wakeups, wakeupsErr := strconv.ParseInt(string(fields[2]), 10, 64)
	return waited, wakeups, waitedErr == nil && wakeupsErr == nil
}
