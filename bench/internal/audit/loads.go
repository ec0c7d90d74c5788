package audit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/raftmark/raftmark/bench/check"
	"github.com/raftmark/raftmark/bench/check/spill"
	"github.com/raftmark/raftmark/bench/check/verify"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/system"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen"
)

// Time limits of the linearizability check. They apply to each part of a history, so a longer run gets more time.
const (
	linearizableLimit = 10 * time.Second
	safetySearchLimit = time.Minute // replaces linearizableLimit in a safety search
)

// load is a client workload with its own keys, such as the run's main load or a backlog.
type load struct {
	*verify.Load
	part, name string // labels for the history file and for findings; "" for the main load
	readBack   bool   // its keys were read back and checked
}

// OpenStore creates the store of the traces. A read error aborts the run. A write error loses nothing, so it aborts the
// run only during the load, whose operations could exhaust the memory. closeStore returns the error that aborted it.
func (c *Checker) OpenStore(dir string, memoryBytes int, abort func(error)) (closeStore func() error) {
	failed, fail := context.WithCancelCause(context.Background())
	c.store = spill.New(dir, memoryBytes, func(err error) {
		if errors.Is(err, spill.ErrWrite) && c.loadsDone.Load() {
			c.options.Progress.NoteFailure("%v; the check continues in memory", err)
			return
		}
		fail(err)
		abort(err)
	})
	return func() error {
		defer fail(nil)
		_ = c.store.Close() // its errors were handled above
		return context.Cause(failed)
	}
}

// NewTrace returns a trace of any length, which is readable until the run is recorded.
func (c *Checker) NewTrace(seed uint64) *loadgen.Trace { return loadgen.NewStoredTrace(seed, c.store) }

// AddLoad registers a load whose keys are read back at the end of the run, and returns the trace that must record it.
func (c *Checker) AddLoad(part, name string, o loadgen.Options) *loadgen.Trace {
	l := &load{Load: verify.New(o, c.store), part: part, name: name}
	c.loads = append(c.loads, l)
	return l.Trace
}

// EndLoads tells the Checker that no load will record further operations.
func (c *Checker) EndLoads() { c.loadsDone.Store(true) }

// checkLoads stops at the first error, because the remaining reads would fail too.
func (c inspection) checkLoads(ctx context.Context) error {
	c.outcome.Safety.Acked += c.unchecked.Swap(0)
	for _, l := range c.loads {
		if err := c.checkLoad(ctx, l); err != nil {
			c.outcome.Safety.Linearizable = worseOf(c.outcome.Safety.Linearizable, string(check.VerdictUnknown))
			return fmt.Errorf("read the keys of %s back: %w", cmp.Or(l.name, "the load"), err)
		}
	}
	return nil
}

// checkLoad reads back the keys of one load and checks its history. An error does not hide a violation that was found
// before it.
func (c inspection) checkLoad(ctx context.Context, l *load) error {
	if target, ok := c.Target.(system.FinalReader); ok {
		target.RouteFinalReads(!c.Cluster.LeaderUnknown())
	}

	lost := check.LostReport{}
	linear := check.Result{Verdict: check.VerdictOK}
	var checking sync.WaitGroup // a part is checked while the next one is read back
	skipped, err := l.EachPart(func(part *check.History) error {
		if _, err := l.ReadBack(ctx, c.Target, part); err != nil {
			return err
		}

		part.Began = c.Began
		c.Evictions.Excuse(ctx, part)
		if p := c.Cluster.Product(); p != nil && p.Routing == product.RouteEndpoint {
			for i := range part.Ops {
				part.Ops[i].Node = 0 // the client knows only the endpoint
			}
		}

		checking.Wait()
		checking.Go(func() {
			lost.Add(check.LostWrites(part))
			linear = c.linearizable(ctx, linear, part, linearizableLimit)
		})
		return nil
	})

	checking.Wait()
	if err == nil && !c.Evictions.ExcuseKeys(skipped.Keys) {
		_, err = l.CheckSkipped(ctx, c.Target, skipped, c.Began, &lost)
	}
	if err != nil && check.Worse(lost.Verdict(), linear.Verdict) != check.VerdictViolation {
		return err
	}

	l.readBack = true
	c.outcome.Errors = append(c.outcome.Errors, l.Final.Reasons(0, loadgen.Forever))
	c.judge(l.name, lost, linear)
	if c.Evictions.Excused() > 0 {
		c.outcome.Safety.Linearizable = worseOf(c.outcome.Safety.Linearizable, string(check.VerdictUnknown))
	}
	if skipped.Keys > 0 {
		c.reportGap(l.name, finding.KeysSkipped,
			finding.Values{"keys": skipped.Keys, "operations": skipped.Ops, "acked": skipped.Acked})
	}

	return err
}

// linearizable checks a part, and adds the result to that of the earlier parts. A safety search gets more than limit,
// unless ctx is canceled before or during the check. The abandoned check only reads the part, and stops at its limit.
func (c *Checker) linearizable(
	ctx context.Context, sum check.Result, part *check.History, limit time.Duration,
) check.Result {
	within := func(limit time.Duration) check.Result {
		sum := sum
		sum.Check(part, limit)
		return sum
	}

	if c.options.Scenario.Safety != nil && ctx.Err() == nil {
		done := make(chan check.Result, 1)
		go func() { done <- within(safetySearchLimit) }()
		select {
		case linear := <-done:
			return linear
		case <-ctx.Done():
		}
	}
	return within(limit)
}

// linearizableParts checks the parts of l. Once ctx is canceled, the remaining parts share the time limit grace.
func (c *Checker) linearizableParts(ctx context.Context, l *load, grace time.Duration) (linear check.Result) {
	deadline := sync.OnceValue(func() time.Duration { return c.options.Clock.Now() + grace })
	defer context.AfterFunc(ctx, func() { deadline() })()
	_, _ = l.EachPart(func(part *check.History) error {
		limit := linearizableLimit
		if ctx.Err() != nil {
			limit = deadline() - c.options.Clock.Now()
			if limit <= 0 {
				return ctx.Err()
			}
		}
		linear = c.linearizable(ctx, linear, part, limit)
		return nil
	})
	return linear
}

// WriteHistories writes the client histories of a run, for "raftmark check". The main load's history is written even if
// its keys were not read back.
func (c *Checker) WriteHistories(arm *experiment.Arm, out *result.Writer) error {
	var errs []error
	name := fmt.Sprintf("run%d-%s", c.options.Run, arm.FileName())
	for _, l := range c.loads {
		if l.readBack || l.part == "" {
			errs = append(errs, out.WriteHistory(name, l.part, l.Write))
		}
	}
	if c.pipelines != nil {
		errs = append(errs, out.WriteHistory(name, "pipelines", c.pipelines.Write))
	}
	return errors.Join(errs...)
}
