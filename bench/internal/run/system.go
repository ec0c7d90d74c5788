package run

import (
	"context"
	"errors"

	"github.com/raftmark/raftmark/bench/fault"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/internal/harness/system"
	"github.com/raftmark/raftmark/internal/harness/usage"
	"github.com/raftmark/raftmark/internal/invariant"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/resp"
	"github.com/raftmark/raftmark/server"
)

// System is the cluster of a run.
type System = system.System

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
	// Change applies the membership changes atomically, and returns when the final configuration is committed.
	Change(ctx context.Context, changes ...server.MemberChange) error
}

// Assert at compile time that processes implements all optional interfaces.
var _ interface {
	reporter
	tracer
	logHasher
	meter
	supervisor
	Nodes
} = (*processes)(nil)

// Faults adapts the system to the interface that fault injection uses.
func (r *Run) Faults() fault.Cluster { return system.Adapt(r.Sys, r.Clock) }

// Nodes returns the system's Nodes interface. Validation rejects scenarios that need it on a system that lacks it.
func (r *Run) Nodes() Nodes {
	nodes, ok := r.Sys.(Nodes)
	invariant.Check(ok, "%T has no raftmark nodes", r.Sys)
	return nodes
}

// SampleStages returns the timings of the leader's sampled proposals, if the system traces them.
func (r *Run) SampleStages(ctx context.Context) observe.StageSample {
	if t, ok := r.Sys.(tracer); ok {
		return t.Stages(ctx)
	}
	return observe.StageSample{}
}

func (r *Run) nodeEvents() ([]observe.Event, error) {
	if t, ok := r.Sys.(tracer); ok {
		return t.Events()
	}
	return nil, nil
}

func (r *Run) status(ctx context.Context, hash bool) (statuses []NodeStatus) {
	if s, ok := r.Sys.(reporter); ok {
		return s.Status(ctx, hash)
	}
	for _, seen := range r.Sys.Look(ctx) {
		statuses = append(statuses, NodeStatus{Node: seen.Node, Leads: seen.Leads, Term: seen.Term})
	}
	return statuses
}

func (r *Run) logChain(ctx context.Context, node, after, upto uint64) (string, error) {
	if h, ok := r.Sys.(logHasher); ok {
		return h.LogChain(ctx, node, after, upto)
	}
	return "", errors.New("the system does not expose its logs")
}
