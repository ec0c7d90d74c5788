package fault

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"
)

// victim is the node that a fault targets: the leader, or a follower chosen by the seed. A fault that affects several
// nodes is attributed to the leader.
type victim struct {
	follower bool
	seed     uint64
	node     uint64
}

// Prepare chooses the node in advance, so that Inject does not have to look up the leader.
func (v *victim) Prepare(ctx context.Context, c Cluster) error {
	leader, err := c.Leader(ctx)
	if err != nil {
		return fmt.Errorf("find the leader before the fault: %w", err)
	}
	v.node = leader
	if !v.follower {
		return nil
	}
	followers := followersOf(leader, c.Members())
	if len(followers) == 0 {
		return errors.New("the leader has no followers")
	}
	v.node = followers[rand.New(rand.NewPCG(v.seed, 0x666f6c)).IntN(len(followers))]
	return nil
}

// followersOf returns the sorted IDs of all members except the leader.
func followersOf(leader uint64, members []uint64) []uint64 {
	return slices.DeleteFunc(slices.Sorted(slices.Values(members)), func(n uint64) bool { return n == leader })
}

// The timeout and polling interval of awaitHit. A short timeout suffices, because a loaded node calls fsync and sends
// heartbeats many times per second.
const (
	hitWithin = 3 * time.Second
	hitPoll   = 5 * time.Millisecond
)

// awaitHit waits until the fault has affected an operation at the node, as counted by hits.
func awaitHit(ctx context.Context, node uint64, hits func(context.Context, uint64) (uint64, error)) error {
	ctx, cancel := context.WithTimeoutCause(ctx, hitWithin,
		fmt.Errorf("the fault at node %d affected no fsync or message within %v", node, hitWithin))
	defer cancel()

	tick := time.NewTicker(hitPoll)
	defer tick.Stop()

	for {
		n, err := hits(ctx, node)
		if err == nil && n > 0 {
			return nil
		}
		if err != nil && ctx.Err() == nil {
			return fmt.Errorf("read the fault counters of node %d: %w", node, err)
		}
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-tick.C:
		}
	}
}
