package hostwatch

import (
	"time"

	"github.com/prometheus/procfs"
)

// tick is the unit of CPU times in /proc (USER_HZ), which is the same on all architectures that Go supports.
const tick = 10 * time.Millisecond

// CPUTimes holds CPU times since boot, in seconds, summed over all CPUs.
type CPUTimes struct {
	Busy           float64 // user and system time
	SoftIRQ, Steal float64
	Total          float64 // including idle time
}

// ReadCPU reads the host's CPU times. They are zero if they are unavailable.
func ReadCPU(proc procfs.FS) CPUTimes {
	host, _ := proc.Stat()
	c := host.CPUTotal
	busy := c.User + c.Nice + c.System // User and Nice include the guest times
	return CPUTimes{busy, c.SoftIRQ, c.Steal, busy + c.Idle + c.Iowait + c.IRQ + c.SoftIRQ + c.Steal}
}

// Process is the status of a process.
type Process struct{ procfs.ProcStat }

// Used returns the CPU time of the process and of its reaped children.
func (p Process) Used() time.Duration {
	return time.Duration(int(p.UTime+p.STime)+p.CUTime+p.CSTime) * tick
}

// Processes returns the status of all visible processes by PID, except those for which skip returns true.
func Processes(proc procfs.FS, skip func(pid int) bool) map[int]Process {
	listed, _ := proc.AllProcs() // empty if /proc cannot be listed
	all := map[int]Process{}
	for _, p := range listed {
		if skip(p.PID) {
			continue
		}
		if stat, err := p.Stat(); err == nil { // an error means that the process has exited
			all[p.PID] = Process{stat}
		}
	}
	return all
}
