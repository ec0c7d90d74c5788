package run

import (
	"context"
	"slices"

	"github.com/raftmark/raftmark/bench/check"
	"github.com/raftmark/raftmark/bench/internal/audit"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/loadgen"
)

// NewTrace returns a trace of any length, which is readable until the run is recorded.
func (r *Run) NewTrace(seed uint64) *loadgen.Trace { return r.checker.NewTrace(seed) }

// AddLoad registers a load with the safety checks; see [audit.Checker.AddLoad].
func (r *Run) AddLoad(part, name string, o loadgen.Options) *loadgen.Trace {
	return r.checker.AddLoad(part, name, o)
}

// SampleKeys limits the safety checks of a load to some of its keys; see [audit.Checker.SampleKeys].
func (r *Run) SampleKeys(oneIn int, checked *loadgen.Trace) loadgen.Recorder {
	return r.checker.SampleKeys(oneIn, checked)
}

// AddPipelines records the history of a search's pipelined commands, and the result of checking their order.
func (r *Run) AddPipelines(history *check.History, order check.Result) {
	r.checker.AddPipelines(r.subject(), history, order)
}

// subject returns the run so far, as the safety checks see it.
func (r *Run) subject() audit.Subject {
	return audit.Subject{
		Cluster:   r.Cluster,
		Target:    r.Target,
		Began:     r.observed.From,
		Actions:   r.observed.Actions,
		Evictions: r.evictions,
	}
}

// watchEvictions counts the keys that the servers evict. stop reports them.
func (r *Run) watchEvictions(ctx context.Context) (stop func()) {
	r.evictions = r.Cluster.WatchEvictions(ctx)
	return func() { r.AddFindings(r.evictions.Stop(ctx, r.Number)...) }
}

// checkSafety runs the final checks. The nodes' data is kept unless the run passes them.
func (r *Run) checkSafety(ctx context.Context) error {
	r.Progress.Phase("check", 0, 0)
	err := r.checker.Check(ctx, r.subject())
	if err == nil && !slices.ContainsFunc(r.Findings(), experiment.Unsafe) {
		r.Cluster.MarkDisposable()
	}
	return err
}
