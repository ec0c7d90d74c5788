package supervisor

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"runtime"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/host/child"
	"github.com/raftmark/raftmark/bench/host/program"
	"github.com/raftmark/raftmark/bench/system/product"
)

// Options describe the processes of a node.
type Options struct {
	Commands []product.Command // in start order
	Dir      string            // default working directory
	Log      string            // file to which the commands' output is appended

	// On is the remote host that has these paths and runs the processes; nil for this host.
	On *product.Host `json:"-"`
	// ShownLog replaces Log in errors, if it is not empty.
	ShownLog string `json:"-"`
}

// RequestTimeout bounds a request. It is long because the supervisor has its own timeouts, and killing it would orphan
// its servers.
const RequestTimeout = time.Hour

// Node controls the processes of one node. Its methods are safe for concurrent use, and run one at a time.
type Node struct {
	worker product.Worker
	log    string
	on     *product.Host
}

// request is one line of input to the supervisor. It has at most one field set, and gets one answer.
type request struct {
	Start  *Options      `json:",omitempty"`
	Kill   bool          `json:",omitempty"`
	Stop   time.Duration `json:",omitempty"` // the grace period
	Pause  bool          `json:",omitempty"`
	Freeze bool          `json:",omitempty"`
	Resume bool          `json:",omitempty"`
	Look   bool          `json:",omitempty"`
	List   bool          `json:",omitempty"`
}

// answer is the supervisor's reply to a request.
type answer struct {
	Error   string   `json:",omitempty"`
	Running int      // number of running commands
	Exits   []string `json:",omitempty"` // how each finished command exited
	PIDs    []int    `json:",omitempty"` // all processes; set in reply to a List request
	Stopped bool     // all processes are stopped; set in reply to a Look request
}

// Available returns an error if this operating system cannot supervise nodes.
func Available() error {
	if runtime.GOOS != "linux" {
		return fmt.Errorf("starting another system's nodes requires Linux, not %s; "+
			"use --targets to measure a running cluster", runtime.GOOS)
	}
	return nil
}

// Start starts the processes of a node.
func Start(o Options) (*Node, error) {
	w, err := connect(o.On)
	if err != nil {
		return nil, err
	}

	n := &Node{worker: w, log: cmp.Or(o.ShownLog, o.Log), on: o.On}
	if _, err := n.tell(request{Start: &o}); err != nil {
		return nil, errors.Join(err, n.Close())
	}
	return n, nil
}

// connect starts a supervisor process on a host.
func connect(h *product.Host) (product.Worker, error) {
	if h == nil {
		return StartWorker()
	}
	return h.Supervise()
}

// StartWorker starts a supervisor process on this host. An agent relays the requests of a remote [Node] to it.
func StartWorker() (*child.Worker, error) {
	if err := Available(); err != nil {
		return nil, err
	}

	own, err := program.Own()
	if err != nil {
		return nil, err
	}
	return child.StartWorker("node supervisor", exec.Command(own, program.Keep))
}

// Kill sends SIGKILL to all processes, and returns when they have exited.
func (n *Node) Kill() error {
	_, err := n.tell(request{Kill: true})
	return err
}

// Stop sends SIGTERM to the commands in reverse start order, and returns when all processes have exited. If the
// commands do not exit within the given time, it kills them and returns an error.
func (n *Node) Stop(within time.Duration) error {
	_, err := n.tell(request{Stop: within})
	return err
}

// Pause sends SIGSTOP to all processes, and returns when all of their threads are stopped.
func (n *Node) Pause() error {
	_, err := n.tell(request{Pause: true})
	return err
}

// Freeze sends SIGSTOP to all processes. Unlike Pause, it does not wait for a process that is blocked on its disk.
func (n *Node) Freeze() error {
	_, err := n.tell(request{Freeze: true})
	return err
}

// Resume sends SIGCONT to all processes.
func (n *Node) Resume() error {
	_, err := n.tell(request{Resume: true})
	return err
}

// Paused reports whether all processes are stopped.
func (n *Node) Paused() (bool, error) {
	a, err := n.tell(request{Look: true})
	return a.Stopped, err
}

// Running returns the number of running commands.
func (n *Node) Running() (int, error) {
	a, err := n.tell(request{})
	return a.Running, err
}

// Exits describes how each finished command exited, such as "etcd exited with status 1".
func (n *Node) Exits() ([]string, error) {
	a, err := n.tell(request{})
	return a.Exits, err
}

// PIDs returns the processes of the commands and all their descendants.
func (n *Node) PIDs() ([]int, error) {
	a, err := n.tell(request{List: true})
	return a.PIDs, err
}

func (n *Node) tell(o request) (a answer, err error) {
	if err := n.worker.Tell(context.Background(), RequestTimeout, o, &a); err != nil {
		return a, err
	}
	if a.Error == "" {
		return a, nil
	}

	err = fmt.Errorf("%s (see %s)", strings.TrimSpace(a.Error), n.log)
	if n.on != nil {
		err = fmt.Errorf("host %s: %w", n.on.Name, err)
	}
	return a, err
}

// Close kills any remaining processes, and stops the supervisor.
func (n *Node) Close() error { return n.worker.Close() }
