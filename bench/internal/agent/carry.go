package agent

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"path"
	"sync"
	"syscall"

	"github.com/hashicorp/yamux"

	"github.com/raftmark/raftmark/bench/host/child"
	"github.com/raftmark/raftmark/bench/host/program"
)

// If the load generator runs on a remote host (the load host), the whole benchmark runs there. It connects to the other
// hosts through the process that started it, because only that process has the user's keys:
//
//	this process ──ssh── load host: agent ── raftmark carried
//	     │  ▲ "reach vm1" ◄─────────────────────┘
//	     └──ssh── vm1: agent

// attach runs a process with its stdin and stdout connected to the call's stream. Its stderr goes to attachedLog.
func (s *server) attach(call *stream, spec child.Spec) error {
	if spec.Program == "" {
		own, err := program.Path()
		if err != nil {
			return call.answer(nil, err)
		}
		spec.Program = own
	}

	words, err := s.files.Create(attachedLog)
	if err != nil {
		return call.answer(nil, err)
	}
	defer func() { _ = words.Close() }()

	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()

	cmd := program.Pin(exec.CommandContext(ctx, spec.Program, spec.Args...))
	cmd.Stdout = call
	cmd.Stderr = words
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	in, err := cmd.StdinPipe()
	if err != nil {
		return call.answer(nil, err)
	}
	cmd.Cancel, cmd.WaitDelay = in.Close, endWithin // close stdin, and kill the process after the delay

	if err := cmd.Start(); err != nil {
		return call.answer(nil, err)
	}
	if err := call.answer(nil, nil); err == nil {
		go func() {
			_, _ = io.Copy(in, call)
			cancel()
		}()
	} else {
		cancel()
	}

	return cmd.Wait()
}

// attachedLog is the file in the session directory that receives the stderr of a process started by attach.
const attachedLog = "attached.log"

// Carry runs a job on the host. It starts a process that calls [Carried], sends it the job, and proxies its connections
// to other hosts until it returns an outcome. The callback seen receives the progress reports. If ctx is canceled,
// Carry asks the process to stop and still waits for the outcome.
func (c *Client) Carry(
	ctx context.Context, args []string, job any, o Options, seen func(json.RawMessage),
) (outcome json.RawMessage, err error) {
	call, err := c.open("attach", child.Spec{Program: c.program, Args: args}, nil)
	if err != nil {
		return nil, err
	}

	session, err := multiplex(call, true)
	if err != nil {
		return nil, errors.Join(err, call.Close())
	}

	var calls sync.WaitGroup
	defer calls.Wait() // closing the session terminates the calls
	defer func() { _ = session.Close() }()

	if err := say(session, job); err != nil {
		return nil, c.wrapError("send the job", err)
	}

	stop := context.AfterFunc(ctx, func() { _ = say(session, "stop") }) // the loop below detects a disconnect
	defer stop()

	b := &bridge{program: packed(o), options: o, seen: seen}
	for {
		conn, err := session.AcceptStream()
		if err != nil {
			words, _ := c.Read(path.Join(c.hello.Dir, attachedLog))
			return nil, c.wrapError("run the benchmark", fmt.Errorf("it exited: %s", (&tailBuffer{text: words}).last()))
		}

		s := newStream(conn)
		var r request
		if err := s.receive(&r); err != nil {
			return nil, c.wrapError("read the benchmark's output", err)
		}
		if r.Do == "outcome" {
			return r.With, s.answer(nil, nil)
		}

		calls.Go(func() {
			defer func() { _ = s.Close() }()
			b.serve(ctx, s, r)
		})
	}
}

// say sends one message on a new stream.
func say(session *yamux.Session, v any) error {
	conn, err := session.OpenStream()
	if err != nil {
		return err
	}
	s := newStream(conn)
	return errors.Join(s.send(v), s.Close())
}

// bridge serves the requests of the process that Carry started.
type bridge struct {
	program func() (images, error)
	options Options
	seen    func(json.RawMessage)
	reached sync.Map // names of the connected hosts; the process may delete only these pods
}

func (b *bridge) serve(ctx context.Context, s *stream, r request) {
	switch r.Do {
	case "seen":
		for {
			var update json.RawMessage
			if s.receive(&update) != nil {
				return
			}
			b.seen(update)
		}

	case "mirror":
		_ = s.answer(nil, b.options.Mirror()) // the caller may have disconnected

	case "reach":
		var h Host
		err := json.Unmarshal(r.With, &h)
		var there *tunnel
		if err == nil {
			there, err = openTunnel(ctx, h, b.options, b.program)
		}
		if err != nil {
			_ = s.answer(nil, err) // the caller may have disconnected
			return
		}
		defer there.end()

		b.reached.Store(h.Name, true)
		if s.answer(nil, nil) != nil {
			return
		}

		go func() {
			_, _ = io.Copy(there, s) // when one direction closes, close both
			_ = there.Close()
		}()
		_, _ = io.Copy(s, there)
		_ = s.Close()

	case podLook, podDelete:
		var h Host
		err := json.Unmarshal(r.With, &h)
		if _, ok := b.reached.Load(h.Name); err == nil && !ok {
			err = fmt.Errorf("%s is not a host of this benchmark", h.Name)
		}
		var p pod
		if err == nil {
			p, err = b.options.askPod(ctx, r.Do, h)
		}
		_ = s.answer(p, err) // the caller may have disconnected
	}
}

// Carried is the remote side of [Client.Carry]. It reads the job from conn, and calls run with the options for
// connecting to other hosts and a progress callback. The context is canceled on a stop request or a disconnect.
func Carried(
	conn io.ReadWriteCloser, job any, run func(ctx context.Context, o Options, report func(any)) (outcome any, err error),
) error {
	session, err := multiplex(conn, false)
	if err != nil {
		return err
	}
	defer func() { _ = session.Close() }()

	first, err := session.AcceptStream()
	if err != nil {
		return err
	}
	if err := newStream(first).receive(job); err != nil {
		return fmt.Errorf("read the job: %w", err)
	}

	ctx, cancel := context.WithCancelCause(context.Background())
	go func() {
		_, _ = session.AcceptStream() // returns on a stop request or a disconnect
		cancel(context.Canceled)
	}()

	reports, err := ask(session, "seen", nil)
	if err != nil {
		return err
	}

	own, err := program.Path()
	if err != nil {
		return err
	}

	outcome, err := run(ctx, Options{
		Program: own,
		Mirror:  func() error { return roundTrip(session, "mirror", nil, nil) },
		through: func(h Host) (io.ReadWriteCloser, error) {
			s, err := ask(session, "reach", h)
			if err == nil {
				err = s.replied(nil)
			}
			return s, err
		},
		throughPod: func(do string, h Host) (p pod, err error) {
			err = roundTrip(session, do, h, &p)
			return p, err
		},
	}, func(update any) { _ = reports.send(update) }) // a disconnect cancels ctx
	if err != nil {
		return err
	}
	return roundTrip(session, "outcome", outcome, nil)
}

// roundTrip sends a request on a new stream, and decodes the reply.
func roundTrip(session *yamux.Session, do string, with, into any) error {
	s, err := ask(session, do, with)
	if err != nil {
		return err
	}
	defer func() { _ = s.Close() }()
	return s.replied(into)
}

// ask opens a stream and sends a request on it.
func ask(session *yamux.Session, do string, with any) (*stream, error) {
	conn, err := session.OpenStream()
	if err != nil {
		return nil, err
	}
	s := newStream(conn)
	if err := s.send(map[string]any{"do": do, "with": with}); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}
