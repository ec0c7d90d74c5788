package turns

import (
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"
)

func TestOrdersBalancePositionsAndPredecessors(t *testing.T) {
	for n := 1; n <= 8; n++ {
		positions := map[[2]int]int{}
		predecessors := map[[2]int]int{}
		for _, order := range Orders(rand.New(rand.NewPCG(1, 2)), n, 2*n) {
			for i, cluster := range order {
				positions[[2]int{i, cluster}]++
				if i > 0 {
					predecessors[[2]int{order[i-1], cluster}]++
				}
			}
		}
		for a := range n {
			for b := range n {
				if pair := [2]int{a, b}; positions[pair] != 2 || (a != b && predecessors[pair] != 2) {
					t.Errorf("%d clusters: cluster %d has position %d %d times, and follows cluster %d %d times, want 2 each",
						n, b, a, positions[pair], a, predecessors[pair])
				}
			}
		}
	}
}

func TestNextTurnWaitsForBackgroundWork(t *testing.T) {
	const ms = time.Millisecond
	for work, want := range map[time.Duration]time.Duration{0: 0, 40 * ms: 40 * ms, time.Hour: 100 * ms} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			cpuTime := func() (time.Duration, bool) { return min(work, time.Since(began)) + time.Since(began)/10, true }
			if busy := AwaitIdle(cpuTime, 100*ms); busy != want || time.Since(began) < want {
				t.Errorf("%v of background work: got %v busy after waiting %v, want %v", work, busy, time.Since(began), want)
			}
		})
	}
}

func TestPollingIsNotBackgroundWork(t *testing.T) {
	for _, work := range []time.Duration{0, 5 * idleStep} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			var replies time.Duration
			report := func() (time.Duration, bool) {
				replies += idleStep / 2
				return time.Second + replies + min(work, time.Since(began)), true
			}

			var cpu Polled
			busy := AwaitIdle(func() (time.Duration, bool) { return cpu.Read(report) }, time.Second)
			if used, _ := cpu.Read(report); busy != work || used != work {
				t.Errorf("%v of work: got %v busy, and %v of CPU time", work, busy, used)
			}
		})
	}
}
