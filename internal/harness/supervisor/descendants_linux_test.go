package supervisor

import (
	"os"
	"os/exec"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/await"
)

const exitMainThread = "RAFTMARK_TEST_EXIT_MAIN_THREAD"

// Packages are initialized on the main thread.
var _ = func() bool {
	if os.Getenv(exitMainThread) != "" {
		_, _, _ = syscall.RawSyscall(syscall.SYS_EXIT, 0, 0, 0)
	}
	return true
}()

// Such a process still holds its ports, so a restart must wait for it.
func TestProcessLivesUntilItsLastThreadExits(t *testing.T) {
	cmd := exec.CommandContext(t.Context(), os.Args[0])
	cmd.Env = append(os.Environ(), exitMainThread+"=1")
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() })
	pid := cmd.Process.Pid
	exited, err := await.Until(t.Context(), time.Minute, func() bool {
		p, _ := readProcess(pid)
		return p.state == 'Z'
	})
	if !exited {
		t.Fatalf("the main thread did not exit: %v", err)
	}
	if all, err := descendants(); !slices.ContainsFunc(all, func(p process) bool { return p.pid == pid }) {
		t.Errorf("got %v and %v, want process %d", all, err, pid)
	}
}
