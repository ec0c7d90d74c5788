package supervisor

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/prometheus/procfs"

	"github.com/raftmark/raftmark/bench/system/product"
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

// A main thread that has exited is a lasting example of one whose state says nothing about the others.
func TestProcessIsPausedOnlyIfAllThreadsAre(t *testing.T) {
	dir := t.TempDir()
	script := "echo $$ >new; mv new own; exec env " + exitMainThreadEnv + `=1 "$0"`
	program, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	n, err := Start(Options{
		Commands: []product.Command{{Program: "sh", Args: []string{"-c", script, program}}},
		Dir:      dir,
		Log:      filepath.Join(dir, "log"),
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = n.Close() })

	pid := awaitNumberInFile(t, filepath.Join(dir, "own"))
	if exited, err := await.Until(t.Context(), time.Minute, func() bool { return stateOf(pid) == "Z" }); !exited {
		t.Fatalf("the main thread did not exit: %v", err)
	}
	if paused, err := n.Paused(); paused || err != nil {
		t.Errorf("before Pause: got paused = %t and the error %v, want false", paused, err)
	}

	if err := n.Pause(); err != nil {
		t.Fatal(err)
	}
	threads, err := procfs.AllThreads(pid)
	if len(threads) < 2 {
		t.Fatalf("got %d threads and the error %v, want several", len(threads), err)
	}
	for _, thread := range threads {
		if stat, err := thread.Stat(); thread.PID != pid && stat.State != "T" {
			t.Errorf("thread %d has the state %q (error: %v), want T", thread.PID, stat.State, err)
		}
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
