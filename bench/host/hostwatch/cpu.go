package hostwatch

import "github.com/prometheus/procfs"

// CPUTimes holds CPU times since boot, in seconds, summed over CPUs.
type CPUTimes struct {
	Busy           float64 // user and system time
	User           float64 // the part of Busy in user mode
	SoftIRQ, Steal float64
	Total          float64 // including idle time
	CPUs           int     // the number of CPUs in the sums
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

	t.Partial = len(cpus) > 0 && len(cpus) == len(allowed) && len(cpus) < len(host.CPU)
	t.CPUs = len(cpus)
	if !t.Partial {
		t.CPUs = len(host.CPU)
		cpus = []procfs.CPUStat{host.CPUTotal}
	}

	for _, c := range cpus {
		busy := c.User + c.Nice + c.System // User and Nice include the guest times
		t.Busy += busy
		t.User += c.User + c.Nice
		t.SoftIRQ += c.SoftIRQ
		t.Steal += c.Steal
		t.Total += busy + c.Idle + c.Iowait + c.IRQ + c.SoftIRQ + c.Steal
	}
	return t
}
