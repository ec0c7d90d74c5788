package fault

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// PowerCutter is a [Cluster] that can cut the power of a node.
type PowerCutter interface {
	// CutPower kills the node and discards its unsynced data.
	CutPower(ctx context.Context, node uint64) (commanded, gone time.Duration, err error)
}

// leaderPowerLoss simulates a power loss at the leader: the node stops responding and loses its unsynced data.
type leaderPowerLoss struct{ kill }

func (f *leaderPowerLoss) Inject(ctx context.Context, c Cluster) (Injection, error) {
	disks, ok := c.(PowerCutter)
	if !ok {
		return Injection{}, errors.New("the cluster cannot cut the power of a node")
	}
	commanded, gone, err := disks.CutPower(ctx, f.node)
	if err != nil {
		return Injection{}, fmt.Errorf("cut the power of node %d: %w", f.node, err)
	}
	return Injection{Node: f.node, Commanded: commanded, Effective: gone}, nil
}
