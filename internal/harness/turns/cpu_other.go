//go:build !linux

package turns

import "time"

// CPUTime reports that the CPU time of other processes is unknown.
func CPUTime([]int) (total time.Duration, ok bool) { return 0, false }
