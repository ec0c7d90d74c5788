package ab

import (
	"context"
	"fmt"
	"time"

	"github.com/raftmark/raftmark/loadgen"
)

// Starter starts a cluster of one build, with all its files in dir, and returns once the cluster accepts writes. If it
// returns an error, no node is left running.
type Starter func(ctx context.Context, dir string) (Cluster, error)

// Cluster is a running cluster of one build.
type Cluster interface {
	// Target returns a client for the cluster. The client is closed by Close.
	Target() loadgen.Target
	// PIDs returns the process IDs of all nodes.
	PIDs() []int
	// DiskBytes returns the disk space in use, as the maximum over the nodes.
	DiskBytes() float64
	// Err returns an error if a node has exited unexpectedly, and nil otherwise.
	Err() error
	// Close stops all nodes. It need not preserve their data.
	Close() error
}

// Optional interfaces that a cluster may implement.
type (
	// Counter exposes application-level counters, which the operating system cannot provide.
	Counter interface {
		// Counts returns totals over all nodes, by metric name. It omits counters that the build does not expose.
		Counts(ctx context.Context) (map[string]float64, error)
	}
	// Tracer splits commit latency into stages.
	Tracer interface {
		// Stages returns the typical duration of each stage since the cluster started, or nil if there are too few samples.
		Stages(ctx context.Context) ([]Stage, error)
	}
	// Delayer injects delays, so that the runner can count the fsyncs or round trips on a write's critical path.
	Delayer interface {
		// Delay adds d to every fsync or to every round trip between nodes, until undo is called. name is
		// metric.FsyncsInSeries or metric.RoundTripsInSeries.
		Delay(ctx context.Context, name string, d time.Duration) (undo func() error, err error)
	}
	// Profiler records CPU profiles.
	Profiler interface {
		// Profile profiles all nodes for the duration d, and returns one CPU profile per node in pprof format.
		Profile(ctx context.Context, d time.Duration) ([][]byte, error)
	}
	// Observer is a cluster with monitoring work that runs in the benchmark process. The work runs only while the cluster
	// is under load, so that it does not disturb the other clusters.
	Observer interface {
		// Observe starts the monitoring for one [Turn]. r receives the turn's operations.
		Observe() (r loadgen.Recorder, stop func())
	}
	// Maintainer runs maintenance tasks, such as a compaction. Options.Maintenance requires it.
	Maintainer interface {
		Maintain(ctx context.Context, task string) error
	}
	// Diagnoser attributes latency to causes.
	Diagnoser interface {
		// Diagnose collects telemetry from all nodes for the duration d, and analyzes it.
		Diagnose(ctx context.Context, d time.Duration) (Diagnosis, error)
	}
)

// Stage is one component of commit latency. The stages of a cluster add up to the total latency.
type Stage struct {
	Name string  `json:"name"`
	Us   float64 `json:"us"`
}

// Diagnosis breaks the median commit latency down by cause.
type Diagnosis struct {
	// Causes is sorted, largest first.
	Causes []Cause `json:"causes"`
}

// Cause is the latency attributed to one cause. Code is the identifier that raftmark explain uses for it.
type Cause struct {
	Code     string  `json:"code"`
	Us       float64 `json:"us"`
	Evidence string  `json:"evidence"`
}

// Arm identifies one of the three compared clusters: the baseline build, a second copy of it as the control, or the
// candidate build.
type Arm int

// The arms. Their values index all per-arm arrays.
const (
	Base Arm = iota
	Control
	New
	arms
)

// String returns the arm's name.
func (a Arm) String() string { return [...]string{"base", "control", "new"}[a] }

// ArmError reports that one arm could not be built or started, crashed, or completed no operations.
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
