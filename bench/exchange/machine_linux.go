package exchange

import (
	"slices"
	"strings"
	"time"

	"github.com/prometheus/procfs"
)

// tick is the unit of process CPU times (USER_HZ), which is the same on all architectures that Go supports.
const tick = 10 * time.Millisecond

// readMachine reads the host's counters. own lists the PIDs that belong to the measurement.
func readMachine(own ...int) counters {
	m := counters{at: time.Now(), busy: -1, softirq: -1, total: -1, loBytes: -1, loPackets: -1}
	proc, err := procfs.NewDefaultFS()
	if err != nil {
		return m
	}
	if stat, err := proc.Stat(); err == nil {
		c := stat.CPUTotal
		m.busy, m.softirq = seconds(c.User+c.Nice+c.System), seconds(c.SoftIRQ)
		m.total = m.busy + m.softirq + seconds(c.Idle+c.Iowait+c.IRQ+c.Steal)
	}
	if devices, err := proc.NetDev(); err == nil {
		if lo, ok := devices["lo"]; ok { // on loopback, received equals sent
			m.loBytes, m.loPackets = int64(lo.RxBytes), int64(lo.RxPackets)
		}
	}
	m.others = timeOfOthers(proc, own)
	return m
}

func seconds(s float64) time.Duration { return time.Duration(s * float64(time.Second)) }

// timeOfOthers sums the CPU time of all processes not in own, including their reaped children. It excludes the
// ksoftirqd threads, which handle network interrupts.
func timeOfOthers(proc procfs.FS, own []int) (used time.Duration) {
	processes, _ := proc.AllProcs() // empty if the system hides them
	for _, p := range processes {
		if slices.Contains(own, p.PID) {
			continue
		}
		stat, err := p.Stat()
		if err != nil || strings.HasPrefix(stat.Comm, "ksoftirqd/") { // an error means that the process has exited
			continue
		}
		used += time.Duration(int(stat.UTime+stat.STime)+stat.CUTime+stat.CSTime) * tick
	}
	return used
}
