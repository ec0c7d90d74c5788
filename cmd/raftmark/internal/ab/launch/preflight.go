package launch

import (
	"context"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/system/testbed"
)

// Preflight returns an error if this host would not measure what the plan asks for, with the nodes' data in dir.
func (p Plan) Preflight(ctx context.Context, dir string) error {
	if err := bench.CheckStorage(p.Scenario, dir); err != nil {
		return err
	}
	if p.file == nil || p.Scenario.SyncDelay.IsZero() {
		return nil
	}
	return testbed.CheckSyncDelay(ctx, p.Scenario.SyncDelay)
}
