package run

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/raftmark/raftmark/bench/check"
	"github.com/raftmark/raftmark/bench/internal/scenario"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/access"
	"github.com/raftmark/raftmark/internal/connpool"
	"github.com/raftmark/raftmark/internal/harness/failover"
	"github.com/raftmark/raftmark/internal/harness/product"
	"github.com/raftmark/raftmark/internal/harness/systemfile"
)

// Pinned calls do while clients that are pinned to every node replace the run's client. The final reads use the run's
// own client again. do also receives the description of the system.
func (r *Run) Pinned(ctx context.Context, do func(*failover.Pinned, *product.Product) error) (err error) {
	own := r.Target
	described := r.Cluster.Product()
	target, ok := own.(*failover.Target)
	if !ok { // the client of raftmark's own nodes follows redirects, unlike the one that their system file describes
		file, loadErr := systemfile.Load(scenario.SystemRaftmark)
		if loadErr != nil {
			return loadErr
		}

		p, productErr := file.Product(nil)
		described = &p
		if productErr != nil {
			return productErr
		}

		o := r.Cluster.Nodes().ClientOptions(r.Clock)
		cluster, nodes, attachErr := file.AttachWith(o.Addrs, access.Credentials{TLS: o.TLS, Secret: o.Password})
		if attachErr != nil {
			return attachErr
		}

		size, _ := connpool.Parse(r.Scenario.Load.Conns) // the scenario is valid
		target = failover.New(nodes, product.Dialer(cluster, size), r.Clock)
		defer func() { err = errors.Join(err, target.Close(), cluster.Close()) }()
	}

	pinned := target.Pinned()
	r.Target = pinned
	failure := r.cancelOnClientFailure(ctx, r.cancel)
	err = do(pinned, described)
	r.Target = own
	return errors.Join(including(err, failure()), pinned.Close())
}

// AddPipelines records the history of a search's pipelined commands, and the result of checking their order.
func (r *Run) AddPipelines(history *check.History, order check.Result) {
	if len(history.Ops) == 0 {
		r.safety.PipelineOrder = result.SafetyUnknown
		return
	}
	r.pipelines = history
	r.safety.Witness = r.locate(order.Witness)
	r.safety.PipelineOrder = string(order.Verdict)
	r.safety.PipelinedOps = order.Checked
}

// checkUnfinished checks the history of a safety search that failed before its final reads. A node that crashes or
// cannot restart must not hide an earlier violation. It also checks an interrupted run of a budget, which is discarded
// unless it has a violation.
func (r *Run) checkUnfinished(ctx context.Context) {
	discarded := r.Scenario.Budget > 0 && ctx.Err() != nil && r.Scenario.Machine != "null"
	if (r.Scenario.Safety == nil && !discarded) || len(r.loads) == 0 || r.loads[0].readBack {
		return
	}
	l := r.loads[0]
	if linear := r.linearizableParts(ctx, l, linearizableLimit); linear.Verdict == check.VerdictViolation {
		r.judge(l.name, check.LostReport{}, linear)
	}
}

// linearizableParts checks the parts of l. Once ctx is canceled, the remaining parts share the time limit grace.
func (r *Run) linearizableParts(ctx context.Context, l *load, grace time.Duration) (linear check.Result) {
	deadline := sync.OnceValue(func() time.Duration { return r.Clock.Now() + grace })
	defer context.AfterFunc(ctx, func() { deadline() })()
	_, _ = l.EachPart(func(part *check.History) error {
		limit := linearizableLimit
		if ctx.Err() != nil {
			limit = deadline() - r.Clock.Now()
			if limit <= 0 {
				return ctx.Err()
			}
		}
		linear = r.linearizable(ctx, linear, part, limit)
		return nil
	})
	return linear
}
