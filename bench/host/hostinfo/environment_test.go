package hostinfo

import (
	"runtime"
	"testing"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
)

func TestEnvironmentDescribesHost(t *testing.T) {
	e := Environment(t.TempDir(), "process")
	t.Logf("%+v", e)
	if e.Kernel == "" || e.CPUs < 1 || e.Placement != "process" {
		t.Errorf("got %+v, want a kernel version, at least one CPU and the given placement", e)
	}
	if runtime.GOOS == "linux" && (e.MemoryBytes == 0 || e.Filesystem == "") {
		t.Errorf("got %d bytes of memory and file system %q, want both to be set", e.MemoryBytes, e.Filesystem)
	}
}

func TestStealPercentIsInRange(t *testing.T) {
	if got := Read("/").Since(Read("/")).StealPercent; got < 0 || got > 100 {
		t.Errorf("got %v %% CPU steal, want 0 to 100", got)
	}
	if got := (Reading{}).Since(Reading{cpu: hostwatch.CPUTimes{Total: 1e18}}).StealPercent; got != 0 {
		t.Errorf("got %v percent CPU steal after the CPU time counters decreased, want 0", got)
	}
}
