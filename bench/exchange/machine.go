package exchange

import (
	"time"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
)

// counters is a snapshot of host-wide counters. Unavailable counters are -1.
type counters struct {
	at   time.Time
	cpus int // the number of CPUs in the times; 0 if unknown
	// busy is the user and system time of all processes. softirq is the time in software interrupts. total is all CPU
	// time, including idle time.
	busy, softirq, total time.Duration
	// others is the CPU time of all processes outside the measurement, including their exited children.
	others time.Duration
	// Loopback counters for all processes. With offload, one packet may contain several segments.
	loBytes, loPackets int64
}

// Machine describes the host's activity while a command ran.
type Machine struct {
	// Foreign is the fraction of CPU time used by processes other than the endpoints and this process. It is -1 if
	// unknown, or if the interval was too short for the kernel's tick resolution. It refers to at most 16 CPUs.
	Foreign float64
	// Softirq is the time spent in software interrupts, or -1 if unknown.
	Softirq time.Duration
	// LoopbackBytes and LoopbackPackets count the loopback traffic of all processes, including headers; -1 if unknown.
	LoopbackBytes, LoopbackPackets int64
}

// foreignCPUMin is the minimum CPU time, summed over all processors, for which Foreign is reported. The kernel counts
// 10 ms ticks, so with fewer than 20 ticks a single tick is more than 5%.
const foreignCPUMin = 200 * time.Millisecond

// since returns the difference between two snapshots. own is the CPU time that the endpoints and this process used in
// that interval.
func (m counters) since(before counters, own time.Duration) Machine {
	d := Machine{Foreign: -1, Softirq: -1, LoopbackBytes: -1, LoopbackPackets: -1}
	if total := m.total - before.total; before.total >= 0 && total > 0 {
		counted := hostwatch.Counted(m.cpus) * float64(total)
		if counted >= float64(foreignCPUMin) {
			// Use the larger estimate, because either can be too low. Some processes may be hidden from /proc, and our own CPU
			// time can exceed the host's busy time if the kernel charges interrupts to the interrupted process.
			used := max(m.others-before.others, m.busy-before.busy-own, 0)
			d.Foreign = min(1, float64(used)/counted)
		}
		d.Softirq = m.softirq - before.softirq
	}

	if before.loBytes >= 0 && m.loBytes >= 0 {
		d.LoopbackBytes = m.loBytes - before.loBytes
		d.LoopbackPackets = m.loPackets - before.loPackets
	}
	return d
}
