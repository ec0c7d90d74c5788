package sut

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/system"
	"github.com/raftmark/raftmark/bench/system/testbed"
	"github.com/raftmark/raftmark/internal/finding"
)

// productNodes is a cluster that is started from a system file for a single run.
type productNodes struct {
	*testbed.Cluster
	arm     *experiment.Arm
	network *lab // nil if the nodes use loopback

	releaseHost func() // ends the claim on all processes of the host

	stop    context.CancelFunc
	watched chan struct{}
	failed  chan struct{}
	failure error
}

var _ interface {
	meter
	maintainer
	supervisor
} = (*productNodes)(nil)

// startTestbed starts a fresh cluster of the arm's system in dir. The nodes get FUSE-backed disks only if [OnDisks]
// says so.
func startTestbed(
	ctx context.Context, e *experiment.Experiment, dir string, arm *experiment.Arm, seed uint64,
) (_ system.System, err error) {
	s := arm.Scenario
	n := &productNodes{arm: arm, watched: make(chan struct{}), failed: make(chan struct{})}
	o := testbed.Options{
		Product:     *arm.Product,
		Dir:         dir,
		Disks:       OnDisks(s),
		Hosts:       scenario.InLab(e.Scenario),
		Remote:      e.Hosts.NodeHosts(),
		StartWithin: time.Duration(s.Trial.Recover),
		SyncDelay:   s.SyncDelay,
	}
	if o.Hosts {
		n.network, err = openLab(e.Executable, s, seed)
		if err != nil {
			return nil, err
		}
		o.Lab = n.network.Lab
	}

	n.releaseHost = e.Host.ClaimAll() // until the system's processes are known
	n.Cluster, err = testbed.Start(ctx, o)
	if err != nil {
		n.releaseHost()
		return nil, err
	}
	if evidence := n.OutsideWork(); evidence != "" {
		arm.ReportOnce(finding.ProcessesUnknown, finding.Values{finding.Detail: evidence})
	} else {
		n.releaseHost()
	}

	ctx, n.stop = context.WithCancel(ctx)
	go func() {
		defer close(n.watched)
		n.failure = n.Watch(ctx)
		if n.failure != nil {
			close(n.failed)
		}
	}()
	return n, nil
}

// checkData treats data that misses the disk like a volatile data directory: it is an error unless the scenario allows
// it.
func (n *productNodes) checkData(ctx context.Context, client system.Client) error {
	if !scenario.TimesSyncs(n.arm.Scenario) {
		return nil
	}

	err := n.CheckData(ctx, client.WaitReady)
	if volatile, ok := errors.AsType[*testbed.VolatileError](err); ok && n.arm.Scenario.AllowVolatile {
		n.arm.ReportOnce(finding.StorageUnstable, finding.Values{"storage": volatile.Verdict})
		return nil
	}
	return err
}

// OnDisks reports whether the nodes started from a system file need FUSE-backed disks.
func OnDisks(s scenario.Scenario) bool {
	return s.Placement == scenario.PlacementTestbed && (!s.SyncDelay.IsZero() ||
		slices.ContainsFunc(s.Faults, func(p scenario.FaultPlan) bool { return testbed.NeedsDisks(p.Kind) }))
}

func (n *productNodes) Failed() <-chan struct{} { return n.failed }

func (n *productNodes) Failure() error { return n.failure }

// Release kills all nodes.
func (n *productNodes) Release() error {
	defer n.releaseHost()
	n.stop()
	<-n.watched
	return n.Close()
}
