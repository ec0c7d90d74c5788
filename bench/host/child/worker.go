package child

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"sync"
	"syscall"
	"time"
)

// ErrClosed is returned by [Worker.Tell] after Close.
var ErrClosed = errors.New("already closed")

// exitTimeout is how long a worker whose pipes have failed may take to exit before it is killed.
const exitTimeout = time.Second

// replyTimeout is how long a worker may take to exit, and how long its reply may be overdue.
const replyTimeout = 30 * time.Second

// Worker is a child process that reads commands and writes replies, one JSON line each, with one command in flight at a
// time. It exits when its standard input closes, which also happens if the parent exits. Its methods are safe for
// concurrent use.
type Worker struct {
	name   string // used in errors
	cmd    *exec.Cmd
	ended  chan struct{} // closed when the process has exited
	err    error         // result of Wait; valid once ended is closed
	stderr headBuffer    // valid once ended is closed

	mu      sync.Mutex // held from sending a command until its reply is read
	in      io.WriteCloser
	out     *os.File
	answers *json.Decoder
	closed  bool
}

// StartWorker starts cmd as a worker. If cmd.Stderr is nil, errors include the beginning of the worker's stderr.
func StartWorker(name string, cmd *exec.Cmd) (*Worker, error) {
	c := &Worker{name: name, cmd: cmd, ended: make(chan struct{})}
	if cmd.Stderr == nil {
		cmd.Stderr = &c.stderr
	}
	var err error
	if c.in, c.out, err = Pipes(cmd); err != nil {
		return nil, fmt.Errorf("start %s: %w", name, err)
	}
	c.answers = json.NewDecoder(c.out)
	go func() {
		c.err = cmd.Wait()
		close(c.ended)
	}()
	return c, nil
}

// Tell sends a command and decodes the reply into answer. The parameter takes is the command's expected duration. The
// worker is killed if ctx is canceled or the reply is more than 30 s overdue.
func (c *Worker) Tell(ctx context.Context, takes time.Duration, command, answer any) error {
	line, err := json.Marshal(command)
	if err != nil {
		return fmt.Errorf("encode a command for %s: %w", c.name, err)
	}

	c.mu.Lock()
	defer c.mu.Unlock()

	if c.closed {
		return fmt.Errorf("%s: %w", c.name, ErrClosed)
	}

	within := takes + replyTimeout
	ctx, cancel := context.WithTimeoutCause(ctx, within, fmt.Errorf("%s did not reply within %v", c.name, within))
	defer cancel()

	inTime := context.AfterFunc(ctx, c.kill)
	if _, err = c.in.Write(append(line, '\n')); err == nil {
		err = c.answers.Decode(answer)
	}

	if !inTime() {
		return context.Cause(ctx)
	}
	if err == nil {
		return nil
	}

	late := time.AfterFunc(exitTimeout, c.kill) // give the worker time to print an error and exit
	<-c.ended
	late.Stop()
	if errors.Is(err, io.EOF) || errors.Is(err, syscall.EPIPE) || errors.Is(err, os.ErrClosed) {
		err = cmp.Or(c.err, err) // the exit status is more useful than the pipe error
	}
	return fmt.Errorf("%s exited: %w%s", c.name, err, c.stderr.after())
}

// PID returns the process ID.
func (c *Worker) PID() int { return c.cmd.Process.Pid }

// kill sends SIGKILL. It ignores the error, which only means that the process has already exited.
func (c *Worker) kill() { _ = c.cmd.Process.Kill() }

// Close closes the worker's input and waits for it to exit. It is an error if the worker has to be killed. Later calls
// do nothing.
func (c *Worker) Close() error {
	c.mu.Lock()
	defer c.mu.Unlock()

	if c.closed {
		return nil
	}

	c.closed = true
	_ = c.in.Close() // fails only if the process has exited
	stuck := time.AfterFunc(replyTimeout, c.kill)
	<-c.ended
	stuck.Stop()
	_ = c.out.Close() // no read is in progress
	if c.err != nil {
		return fmt.Errorf("stop %s: %w%s", c.name, c.err, c.stderr.after())
	}
	return nil
}

// headBuffer keeps the first bytes written to it, where a failing program prints its error.
type headBuffer struct{ text []byte }

// Write implements [io.Writer].
func (f *headBuffer) Write(text []byte) (int, error) {
	const bytesMax = 4 << 10
	f.text = append(f.text, text[:min(len(text), bytesMax-len(f.text))]...)
	return len(text), nil
}

// after returns the buffered text, formatted as a suffix for an error message.
func (f *headBuffer) after() string {
	if text := strings.TrimSpace(string(f.text)); text != "" {
		return ": " + text
	}
	return ""
}
