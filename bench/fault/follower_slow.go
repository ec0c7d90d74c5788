package fault

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// The duty cycle of a slow follower: slowTurn is the length of a cycle, and slowStopped is the length of the pause in
// each cycle. The pause is shorter than any practical election timeout, so the follower appears slow rather than
// failed.
const (
	slowTurn    = 100 * time.Millisecond
	slowStopped = 80 * time.Millisecond
	// slowCheckTurns is the number of pauses that Check waits for, and slowCheckWithin is its timeout.
	slowCheckTurns  = 2
	slowCheckWithin = 10 * time.Second
)

// followerSlow pauses a follower, chosen by the seed, for part of each cycle until Heal. It takes effect at the first
// pause.
type followerSlow struct {
	victim

	stop  chan struct{} // closed by Heal
	turns chan struct{} // notifies Check of each pause after the first
	ended chan error
}

func (f *followerSlow) Inject(ctx context.Context, c Cluster) (Injection, error) {
	commanded, stopped, err := c.Pause(ctx, f.node)
	if err != nil {
		return Injection{}, err
	}
	f.stop = make(chan struct{})
	f.turns = make(chan struct{}, slowCheckTurns)
	f.ended = make(chan error, 1)
	stop := f.stop
	go func() { f.ended <- f.slowDown(context.WithoutCancel(ctx), c, stop) }()
	return Injection{Node: f.node, Commanded: commanded, Effective: stopped}, nil
}

// slowDown alternately resumes and pauses the node until stop is closed. The node is paused on entry and running on
// return.
func (f *followerSlow) slowDown(ctx context.Context, c Cluster, stop <-chan struct{}) error {
	for {
		again := sleepUnless(stop, slowStopped)
		if err := c.Resume(ctx, f.node); err != nil {
			return err
		}
		if !again || !sleepUnless(stop, slowTurn-slowStopped) {
			return nil
		}
		if _, _, err := c.Pause(ctx, f.node); err != nil {
			return errors.Join(err, c.Resume(ctx, f.node))
		}
		select {
		case f.turns <- struct{}{}:
		default: // Check needs no more signals
		}
	}
}

// sleepUnless sleeps for d. It returns false if stop is closed first.
func sleepUnless(stop <-chan struct{}, d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-stop:
		return false
	case <-timer.C:
		return true
	}
}

// Check waits for further pauses, each confirmed by the operating system.
func (f *followerSlow) Check(ctx context.Context, _ Cluster) error {
	ctx, cancel := context.WithTimeoutCause(ctx, slowCheckWithin,
		fmt.Errorf("node %d was not paused %d more times within %v", f.node, slowCheckTurns, slowCheckWithin))
	defer cancel()
	for range slowCheckTurns {
		select {
		case <-f.turns:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
	return nil
}

// Heal stops pausing the node and returns any error from slowDown. It does nothing if the fault was not injected.
func (f *followerSlow) Heal(ctx context.Context, _ Cluster) error {
	if f.stop == nil {
		return nil
	}
	close(f.stop)
	f.stop = nil
	select {
	case err := <-f.ended:
		if err != nil {
			return fmt.Errorf("slow down node %d: %w", f.node, err)
		}
		return nil
	case <-ctx.Done():
		return fmt.Errorf("slow down node %d: %w", f.node, context.Cause(ctx))
	}
}
