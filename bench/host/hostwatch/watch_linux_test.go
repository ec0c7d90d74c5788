package hostwatch

import (
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/prometheus/procfs"

	"github.com/raftmark/raftmark/bench/host/program"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/internal/fakeroot"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/loadgen"
)

func TestMain(m *testing.M) {
	if os.Args[len(os.Args)-1] == program.HostWatch {
		_ = Main(os.Stdout, Options{}, func() float64 { return 0 })
		return
	}
	if os.Args[len(os.Args)-1] == reportSuspension {
		printSuspension()
		return
	}
	os.Exit(m.Run())
}

// The meter defines a host pause as time in which its probe process is neither running nor waiting for a CPU. Stopping
// that process with SIGSTOP therefore simulates a host pause.
func TestMeterReportsSIGSTOPAsHostPause(t *testing.T) {
	need.FullSuite(t)
	if _, err := os.Stat("/proc/self/schedstat"); err != nil {
		t.Skip("the kernel has no scheduler statistics")
	}

	cmd := exec.Command(os.Args[0], program.HostWatch)
	m := &Meter{}
	m.Follow(Host{}, outputOf(cmd))
	defer m.Stop()
	pauseDetected, _ := await.Until(t.Context(), time.Minute, func() bool {
		_ = cmd.Process.Signal(syscall.SIGSTOP)
		_ = await.Pause(t.Context(), 2*longPause)
		_ = cmd.Process.Signal(syscall.SIGCONT)
		// On a busy host, the meter needs time to report the pause before the next SIGSTOP.
		reported, _ := await.Until(t.Context(), 3*time.Second, func() bool {
			pauses := m.Between(0, loadgen.Forever).pauses()
			return slices.ContainsFunc(pauses, func(p Span) bool { return p.Length() > longPause })
		})
		return reported
	})
	if !pauseDetected {
		t.Error("the meter reported no long pause")
	}
}

// The CPU usage of a process counts as interference unless the process is a descendant of the benchmark.
func TestCPUUsageOfOtherProcessesExcludesDescendants(t *testing.T) {
	busyProcess := exec.CommandContext(t.Context(), "sh", "-c", "while :; do :; done")
	const proc = procfs.DefaultMountPoint
	if err := busyProcess.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() { _, _ = busyProcess.Process.Kill(), busyProcess.Wait() }()

	parentUsage := usage{proc: proc, root: os.Getpid()}
	unrelatedUsage := usage{proc: proc, root: -1}
	unrelatedUsage.sample()
	countedByUnrelated, _ := await.Until(t.Context(), time.Minute, func() bool {
		share, _ := unrelatedUsage.sample()
		return share > 0 && unrelatedUsage.byProcess[busyProcess.Process.Pid] > 0
	})
	parentUsage.sample()
	if _, countedByParent := parentUsage.byProcess[busyProcess.Process.Pid]; !countedByUnrelated || countedByParent ||
		parentUsage.own == 0 {
		t.Errorf("busy process counted as interference: "+
			"got %v if the benchmark is an unrelated process and %v if it is the parent, "+
			"want true and false", countedByUnrelated, countedByParent)
	}
}

// The nodes of another host that shares this kernel are neither this host's load nor interference.
func TestSiblingsAreNeitherOwnNorOthers(t *testing.T) {
	after := func(seconds int) string {
		process := func(name string, parent, ticks int) string {
			return fmt.Sprintf("1 (%s) R %d %s%d %s77%s\n", name, parent, strings.Repeat("0 ", 9), seconds*ticks,
				strings.Repeat("0 ", 7), strings.Repeat(" 0", 30))
		}
		return filepath.Join(fakeroot.Files{
			"proc/2/stat": process("load", 0, 10),
			"proc/3/stat": process("agent", 2, 0),
			"proc/4/stat": process("node", 3, 50),
			"proc/5/stat": process("backup", 0, 20),
			"proc/stat":   fmt.Sprintf("cpu %d 0 0 %d 0 0 0 0 0 0\n", seconds*80, seconds*20),
		}.Root(t), "proc")
	}

	u := usage{proc: after(1), root: 2, siblings: []ProcessID{{"agent", 77}}}
	u.sample()
	before := u.own
	u.proc = after(2)
	if share, top := u.sample(); math.Abs(share-0.2) > 1e-9 || top != "backup" || math.Abs(u.own-before-0.1) > 1e-9 {
		t.Errorf("got %v used by %q and %v by the load, want 0.2 by backup and 0.1", share, top, u.own-before)
	}
}

// Process "far" saturates CPU 0, and process "near" uses a tenth of CPU 2.
func TestOnlyAllowedCPUsAreJudged(t *testing.T) {
	after := func(seconds int) string {
		process := func(name string, ticks, cpu int) string {
			return fmt.Sprintf("1 (%s) R 0 %s%d %s%d%s\n", name, strings.Repeat("0 ", 9), seconds*ticks,
				strings.Repeat("0 ", 24), cpu, strings.Repeat(" 0", 13))
		}
		times := func(name string, busy, idle int) string {
			return fmt.Sprintf("%s %d 0 0 %d 0 0 0 0 0 0\n", name, seconds*busy, seconds*idle)
		}
		return filepath.Join(fakeroot.Files{
			"proc/7/stat": process("far", 100, 0),
			"proc/8/stat": process("near", 10, 2),
			"proc/stat": times("cpu", 110, 290) + times("cpu0", 100, 0) + times("cpu1", 0, 100) + times("cpu2", 10, 90) +
				times("cpu3", 0, 100),
		}.Root(t), "proc")
	}

	for _, c := range []struct {
		cpus  []int
		share float64
		top   string
	}{
		{nil, .275, "far"}, {[]int{0, 1, 2, 3}, .275, "far"}, {[]int{2, 3}, .05, "near"}, {[]int{0}, 1, "far"},
		{[]int{0, 9}, .275, "far"},
	} {
		u := usage{proc: after(1), root: -1, cpus: c.cpus}
		u.sample()
		u.proc = after(2)
		if share, top := u.sample(); math.Abs(share-c.share) > 1e-9 || top != c.top {
			t.Errorf("CPUs %v: got %v used, most by %q, want %v and %q", c.cpus, share, top, c.share, c.top)
		}
	}
}

// The benchmark uses 20 of 100 ticks per second, half of them in user mode, and is the only visible process.
func TestInvisibleProcessesAreEstimatedInAContainer(t *testing.T) {
	for name, c := range map[string]struct {
		user, system, softirq int // ticks per second that the benchmark's processes do not explain
		neighbors             []ProcessID
		want                  float64
		blind                 bool
	}{
		"idle host":                         {},
		"kernel threads and interrupts":     {system: 40, softirq: 30},
		"process outside":                   {user: 40, system: 10, want: 0.5},
		"visible neighbor":                  {user: 50, neighbors: []ProcessID{{"load", 77}}, want: 0.5},
		"our own node in another container": {user: 50, neighbors: []ProcessID{{"agent", 5}}, blind: true},
	} {
		after := func(s int) string {
			idle := 80 - c.user - c.system - c.softirq
			return filepath.Join(fakeroot.Files{
				"proc/2/stat": fmt.Sprintf("2 (load) R 0 %s%d %[2]d %s77%s\n", strings.Repeat("0 ", 9), s*10,
					strings.Repeat("0 ", 6), strings.Repeat(" 0", 30)),
				"proc/stat": fmt.Sprintf("cpu %d 0 %d %d 0 0 %d 0 0 0\n", s*(10+c.user), s*(10+c.system), s*idle, s*c.softirq),
			}.Root(t), "proc")
		}

		u := usage{proc: after(1), root: 2, neighbors: c.neighbors}
		u.confined = !complete(Processes(u.proc, func(int) bool { return false }))
		u.sample()
		u.proc = after(2)
		if share, _ := u.sample(); math.Abs(share-c.want) > 1e-9 || u.blind != c.blind {
			t.Errorf("%s: got the share %v and blind = %t, want %v and %t", name, share, u.blind, c.want, c.blind)
		}
	}
}
