package hostwatch

import (
	"os"
	"os/exec"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/prometheus/procfs"

	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/internal/program"
	"github.com/raftmark/raftmark/loadgen"
)

func TestMain(m *testing.M) {
	if os.Args[len(os.Args)-1] == program.HostWatch {
		_ = Main(os.Stdout)
		return
	}
	os.Exit(m.Run())
}

// The meter defines a host pause as time in which its probe process is neither running nor waiting for a CPU. Stopping
// that process with SIGSTOP therefore simulates a host pause.
func TestMeterReportsSIGSTOPAsHostPause(t *testing.T) {
	if _, err := os.Stat("/proc/self/schedstat"); err != nil {
		t.Skip("the kernel has no scheduler statistics")
	}
	cmd := exec.Command(os.Args[0], program.HostWatch)
	m := start(cmd)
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
	proc, err := procfs.NewDefaultFS()
	if err != nil || busyProcess.Start() != nil {
		t.Fatal("cannot read /proc or start a shell")
	}
	defer func() { _, _ = busyProcess.Process.Kill(), busyProcess.Wait() }()
	parentUsage, unrelatedUsage := usage{proc: proc, root: os.Getpid()}, usage{proc: proc, root: -1}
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
