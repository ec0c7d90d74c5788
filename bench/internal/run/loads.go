package run

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/raftmark/raftmark/bench/check"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/harness/product"
	"github.com/raftmark/raftmark/internal/harness/verify"
	"github.com/raftmark/raftmark/internal/spill"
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

// openStore creates the store of the traces. A read error aborts the run. A write error loses nothing, so it aborts the
// run only during the load, whose operations could exhaust the memory. closeStore returns the error that aborted it.
func (r *Run) openStore(dir string, memoryBytes int, abort func(error)) (closeStore func() error) {
	failed, fail := context.WithCancelCause(context.Background())
	r.store = spill.New(dir, memoryBytes, func(err error) {
		if errors.Is(err, spill.ErrWrite) && r.loadsDone.Load() {
			r.Progress.NoteFailure("%v; the check continues in memory", err)
			return
		}
		fail(err)
		abort(err)
	})
	return func() error {
		defer fail(nil)
		_ = r.store.Close() // its errors were handled above
		return context.Cause(failed)
	}
}

// NewTrace returns a trace of any length, which is readable until the run is recorded.
func (r *Run) NewTrace(seed uint64) *loadgen.Trace { return loadgen.NewStoredTrace(seed, r.store) }

// AddLoad registers a load whose keys are read back at the end of the run, and returns the trace that must record it.
func (r *Run) AddLoad(part, name string, o loadgen.Options) *loadgen.Trace {
	l := &load{Load: verify.New(o, r.store), part: part, name: name}
	r.loads = append(r.loads, l)
	return l.Trace
}

// checkLoads stops at the first error, because the remaining reads would fail too.
func (r *Run) checkLoads(ctx context.Context) error {
	r.safety.Acked += r.unchecked.Swap(0)
	for _, l := range r.loads {
		if err := r.checkLoad(ctx, l); err != nil {
			r.safety.Linearizable = worseOf(r.safety.Linearizable, string(check.VerdictUnknown))
			return fmt.Errorf("read the keys of %s back: %w", cmp.Or(l.name, "the load"), err)
		}
	}
	return nil
}

// checkLoad reads back the keys of one load and checks its history. An error does not hide a violation that was found
// before it.
func (r *Run) checkLoad(ctx context.Context, l *load) error {
	if target, ok := r.Target.(interface{ RouteFinalReads(leaderKnown bool) }); ok {
		target.RouteFinalReads(!r.Cluster.LeaderUnknown())
	}

	lost := check.LostReport{}
	linear := check.Result{Verdict: check.VerdictOK}
	var checking sync.WaitGroup // a part is checked while the next one is read back
	skipped, err := l.EachPart(func(part *check.History) error {
		if _, err := l.ReadBack(ctx, r.Target, part); err != nil {
			return err
		}

		part.Began = r.from
		r.evictions.Excuse(ctx, part)
		if p := r.Cluster.Product(); p != nil && p.Routing == product.RouteEndpoint {
			for i := range part.Ops {
				part.Ops[i].Node = 0 // the client knows only the endpoint
			}
		}

		checking.Wait()
		checking.Go(func() {
			lost.Add(check.LostWrites(part))
			linear = r.linearizable(ctx, linear, part, linearizableLimit)
		})
		return nil
	})

	checking.Wait()
	if err == nil && !r.evictions.ExcuseKeys(skipped.Keys) {
		_, err = l.CheckSkipped(ctx, r.Target, skipped, r.from, &lost)
	}
	if err != nil && check.Worse(lost.Verdict(), linear.Verdict) != check.VerdictViolation {
		return err
	}

	l.readBack = true
	r.Errors = append(r.Errors, l.Final.Reasons(0, loadgen.Forever))
	r.judge(l.name, lost, linear)
	if r.evictions.Excused() > 0 {
		r.safety.Linearizable = worseOf(r.safety.Linearizable, string(check.VerdictUnknown))
	}
	if skipped.Keys > 0 {
		r.reportGap(l.name, finding.KeysSkipped,
			finding.Values{"keys": skipped.Keys, "operations": skipped.Ops, "acked": skipped.Acked})
	}

	return err
}

// reportGap reports what a check did not cover. The safety verdict is then unknown.
func (r *Run) reportGap(name string, code result.FindingCode, values finding.Values) {
	if name != "" {
		values[finding.At] = name
	}
	r.safety.Linearizable = worseOf(r.safety.Linearizable, string(check.VerdictUnknown))
	r.Report(code, values)
}

// linearizable checks a part, and adds the result to that of the earlier parts. A safety search gets more than limit,
// unless ctx is canceled before or during the check. The abandoned check only reads the part, and stops at its limit.
func (r *Run) linearizable(
	ctx context.Context, sum check.Result, part *check.History, limit time.Duration,
) check.Result {
	within := func(limit time.Duration) check.Result {
		sum := sum
		sum.Check(part, limit)
		return sum
	}

	if r.Scenario.Safety != nil && ctx.Err() == nil {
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

// writeHistories writes the client histories of a run, for "raftmark check". The main load's history is written even if
// its keys were not read back.
func (r *Run) writeHistories(arm *experiment.Arm, out *result.Writer) error {
	var errs []error
	name := fmt.Sprintf("run%d-%s", r.Number, arm.FileName())
	for _, l := range r.loads {
		if l.readBack || l.part == "" {
			errs = append(errs, out.WriteHistory(name, l.part, l.Write))
		}
	}
	if r.pipelines != nil {
		errs = append(errs, out.WriteHistory(name, "pipelines", r.pipelines.Write))
	}
	return errors.Join(errs...)
}
