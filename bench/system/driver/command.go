package driver

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/raftmark/raftmark/bench/host/program"
)

// Command runs each request as a process. It implements [Sender].
type Command struct {
	Dir  string              // working directory; empty to inherit this process's
	Env  []string            // additional variables, NAME=VALUE
	User *syscall.Credential // nil to run as the current user
}

// Send runs r.Args. The reply contains the exit code and the tail of stdout. If the command fails or stdout is empty,
// the reply also contains the tail of stderr.
func (c Command) Send(ctx context.Context, r Request) (Reply, error) {
	stdout := &tail{limit: 1 << 20}
	stderr := &tail{limit: stderrBytesMax}
	cmd := c.command(ctx, r.Args)
	cmd.Stdout = stdout
	cmd.Stderr = stderr

	err := run(cmd, func() {})
	exit, exited := errors.AsType[*exec.ExitError](err)
	switch {
	case err == nil && stdout.String() == "":
		return Reply{Body: stderr.String()}, nil
	case err == nil:
		return Reply{Body: stdout.String()}, nil
	case ctx.Err() != nil:
		return Reply{}, fmt.Errorf("%s did not exit: %w", r.Args[0], context.Cause(ctx))
	case exited:
		return Reply{Failed: true, Status: exit.ExitCode(), Body: stdout.String(), Error: stderr.String()}, nil
	}

	return Reply{}, err
}

// command returns a command that runs in its own process group. The group is killed when ctx is done.
func (c Command) command(ctx context.Context, args []string) *exec.Cmd {
	cmd := program.Pin(exec.CommandContext(ctx, args[0], args[1:]...))
	cmd.Dir, cmd.Env = c.Dir, append(os.Environ(), c.Env...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Credential: c.User}
	killWithParent(cmd.SysProcAttr)
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	cmd.WaitDelay = time.Second // a descendant may keep the pipes open
	return cmd
}

// run starts cmd, invokes the callback started, waits for the process to exit, and kills the rest of its process group.
func run(cmd *exec.Cmd, started func()) error {
	runtime.LockOSThread() // the parent-death signal is sent when the starting thread exits
	defer runtime.UnlockOSThread()
	err := cmd.Start()
	started()
	if err != nil {
		return err
	}
	err = cmd.Wait()
	_ = cmd.Cancel() // the group is usually empty
	if errors.Is(err, exec.ErrWaitDelay) {
		return nil
	}
	return err
}

const stderrBytesMax = 2 << 10

// tail keeps the last bytes that are written to it.
type tail struct {
	limit int
	mu    sync.Mutex
	text  []byte
}

func (t *tail) Write(b []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.text = append(t.text, b...)
	t.text = t.text[max(0, len(t.text)-t.limit):]
	return len(b), nil
}

func (t *tail) String() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return strings.TrimSpace(string(t.text))
}
