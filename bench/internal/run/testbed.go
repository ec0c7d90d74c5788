package run

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/scenario"
	"github.com/raftmark/raftmark/bench/internal/validity"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/harness/testbed"
)

// productNodes is a cluster that is started from a system file for a single run.
type productNodes struct {
	*testbed.Cluster
	network *lab // nil if the nodes use loopback

	releaseHost func() // ends the claim on all processes of the host

	stop    context.CancelFunc
	watched chan struct{}
	failed  chan struct{}
	failure error
}

// startTestbed starts a fresh cluster of the arm's system in dir. The nodes get FUSE-backed disks only if [OnDisks]
// says so.
func startTestbed(
	ctx context.Context, e *experiment.Experiment, dir string, arm *experiment.Arm, seed uint64,
) (_ System, err error) {
	s := arm.Scenario
	n := &productNodes{watched: make(chan struct{}), failed: make(chan struct{})}
	o := testbed.Options{
		Product:     *arm.Product,
		Dir:         dir,
		Disks:       OnDisks(s),
		Hosts:       scenario.InLab(e.Scenario),
		StartWithin: time.Duration(s.Trial.Recover),
		SyncDelay:   time.Duration(s.SyncDelay),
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

// OnDisks reports whether the nodes started from a system file need FUSE-backed disks.
func OnDisks(s scenario.Scenario) bool {
	return s.Placement == scenario.PlacementTestbed && (s.SyncDelay > 0 ||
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

// LeaderUnknown reports whether the system cannot identify its leader. Faults then target the nodes round-robin.
func (r *Run) LeaderUnknown() bool { return r.product != nil && r.product.LeaderUnknown }

// FaultWithin returns the upper bound of the random delay before a fault.
func (r *Run) FaultWithin() time.Duration {
	if r.product != nil && r.product.Renewal > 0 {
		return r.product.Renewal
	}
	if s, ok := r.service.(interface{ Renewal() time.Duration }); ok && s.Renewal() > 0 {
		return s.Renewal()
	}
	return scenario.FaultWithin(r.Scenario)
}

// needsLogs reports whether the user needs the servers' logs to understand the run: an operation of the steady phase
// failed, or a finding other than measurement noise makes the run invalid.
func (r *Run) needsLogs(findings []result.Finding) bool {
	pinned := r.Scenario.Safety != nil // followers refuse the operations of pinned clients
	findings = validity.Judge(findings, validity.Conditions{Scenario: r.Scenario})
	return (!pinned && r.steady().NotOK() > 0) || slices.ContainsFunc(findings, func(f result.Finding) bool {
		return f.Severity == result.SeverityInvalid && !f.Noise()
	})
}

// clientEvery is the interval at which a run checks its client for a failure.
const clientEvery = 100 * time.Millisecond

// cancelOnClientFailure cancels the run if its client fails permanently, for example if a client process prints
// malformed output. Otherwise the failure would be measured as an outage of the system.
func (r *Run) cancelOnClientFailure(ctx context.Context, cancel context.CancelCauseFunc) (stop func() error) {
	client, ok := r.Target.(interface{ Err() error })
	if !ok {
		return func() error { return nil }
	}

	ctx, end := context.WithCancel(ctx)
	done := make(chan struct{})
	go func() {
		defer close(done)
		for await.Pause(ctx, clientEvery) == nil {
			if err := client.Err(); err != nil {
				cancel(err)
			}
		}
	}()

	return func() error { end(); <-done; return client.Err() }
}

// including joins cause and err, unless err already wraps cause.
func including(err, cause error) error {
	if cause == nil || errors.Is(err, cause) {
		return err
	}
	return errors.Join(cause, err)
}
