package bench

import (
	"context"
	"fmt"
	"time"

	"github.com/raftmark/raftmark/bench/internal/hosts"
	"github.com/raftmark/raftmark/bench/internal/scenario"
	"github.com/raftmark/raftmark/bench/internal/sut"
	"github.com/raftmark/raftmark/internal/harness/netlab"
	"github.com/raftmark/raftmark/internal/harness/testbed"
	"github.com/raftmark/raftmark/storage"
)

// preflight returns an error for the first arm that could not start on this host. See preflightHosts for remote nodes.
func (o Options) preflight(ctx context.Context) error {
	arms, err := scenario.Arms(o.Scenario, o.systemNames()...)
	if err != nil {
		return err
	}
	if o, err = o.WithDefaults(); err != nil {
		return err
	}
	if space, err := storage.MeasureSpace(o.Dir); err == nil && o.LoadHost == "" {
		if err := checkDiskSpace(arms, o.Dir, space.FreeBytes); err != nil {
			return err
		}
	}

	type labKind struct {
		hosts         int
		retransmitMin Duration
	}
	labs := map[labKind]bool{} // already tried
	disks := false
	for _, arm := range arms {
		s := arm.Scenario
		if c, ok := scenario.SampleNode(s, o.Dir); ok && s.Placement != PlacementRemote {
			err = c.Preflight()
		}

		kind := labKind{s.Nodes, s.RetransmitMin}
		if err == nil && scenario.InLab(o.Scenario) && netlab.Inside() && !labs[kind] {
			labs[kind] = true
			err = sut.TryLab(o.Executable, s)
		}

		// A sync_delay that all arms share is left out with a warning instead; see fit.
		delayed := s.Placement == PlacementTestbed && s.SyncDelay > 0 && s.SyncDelay != o.Scenario.SyncDelay
		if err == nil && delayed && !disks {
			disks = true
			err = testbed.ProbeDisk(ctx)
			if err != nil {
				err = fmt.Errorf("sync_delay: %v, want 0s on this host: %w", s.SyncDelay, err)
			}
		}
		if err != nil {
			return fmt.Errorf("arm %s: %w", arm.Name, err)
		}
	}

	return nil
}

// preflightHosts returns an error for the first arm whose node could not start on its remote host. slowest is the
// longest round trip between the hosts.
func (o Options) preflightHosts(on *hosts.Hosts, slowest time.Duration) error {
	arms, err := scenario.Arms(scenario.Paced(o.Scenario, slowest))
	if err != nil {
		return err
	}
	for _, arm := range arms {
		if c, ok := scenario.SampleNode(arm.Scenario, "."); ok {
			if err := on.Preflight(c, arm.Scenario.Nodes); err != nil {
				return fmt.Errorf("arm %s: %w", arm.Name, err)
			}
		}
	}
	return nil
}
