package supervisor

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"runtime"
	"strings"
	"time"

	"github.com/raftmark/raftmark/internal/child"
	"github.com/raftmark/raftmark/internal/harness/product"
	"github.com/raftmark/raftmark/internal/program"
)

// Options say what runs on a node.
type Options struct {
	Commands []product.Command // in the order of their start
	Dir      string            // that they work in, unless they say another one
	Log      string            // takes what they print, behind what is there
	Niceness int               // lowers their priority against this process
}

// patience is what an order may take: the keeper has limits of its own, and one that is killed leaves its servers
// behind.
const requestTimeout = time.Hour

// Node is processes that run, or have ended. Its methods are safe for concurrent use; one waits for the other.
type Node struct {
	worker *child.Worker
	log    string
}

// order is a line that the keeper reads. It has one of these, and gets one answer.
type request struct {
	Start  *Options      `json:",omitempty"`
	Kill   bool          `json:",omitempty"`
	Stop   time.Duration `json:",omitempty"` // how long they have
	Pause  bool          `json:",omitempty"`
	Resume bool          `json:",omitempty"`
	Look   bool          `json:",omitempty"`
	List   bool          `json:",omitempty"`
}

// answer says what was done.
type answer struct {
	Error   string   `json:",omitempty"`
	Running int      // how many of the commands run
	Exits   []string `json:",omitempty"` // how each command ended that no longer runs
	PIDs    []int    `json:",omitempty"` // of all processes, after List
	Stopped bool     // all processes stand still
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
	if err := Available(); err != nil {
		return nil, err
	}
	own, err := program.Own()
	if err != nil {
		return nil, err
	}
	worker, err := child.StartWorker("node supervisor", exec.Command(own, program.Keep))
	if err != nil {
		return nil, err
	}
	n := &Node{worker, o.Log}
	if _, err := n.tell(request{Start: &o}); err != nil {
		return nil, errors.Join(err, n.Close())
	}
	return n, nil
}

// Kill ends all processes at once (SIGKILL), and returns when they are gone.
func (n *Node) Kill() error {
	_, err := n.tell(request{Kill: true})
	return err
}

// Stop tells the commands to end (SIGTERM), the last one first, and returns when all processes are gone. Those that are
// not within the given time are killed, which is an error.
func (n *Node) Stop(within time.Duration) error {
	_, err := n.tell(request{Stop: within})
	return err
}

// Pause makes all processes stand still (SIGSTOP), and returns when they do.
func (n *Node) Pause() error {
	_, err := n.tell(request{Pause: true})
	return err
}

// Resume lets them go on.
func (n *Node) Resume() error {
	_, err := n.tell(request{Resume: true})
	return err
}

// Paused says whether all processes stand still.
func (n *Node) Paused() (bool, error) {
	a, err := n.tell(request{Look: true})
	return a.Stopped, err
}

// Running returns how many of the commands run.
func (n *Node) Running() (int, error) {
	a, err := n.tell(request{})
	return a.Running, err
}

// Exits describes how each command ended that no longer runs, as in "etcd exited with status 1".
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
	if err := n.worker.Tell(context.Background(), requestTimeout, o, &a); err != nil {
		return a, err
	}
	if a.Error != "" {
		return a, fmt.Errorf("%s (see %s)", strings.TrimSpace(a.Error), n.log)
	}
	return a, nil
}

// Close ends all processes that are left, and the keeper.
func (n *Node) Close() error { return n.worker.Close() }
