package agent

import (
	"errors"
	"fmt"
	"time"

	"golang.org/x/sys/unix"

	"github.com/raftmark/raftmark/bench/host/child"
	"github.com/raftmark/raftmark/bench/host/program"
)

// started identifies a process on the host.
type started struct {
	PID int `json:"pid"`
}

// ended describes the exit of a process. At is on the host's clock.
type ended struct {
	At time.Duration `json:"at"`
	child.End
}

// start starts a process and replies twice: first with its PID, then with its exit status.
func (s *server) start(call *stream, spec child.Spec) error {
	p, err := s.run(spec)
	if err != nil {
		return call.answer(nil, err)
	}
	if err := call.answer(started{p.Pid()}, nil); err != nil {
		return err
	}
	<-p.Done()
	return call.answer(ended{At: s.clock.At(p.End().At), End: p.End()}, nil)
}

// run starts a process, unless the agent is shutting down.
func (s *server) run(spec child.Spec) (p *child.Process, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.ending {
		return nil, errors.New("the agent is shutting down")
	}
	if spec.Program == "" {
		spec.Program, err = program.Path()
	} else {
		_, err = s.within(spec.Program)
	}
	if err != nil {
		return nil, err
	}
	if _, err := s.within(spec.Log); err != nil {
		return nil, err
	}

	if p, err = child.Start(spec, nil); err == nil {
		s.processes[p.Pid()] = p
	}
	return p, err
}

// signalled is a request to signal a process. It uses the signal's name, because the numbers depend on the OS.
type signalled struct {
	started
	Signal string `json:"signal"`
}

func (s *server) process(pid int) (*child.Process, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	p := s.processes[pid]
	if p == nil {
		return nil, fmt.Errorf("process %d does not belong to this agent", pid)
	}
	return p, nil
}

func (s *server) signal(call *stream, to signalled) error {
	p, err := s.process(to.PID)
	if err == nil {
		err = p.Signal(unix.SignalNum(to.Signal))
	}
	return call.answer(nil, err)
}

func (s *server) stopped(call *stream, of started) error {
	p, err := s.process(of.PID)
	if err != nil {
		return call.answer(nil, err)
	}
	return call.answer(p.Stopped())
}
