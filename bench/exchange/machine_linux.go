package exchange

import (
	"slices"
	"strings"
	"time"

	"github.com/prometheus/procfs"

	"github.com/raftmark/raftmark/internal/harness/hostwatch"
)

// readMachine reads the host's counters. own lists the PIDs that belong to the measurement.
func readMachine(own ...int) counters {
	m := counters{at: time.Now(), busy: -1, softirq: -1, total: -1, loBytes: -1, loPackets: -1}
	proc, err := procfs.NewDefaultFS()
	if err != nil {
		return m
	}
	if cpu := hostwatch.ReadCPU(proc); cpu.Total > 0 {
		m.busy, m.softirq, m.total = seconds(cpu.Busy), seconds(cpu.SoftIRQ), seconds(cpu.Total)
	}
	if devices, err := proc.NetDev(); err == nil {
		if lo, ok := devices["lo"]; ok { // on loopback, the receive and send counters are equal
			m.loBytes, m.loPackets = int64(lo.RxBytes), int64(lo.RxPackets)
		}
	}
	m.others = timeOfOthers(proc, own)
	return m
}

func seconds(s float64) time.Duration { return time.Duration(s * float64(time.Second)) }

// timeOfOthers sums the CPU time of all processes except the given PIDs, including their reaped children. It excludes
// the ksoftirqd threads, which handle network interrupts.
func timeOfOthers(proc procfs.FS, own []int) (used time.Duration) {
	for _, p := range hostwatch.Processes(proc, func(pid int) bool { return slices.Contains(own, pid) }) {
		if !strings.HasPrefix(p.Comm, "ksoftirqd/") {
			used += p.Used()
		}
	}
	return used
}
