package child

import (
	"os/exec"
	"runtime"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/internal/sleep"
)

func TestNodesHaveTimerSlack(t *testing.T) {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	before, err := sleep.Slack()
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	cmd := exec.Command("cat", "/proc/self/timerslack_ns")
	cmd.Stdout = &out
	if err := startWithSlack(cmd, (*exec.Cmd).Start); err != nil {
		t.Fatal(err)
	}
	if err := cmd.Wait(); err != nil {
		t.Fatal(err)
	}
	if out.String() != "500000\n" {
		t.Errorf("a process has %q ns, want 500000", out.String())
	}
	if after, err := sleep.Slack(); err != nil || after != before {
		t.Errorf("who started it has %d ns, before %d: %v", after, before, err)
	}
}
