package child

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"syscall"
	"time"
)

// Spec says what to start.
type Spec struct {
	Program string   `json:"program"`
	Args    []string `json:"args"`
	// Env is more of its environment, each NAME=VALUE: it goes before that of this process, which the child has too.
	Env []string `json:"env,omitempty"`
	// Log is the file that takes what the process prints, behind what is there.
	Log string `json:"log"`
	// Niceness lowers its scheduling priority against this process, as far as there is a lower one.
	Niceness int `json:"niceness,omitempty"`
}

// Process is a child of this process.
type Process struct {
	cmd     *exec.Cmd
	log     string
	logFrom int64     // where this run's output begins
	parent  io.Closer // the pipe that tells the child that this process lives

	done chan struct{} // closed when the process is gone
	end  End           // read after done
}

// Start starts a process; start, when it is not nil, does what [exec.Cmd.Start] does, on the calling thread.
func Start(s Spec, start func(*exec.Cmd) error) (*Process, error) {
	output, err := os.OpenFile(s.Log, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
	if err != nil {
		return nil, err
	}
	defer func() { _ = output.Close() }() // the child has its own
	from, err := output.Seek(0, io.SeekEnd)
	if err != nil {
		return nil, err
	}
	cmd := exec.Command(s.Program, s.Args...)
	cmd.Stdout, cmd.Stderr = output, output
	cmd.Env = append(os.Environ(), s.Env...) // of one name the last one counts
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	parent, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	if start == nil {
		start = (*exec.Cmd).Start
	}
	if err := startWithSlack(cmd, start); err != nil {
		_ = parent.Close() // start may have
		return nil, err
	}
	if err := LowerPriority(cmd.Process.Pid, s.Niceness); err != nil {
		_, _ = cmd.Process.Kill(), cmd.Wait()
		return nil, err
	}
	p := &Process{cmd: cmd, log: s.Log, logFrom: from, parent: parent, done: make(chan struct{})}
	go func() {
		err := cmd.Wait() // closes the pipe, too
		p.end = End{At: time.Now(), How: "exit status 0", Log: p.log, Code: cmd.ProcessState.ExitCode()}
		if err != nil {
			p.end.How = err.Error()
		}
		if p.end.Code >= 0 { // a signal says it all
			p.end.Tail = Tail(p.log, p.logFrom)
		}
		close(p.done)
	}()
	return p, nil
}

// Pid returns the id of the process, also when it is gone.
func (p *Process) Pid() int { return p.cmd.Process.Pid }

// Signal sends a signal. The error is [os.ErrProcessDone] when the process is gone.
func (p *Process) Signal(s syscall.Signal) error { return p.cmd.Process.Signal(s) }

// Stopped reports whether the process stands still, as the system sees it.
func (p *Process) Stopped() (bool, error) { return processStopped(p.Pid()) }

// Abandon ends the pipe that tells the process that its parent lives, as the system does when the parent is gone.
func (p *Process) Abandon() error { return p.parent.Close() }

// Done is closed when the process is gone.
func (p *Process) Done() <-chan struct{} { return p.done }

// End says how the process ended. It is called after Done.
func (p *Process) End() End { return p.end }

// End is how a process ended, as an error.
type End struct {
	At  time.Time `json:"-"` // with a monotonic reading
	How string    // as in "exit status 2" or "signal: killed"
	// Code is its exit code, below 0 after a signal.
	Code int
	// Tail are the last lines that it printed to Log, on one line, or its last word when there is one. Empty after a
	// signal, which says it all.
	Tail, Log string
}

// Error implements error.
func (e End) Error() string {
	if e.Tail == "" {
		return e.How
	}
	return fmt.Sprintf("%s: %s (see %s)", e.How, e.Tail, e.Log)
}

// Running is a process of a node, a child of this process or of an agent on another machine. All but End work at any
// time.
type Running interface {
	Pid() int
	Signal(s syscall.Signal) error
	Stopped() (bool, error)
	Done() <-chan struct{}
	// End is called after Done. Its instant is on this process's clock.
	End() End
}
