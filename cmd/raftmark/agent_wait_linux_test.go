package main

import (
	"bufio"
	"context"
	"errors"
	"os"
	"os/exec"
	"os/signal"
	"strings"
	"syscall"
	"testing"
	"time"
)

// initEnv is the environment variable that makes the test binary act as an init process (PID 1). An init process reaps
// all of its children, including those of other tests, so it must run as a separate process.
const initEnv = "RAFTMARK_TEST_WAITS"

func TestInitProcessReapsOrphans(t *testing.T) {
	if os.Getenv(initEnv) != "" {
		runInitWithOrphan(t)
		return
	}

	t.Parallel()
	child := exec.CommandContext(t.Context(), os.Args[0], "-test.run", "^TestInitProcessReapsOrphans$")
	child.Env = append(os.Environ(), initEnv+"=yes", programEnv+"=")
	child.Stderr = os.Stderr
	stdout, err := child.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := child.Start(); err != nil {
		t.Fatal(err)
	}

	line, err := bufio.NewReader(stdout).ReadString('\n')
	orphanPID := strings.TrimSpace(line)
	if err != nil || orphanPID == "" {
		t.Fatalf("reading the orphan's PID: got %q, error %v", line, err)
	}

	for deadline := time.Now().Add(time.Minute); ; time.Sleep(time.Millisecond) {
		if _, err := os.Stat("/proc/" + orphanPID); errors.Is(err, os.ErrNotExist) {
			break
		}
		if time.Now().After(deadline) {
			t.Fatalf("the orphan %s was not reaped", orphanPID)
		}
	}

	if err := child.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	if err := child.Wait(); err != nil {
		t.Errorf("after SIGTERM: the init process failed with %v, want exit code 0", err)
	}
}

// runInitWithOrphan runs as the init process. It starts a shell that leaves an orphan, and prints the orphan's PID.
func runInitWithOrphan(t *testing.T) {
	ctx, stop := signal.NotifyContext(t.Context(), syscall.SIGTERM)
	defer stop()
	time.AfterFunc(time.Minute, func() { os.Exit(1) }) // in case the parent test has died
	shell := exec.Command("sh", "-c", "sleep 0.2 >&2 & echo $!")
	shell.Stdout = os.Stdout
	if err := shell.Start(); err != nil {
		t.Fatal(err)
	}
	if err := runAsInit(ctx); err != nil || !errors.Is(ctx.Err(), context.Canceled) {
		t.Errorf("runAsInit returned %v, want nil after SIGTERM", err)
	}
}
