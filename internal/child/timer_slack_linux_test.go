package child

import (
	"os"
	"os/exec"
	"runtime"
	"strings"
	"testing"
	"time"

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

func TestExecWithSlack(t *testing.T) {
	runtime.LockOSThread() // the thread exits with the test
	const wantEnv = "RAFTMARK_TEST_SLACK"
	if want := os.Getenv(wantEnv); want != "" {
		ExecWithSlack()
		other := make(chan time.Duration)
		go func() { slack, _ := sleep.Slack(); other <- slack }()
		if got := <-other; got.String() != want {
			t.Errorf("another thread has a slack of %v, want %s", got, want)
		}
		return
	}
	for inherited, want := range map[time.Duration]time.Duration{defaultSlack: timerSlack, 1000: 1000} {
		if err := sleep.SetSlack(inherited); err != nil {
			t.Fatal(err)
		}
		cmd := exec.Command(os.Args[0], "-test.run=^TestExecWithSlack$")
		cmd.Env = append(os.Environ(), wantEnv+"="+want.String())
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Errorf("started with %v: %v\n%s", inherited, err, out)
		}
	}
}
