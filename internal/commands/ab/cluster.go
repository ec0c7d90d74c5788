package ab

import (
	"context"
	"fmt"
	"time"

	"github.com/raftmark/raftmark/loadgen"
)

// Starter starts a cluster of one build, with all its files in dir, and returns when it serves writes. After an error,
// nothing is running.
type Starter func(ctx context.Context, dir string) (Cluster, error)

// Cluster is a running cluster of one build.
type Cluster interface {
	// Target returns the cluster's client, which Close closes.
	Target() loadgen.Target
	// PIDs returns the processes of all nodes.
	PIDs() []int
	// Err returns the cause if a node has exited, and otherwise nil.
	Err() error
	// Close stops all nodes. Their data is not needed again.
	Close() error
}

// Optional interfaces that a cluster may implement.
type (
	// Counter exposes counters that the operating system does not keep.
	Counter interface {
		// Counts returns totals over all nodes, by metric name. It omits those that the build does not expose.
		Counts(ctx context.Context) (map[string]float64, error)
	}
	// Tracer divides the latency of a commit into stages.
	Tracer interface {
		// Stages returns the typical duration of each stage since the start, or nil if it has too few samples.
		Stages(ctx context.Context) ([]Stage, error)
	}
	// Delayer slows down one kind of step, so that the runner can count how many of them a write waits for.
	Delayer interface {
		// Delay adds d to every fsync or to every round trip between nodes, until undo is called. metric is
		// FsyncsInSeries or RoundTripsInSeries.
		Delay(ctx context.Context, metric string, d time.Duration) (undo func() error, err error)
	}
	// Profiler records CPU profiles.
	Profiler interface {
		// Profile observes all nodes for d, and returns one profile per node in pprof's format.
		Profile(ctx context.Context, d time.Duration) ([][]byte, error)
	}
	// Observer has work that belongs to the cluster, but runs in this process. It must not disturb the other arms.
	Observer interface {
		// Observe starts that work for one turn. r receives the turn's operations.
		Observe() (r loadgen.Recorder, stop func())
	}
	// Diagnoser attributes latency to causes.
	Diagnoser interface {
		// Diagnose observes all nodes for d.
		Diagnose(ctx context.Context, d time.Duration) (Diagnosis, error)
	}
)

// Stage is a part of the latency of a commit. The stages of a cluster add up to that latency.
type Stage struct {
	Name string  `json:"name"`
	Us   float64 `json:"us"`
}

// Diagnosis divides the median latency of a commit among causes.
type Diagnosis struct {
	// Causes is sorted, largest first.
	Causes []Cause `json:"causes"`
	// Coarse is set if the build records too little to tell some causes apart.
	Coarse bool `json:"coarse"`
}

// Cause is one part of a diagnosis, with a code of raftmark explain.
type Cause struct {
	Code     string  `json:"code"`
	Us       float64 `json:"us"`
	Evidence string  `json:"evidence"`
}

// Arm is one of the three clusters of a block.
type Arm int

// The arms, in the order of all arrays that have one element per arm.
const (
	Base Arm = iota
	Control
	New
	arms
)

// String returns the arm's name.
func (a Arm) String() string { return [...]string{"base", "control", "new"}[a] }

// ArmError reports that one arm could not be built or started, crashed, or served nothing.
type ArmError struct {
	Arm Arm
	Err error
}

// Error implements error.
func (e *ArmError) Error() string { return fmt.Sprintf("%s: %v", e.Arm, e.Err) }

// Unwrap returns the cause.
func (e *ArmError) Unwrap() error { return e.Err }

// blame attributes err, which may be nil, to an arm.
func blame(arm Arm, err error) error {
	if err == nil {
		return nil
	}
	return &ArmError{Arm: arm, Err: err}
}
