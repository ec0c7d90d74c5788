package supervisor

import (
	"os"
	"os/exec"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/prometheus/procfs"

	"github.com/raftmark/raftmark/internal/await"
)

const exitMainThreadEnv = "RAFTMARK_TEST_EXIT_MAIN_THREAD"

// This initializer runs on the main thread. If exitMainThreadEnv is set, the main thread exits and the others keep
// running.
var _ = func() bool {
	if os.Getenv(exitMainThreadEnv) != "" {
		_, _, _ = syscall.RawSyscall(syscall.SYS_EXIT, 0, 0, 0)
	}
	return true
}()

// A process whose main thread has exited still holds its ports, so a restart must wait until all of its threads exit.
func TestDescendantsIncludeProcessWhoseMainThreadExited(t *testing.T) {
	cmd := exec.CommandContext(t.Context(), os.Args[0])
	cmd.Env = append(os.Environ(), exitMainThreadEnv+"=1")
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() })
	pid := cmd.Process.Pid
	exited, err := await.Until(t.Context(), time.Minute, func() bool { return stateOf(pid) == "Z" })
	if !exited {
		t.Fatalf("the main thread did not exit: %v", err)
	}
	if processes, err := descendants(); !slices.ContainsFunc(processes,
		func(p procfs.ProcStat) bool { return p.PID == pid }) {
		t.Errorf("got descendants %v and error %v, want them to include process %d", processes, err, pid)
	}
}

// stateOf returns the state of a process's main thread, or "" if the process does not exist.
func stateOf(pid int) string {
	p, err := procfs.NewProc(pid)
	if err != nil {
		return ""
	}
	stat, _ := p.Stat()
	return stat.State
}
