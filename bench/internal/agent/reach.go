package agent

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/raftmark/raftmark/internal/version"
)

const (
	// handshakeTimeout bounds the wait for an agent's handshake. handshakeLinesMax bounds the lines of output that may
	// precede the handshake, such as a login banner.
	handshakeTimeout  = 30 * time.Second
	handshakeLinesMax = 100
	// uploadTimeout replaces handshakeTimeout if the executable must be uploaded first.
	uploadTimeout = 10 * time.Minute
)

// Options configure the connections to hosts.
type Options struct {
	// Program is the path of this executable, which is uploaded to the hosts. Required.
	Program string
	// HostPrograms are builds of this program for other hosts, one per platform. They take precedence over Program. If no
	// build matches a host's platform, the host runs its installed raftmark, which must have the same version.
	HostPrograms []string
	// SSH replaces the ssh command, as in "ssh -F config". Default: ssh.
	SSH string
	// Kubectl replaces the kubectl command, as in "kubectl --context lab". Default: kubectl.
	Kubectl string
	// CarriedLocally is set in a process that [Client.Carry] has started on the host Local.
	CarriedLocally bool
	// Mirror copies the unfinished result from the load host. [Client.Carry] calls it on request. In the process that
	// Carry has started, Mirror sends that request and waits for the copy.
	Mirror func() error

	// through, if not nil, replaces ssh and kubectl. It returns a connection to an agent after the handshake. throughPod
	// likewise replaces askPod.
	through    func(Host) (io.ReadWriteCloser, error)
	throughPod func(do string, h Host) (pod, error)
}

func (o Options) ssh() string     { return cmp.Or(o.SSH, "ssh") }
func (o Options) kubectl() string { return cmp.Or(o.Kubectl, "kubectl") }

// ReachAll starts an agent on each host, and returns the clients in the same order. If any host fails, it returns the
// errors of all failed hosts.
func ReachAll(ctx context.Context, hosts []Host, o Options) ([]*Client, error) {
	program := packed(o)
	runsHere := o.through == nil || o.CarriedLocally
	if runsHere && !slices.ContainsFunc(hosts, func(h Host) bool { return h.Name != Local }) {
		hosts = slices.Clone(hosts)
		for i := range hosts { // all hosts are local, so listen on loopback only
			hosts[i].Address = cmp.Or(hosts[i].Address, "127.0.0.1")
		}
	}

	clients := make([]*Client, len(hosts))
	errs := make([]error, len(hosts))
	var all sync.WaitGroup
	for i, h := range hosts {
		all.Go(func() { clients[i], errs[i] = reach(ctx, h, o, program) })
	}

	all.Wait()
	err := errors.Join(errs...)
	if ctx.Err() != nil {
		err = context.Cause(ctx) // report the cancellation once, not per host
	}
	if err == nil {
		return clients, nil
	}

	for _, c := range clients {
		if c != nil {
			c.Close()
		}
	}
	return nil, err
}

// packed returns a function that compresses the builds on first use. Only ssh hosts need them.
func packed(o Options) func() (images, error) {
	return sync.OnceValues(func() (images, error) { return pack(o) })
}

// reach starts an agent on a host, and uploads this executable if necessary.
func reach(ctx context.Context, h Host, o Options, program func() (images, error)) (*Client, error) {
	c, err := startAgent(ctx, h, o, program)
	if err != nil {
		return nil, err
	}
	defer context.AfterFunc(ctx, func() { _ = c.conn.Close() })()
	if err := c.upload(o); err != nil {
		end(c.conn)
		return nil, err
	}
	return c, nil
}

// startAgent starts an agent on a host and connects to it.
func startAgent(ctx context.Context, h Host, o Options, program func() (images, error)) (*Client, error) {
	dial := o.through
	if dial == nil {
		dial = func(h Host) (io.ReadWriteCloser, error) { return openTunnel(ctx, h, o, program) }
	}

	conn, err := dial(h)
	if err != nil {
		return nil, fmt.Errorf("host %s: %w", h.Name, err)
	}
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()

	c, err := connect(h, conn)
	if err != nil {
		end(conn)
		return nil, err
	}

	c.options = o
	return c, nil
}

// openTunnel starts the process that connects to an agent on the host, and waits for the handshake.
func openTunnel(ctx context.Context, h Host, o Options, program func() (images, error)) (*tunnel, error) {
	var own images
	if h.overSSH() {
		var err error
		if own, err = program(); err != nil {
			return nil, fmt.Errorf("read the executable: %w", err)
		}
	}

	w, err := startTunnel(h.command(o, own))
	if err != nil {
		return nil, err
	}
	defer context.AfterFunc(ctx, func() { _ = w.Close() })()

	if err := w.awaitHandshake(own); err != nil {
		w.end()
		return nil, err
	}
	return w, nil
}

// awaitHandshake waits for the agent's first line, and uploads the executable if the host asks for it.
func (w *tunnel) awaitHandshake(programs images) error {
	within := handshakeTimeout
	late := time.AfterFunc(within, func() { _ = w.Close() })
	defer late.Stop()

	for range handshakeLinesMax {
		text, err := w.out.ReadSlice('\n')
		if err != nil && !errors.Is(err, bufio.ErrBufferFull) { // each chunk of a long line counts as a line
			if !late.Stop() {
				return fmt.Errorf("no response within %v", within)
			}
			return w.why()
		}

		line := strings.TrimSpace(string(text))
		if system, ok := strings.CutPrefix(line, wanted+" "); ok {
			program, ok := programs.runningOn(system)
			if !ok {
				return checkInstalled(system, "", version.Of().String())
			}
			within = uploadTimeout
			late.Reset(within)
			if _, err := w.Write(program.packed); err != nil {
				return w.why()
			}
			continue
		}

		if rest, ok := strings.CutPrefix(line, installed+" "); ok {
			system, theirs, _ := strings.Cut(rest, ":")
			if err := checkInstalled(system, theirs, version.Of().String()); err != nil {
				return err
			}
		}

		if theirs, ok := strings.CutPrefix(line, handshakeLine+" "); ok {
			if theirs != fmt.Sprint(protocol) {
				return fmt.Errorf("its raftmark is an incompatible release (protocol %s, here %d): "+
					"install the same release on both", theirs, protocol)
			}
			w.stderr.forget()
			return nil
		}
	}

	return fmt.Errorf("no agent handshake in the first %d lines of output", handshakeLinesMax)
}
