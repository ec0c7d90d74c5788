package fault

import (
	"context"
	"fmt"
)

// leaderDisk delays or blocks the fsyncs of the leader's log. The fault takes effect when the node acknowledges the
// fault rule, which then applies to every later fsync.
type leaderDisk struct {
	victim
	fault DiskFault
}

func (f *leaderDisk) Inject(ctx context.Context, c Cluster) (Injection, error) {
	commanded := c.Now()
	if err := c.BreakDisk(ctx, f.node, f.fault); err != nil {
		return Injection{}, fmt.Errorf("inject a disk fault at node %d: %w", f.node, err)
	}
	return Injection{Node: f.node, Commanded: commanded, Effective: c.Now()}, nil
}

// Check waits until the fault has affected an fsync.
func (f *leaderDisk) Check(ctx context.Context, c Cluster) error {
	return awaitHit(ctx, f.node, c.DiskHits)
}

func (f *leaderDisk) Heal(ctx context.Context, c Cluster) error {
	if err := c.HealDisk(ctx, f.node); err != nil {
		return fmt.Errorf("heal the disk of node %d: %w", f.node, err)
	}
	return nil
}
