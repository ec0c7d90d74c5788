package turns

import (
	"time"

	"golang.org/x/sys/unix"
)

// KernelClocks is set if [CPUTime] works on this system.
const KernelClocks = true

// idleStep is how often Cycle checks whether a cluster is idle. It is at least one scheduler tick on common kernels,
// which is the resolution of another process's CPU time.
const idleStep = 4 * time.Millisecond

// CPUTime returns the total CPU time of the processes. It reads their CPU clocks, which have a higher resolution than
// the tick counts in /proc.
func CPUTime(pids []int) (total time.Duration, ok bool) {
	for _, pid := range pids {
		var t unix.Timespec
		if unix.ClockGettime(int32(^pid<<3|2), &t) != nil { // the ID that clock_getcpuclockid(3) returns
			return 0, false
		}
		total += time.Duration(t.Nano())
	}
	return total, len(pids) > 0
}
