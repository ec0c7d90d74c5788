package sut

import (
	"context"
	"errors"
	"time"

	"github.com/raftmark/raftmark/bench/cluster"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/system"
	"github.com/raftmark/raftmark/bench/system/failover"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/bench/system/testbed"
	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/server"
)

// Cluster is the system under test of one run.
type Cluster struct {
	// system must not be embedded or wrapped: other packages detect its abilities by type assertion.
	system   system.System
	scenario scenario.Scenario
	clock    clock.Clock
	product  *product.Product // from the system file, or nil
	external bool
	placing  *experiment.Placing // of the arm; nil unless Start has created the Cluster

	settings []server.Status                   // see ReadSettings
	cpu      map[testbed.Process]time.Duration // see NodesCPU
	paused   *pausedNodes                      // see Pausable
}

// New returns the Cluster of a running system.
func New(sys system.System, s scenario.Scenario, clk clock.Clock) *Cluster {
	return &Cluster{system: sys, scenario: s, clock: clk, cpu: map[testbed.Process]time.Duration{}}
}

// Start starts a fresh cluster for one run of an arm in dir, unless the experiment measures an external service. The
// caller must call Release.
func Start(
	ctx context.Context, e *experiment.Experiment, dir string, arm *experiment.Arm, seed uint64,
) (*Cluster, error) {
	var sys system.System
	var err error
	switch {
	case e.Service != nil:
		sys = e.Service
	case arm.Product != nil:
		sys, err = startTestbed(ctx, e, dir, arm, seed)
	default:
		sys, err = startProcesses(ctx, e, dir, arm.ScenarioOfRun(), seed)
	}
	if err != nil {
		return nil, err
	}

	c := New(sys, arm.ScenarioOfRun(), e.Clock)
	c.product = arm.Product
	c.external = e.Service != nil
	c.placing = &arm.Placing
	if err := c.placeFirstLeader(ctx, c.placing); err != nil {
		stopErr := c.Release()
		if stopErr != nil && errors.Is(err, ErrLeaderElsewhere) { // no further cluster may start
			return nil, stopErr
		}
		return nil, errors.Join(err, stopErr)
	}
	return c, nil
}

// Release ends the run's use of the cluster. It stops the nodes, unless they are external.
func (c *Cluster) Release() error { return c.system.Release() }

// External reports whether the cluster is a service that the benchmark did not start.
func (c *Cluster) External() bool { return c.external }

// Product returns the description from the system file, or nil if there is none.
func (c *Cluster) Product() *product.Product { return c.product }

// Members returns all nodes, including those that are down.
func (c *Cluster) Members() []uint64 { return c.system.Members() }

// AwaitReady waits until the cluster serves the client's requests, by the route that the system file asks for. It
// returns an error if the nodes of a system file do not write to a disk.
func (c *Cluster) AwaitReady(ctx context.Context, client system.Client) error {
	if err := client.WaitReady(ctx); err != nil || c.product == nil {
		return err
	}
	if nodes, started := c.system.(*productNodes); started {
		if err := nodes.checkData(ctx, client); err != nil {
			return err
		}
	}
	for _, driver := range driversOf(client) {
		if err := failover.Route(ctx, driver, c.product.Routing, c.system.Look); err != nil {
			return err
		}
	}
	return nil
}

// LeaderUnknown reports whether the system cannot identify its leader. Faults then target the nodes round-robin.
func (c *Cluster) LeaderUnknown() bool { return c.product != nil && c.product.LeaderUnknown }

// FaultWithin returns the upper bound of the random delay before a fault.
func (c *Cluster) FaultWithin() time.Duration {
	if c.product != nil && c.product.Renewal > 0 {
		return c.product.Renewal
	}
	if s, ok := c.system.(*testbed.Cluster); ok && s.Renewal() > 0 {
		return s.Renewal()
	}
	return scenario.FaultWithin(c.scenario)
}

// Own returns the nodes if they are raftmark processes that the benchmark started without a system file, or else nil.
func (c *Cluster) Own() *cluster.Cluster {
	if p, ok := c.system.(*processes); ok {
		return p.Cluster
	}
	return nil
}

// ReadSettings asks the nodes for their settings, if they are raftmark nodes. Pausable depends on them.
func (c *Cluster) ReadSettings(ctx context.Context) []server.Status {
	if own := c.Own(); own != nil {
		c.settings = own.Statuses(ctx)
	}
	return c.settings
}

// MarkDisposable tells Release that the nodes' data will be deleted, because the run has passed its checks.
func (c *Cluster) MarkDisposable() {
	if p, ok := c.system.(*processes); ok {
		p.disposable = true
	}
}
