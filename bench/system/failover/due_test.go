package failover

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/raftmark/raftmark/loadgen"
)

// farLead is so much longer than product.Lead that a missing wait cannot go unnoticed.
const farLead = 20 * time.Millisecond

// submitEarly submits a write before it is due, and returns the clock reading at its completion.
func submitEarly(target *Target, clk loadgen.Clock) (*loadgen.Op, time.Duration) {
	due := clk.Now() + farLead
	op := &loadgen.Op{Kind: loadgen.Set, Key: []byte("k"), Intended: due, Deadline: due + time.Minute}
	done := make(chan time.Duration, 1)
	target.Submit(op, func(*loadgen.Op) { done <- clk.Now() })
	return op, <-done
}

func TestEarlyOperationIsSentWhenDue(t *testing.T) {
	cluster, target, clk := startFakeCluster(t, serveRequest)
	var arrived time.Duration
	cluster.setReply(1, func(context.Context) error {
		arrived = clk.Now()
		return nil
	})

	op, _ := submitEarly(target, clk)
	if op.Outcome != loadgen.OK || arrived < op.Intended || op.Sent < op.Intended {
		t.Errorf("got %v, sent at %v and received at %v; want OK, and both from %v on",
			op.Outcome, op.Sent, arrived, op.Intended)
	}
}

func TestEarlyOperationOfAClosedTargetFailsWhenDue(t *testing.T) {
	_, target, clk := startFakeCluster(t, serveRequest)
	_ = target.Close()

	if op, ended := submitEarly(target, clk); op.Outcome != loadgen.Failed || ended < op.Intended {
		t.Errorf("got %v at %v, want Failed from %v on", op.Outcome, ended, op.Intended)
	}
}

// earlyCounter counts the operations that its Target gets before they are due.
type earlyCounter struct {
	*Target
	early atomic.Int32
}

// SubmitLead is longer than the Target's, so that a late wake-up on a busy host does not use it up.
func (c *earlyCounter) SubmitLead() time.Duration { return 2000 * c.Target.SubmitLead() }

func (c *earlyCounter) Submit(op *loadgen.Op, done func(*loadgen.Op)) {
	if c.clock.Now() < op.Intended {
		c.early.Add(1)
	}
	c.Target.Submit(op, done)
}

func TestGeneratorSubmitsEarlyToATarget(t *testing.T) {
	_, target, clk := startFakeCluster(t, serveRequest)
	counter := &earlyCounter{Target: target}
	o := loadgen.Options{Rate: 10, Schedule: loadgen.ScheduleConst, Duration: time.Second, Clock: clk}
	g, err := loadgen.New(o, counter, loadgen.Tee())
	if err != nil {
		t.Fatal(err)
	}

	if err := g.Run(t.Context()); err != nil || counter.early.Load() == 0 {
		t.Errorf("got %d early operations and error %v, want some and no error", counter.early.Load(), err)
	}
}
