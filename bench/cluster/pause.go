package cluster

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"syscall"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server"
)

const (
	// stoppedWithin bounds the time from SIGSTOP until all threads of a process have stopped.
	stoppedWithin = 5 * time.Second
	// stoppedPoll is the interval at which Pause checks whether the process has stopped.
	stoppedPoll = 500 * time.Microsecond
)

// Pause sends SIGSTOP and waits until all threads have stopped. It returns the times at which the signal was sent and
// the process stopped.
func (n *Node) Pause() (commanded, effective time.Duration, err error) {
	commanded = n.cluster.clock.Now()
	if err := n.signal("pause", syscall.SIGSTOP); err != nil {
		return 0, 0, err
	}

	for {
		stopped, err := n.Paused()
		switch effective = n.cluster.clock.Now(); {
		case err != nil:
			return 0, 0, fmt.Errorf("pause node %d: %w", n.id, err)
		case stopped:
			return commanded, effective, nil
		case effective-commanded > stoppedWithin:
			return 0, 0, errors.Join(fmt.Errorf("pause node %d: it is still running after %v", n.id, stoppedWithin), n.Resume())
		}
		time.Sleep(stoppedPoll)
	}
}

// Paused reports whether the operating system shows the node's process as stopped.
func (n *Node) Paused() (bool, error) {
	p := n.current()
	if !p.running() {
		return false, fmt.Errorf("node %d is not running", n.id)
	}
	return p.Stopped()
}

// Resume sends SIGCONT.
func (n *Node) Resume() error { return n.signal("resume", syscall.SIGCONT) }

func (n *Node) signal(verb string, s syscall.Signal) error {
	p := n.current()
	if !p.running() {
		return fmt.Errorf("%s node %d: it is not running", verb, n.id)
	}
	if err := p.Signal(s); err != nil {
		return fmt.Errorf("%s node %d: %w", verb, n.id, err)
	}
	return nil
}

// TransferLeadership asks this node, which must be the leader, to transfer leadership to a follower of its choice. It
// returns the new leader. Unlike Cluster.Transfer, it does not look up the leader first, so timing the call measures
// only the transfer.
func (n *Node) TransferLeadership(ctx context.Context) (raft.NodeID, error) {
	var answer server.MembersAnswer
	err := n.ask(ctx, http.MethodPost, "/transfer", server.TransferRequest{}, &answer)
	return answer.Leader, err
}
