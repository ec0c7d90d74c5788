package child

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
)

// TestMain acts as a worker process if its only argument is a mode. In mode "repeat" the worker echoes each request, in
// mode "die" it exits, and in any other mode it never replies.
func TestMain(m *testing.M) {
	if len(os.Args) != 2 || strings.HasPrefix(os.Args[1], "-") {
		os.Exit(m.Run())
	}
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		switch os.Args[1] {
		case "repeat":
			fmt.Println(lines.Text())
		case "die":
			fmt.Fprintln(os.Stderr, "the device is gone")
			os.Exit(3)
		}
	}
}

func startTestWorker(t *testing.T, mode string) *Worker {
	t.Helper()
	executable, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	c, err := StartWorker("the child", exec.Command(executable, mode))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	return c
}

func TestWorkerRepliesUntilClosed(t *testing.T) {
	c := startTestWorker(t, "repeat")
	for want := range 3 {
		got := -1
		if err := c.Tell(t.Context(), 0, want, &got); err != nil || got != want {
			t.Errorf("got reply %d and error %v, want reply %d", got, err, want)
		}
	}
	if err := errors.Join(c.Close(), c.Close()); err != nil {
		t.Errorf("close: %v", err)
	}
	if err := c.Tell(t.Context(), 0, 1, new(int)); !errors.Is(err, ErrClosed) {
		t.Errorf("got %v, want %v", err, ErrClosed)
	}
}

func TestWorkerExitReportsStatusAndStderr(t *testing.T) {
	c := startTestWorker(t, "die")
	const want = "exit status 3: the device is gone"
	if err := c.Tell(t.Context(), 0, 1, new(int)); err == nil || err.Error() != "the child exited: "+want {
		t.Errorf("got %v, want %q", err, want)
	}
	if err := c.Close(); err == nil || !strings.Contains(err.Error(), "exit status 3: the device is gone") {
		t.Errorf("close: got %v, want the exit status and stderr", err)
	}
}

func TestUnresponsiveWorkerIsKilled(t *testing.T) {
	c := startTestWorker(t, "nothing")
	ctx, cancel := context.WithCancelCause(t.Context())
	errCanceled := errors.New("canceled by the test")
	result := make(chan error, 1)
	go func() { result <- c.Tell(ctx, 0, 1, new(int)) }()
	cancel(errCanceled)
	if err := <-result; !errors.Is(err, errCanceled) {
		t.Errorf("got %v, want %v", err, errCanceled)
	}
	if err := c.Close(); err == nil || !strings.Contains(err.Error(), "killed") {
		t.Errorf("close: got %v, want an error that reports the kill", err)
	}
}
