//go:build !linux

package turns

import "time"

// KernelClocks is set if [CPUTime] works on this system.
const KernelClocks = false

// idleStep is how often Cycle checks whether a cluster is idle. The nodes report their own CPU time, and the step is
// long enough that the varying cost of their replies does not look like background work.
const idleStep = 20 * time.Millisecond

// CPUTime reports that the CPU time of other processes is unknown.
func CPUTime([]int) (total time.Duration, ok bool) { return 0, false }
