package child

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/raftmark/raftmark/internal/poll"
)

// parentLogEnv makes TestPausedChildExitsWithItsParent act as the parent. It names the child's log.
const parentLogEnv = "RAFTMARK_TEST_PARENT_LOG"

func TestPausedChildExitsWithItsParent(t *testing.T) {
	if log := os.Getenv(parentLogEnv); log != "" {
		pauseChildAndWait(t, log)
		return
	}

	// The test adopts the child, within the same session. The child's process group is therefore not orphaned.
	if err := unix.Prctl(unix.PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0); err != nil {
		t.Fatal(err)
	}
	defer func() { _ = unix.Prctl(unix.PR_SET_CHILD_SUBREAPER, 0, 0, 0, 0) }()

	executable, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}

	parent := exec.Command(executable, "-test.run=^"+t.Name()+"$")
	parent.Env = append(os.Environ(), parentLogEnv+"="+filepath.Join(t.TempDir(), "log"))
	in, out, err := Pipes(parent)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _, _ = in.Close(), out.Close() }()

	var pid int
	_, err = fmt.Fscan(out, &pid)
	_ = parent.Process.Kill()
	_ = parent.Wait()
	if err != nil {
		t.Fatal(err)
	}

	exited := false
	defer func() {
		if !exited {
			_ = syscall.Kill(pid, syscall.SIGKILL)
		}
	}()

	poll.Until(t, "the paused child exits", func() bool {
		reaped, _ := unix.Wait4(pid, nil, unix.WNOHANG, nil)
		exited = reaped == pid
		return exited
	})
}

// pauseChildAndWait prints the process ID of a paused child, and waits until its own standard input closes.
func pauseChildAndWait(t *testing.T, log string) {
	p, err := Start(Spec{Program: "cat", Log: log}, nil)
	if err != nil {
		t.Fatal(err)
	}
	if err := p.Signal(syscall.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	poll.Until(t, "the child is paused", func() bool {
		stopped, _ := p.Stopped()
		return stopped
	})

	fmt.Println(p.Pid())
	bufio.NewScanner(os.Stdin).Scan()
}
