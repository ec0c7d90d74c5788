package child

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"syscall"
	"time"

	"github.com/raftmark/raftmark/bench/host/program"
)

// Spec describes a process to start.
type Spec struct {
	Program string   `json:"program"`
	Args    []string `json:"args"`
	// Env holds NAME=VALUE pairs that extend or override the environment inherited from this process.
	Env []string `json:"env,omitempty"`
	// Log is the file to which the process's output is appended.
	Log string `json:"log"`
}

// Process is a child of this process.
type Process struct {
	cmd     *exec.Cmd
	log     string
	logFrom int64     // offset of this run's output in the log
	parent  io.Closer // the child's stdin, which stays open while this process runs

	done chan struct{} // closed when the process has exited
	end  End           // valid once done is closed
}

// Start starts a process. If start is not nil, it replaces [exec.Cmd.Start], and must run on the calling thread.
func Start(s Spec, start func(*exec.Cmd) error) (*Process, error) {
	output, err := os.OpenFile(s.Log, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
	if err != nil {
		return nil, err
	}
	defer func() { _ = output.Close() }() // the child has its own copy

	from, err := output.Seek(0, io.SeekEnd)
	if err != nil {
		return nil, err
	}

	cmd := program.Pin(exec.Command(s.Program, s.Args...))
	cmd.Stdout = output
	cmd.Stderr = output
	cmd.Env = append(os.Environ(), s.Env...) // if a variable is repeated, the last value wins
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	resumeWithoutParent(cmd.SysProcAttr)

	parent, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}

	if start == nil {
		start = (*exec.Cmd).Start
	}
	if err := startWithSlack(cmd, start); err != nil {
		_ = parent.Close() // the start callback may already have closed it
		return nil, err
	}

	p := &Process{cmd: cmd, log: s.Log, logFrom: from, parent: parent, done: make(chan struct{})}
	go func() {
		err := cmd.Wait() // also closes the pipe
		p.end = End{At: time.Now(), How: "exit status 0", Log: p.log, Code: cmd.ProcessState.ExitCode()}
		if err != nil {
			p.end.How = err.Error()
		}
		if p.end.Code >= 0 { // the log is not needed to explain termination by a signal
			p.end.Tail = Tail(p.log, p.logFrom)
		}
		close(p.done)
	}()

	return p, nil
}

// Pid returns the process ID, even after the process has exited.
func (p *Process) Pid() int { return p.cmd.Process.Pid }

// Signal sends a signal. It returns [os.ErrProcessDone] if the process has exited.
func (p *Process) Signal(s syscall.Signal) error { return p.cmd.Process.Signal(s) }

// Stopped reports whether the kernel has stopped the process, as it does after SIGSTOP.
func (p *Process) Stopped() (bool, error) { return processStopped(p.Pid()) }

// Abandon closes the child's standard input, which simulates the exit of its parent.
func (p *Process) Abandon() error { return p.parent.Close() }

// Done returns a channel that is closed when the process has exited.
func (p *Process) Done() <-chan struct{} { return p.done }

// End returns how the process exited. Call it only after Done is closed.
func (p *Process) End() End { return p.end }

// End describes how a process exited. It implements error.
type End struct {
	At  time.Time `json:"-"` // includes a monotonic clock reading
	How string    // such as "exit status 2" or "signal: killed"
	// Code is the exit code. It is negative if a signal terminated the process.
	Code int
	// Log is the path of the log file, and Tail holds its last lines, as returned by [Tail]. Tail is empty if a signal
	// terminated the process.
	Tail, Log string
}

// Error implements error.
func (e End) Error() string {
	if e.Tail == "" {
		return e.How
	}
	return fmt.Sprintf("%s: %s (see %s)", e.How, e.Tail, e.Log)
}

// Running is a node's process: a child of this process, or of an agent on another host. All methods except End may be
// called at any time.
type Running interface {
	Pid() int
	Signal(s syscall.Signal) error
	Stopped() (bool, error)
	Done() <-chan struct{}
	// End may be called only after Done is closed. Its timestamp is on this process's clock.
	End() End
}
