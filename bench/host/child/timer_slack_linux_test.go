package child

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/sleep"
)

func TestStartWithSlackSetsOnlyChildTimerSlack(t *testing.T) {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	slackBefore, err := sleep.Slack()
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
		t.Errorf("got a timer slack of %q ns in the child, want 500000", out.String())
	}
	if slackAfter, err := sleep.Slack(); err != nil || slackAfter != slackBefore {
		t.Errorf("got a timer slack of %d ns in the parent, want it unchanged at %d ns (error: %v)", slackAfter, slackBefore,
			err)
	}
}

// The test starts its own binary as a child process, through a symbolic link. ExecWithSlack then re-executes the child.
// Afterwards, the child must have the same process name, and the expected timer slack on all threads.
func TestExecWithSlack(t *testing.T) {
	runtime.LockOSThread() // never unlocked, so the thread and its modified timer slack are discarded after the test
	const wantEnv = "RAFTMARK_TEST_SLACK"
	if want := os.Getenv(wantEnv); want != "" {
		ExecWithSlack(func() bool { return true })
		if name, err := os.ReadFile("/proc/self/comm"); string(name) != "link\n" {
			t.Errorf("got process name %q (error: %v), want \"link\"", name, err)
		}
		otherThreadSlack := make(chan time.Duration)
		go func() { slack, _ := sleep.Slack(); otherThreadSlack <- slack }()
		if got := <-otherThreadSlack; got.String() != want {
			t.Errorf("got a timer slack of %v on another thread, want %s", got, want)
		}
		return
	}

	link := filepath.Join(t.TempDir(), "link")
	if err := os.Symlink("/proc/self/exe", link); err != nil {
		t.Fatal(err)
	}

	for _, test := range []struct {
		arg0                 string
		inheritedSlack, want time.Duration
	}{{link, defaultSlack, timerSlack}, {link, 1000, 1000}, {"false", defaultSlack, defaultSlack}} {
		if err := sleep.SetSlack(test.inheritedSlack); err != nil {
			t.Fatal(err)
		}
		cmd := exec.Command(link, "-test.run=^TestExecWithSlack$")
		cmd.Args[0], cmd.Env = test.arg0, append(os.Environ(), wantEnv+"="+test.want.String())
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Errorf("child with argv[0] %s and an inherited timer slack of %v failed: %v\n%s", test.arg0, test.inheritedSlack,
				err,
				out)
		}
	}
}
