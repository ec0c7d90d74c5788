package hostwatch

import (
	"time"

	"github.com/prometheus/procfs"
)

// tick is the unit of CPU times in /proc (USER_HZ), which is the same on all architectures that Go supports.
const tick = 10 * time.Millisecond

// CPUTimes holds CPU times since boot, in seconds, summed over CPUs.
type CPUTimes struct {
	Busy           float64 // user and system time
	SoftIRQ, Steal float64
	Total          float64 // including idle time
	Partial        bool    // the host has further CPUs
}

// ReadCPU reads the times of the allowed CPUs, or of the whole host if it does not list each of them. They are zero if
// they are unavailable.
func ReadCPU(proc procfs.FS, allowed []int) (t CPUTimes) {
	host, _ := proc.Stat()
	var cpus []procfs.CPUStat
	for _, number := range allowed {
		if c, ok := host.CPU[int64(number)]; ok {
			cpus = append(cpus, c)
		}
	}
	if t.Partial = len(cpus) > 0 && len(cpus) == len(allowed) && len(cpus) < len(host.CPU); !t.Partial {
		cpus = []procfs.CPUStat{host.CPUTotal}
	}
	for _, c := range cpus {
		busy := c.User + c.Nice + c.System // User and Nice include the guest times
		t.Busy, t.SoftIRQ, t.Steal = t.Busy+busy, t.SoftIRQ+c.SoftIRQ, t.Steal+c.Steal
		t.Total += busy + c.Idle + c.Iowait + c.IRQ + c.SoftIRQ + c.Steal
	}
	return t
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
