package supervisor

import (
	"os"
	"slices"

	"github.com/prometheus/procfs"
)

// descendants returns all descendants of this process that have not exited. State is the state of the main thread, as
// in ps: T means stopped, and Z means exited.
func descendants() (found []procfs.ProcStat, err error) {
	all, err := procfs.AllProcs()
	children := map[int][]procfs.ProcStat{}
	for _, listed := range all {
		if p, err := listed.Stat(); err == nil { // an error means that the process no longer exists
			children[p.PPID] = append(children[p.PPID], p)
		}
	}
	for next := children[os.Getpid()]; len(next) > 0; next = next[1:] {
		if p := next[0]; p.State != "Z" || p.NumThreads > 1 { // files and sockets stay open until all threads exit
			found = append(found, p)
		}
		next = append(next, children[next[0].PID]...)
	}
	return found, err
}

// hasRunningThread reports whether a thread of a process has neither stopped nor exited. Each thread acts on SIGSTOP by
// itself, so the others can still write or send after the main thread has stopped.
func hasRunningThread(p procfs.ProcStat) bool {
	threads, _ := procfs.AllThreads(p.PID) // an error means that the process no longer exists
	return slices.ContainsFunc(threads, func(thread procfs.Proc) bool {
		stat, err := thread.Stat()
		return err == nil && !slices.Contains([]string{"T", "t", "Z", "X"}, stat.State)
	})
}
