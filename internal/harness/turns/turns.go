package turns

import (
	"math/rand/v2"
	"slices"
	"time"
)

// idleStep is how often Cycle checks whether a cluster is idle. It is at least one scheduler tick on common kernels,
// which is the resolution of another process's CPU time.
const idleStep = 4 * time.Millisecond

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
// with the processes that may still have background work. Cycle waits for at most limit until those are idle, and
// returns how long each cluster stayed busy.
func Cycle(order []int, limit time.Duration, turn func(cluster int) (pids []int, err error)) ([]time.Duration, error) {
	busy := make([]time.Duration, len(order))
	for _, cluster := range order {
		pids, err := turn(cluster)
		if err != nil {
			return busy, err
		}
		busy[cluster] = AwaitIdle(pids, limit)
	}
	return busy, nil
}

// AwaitIdle waits for at most limit until the processes are idle, and returns how long they stayed busy.
func AwaitIdle(pids []int, limit time.Duration) time.Duration {
	return awaitIdle(func() (time.Duration, bool) { return CPUTime(pids) }, limit)
}

// awaitIdle waits until cpuTime grows by less than a quarter of a core, or for at most limit. It returns the time for
// which it grew faster.
func awaitIdle(cpuTime func() (time.Duration, bool), limit time.Duration) (busy time.Duration) {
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
