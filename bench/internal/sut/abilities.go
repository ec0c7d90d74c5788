package sut

import (
	"context"
	"errors"

	"github.com/raftmark/raftmark/bench/fault"
	"github.com/raftmark/raftmark/bench/host/usage"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/system"
	"github.com/raftmark/raftmark/bench/system/eviction"
	"github.com/raftmark/raftmark/bench/system/scrape"
	"github.com/raftmark/raftmark/internal/invariant"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/resp"
	"github.com/raftmark/raftmark/server"
)

// Optional interfaces that expose a system's internals. Without them, a run records only client operations and the
// polled node roles.
type (
	reporter interface {
		// Status returns the status of each node that responds, with the hash of its state if hash is set.
		Status(ctx context.Context, hash bool) []NodeStatus
	}
	tracer interface {
		// Events returns the events that the nodes have recorded so far, sorted by time.
		Events() ([]observe.Event, error)
		// Stages returns the timings of the leader's sampled proposals. The rows' Arm, Run and Phase fields are not set.
		Stages(ctx context.Context) observe.StageSample
	}
	logHasher interface {
		// LogChain returns the chain hash of a node's stored entries (after, upto].
		LogChain(ctx context.Context, node, after, upto uint64) (string, error)
	}
	meter interface {
		// Usage returns the memory and the disk space of a node on this host.
		Usage(node uint64) usage.Node
	}
	maintainer interface {
		// Maintain runs a maintenance task of the system file.
		Maintain(ctx context.Context, task string) error
	}
	supervisor interface {
		// Failed is closed when a node exits unexpectedly. Failure then returns the cause.
		Failed() <-chan struct{}
		Failure() error
	}
)

// Nodes is the interface for querying and reconfiguring individual raftmark nodes.
type Nodes interface {
	// ClientAddrs returns the client address of each node.
	ClientAddrs() []string
	// ClientOptions returns the addresses and the credentials of the client ports.
	ClientOptions(clk loadgen.Clock) resp.Options
	// NodeStatus returns the status of one node.
	NodeStatus(ctx context.Context, node uint64) (NodeStatus, error)
	// AddNode starts a node that waits to be added to the cluster, and returns when its ports accept connections.
	AddNode(ctx context.Context) (uint64, error)
	// Change applies the membership changes atomically, and returns when the final configuration is committed. It
	// waits until the learners that it promotes have caught up, and are connected to the other voters.
	Change(ctx context.Context, changes ...server.MemberChange) error
}

// Faults adapts the system to the interface that fault injection uses.
func (c *Cluster) Faults() fault.Cluster { return system.Adapt(c.system, c.clock) }

// Nodes returns the system's Nodes interface. Validation rejects scenarios that need it on a system that lacks it.
func (c *Cluster) Nodes() Nodes {
	nodes, ok := c.system.(Nodes)
	invariant.Check(ok, "%T has no raftmark nodes", c.system)
	return nodes
}

// SampleStages returns the timings of the leader's sampled proposals, if the system traces them.
func (c *Cluster) SampleStages(ctx context.Context) observe.StageSample {
	if t, ok := c.system.(tracer); ok {
		return t.Stages(ctx)
	}
	return observe.StageSample{}
}

// Events returns the events that the nodes have recorded so far, if the system traces them.
func (c *Cluster) Events() ([]observe.Event, error) {
	if t, ok := c.system.(tracer); ok {
		return t.Events()
	}
	return nil, nil
}

// Status returns the status of each node that responds, with the hash of its state if hash is set. Other systems report
// only roles and terms.
func (c *Cluster) Status(ctx context.Context, hash bool) (statuses []NodeStatus) {
	if s, ok := c.system.(reporter); ok {
		return s.Status(ctx, hash)
	}
	for _, seen := range c.system.Look(ctx) {
		statuses = append(statuses, NodeStatus{Node: seen.Node, Leads: seen.Leads, Term: seen.Term})
	}
	return statuses
}

// LogChain returns the chain hash of a node's stored entries (after, upto].
func (c *Cluster) LogChain(ctx context.Context, node, after, upto uint64) (string, error) {
	if h, ok := c.system.(logHasher); ok {
		return h.LogChain(ctx, node, after, upto)
	}
	return "", errors.New("the system does not expose its logs")
}

// NodeUsage is the memory and the disk space of one node.
type NodeUsage struct {
	ID uint64
	usage.Node
}

// Usage returns the usage of each node, or nil unless the nodes run on this host or on the testbed.
func (c *Cluster) Usage() (all []NodeUsage) {
	if m, ok := c.system.(meter); ok && scenario.MeasuresUsage(c.scenario) {
		for _, id := range c.system.Members() {
			all = append(all, NodeUsage{ID: id, Node: m.Usage(id)})
		}
	}
	return all
}

// Maintain runs a maintenance task of the system file. Validation rejects tasks for a system that has none.
func (c *Cluster) Maintain(ctx context.Context, task string) error {
	m, ok := c.system.(maintainer)
	invariant.Check(ok, "%T has no maintenance tasks", c.system)
	return m.Maintain(ctx, task)
}

// Metrics returns the source of the servers' metrics, or nil unless the system file maps them.
func (c *Cluster) Metrics() *scrape.Source { return scrape.SourceOf(c.system) }

// WatchEvictions starts to count the keys that the servers evict. It returns nil unless they can evict keys.
func (c *Cluster) WatchEvictions(ctx context.Context) *eviction.Watch {
	return eviction.Start(ctx, eviction.ServersOf(c.system))
}

// CancelOnNodeExit calls cancel if a node exits unexpectedly, until stop is called.
func (c *Cluster) CancelOnNodeExit(cancel context.CancelCauseFunc) (stop func()) {
	s, ok := c.system.(supervisor)
	if !ok {
		return func() {}
	}

	stopped := make(chan struct{})
	done := make(chan struct{})
	go func() {
		defer close(done)
		select {
		case <-s.Failed():
			cancel(s.Failure())
		case <-stopped:
		}
	}()

	return func() { close(stopped); <-done }
}
