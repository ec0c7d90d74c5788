package usage

import (
	"cmp"
	"io/fs"
	"path/filepath"
	"syscall"

	"github.com/prometheus/procfs"
)

// Node is the usage of one node. A value that could not be measured is 0.
type Node struct {
	// PID is the lowest ID of the node's running processes.
	PID int
	// MemoryBytes is the sum of their resident set sizes. It needs Linux.
	MemoryBytes float64
	// PeakMemoryBytes is the sum of the peak resident set sizes (VmHWM) of the processes. It needs Linux.
	PeakMemoryBytes float64
	// MappedBytes is the part of MemoryBytes that maps files, such as the executable, also on tmpfs.
	MappedBytes float64
	// DiskBytes is the space allocated to the files. It includes preallocated space, and excludes holes.
	DiskBytes float64
}

// Of measures the given processes, and the files below dir. It skips those that disappear in the meantime.
func Of(pids []int, dir string) (n Node) {
	for _, pid := range pids {
		if process, err := procfs.NewProc(pid); err == nil {
			status, _ := process.NewStatus()
			n.PeakMemoryBytes += float64(status.VmHWM)
			n.MemoryBytes += float64(status.VmRSS)
			n.MappedBytes += float64(status.RssFile + status.RssShmem)
			n.PID = min(pid, cmp.Or(n.PID, pid))
		}
	}

	_ = filepath.Walk(dir, func(_ string, info fs.FileInfo, err error) error {
		if err == nil && info.Mode().IsRegular() {
			n.DiskBytes += 512 * float64(info.Sys().(*syscall.Stat_t).Blocks)
		}
		return nil
	})
	return n
}
