package run

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/await"
)

// slowPeriod is the length of one pause-and-resume cycle of a slow follower.
const slowPeriod = 100 * time.Millisecond

// slowFollower pauses one follower for the configured fraction of each slowPeriod. The returned function resumes the
// follower and reports any error. slowFollower does nothing if the fraction is 0.
func (r *Run) slowFollower(ctx context.Context) (end func() error, err error) {
	share := r.Scenario.SlowFollower
	if share == 0 {
		return func() error { return nil }, nil
	}
	victim, err := r.Follower(ctx)
	if err != nil {
		return nil, fmt.Errorf("choose a follower to slow down: %w", err)
	}
	r.RecordAction(result.EventSlow, victim, fmt.Sprintf("stopped for %.0f %% of each %v", share*100, slowPeriod))
	ctx, cancel := context.WithCancel(ctx)
	ended := make(chan error, 1)
	go func() { ended <- r.slowDown(ctx, victim, time.Duration(share*float64(slowPeriod))) }()
	return func() error { cancel(); return <-ended }, nil
}

// slowDown alternately pauses and resumes a node until ctx is done, and leaves it running.
func (r *Run) slowDown(ctx context.Context, node uint64, stopped time.Duration) error {
	for ctx.Err() == nil {
		if s, err := r.Cluster.Nodes().NodeStatus(ctx, node); err == nil && s.Leads {
			_ = await.Pause(ctx, slowPeriod)
			continue
		}
		_, _, err := r.Cluster.Faults().Pause(ctx, node)
		_ = await.Pause(ctx, stopped) // returns early if ctx is done
		if err = errors.Join(err, r.Cluster.Faults().Resume(ctx, node)); err != nil {
			return fmt.Errorf("slow node %d down: %w", node, err)
		}
		_ = await.Pause(ctx, slowPeriod-stopped)
	}
	return nil
}
