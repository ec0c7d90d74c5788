package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/raftmark/raftmark/bench/calibrate"
	"github.com/raftmark/raftmark/bench/host/netlab"
	"github.com/raftmark/raftmark/bench/internal/hosts"
	"github.com/raftmark/raftmark/bench/internal/sut"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/system/testbed"
	"github.com/raftmark/raftmark/storage"
)

// preflight returns an error for the first arm that could not start on this host, or that would not measure what its
// scenario asks for. See preflightHosts for remote nodes.
func (o Options) preflight(ctx context.Context) error {
	arms, err := scenario.Arms(o.Scenario, o.systemNames()...)
	if err != nil {
		return err
	}
	if o, err = o.WithDefaults(); err != nil {
		return err
	}
	if space, err := storage.MeasureSpace(o.Dir); err == nil && o.LoadHost == "" {
		dir, _ := o.resultPlace()
		if err := checkDiskSpace(arms, dir, space.FreeBytes); err != nil {
			return err
		}
	}

	type labKind struct {
		hosts         int
		retransmitMin scenario.Duration
	}
	labs := map[labKind]bool{} // already tried
	var probed bool            // a FUSE disk was mounted
	for _, arm := range arms {
		s := arm.Scenario
		err = cmp.Or(checkLink(s), CheckStorage(s, o.Dir))
		if c, ok := scenario.SampleNode(s, o.Dir); err == nil && ok && s.Placement != scenario.PlacementRemote {
			err = c.Preflight()
		}

		kind := labKind{s.Nodes, s.RetransmitMin}
		if err == nil && scenario.InLab(o.Scenario) && netlab.Inside() && !labs[kind] {
			labs[kind] = true
			err = sut.TryLab(o.Executable, s)
		}

		if err == nil && s.Placement == scenario.PlacementTestbed && !s.SyncDelay.IsZero() && !probed {
			probed = true
			err = testbed.CheckSyncDelay(ctx, s.SyncDelay)
		}
		if err != nil {
			return fmt.Errorf("arm %s: %w", arm.Name, err)
		}
	}

	return nil
}

// checkLink returns an error if an arm would run without the network that its scenario describes.
func checkLink(s Scenario) error {
	switch {
	case !scenario.IgnoresLink(s):
		return nil
	case s.Exchange != nil:
		return errors.New("a transport benchmark cannot apply rtt, loss or link: leave them out, or use the scenario quick")
	default:
		return fmt.Errorf("system %s cannot apply rtt, loss or link: leave them out, or measure raftmark alone with "+
			"-L system=%s", s.System, scenario.SystemRaftmark)
	}
}

// CheckStorage returns an error if an arm with local nodes would time its fsyncs in a directory that is known not to
// persist them, such as on tmpfs, unless the scenario sets allow_volatile. The directory need not exist.
func CheckStorage(s Scenario, dir string) error {
	if scenario.Remote(s) {
		return nil // see preflightHosts
	}
	return checkVolatile(s, calibrate.KnownStorage(dir), dir, "choose a directory on a disk with --output")
}

// checkVolatile returns an error if an arm must not use the storage of a place. fix says how to choose another one.
func checkVolatile(s Scenario, disk result.Storage, place, fix string) error {
	if !disk.Volatile() || !scenario.TimesSyncs(s) || s.AllowVolatile {
		return nil
	}
	return fmt.Errorf("%s has %s, so no write would be durable: %s; bench and ab accept it with "+
		"-L allow_volatile=true", place, disk.Verdict, fix)
}

// preflightHosts is like preflight for nodes on remote hosts.
func (o Options) preflightHosts(on *hosts.Hosts, found hosts.Found) error {
	arms, err := scenario.Arms(scenario.Paced(o.Scenario, found.Pace()))
	if err != nil {
		return err
	}

	for _, arm := range arms {
		s := arm.Scenario
		for _, h := range found.Nodes() {
			err = cmp.Or(err, checkVolatile(s, h.Storage, "host "+h.Name, "name a directory on a disk with --hosts HOST:/DIR"))
		}
		if c, ok := scenario.SampleNode(s, "."); err == nil && ok {
			err = on.Preflight(c, s.Nodes)
		}
		if err != nil {
			return fmt.Errorf("arm %s: %w", arm.Name, err)
		}
	}

	return nil
}
