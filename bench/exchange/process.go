package exchange

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/raftmark/raftmark/bench/host/child"
	"github.com/raftmark/raftmark/bench/host/program"
)

// process is the parent's handle to an endpoint process.
type process struct {
	*child.Worker
	name string
	log  string // file that receives its standard error
}

// startProcess starts an endpoint.
func startProcess(executable, dir, name string) (*process, error) {
	p := &process{name: name, log: filepath.Join(dir, name+".log")}
	log, err := os.Create(p.log)
	if err != nil {
		return nil, err
	}
	defer func() { _ = log.Close() }() // the child has its own descriptor
	cmd := exec.Command(executable, program.ExchangeEnd)
	cmd.Stderr = log
	if p.Worker, err = child.StartWorker(name, cmd); err != nil {
		return nil, err
	}
	return p, nil
}

// call sends a command that is expected to complete immediately, and returns the reply.
func (p *process) call(ctx context.Context, c command) (answer, error) { return p.callFor(ctx, 0, c) }

// callFor sends a command that is expected to run for the planned duration, and returns the reply.
func (p *process) callFor(ctx context.Context, planned time.Duration, c command) (a answer, err error) {
	switch err = p.Tell(ctx, planned, &c, &a); {
	case err != nil && ctx.Err() == nil:
		return a, fmt.Errorf("%w%s", err, p.logTail())
	case err != nil:
		return a, err
	case a.Lost:
		return a, lostError{fmt.Sprintf("%s: %s", p.name, a.Err)}
	case a.Err != "":
		return a, fmt.Errorf("%s: %s", p.name, a.Err)
	}
	return a, nil
}

// logTail returns the end of the process's log, as a suffix for an error.
func (p *process) logTail() string {
	if tail := child.Tail(p.log, 0); tail != "" {
		return ": " + tail
	}
	return ""
}

func (p *process) close() error {
	if err := p.Close(); err != nil {
		return fmt.Errorf("%w%s", err, p.logTail())
	}
	return nil
}

// lostError is an ErrLost reported by an endpoint.
type lostError struct{ text string }

// Error implements error.
func (l lostError) Error() string { return l.text }

// Unwrap returns ErrLost.
func (l lostError) Unwrap() error { return ErrLost }
