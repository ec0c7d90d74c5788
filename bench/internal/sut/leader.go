package sut

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/raft"
)

// PlaceLeader moves leadership to the place that the scenario names, if any, and waits until a node there has taken
// over.
func (c *Cluster) PlaceLeader(ctx context.Context, limit time.Duration) error {
	wanted := scenario.NodesAt(c.scenario, c.scenario.Leader)
	if len(wanted) == 0 {
		return nil
	}

	within, cancel := context.WithTimeout(ctx, limit)
	defer cancel()

	var last error
	placed, err := await.Until(within, limit, func() bool {
		leader, ok := LeaderOf(c.Status(within, false))
		switch {
		case !ok:
		case slices.Contains(wanted, leader.Node):
			return true
		case c.Own() != nil: // a transfer fails if the node does not catch up within an election timeout
			_, last = c.Own().Transfer(within, raft.NodeID(wanted[0]))
		default:
			last = c.depose(within, leader.Node)
		}
		return false
	})
	if placed {
		return nil
	}
	return fmt.Errorf("place the leader at %s: %w", c.scenario.Leader,
		cmp.Or(context.Cause(ctx), last, err, context.DeadlineExceeded))
}

// depose pauses the leader until another node has been elected. A system file cannot describe a leadership transfer,
// but repeated elections reach every node.
func (c *Cluster) depose(ctx context.Context, leader uint64) error {
	nodes := c.Faults()
	if _, _, err := nodes.Pause(ctx, leader); err != nil {
		return err
	}

	_, err := await.Until(ctx, time.Duration(c.scenario.Trial.Recover), func() bool {
		successor, ok := LeaderOf(c.Status(ctx, false))
		return ok && successor.Node != leader
	})
	if err := errors.Join(err, nodes.Resume(context.WithoutCancel(ctx), leader)); err != nil {
		return err
	}
	return nodes.AwaitCaughtUp(ctx)
}
