package testbed

import (
	"context"
	"fmt"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/internal/quantity"
)

// CheckSyncDelay returns an error if this process cannot delay the fsyncs of a system file's nodes.
func CheckSyncDelay(ctx context.Context, delay quantity.Spread) error {
	if err := ProbeDisk(ctx); err != nil {
		return fmt.Errorf("sync_delay %v needs FUSE with a system file, so leave it out on this host: %w", delay, err)
	}
	return nil
}

// CheckLeaderKnown returns an error if a kind of fault is aimed at the leader, but the product cannot identify it. The
// trials would hit followers, and report their short outages as failovers.
func CheckLeaderKnown(p product.Product, kinds []string) error {
	for _, kind := range kinds {
		if p.LeaderUnknown && p.Nodes > 1 && faultkind.AimedAtLeader(kind) {
			return fmt.Errorf("fault %s: system %s cannot identify its leader: add the key leader to its file "+
				"(with --targets, --leader-of will do), or use --no-faults", kind, p.Title)
		}
	}
	return nil
}
