package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/raftmark/raftmark/raft"
)

// replaced are [machines] that can be deleted, and of which there is another one soon, with the same disk: pods.
type replaceable interface {
	machines
	// Delete returns when nothing runs there any more: when it was ordered, and when that was so, on internal/clock.
	Delete(ctx context.Context, id raft.NodeID) (commanded, gone time.Duration, err error)
	// Return returns when there is another one.
	Return(ctx context.Context, id raft.NodeID) error
}

// DeleteMachine deletes the pod of a running node, and waits for its processes to exit. It returns the same instants as
// Kill. Restart waits for the replacement pod.
func (n *Node) DeleteMachine(ctx context.Context) (commanded, effective time.Duration, err error) {
	m, ok := n.cluster.options.Network.(replaceable)
	if !ok {
		return 0, 0, errors.New("only pods can be deleted")
	}
	p := n.current()
	if !p.running() {
		return 0, 0, fmt.Errorf("delete the pod of node %d: the node is not running", n.id)
	}
	p.exitRequested.Store(true)
	if commanded, effective, err = m.Delete(ctx, n.id); err != nil {
		p.exitRequested.Store(false)
		return 0, 0, err
	}
	<-p.Done()
	n.mu.Lock()
	defer n.mu.Unlock()
	n.away = true
	return commanded, effective, nil
}

// awaitMachine returns when the node has a machine. What it recorded on the last one is on the clock of that.
func (n *Node) awaitMachine(ctx context.Context) error {
	n.mu.Lock()
	away := n.away
	n.mu.Unlock()
	if !away {
		return nil
	}
	m := n.cluster.options.Network.(replaceable) // which deleted it
	clock := m.Clock(n.id)
	if err := m.Return(ctx, n.id); err != nil {
		return err
	}
	events, bytes, err := n.eventsBy(clock)
	if err != nil {
		return fmt.Errorf("read its events: %w", err)
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.away, n.earlier, n.earlierBytes = false, events, bytes
	return nil
}
