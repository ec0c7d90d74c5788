package system

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/raftmark/raftmark/bench/fault"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/internal/clock"
)

// Optional interfaces for which [Adapt] provides default implementations.
type (
	// LeaderFinder finds the leader without [System.Look].
	LeaderFinder interface {
		Leader(ctx context.Context) (uint64, error)
	}
	// Waiter waits until all nodes have caught up with the leader.
	Waiter interface {
		AwaitCaughtUp(ctx context.Context) error
	}
	// AllKiller kills and restarts all nodes at once.
	AllKiller interface {
		KillAll(ctx context.Context) (commanded, gone time.Duration, err error)
		RestartAll(ctx context.Context) error
	}
	// Timer supplies the timestamps of faults.
	Timer interface {
		Now() time.Duration
	}
)

// adapter assembles a [fault.Cluster] from the optional interfaces that a system implements. The fields for the other
// interfaces are nil.
type adapter struct {
	System
	Killer
	Stopper
	Restarter
	Pauser
	Transferrer
	DiskBreaker
	LinkCutter
	fault.PowerCutter
	fault.HostLoser
	fault.PodDeleter
	LeaderFinder
	Waiter
	AllKiller
	Timer
}

var _ interface {
	fault.HostLoser
	fault.PodDeleter
	fault.PowerCutter
} = (*adapter)(nil)

// Adapt returns a [fault.Cluster] for injecting faults into s. The caller must inject only faults that [Check] accepts.
func Adapt(s System, clk clock.Clock) fault.Cluster {
	a := &adapter{
		System:      s,
		Killer:      or[Killer](s, nil),
		Stopper:     or[Stopper](s, nil),
		Restarter:   or[Restarter](s, nil),
		Pauser:      or[Pauser](s, nil),
		Transferrer: or[Transferrer](s, nil),
		DiskBreaker: or[DiskBreaker](s, nil),
		LinkCutter:  or[LinkCutter](s, nil),
		HostLoser:   or[fault.HostLoser](s, nil),
		PodDeleter:  or[fault.PodDeleter](s, nil),
		PowerCutter: or[fault.PowerCutter](s, nil),
		Timer:       or[Timer](s, clk),
	}
	d := derived{a}
	a.LeaderFinder = or[LeaderFinder](s, d)
	a.Waiter = or[Waiter](s, d)
	a.AllKiller = or[AllKiller](s, d)
	return a
}

// or returns s if it implements T, and otherwise the fallback.
func or[T any](s System, fallback T) T {
	if own, ok := s.(T); ok {
		return own
	}
	return fallback
}

// derived provides the default implementations of the optional methods.
type derived struct{ a *adapter }

func (d derived) Leader(ctx context.Context) (uint64, error) { return LeaderOf(d.a.Look(ctx)) }

func (d derived) AwaitCaughtUp(ctx context.Context) error {
	for {
		seen := d.a.Look(ctx)
		if len(seen) == len(d.a.Members()) && slices.ContainsFunc(seen, func(s Seen) bool { return s.Leads }) {
			return nil
		}
		if err := await.Pause(ctx, await.Every); err != nil {
			return fmt.Errorf("wait for all nodes to catch up: %w", err)
		}
	}
}

func (d derived) KillAll(ctx context.Context) (commanded, gone time.Duration, err error) {
	var mu sync.Mutex
	commanded = d.a.Now()
	err = Each(d.a.Members(), func(node uint64) error {
		_, at, err := d.a.Kill(ctx, node)
		mu.Lock()
		defer mu.Unlock()
		gone = max(gone, at)
		return err
	})
	return commanded, gone, err
}

func (d derived) RestartAll(ctx context.Context) error {
	return Each(d.a.Members(), func(node uint64) error { return d.a.Restart(ctx, node) })
}

// Each calls a function for all nodes concurrently, and joins the errors.
func Each(nodes []uint64, do func(node uint64) error) error {
	errs := make([]error, len(nodes))
	var all sync.WaitGroup
	for i, node := range nodes {
		all.Go(func() { errs[i] = do(node) })
	}
	all.Wait()
	return errors.Join(errs...)
}

// DelayDisks adds d to every fsync of the nodes, or heals their disks if d is 0.
func DelayDisks(ctx context.Context, s DiskBreaker, nodes []uint64, d time.Duration) error {
	return Each(nodes, func(node uint64) error {
		if d == 0 {
			return s.HealDisk(ctx, node)
		}
		return s.BreakDisk(ctx, node, fault.DiskFault{Delay: d})
	})
}

// Numbered returns the node IDs 1 to n, for a cluster with fixed membership.
func Numbered(n int) []uint64 {
	members := make([]uint64, n)
	for i := range members {
		members[i] = uint64(i + 1)
	}
	return members
}
