package system

import (
	"context"
	"time"

	"github.com/raftmark/raftmark/bench/fault"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/internal/valid"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/connpool"
)

// System is a running cluster.
type System interface {
	// Members returns all nodes, including those that are down.
	Members() []uint64
	// Look returns the nodes that are serving: the leader, and the followers that appear to have caught up.
	Look(ctx context.Context) []Seen
	// Client returns a new client for generating load and verifying data. It uses the given clock and number of
	// connections; the zero size selects the default. The caller closes it.
	Client(clk loadgen.Clock, size connpool.Size) (Client, error)
	// Release is called at the end of each run. If the system outlives the run, Release must heal any remaining faults.
	Release() error
}

// Service is a [System] that the benchmark did not start, and that all runs share.
type Service interface {
	System
	// Found describes the servers' state at the start of the benchmark.
	Found() []Found
}

// Seen describes a node that is serving.
type Seen struct {
	Node  uint64
	Leads bool
	Term  uint64 // if the system has no terms, the number of leader changes observed
}

// Found describes a server's state at the start of the benchmark.
type Found struct {
	Node    uint64
	Address string
	Program string // name and version; empty if unknown
	Leads   bool
}

// Client sends operations to the system.
type Client interface {
	loadgen.Target
	// WaitReady blocks until the system serves operations. If ctx is done first, it returns the last error.
	WaitReady(ctx context.Context) error
}

// Optional interfaces of a [Client].
type (
	// FailureReporter is a client that can fail permanently, for example if its process prints malformed output.
	FailureReporter interface {
		// Err returns the cause of that failure, or nil.
		Err() error
	}
	// FinalReader is a client that treats the reads that verify the data differently from the load.
	FinalReader interface {
		// RouteFinalReads is called when the load is over and only those reads follow.
		RouteFinalReads(leaderKnown bool)
	}
	// Prober is a client whose search for the leader takes space on the servers.
	Prober interface {
		// CountProbes makes the client call count for each write of its own that may have been applied. After an error,
		// the client writes no more.
		CountProbes(count func(*loadgen.Op) error)
	}
	// Wrapper is a client that passes its operations to another one.
	Wrapper interface {
		Unwrap() Client
	}
)

// Optional interfaces for fault injection. [fault.Cluster] documents their methods.
type (
	// Killer terminates a node abruptly.
	Killer interface {
		Kill(ctx context.Context, node uint64) (commanded, gone time.Duration, err error)
	}
	// Stopper shuts down a node gracefully.
	Stopper interface {
		Stop(ctx context.Context, node uint64) (commanded, gone time.Duration, err error)
	}
	// Restarter starts a node that is down.
	Restarter interface {
		Restart(ctx context.Context, node uint64) error
		Running(node uint64) bool
	}
	// Pauser suspends a node.
	Pauser interface {
		Pause(ctx context.Context, node uint64) (commanded, stopped time.Duration, err error)
		Paused(node uint64) (bool, error)
		Resume(ctx context.Context, node uint64) error
	}
	// Transferrer transfers leadership.
	Transferrer interface {
		TransferLeadership(ctx context.Context, node uint64) (to uint64, err error)
	}
	// DiskBreaker delays or blocks a node's fsync calls.
	DiskBreaker interface {
		BreakDisk(ctx context.Context, node uint64, f fault.DiskFault) error
		DiskHits(ctx context.Context, node uint64) (uint64, error)
		HealDisk(ctx context.Context, node uint64) error
	}
	// LinkCutter partitions the network between nodes.
	LinkCutter interface {
		CutLinks(ctx context.Context, node uint64, cuts ...fault.LinkCut) error
		LinkHits(ctx context.Context, node uint64) (uint64, error)
		HealLinks(ctx context.Context, node uint64) error
	}
	// LinkDelayer adds a delay to every round trip between nodes, or removes it if roundTrip is 0. It does not delay
	// clients. The ab and probe commands use it to count sequential round trips; no fault requires it.
	LinkDelayer interface {
		DelayLinks(ctx context.Context, roundTrip time.Duration) error
	}
)

// Limited is implemented by a system whose configuration may rule out faults for which it has the methods.
type Limited interface {
	// Lacks returns the reason why a kind of fault is unavailable, or "".
	Lacks(kind string) string
}

// Lacks returns the reason why s does not support a kind of fault, or "" if it does. It does not contact any node.
func Lacks(s System, kind string) string {
	if limited, ok := s.(Limited); ok {
		if reason := limited.Lacks(kind); reason != "" {
			return reason
		}
	}

	has := map[faultkind.Ability]bool{
		faultkind.Kill:      is[Killer](s),
		faultkind.Stop:      is[Stopper](s),
		faultkind.Restart:   is[Restarter](s),
		faultkind.Pause:     is[Pauser](s),
		faultkind.Transfer:  is[Transferrer](s),
		faultkind.BreakDisk: is[DiskBreaker](s),
		faultkind.CutLinks:  is[LinkCutter](s),
		faultkind.LoseHost:  is[fault.HostLoser](s),
		faultkind.DeletePod: is[fault.PodDeleter](s),
		faultkind.CutPower:  is[fault.PowerCutter](s),
	}

	k, _ := faultkind.Find(kind) // scenarios reject unknown kinds
	for _, ability := range k.Needs() {
		if !has[ability] {
			return "the benchmark cannot " + string(ability) + " in this system"
		}
	}
	return ""
}

// Check returns an error with one line for each kind of fault that s does not support.
func Check(s System, kinds ...string) error {
	var errs valid.Errors
	for _, kind := range kinds {
		reason := Lacks(s, kind)
		errs.Check(reason == "", "fault %s: %s", kind, reason)
	}
	return errs.Err()
}

func is[T any](s System) bool {
	_, ok := s.(T)
	return ok
}
