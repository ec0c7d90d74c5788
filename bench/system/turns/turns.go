package turns

import (
	"math/rand/v2"
	"slices"
	"time"
)

// CPUClock returns the CPU time that a cluster has used, if that is known. A nil CPUClock belongs to a cluster that
// needs no waiting.
type CPUClock func() (used time.Duration, ok bool)

// ClockOf returns the clock of processes on this host. It needs [KernelClocks].
func ClockOf(pids []int) CPUClock {
	return func() (time.Duration, bool) { return CPUTime(pids) }
}

// Orders returns the order of n clusters in each of the given number of cycles. The orders are the shuffled rows of a
// Williams design, so within 2n cycles each cluster runs equally often in each position and after each other cluster.
func Orders(random *rand.Rand, n, cycles int) (all [][]int) {
	for len(all) < cycles {
		var rows [][]int
		for first := range n {
			row := make([]int, n)
			for i := range row { // first, first+1, first-1, first+2, ...
				row[i] = (first + (i+1)/2) % n
				if i%2 == 0 {
					row[i] = (first + n - i/2) % n
				}
			}
			reversed := slices.Clone(row)
			slices.Reverse(reversed)
			rows = append(rows, row, reversed)
		}

		random.Shuffle(len(rows), func(i, j int) { rows[i], rows[j] = rows[j], rows[i] })
		all = append(all, rows...)
	}

	return all[:cycles]
}

// Cycle gives each cluster one turn, and stops at the first error. A turn returns when its operations have completed,
// with the clock that shows its background work. Cycle waits for at most limit until the cluster is idle, and
// returns how long each cluster stayed busy.
func Cycle(order []int, limit time.Duration, turn func(cluster int) (CPUClock, error)) ([]time.Duration, error) {
	busy := make([]time.Duration, len(order))
	for _, cluster := range order {
		cpuTime, err := turn(cluster)
		if err != nil {
			return busy, err
		}
		busy[cluster] = AwaitIdle(cpuTime, limit)
	}
	return busy, nil
}

// AwaitIdle waits until cpuTime grows by less than a quarter of a core, or for at most limit. It returns the time for
// which it grew faster.
func AwaitIdle(cpuTime CPUClock, limit time.Duration) (busy time.Duration) {
	if cpuTime == nil {
		return 0
	}

	began := time.Now()
	used, ok := cpuTime()
	for ok && busy < limit {
		time.Sleep(idleStep)
		earlier, elapsed := used, time.Since(began)
		used, ok = cpuTime()
		if used-earlier < (elapsed-busy)/4 {
			break
		}
		busy = elapsed
	}
	return busy
}
