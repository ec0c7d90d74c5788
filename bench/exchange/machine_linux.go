package exchange

import (
	"slices"
	"strings"
	"time"

	"github.com/prometheus/procfs"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/internal/cpuset"
)

// readMachine reads the host's counters. own lists the PIDs that belong to the measurement.
func readMachine(own ...int) counters {
	m := counters{at: time.Now(), busy: -1, softirq: -1, total: -1, loBytes: -1, loPackets: -1}
	proc, err := procfs.NewDefaultFS()
	if err != nil {
		return m
	}

	cpu := hostwatch.ReadCPU(proc, cpuset.Allowed("/"))
	if cpu.Total > 0 {
		m.cpus = cpu.CPUs
		m.busy, m.softirq, m.total = seconds(cpu.Busy), seconds(cpu.SoftIRQ), seconds(cpu.Total)
	}
	if devices, err := proc.NetDev(); err == nil {
		if lo, ok := devices["lo"]; ok { // on loopback, the receive and send counters are equal
			m.loBytes = int64(lo.RxBytes)
			m.loPackets = int64(lo.RxPackets)
		}
	}
	if !cpu.Partial { // the time of a process includes CPUs that the measurement cannot use
		m.others = timeOfOthers(procfs.DefaultMountPoint, own)
	}

	return m
}

func seconds(s float64) time.Duration { return time.Duration(s * float64(time.Second)) }

// timeOfOthers sums the CPU time of all processes except the given PIDs, including their reaped children. It excludes
// the ksoftirqd threads, which handle network interrupts.
func timeOfOthers(proc string, own []int) (used time.Duration) {
	isOwn := func(pid int) bool { return slices.Contains(own, pid) }
	for _, p := range hostwatch.Processes(proc, isOwn) {
		if !strings.HasPrefix(p.Name, "ksoftirqd/") {
			used += p.Used()
		}
	}
	return used
}
