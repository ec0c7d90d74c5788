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

// leaderPoll is how often the nodes are asked who leads.
const leaderPoll = time.Millisecond

// ErrDropped is what Node.Propose returns for a command that was definitely not taken.
var ErrDropped = errors.New("not the leader: the command was dropped")

// Node is a node that runs, of any library.
type Node interface {
	// Leads says whether the node takes commands as the leader.
	Leads() bool
	// Propose returns when the node has committed data, or an error. Only with ErrDropped is it proposed again.
	Propose(ctx context.Context, data []byte) error
	// Applied returns the index of the last entry that the node has applied.
	Applied() uint64
	// Holds says whether the node has applied data; with bench.SystemOptions.Keep.
	Holds(ctx context.Context, data []byte) (bool, error)
	// Kill ends the node, which hands nothing over.
	Kill() error
}

// Cluster is a bench.System of nodes in this process.
type Cluster struct {
	// Ports are those of the nodes, which nobody else takes until Close. Nil: they have none.
	Ports *loopback.Ports

	open   func(ctx context.Context, id uint64) (Node, error)
	leader atomic.Pointer[member]
	// lookout is held by the one who asks the nodes for a leader, for all who want one. Thousands of commands wait through
	// an outage, and if each of them asked, they would take the CPU that the election needs.
	searching chan struct{}

	mu      sync.Mutex
	members []*member // nil where one does not run
}

type member struct {
	Node
	id uint64
}

// NewCluster returns a cluster of n nodes that open starts, with ids from 1; none runs before Start.
func NewCluster(n int, open func(ctx context.Context, id uint64) (Node, error)) *Cluster {
	return &Cluster{open: open, searching: make(chan struct{}, 1), members: make([]*member, n)}
}

// Dir returns the folder of a node.
func Dir(parent string, id uint64) string { return filepath.Join(parent, fmt.Sprintf("node-%d", id)) }

// Start starts all nodes, at once because some wait for a majority, and returns when one leads.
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
			c.leader.CompareAndSwap(m, nil) // a follower may take commands, too, and hand them on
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

// Holds says whether a node has applied data; with SystemOptions.Keep.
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
