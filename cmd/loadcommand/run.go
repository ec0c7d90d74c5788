package loadcommand

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/system/eviction"
	"github.com/raftmark/raftmark/bench/system/space"
	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/interrupt"
	"github.com/raftmark/raftmark/internal/outfile"
	"github.com/raftmark/raftmark/loadgen"
)

// loadRun is one run of the command.
type loadRun struct {
	flags      *loadFlags
	clock      clock.Clock
	opts       loadgen.Options
	target     Target
	generator  *loadgen.Generator
	histograms *loadgen.Histograms
	steps      *loadgen.StepStats // nil without steps
	history    *history           // nil without --history or --verify
	allOps     *allOps            // nil without --all-ops
	host       *hostwatch.Meter   // nil unless the servers share this host
	evictions  *eviction.Watch    // nil unless the servers can evict keys
	guard      *space.Guard
	closers    []func() error // of the guard's connections, and of the target
	fastest    fastest
	cpu        loadCPU
	report     Report
}

// run generates the load. It prints the measurements as soon as they are known, followed by any later errors.
func (f *loadFlags) run(ctx context.Context, stdout, stderr io.Writer) (err error) {
	interrupt.OutlivePipes()
	r := &loadRun{flags: f, clock: f.opts.Clock, opts: f.opts, histograms: loadgen.NewHistograms()}
	defer r.closeRecords()
	if err := r.openRecords(ctx, stderr); errors.Is(err, context.Canceled) {
		return interruptedEarly()
	} else if err != nil {
		return exit.Usage(exit.OneLine(err))
	}

	defer r.disconnect()
	if err := r.startGuard(ctx); err != nil {
		return err
	}
	if err := r.connect(ctx); err != nil {
		return err
	}

	if err := r.beginRecords(); err != nil {
		return err
	}
	if r.generator, err = loadgen.New(f.opts, r.guard.Protect(r.target), r.recorder()); err != nil {
		return exit.Usage(exit.OneLine(err))
	}

	r.announce(ctx, stderr)
	if ctx.Err() != nil {
		r.evictions.Stop(ctx, 0)
		return interruptedEarly()
	}
	if sameHost(f.addrs) {
		r.host = hostwatch.StartOwn()
		defer r.host.Stop()
	}

	stop := startLoadProgress(f, r.generator, r.target, stderr)
	suspension := hostwatch.WatchSuspension()
	err = r.offer(ctx)
	cpu := r.cpu.used()
	suspended := suspension.Stop(0)
	stop()
	if err == nil {
		r.guard.Check(ctx)
		err = r.guard.Err()
	}

	interrupted := errors.Is(err, context.Canceled)
	if err != nil && !interrupted && r.generator.Counters().Offered == 0 {
		r.evictions.Stop(ctx, 0)
		return fmt.Errorf("offer load: %w", err)
	}

	r.report = newReport(r, interrupted, cpu)
	r.report.add("", suspended)
	if errors.Is(err, space.ErrLimit) {
		r.report.stoppedBy(err)
	} else if err != nil && !interrupted {
		r.report.fail(fmt.Errorf("offer load: %w", err))
	}

	out := &fallbackWriter{to: stdout, notes: stderr, dirs: []string{".", os.TempDir()}}
	if !f.json {
		r.report.figures(out)
	}
	if r.history != nil {
		r.history.complete(ctx, r)
	}

	r.report.add("", r.evictions.Stop(ctx, 0))
	if r.allOps != nil {
		if err := r.allOps.complete(r.generator.Counters().Offered); err != nil {
			r.report.fail(err)
		}
	}
	r.report.checkThresholds(f.thresholds)
	if f.json {
		r.report.json(out)
	} else {
		r.report.verdicts(out)
	}
	return r.report.exit()
}

// openRecords prepares the files that record the operations, so that an unwritable path fails before the load.
func (r *loadRun) openRecords(ctx context.Context, stderr io.Writer) (err error) {
	var needs []diskNeed
	if f := r.flags; f.history != "" || f.verify {
		if r.history, err = openHistory(ctx, f.history, f.verify, r.opts); err != nil {
			return err
		}
		needs = r.history.diskNeeds(r.opts)
	}
	if r.flags.allOps != "" {
		if outfile.Same(r.flags.allOps, r.flags.history) {
			return fmt.Errorf("--all-ops and --history are both %q: want two files", r.flags.allOps)
		}
		if r.allOps, err = newAllOps(ctx, r.flags.allOps, r.opts); err != nil {
			return err
		}
		needs = append(needs, r.allOps.diskNeeds()...)
	}
	warnIfDiskFull(stderr, r.opts, needs)
	return nil
}

func (r *loadRun) beginRecords() (err error) {
	if r.history != nil {
		err = r.history.begin()
	}
	if r.allOps != nil && err == nil {
		err = r.allOps.begin()
	}
	return err
}

func (r *loadRun) closeRecords() {
	if r.history != nil {
		r.history.end()
	}
	if r.allOps != nil {
		r.allOps.end()
	}
}

// announce prints what the user must know before the load starts, and begins to watch for evictions.
func (r *loadRun) announce(ctx context.Context, stderr io.Writer) {
	for _, note := range r.flags.notes {
		fmt.Fprintf(stderr, "note: %s\n", note)
	}

	r.evictions = eviction.Start(ctx, eviction.ServersOf(r.target))
}

// offer runs the generator, and stops it if the target fails, a server runs short of space, or the operations of
// --all-ops could exhaust the memory.
func (r *loadRun) offer(ctx context.Context) (err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer r.guard.OnStop(cancel)()
	if r.allOps != nil {
		defer context.AfterFunc(r.allOps.failed, cancel)()
		defer func() { err = cmp.Or(context.Cause(r.allOps.failed), err) }()
	}

	target, ok := r.target.(Fallible)
	if !ok {
		err := r.generator.Run(ctx)
		return cmp.Or(r.guard.Err(), err)
	}

	go func() {
		select {
		case <-target.Failed():
			cancel()
		case <-ctx.Done():
		}
	}()

	err = r.generator.Run(ctx)
	return cmp.Or(target.Err(), r.guard.Err(), err)
}

// recorder returns the recorders that the flags require.
func (r *loadRun) recorder() loadgen.Recorder {
	recorders := []loadgen.Recorder{r.histograms, &r.cpu}
	if r.opts.Closed {
		recorders = append(recorders, &r.fastest)
	}
	if len(r.opts.Steps) > 0 {
		r.steps = loadgen.NewStepStats(r.opts.Steps)
		recorders = append(recorders, r.steps)
	}

	if r.allOps != nil {
		recorders = append(recorders, r.allOps)
	}

	measured := loadgen.WithoutPreload(loadgen.Tee(recorders...))
	if r.history == nil {
		return measured
	}
	return loadgen.Tee(measured, r.history.start())
}

// loadCPU measures this process's CPU time from the start of the warm-up, which omits a preload.
type loadCPU struct {
	once   sync.Once
	before time.Duration
}

var _ loadgen.Windowed = (*loadCPU)(nil)

// Record implements loadgen.Recorder.
func (*loadCPU) Record(*loadgen.Op) {}

// SetWindow implements loadgen.Windowed. The generator plans its window when the warm-up starts.
func (c *loadCPU) SetWindow(from, _ time.Duration) {
	if from < loadgen.Forever {
		c.start()
	}
}

func (c *loadCPU) start() { c.once.Do(func() { c.before = processCPU() }) }

// used returns the CPU time so far.
func (c *loadCPU) used() time.Duration {
	c.start() // a preload may have been interrupted
	return processCPU() - c.before
}

// fastest records the minimum service time. It includes the warm-up, whose first operations see no queueing delay.
type fastest struct{ ns atomic.Int64 }

// Record implements loadgen.Recorder.
func (f *fastest) Record(op *loadgen.Op) {
	for took := int64(op.Done - op.Sent); op.Outcome == loadgen.OK; {
		if old := f.ns.Load(); (old != 0 && old <= took) || f.ns.CompareAndSwap(old, took) {
			return
		}
	}
}
