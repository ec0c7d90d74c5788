package hostwatch

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/prometheus/procfs"

	"github.com/raftmark/raftmark/internal/clock"
)

func FuzzParseProcess(f *testing.F) {
	for _, name := range []string{"", "redis-server", "a) R 1 (b", ")(", "x\ny"} {
		f.Add(name)
	}
	f.Fuzz(func(t *testing.T, name string) {
		parseProcess([]byte(name))
		parseDisk([]byte(name))

		text := fmt.Sprintf("9 (%s) S 7 9 9 0 -1 2129984 0 0 0 0 1 2 30 40 %s5 0 0\n", name, strings.Repeat("0 ", 21))
		want := Process{Name: name, parent: 7, lastCPU: 5, kernelThread: true, cpuTime: 3 * tick, reapedTime: 70 * tick}
		want.userTime = 31 * tick
		if got, _ := parseProcess([]byte(text)); got != want {
			t.Errorf("got %+v, want %+v", got, want)
		}
	})
}

func TestProcessesReadsTheCurrentProcess(t *testing.T) {
	all := Processes(procfs.DefaultMountPoint, func(pid int) bool { return pid != os.Getpid() })
	if got := all[os.Getpid()]; len(all) != 1 || got.parent != os.Getppid() || got.kernelThread {
		t.Errorf("got %+v, want only this process, with the parent %d", all, os.Getppid())
	}
}

func TestDiskCountersOfOldAndNewKernels(t *testing.T) {
	const first = "       1 0 10 0     2 0 20 0 7 0 0"
	for text, want := range map[string]diskReading{
		first + "\n":             {inFlight: 7, completed: 3, bytes: 30 * sectorBytes},
		first + " 4 0 0 0 8 0\n": {inFlight: 7, completed: 15, bytes: 30 * sectorBytes, discards: 4},
	} {
		if got, written := parseDisk([]byte(text)); got != want || !written {
			t.Errorf("%q: got %+v and written = %v, want %+v and true", text, got, written, want)
		}
	}
}

// The watcher's garbage collector is off between samples, so each allocation would touch new memory.
func TestSleepingAndPollingDoNotAllocate(t *testing.T) {
	clk := clock.New()
	thread := newSleeper()
	disks := newDisks()

	got := testing.AllocsPerRun(50, func() {
		thread.sleep(clk)
		disks.poll(disks.next)
	})
	if got > 0 {
		t.Errorf("got %v allocations per interval, want none", got)
	}
}
