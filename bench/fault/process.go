package fault

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/raftmark/raftmark/bench/result"
)

// kill sends SIGKILL to the process of a node.
type kill struct{ victim }

func (f *kill) Inject(ctx context.Context, c Cluster) (Injection, error) {
	commanded, gone, err := c.Kill(ctx, f.node)
	if err != nil {
		return Injection{}, fmt.Errorf("kill node %d: %w", f.node, err)
	}
	return Injection{Node: f.node, Commanded: commanded, Effective: gone}, nil
}

func (f *kill) Check(_ context.Context, c Cluster) error {
	if c.Running(f.node) {
		return fmt.Errorf("node %d is still running after it was terminated", f.node)
	}
	return nil
}

func (f *kill) Heal(ctx context.Context, c Cluster) error {
	if err := c.Restart(ctx, f.node); err != nil {
		return fmt.Errorf("restart node %d: %w", f.node, err)
	}
	return nil
}

// stopWithin is the timeout for a graceful shutdown.
const stopWithin = 15 * time.Second

// shutdown stops a node gracefully. The node transfers leadership, answers the requests in flight, and exits.
//
// The fault takes effect when the shutdown is requested, because a new leader is serving before the process exits.
type shutdown struct{ kill }

func (f *shutdown) Inject(ctx context.Context, c Cluster) (Injection, error) {
	ctx, cancel := context.WithTimeout(ctx, stopWithin)
	defer cancel()
	commanded, gone, err := c.Stop(ctx, f.node)
	if err != nil {
		return Injection{}, err
	}
	return Injection{
		Node:      f.node,
		Commanded: commanded,
		Effective: commanded,
		Steps: []Step{
			{At: commanded, Node: f.node, Kind: result.EventOrderStop}, {At: gone, Node: f.node, Kind: result.EventStop},
		},
	}, nil
}

// powerLoss sends SIGKILL to all processes at once.
type powerLoss struct{ victim }

func (f *powerLoss) Inject(ctx context.Context, c Cluster) (Injection, error) {
	commanded, gone, err := c.KillAll(ctx)
	if err != nil {
		return Injection{}, err
	}
	return Injection{Node: f.node, Commanded: commanded, Effective: gone}, nil
}

func (f *powerLoss) Check(_ context.Context, c Cluster) error {
	for _, node := range c.Members() {
		if c.Running(node) {
			return fmt.Errorf("node %d is still running after the power loss", node)
		}
	}
	return nil
}

func (f *powerLoss) Heal(ctx context.Context, c Cluster) error {
	if err := c.RestartAll(ctx); err != nil {
		return fmt.Errorf("restart all nodes: %w", err)
	}
	return nil
}

// pause freezes a node's process. Its sockets stay open, but peers and clients get no responses. A resumed leader
// considers itself the leader until it learns of its successor.
type pause struct{ victim }

func (f *pause) Inject(ctx context.Context, c Cluster) (Injection, error) {
	commanded, stopped, err := c.Pause(ctx, f.node)
	if err != nil {
		return Injection{}, err
	}
	return Injection{Node: f.node, Commanded: commanded, Effective: stopped}, nil
}

func (f *pause) Check(_ context.Context, c Cluster) error {
	paused, err := c.Paused(f.node)
	if err != nil {
		return fmt.Errorf("check whether node %d is paused: %w", f.node, err)
	}
	if !paused {
		return fmt.Errorf("node %d is running although it was paused", f.node)
	}
	return nil
}

// Heal resumes the process. It returns an error if the process had resumed early.
func (f *pause) Heal(ctx context.Context, c Cluster) error {
	return errors.Join(f.Check(ctx, c), c.Resume(ctx, f.node))
}
