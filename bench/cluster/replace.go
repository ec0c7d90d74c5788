package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/raftmark/raftmark/raft"
)

// PodNetwork is a [RemoteNetwork] whose hosts are Kubernetes pods. A deleted pod is replaced by a new pod with the same
// disk.
type PodNetwork interface {
	RemoteNetwork
	// Delete deletes the pod and waits for its processes to exit. It returns the times of the request and of the exit, as
	// read from internal/clock.
	Delete(ctx context.Context, id raft.NodeID) (commanded, gone time.Duration, err error)
	// Return waits for the replacement pod.
	Return(ctx context.Context, id raft.NodeID) error
}

// DeleteMachine deletes the pod of a running node, and waits for its processes to exit. It returns the times of the
// request and of the exit. A later Restart waits for the replacement pod.
func (n *Node) DeleteMachine(ctx context.Context) (commanded, effective time.Duration, err error) {
	m, ok := n.cluster.options.Network.(PodNetwork)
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

// awaitMachine waits for the replacement of a deleted pod. It converts the timestamps of the old pod's events using the
// old pod's clock.
func (n *Node) awaitMachine(ctx context.Context) error {
	n.mu.Lock()
	away := n.away
	n.mu.Unlock()

	if !away {
		return nil
	}

	m := n.cluster.options.Network.(PodNetwork) // DeleteMachine checked the type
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

	n.away = false
	n.earlier = events
	n.earlierBytes = bytes
	return nil
}
