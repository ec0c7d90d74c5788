package exchange

import (
	"testing"
	"time"
)

// The CPU share of processes other than the benchmark is the larger of two estimates. The first is the host's busy time
// minus the benchmark's CPU time. The second is the total CPU time of the other processes that are visible in /proc.
// The share is -1 (unknown) if the interval has too few clock ticks.
func TestCPUShareOfOtherProcesses(t *testing.T) {
	const ms = time.Millisecond
	for _, c := range []struct {
		name                                                string
		hostBusyTime, otherProcessTime, ownUsage, totalTime time.Duration
		want                                                float64
	}{
		{"no other load", 800 * ms, 0, 800 * ms, 1000 * ms, 0},
		{"other processes are visible in /proc", 800 * ms, 300 * ms, 500 * ms, 1000 * ms, 0.3},
		{"other processes are not visible in /proc", 800 * ms, 0, 500 * ms, 1000 * ms, 0.3},
		{"the benchmark's CPU time includes interrupts", 500 * ms, 100 * ms, 700 * ms, 1000 * ms, 0.1},
		{"another process reaped a long-running child", 500 * ms, 5000 * ms, 400 * ms, 1000 * ms, 1},
		{"interval too short", 100 * ms, 100 * ms, 0, 190 * ms, -1},
	} {
		before := counters{busy: time.Hour, others: time.Hour, total: 3 * time.Hour, loBytes: -1}
		after := counters{
			busy:   time.Hour + c.hostBusyTime,
			others: time.Hour + c.otherProcessTime,
			total: 3*time.Hour +
				c.totalTime,
		}
		if got := after.since(before, c.ownUsage).Foreign; got != c.want {
			t.Errorf("%s: got a CPU share of %v for other processes, want %v", c.name, got, c.want)
		}
	}
}

func TestIdleCPUsDoNotHideOtherProcesses(t *testing.T) {
	for cpus, want := range map[int]float64{1: 1, 2: 0.5, 8: 0.125, 64: 0.0625} {
		after := counters{cpus: cpus, others: time.Second, total: time.Duration(cpus) * time.Second}
		if got := after.since(counters{}, 0).Foreign; got != want {
			t.Errorf("one of %d CPUs is busy: got the share %v, want %v", cpus, got, want)
		}
	}
}
