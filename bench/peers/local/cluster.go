package local

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftmark/raftmark/internal/loopback"
)

// leaderPoll is the interval at which Leader polls the nodes.
const leaderPoll = time.Millisecond

// ErrDropped is returned by Node.Propose for a command that was definitely not accepted.
var ErrDropped = errors.New("not the leader: the command was dropped")

// Node is a running node of any Raft library.
type Node interface {
	// Leads reports whether the node is the leader and accepts commands.
	Leads() bool
	// Propose returns once the node has committed data. The command is retried only after ErrDropped.
	Propose(ctx context.Context, data []byte) error
	// Applied returns the index of the last entry that the node has applied.
	Applied() uint64
	// Holds reports whether the node has applied data. It requires bench.SystemOptions.Keep.
	Holds(ctx context.Context, data []byte) (bool, error)
	// Kill stops the node without a leadership transfer.
	Kill() error
}

// Cluster implements bench.System for nodes that run in this process.
type Cluster struct {
	// Ports reserves the nodes' ports until Close. It is nil if they use none.
	Ports *loopback.Ports

	open   func(ctx context.Context, id uint64) (Node, error)
	leader atomic.Pointer[member]
	// searching is a semaphore that lets only one caller at a time poll for a leader. Thousands of commands wait during an
	// outage, and if all of them polled, they would starve the election of CPU.
	searching chan struct{}

	mu      sync.Mutex
	members []*member // nil for a node that is not running
}

type member struct {
	Node
	id uint64
}

// NewCluster returns a cluster of nodes with IDs 1 to n. Start calls open to start each node.
func NewCluster(n int, open func(ctx context.Context, id uint64) (Node, error)) *Cluster {
	return &Cluster{open: open, searching: make(chan struct{}, 1), members: make([]*member, n)}
}

// Dir returns a node's directory.
func Dir(parent string, id uint64) string { return filepath.Join(parent, fmt.Sprintf("node-%d", id)) }

// Start starts all nodes and waits for a leader. It starts them concurrently, because some libraries wait for a quorum.
func (c *Cluster) Start(ctx context.Context) error {
	failures := make([]error, len(c.members))
	var starts sync.WaitGroup
	for i := range c.members {
		starts.Go(func() { failures[i] = c.Restart(ctx, uint64(i+1)) })
	}
	starts.Wait()
	err := errors.Join(failures...)
	if err == nil {
		_, err = c.Leader(ctx)
	}
	if err != nil {
		return errors.Join(err, c.Close())
	}
	return nil
}

// Restart implements bench.System.
func (c *Cluster) Restart(ctx context.Context, id uint64) error {
	n, err := c.open(ctx, id)
	if err != nil {
		return fmt.Errorf("start node %d: %w", id, err)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.members[id-1] = &member{n, id}
	return nil
}

// Propose implements bench.System.
func (c *Cluster) Propose(ctx context.Context, data []byte) error {
	for {
		if m := c.leader.Load(); m != nil {
			err := m.Propose(ctx, data)
			if err == nil {
				return nil
			}
			c.leader.CompareAndSwap(m, nil) // a former leader might keep accepting and forwarding commands
			if !errors.Is(err, ErrDropped) {
				return err
			}
		}
		if _, err := c.Leader(ctx); err != nil {
			return err
		}
	}
}

// Leader implements bench.System.
func (c *Cluster) Leader(ctx context.Context) (uint64, error) {
	select {
	case c.searching <- struct{}{}:
		defer func() { <-c.searching }()
	case <-ctx.Done():
		return 0, fmt.Errorf("wait for a leader: %w", ctx.Err())
	}
	ticker := time.NewTicker(leaderPoll)
	defer ticker.Stop()
	for {
		if m := c.leading(); m != nil {
			c.leader.Store(m)
			return m.id, nil
		}
		select {
		case <-ctx.Done():
			return 0, fmt.Errorf("wait for a leader: %w", ctx.Err())
		case <-ticker.C:
		}
	}
}

func (c *Cluster) leading() *member {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, m := range c.members {
		if m != nil && m.Leads() {
			return m
		}
	}
	return nil
}

func (c *Cluster) member(id uint64) *member {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.members[id-1]
}

// Kill implements bench.System.
func (c *Cluster) Kill(id uint64) error {
	c.mu.Lock()
	m := c.members[id-1]
	c.members[id-1] = nil
	c.mu.Unlock()
	if m == nil {
		return fmt.Errorf("kill node %d: it is not running", id)
	}
	c.leader.CompareAndSwap(m, nil)
	return m.Kill()
}

// Applied implements bench.System.
func (c *Cluster) Applied(id uint64) uint64 {
	if m := c.member(id); m != nil {
		return m.Applied()
	}
	return 0
}

// Holds reports whether a node has applied data. It requires SystemOptions.Keep.
func (c *Cluster) Holds(ctx context.Context, id uint64, data []byte) (bool, error) {
	if m := c.member(id); m != nil {
		return m.Holds(ctx, data)
	}
	return false, nil
}

// Close implements bench.System.
func (c *Cluster) Close() error {
	var errs []error
	for i := range c.members {
		if id := uint64(i + 1); c.member(id) != nil {
			errs = append(errs, c.Kill(id))
		}
	}
	if c.Ports != nil {
		errs = append(errs, c.Ports.Close())
	}
	return errors.Join(errs...)
}
