package failover

import (
	"context"
	"time"

	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/loadgen"
)

// startBytesMax limits the value of an operation that starts on the generator's thread. Copying a larger one would
// delay the schedule.
const startBytesMax = 16 << 10

// Hold implements [loadgen.Batcher].
func (t *Target) Hold() { t.batch.Hold() }

// Flush implements [loadgen.Batcher].
func (t *Target) Flush() { t.batch.Flush() }

// Reentrant implements [loadgen.Batcher].
func (t *Target) Reentrant(outer loadgen.Target) bool { return outer == t }

// SubmitLead lets the generator submit an operation early, so that its latency excludes the work of the driver.
func (t *Target) SubmitLead() time.Duration { return product.Lead }

// start makes an operation's first attempt without a goroutine, if its node is known and has a [product.Starter]. Each
// goroutine handoff can wake a thread, and that would count as the server's latency. It reports whether it did.
func (t *Target) start(op *loadgen.Op, done func(*loadgen.Op)) bool {
	if t.Err() != nil || len(op.Value) > startBytesMax {
		return false
	}

	i := t.routed(op, true)
	routed := i >= 0
	if !routed {
		i = t.serving(classOf(op))
	}
	if i < 0 {
		return false
	}

	sent, ok := t.nodes[i].beginWithStarter(op)
	if !ok {
		return false
	}

	deadline := time.Now().Add(op.Deadline - t.clock.Now())
	sent.conn.starter.Start(op, product.Call{
		Deadline: deadline,
		Clock:    t.clock,
		Batch:    &t.batch,
		Done: func(err error) {
			timedOut := err != nil && (t.open.Err() != nil || !time.Now().Before(deadline))
			t.nodes[i].end(sent, err, timedOut)
			t.updateSearch(i, sent.class, sent.acks, err, timedOut)
			if err == nil {
				t.complete(op, loadgen.OK, nil, done)
				return
			}

			go t.execute(op, done, func(ctx context.Context, op *loadgen.Op) (loadgen.Outcome, error) {
				return t.retry(ctx, op, routed, err)
			})
		},
	})
	return true
}
