package loadcommand

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/raftmark/raftmark/bench/system/space"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/loadgen"
)

// startGuard returns an error if the load does not fit on the servers. It precedes connect, because a target writes to
// find its leader, and a large pool can fill a server as soon as it connects.
func (r *loadRun) startGuard(ctx context.Context) error {
	if r.flags.to.Inspect == nil {
		return nil
	}

	wait, cancel := context.WithTimeout(ctx, r.flags.connect)
	defer cancel()
	servers, release, err := r.flags.to.Inspect(wait, r.flags.reach)
	if err != nil {
		return r.connectError(ctx, err)
	}
	r.closers = append(r.closers, release)

	load := space.Load{Options: r.opts, Runs: 1, Pool: r.flags.reach.Pool, ReadsBack: r.flags.verify}
	o := space.Options{Servers: servers, Patience: r.flags.connect, MaxData: r.flags.maxData}
	if r.opts.Duration > 0 {
		o.Planned = r.opts.Warmup + r.opts.Duration
	}
	if r.opts.Duration > 0 && !r.opts.Closed {
		load.Operations = r.opts.Operations()
	}
	o.Loads = []space.Load{load}

	r.guard, err = space.Start(ctx, o)
	if ctx.Err() != nil || space.Unreachable(err) {
		return r.connectError(ctx, err)
	}
	return err
}

// connect opens r.target, and waits until it is ready.
func (r *loadRun) connect(ctx context.Context) error {
	reach := r.flags.reach
	reach.Guard = r.guard
	reach.Pool = r.guard.LimitPool(reach.Pool)
	target, err := r.flags.to.Open(reach)
	if err != nil {
		return exit.Usage(exit.OneLine(err))
	}
	r.target = target
	r.closers = append(r.closers, target.Close)

	wait, cancel := context.WithTimeout(ctx, r.flags.connect)
	defer cancel()
	defer r.guard.OnStop(cancel)()

	if err := target.WaitReady(wait); err != nil || ctx.Err() != nil {
		return r.connectError(ctx, err)
	}
	return nil
}

// connectError explains why the servers did not become ready.
func (r *loadRun) connectError(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return interruptedEarly()
	}
	if r.guard.Err() != nil {
		return r.guard.Err()
	}
	if target, ok := r.target.(Fallible); ok && target.Err() != nil {
		return exit.OneLine(err)
	}

	said := exit.OneLine(fmt.Errorf("--%s %s within --connect-timeout %v: %w",
		r.flags.to.AddressFlag, strings.Join(r.flags.addrs, ","), r.flags.connect, err))
	if errors.Is(err, loadgen.ErrRefused) {
		if r.opts.Workload.ReadShare == 1 && r.opts.Workload.Preload {
			said = fmt.Errorf("%w (the preload writes; on a replica, use --preload=false)", said)
		}
		return exit.Error{Code: exit.Invalid, Err: fmt.Errorf("INVALID: nothing was measured: %w", said)}
	}
	return said
}

func interruptedEarly() error {
	return exit.Error{Code: exit.Interrupted, Err: errors.New("interrupted before the load began")}
}

func (r *loadRun) disconnect() {
	r.guard.Close()
	for _, closer := range r.closers {
		_ = closer() // a close error does not affect the results
	}
}
