package inproc

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/raftmark/raftmark/bench/cluster"
	"github.com/raftmark/raftmark/bench/internal/baseline"
	"github.com/raftmark/raftmark/bench/scenario"
)

// System is a replicated log whose nodes all run in this process, for placement inproc. Nodes are numbered from 1. All
// methods must be safe for concurrent use.
type System interface {
	// Propose submits data to the leader, and returns nil once the leader has committed and applied it. The system takes
	// ownership of data. After an error, the outcome is unknown.
	Propose(ctx context.Context, data []byte) error
	// Leader waits for a leader that serves requests.
	Leader(ctx context.Context) (node uint64, err error)
	// Kill stops a node as abruptly as possible: it breaks the node's connections and does not transfer leadership. A
	// system without failover returns [errors.ErrUnsupported].
	Kill(node uint64) error
	// Restart starts a killed node from its durable state. It does not wait for the node to catch up.
	Restart(ctx context.Context, node uint64) error
	// Applied returns the applied index of a node, or 0 if it is not running.
	Applied(node uint64) uint64
	// Close stops all nodes and releases their resources, including those of killed nodes.
	Close() error
}

// SystemOptions are the same for every system, so that all are measured under the same conditions.
type SystemOptions struct {
	// Dir is an existing, empty directory for the nodes' data directories. Required.
	Dir string
	// Nodes is the size of the cluster. Required.
	Nodes int
	// Heartbeat is the heartbeat interval. ElectionMin and ElectionMax bound the election timeout. A system uses the
	// nearest values that it supports, and records them in Candidate.Settings. Required.
	Heartbeat, ElectionMin, ElectionMax time.Duration
	// If Keep is set, each node records its applied commands, for tests. It costs memory and time. Default false.
	Keep bool
}

// Candidate is a system that can be measured.
type Candidate struct {
	// Name identifies the system on the axis "system".
	Name string
	// Settings lists the options that affect the system's performance. They are recorded in the result.
	Settings map[string]string
	// Start starts a cluster, and returns once it has a leader that serves requests.
	Start func(context.Context, SystemOptions) (System, error)
}

// builtinSystems returns the systems that are always available.
func builtinSystems(s scenario.Scenario) []Candidate {
	return []Candidate{
		{
			Name: scenario.SystemRaftmark,
			Start: func(ctx context.Context, o SystemOptions) (System, error) {
				options := scenario.InprocOptions(s)
				options.Nodes = o.Nodes
				options.Dir = o.Dir
				options.Config.Heartbeat = o.Heartbeat
				options.Config.ElectionMin = o.ElectionMin
				options.Config.ElectionMax = o.ElectionMax
				nodes, err := cluster.StartInproc(ctx, options)
				if err != nil {
					return nil, err
				}
				return raftmarkSystem{nodes}, nil
			},
		},
		{
			Name: scenario.SystemFloor,
			Start: func(_ context.Context, o SystemOptions) (System, error) {
				log, err := baseline.Start(baseline.Options{Dir: o.Dir, Nodes: o.Nodes})
				if err != nil {
					return nil, err
				}
				return floorSystem{log}, nil
			},
		},
	}
}

// raftmarkSystem adapts an in-process raftmark cluster to System.
type raftmarkSystem struct{ *cluster.Inproc }

var _ interface {
	batcher
	worker
} = raftmarkSystem{}

// Leader waits for a leader that has committed an entry in its term.
func (s raftmarkSystem) Leader(ctx context.Context) (uint64, error) {
	node, err := s.Inproc.Leader(ctx)
	if err != nil {
		return 0, err
	}
	return uint64(node.Replica().Status().ID), nil
}

// floorSystem adapts the baseline, a replicated log without Raft, to System. Its leader is fixed.
type floorSystem struct{ *baseline.Log }

var _ batcher = floorSystem{}

func (floorSystem) Leader(context.Context) (uint64, error) { return 1, nil }

func (floorSystem) Kill(uint64) error {
	return fmt.Errorf("the baseline has no failover: %w", errors.ErrUnsupported)
}

func (floorSystem) Applied(uint64) uint64 { return 0 }

func (floorSystem) Restart(context.Context, uint64) error {
	return fmt.Errorf("the baseline has no failover: %w", errors.ErrUnsupported)
}
