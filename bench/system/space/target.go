package space

import (
	"context"
	"time"

	"github.com/raftmark/raftmark/bench/system"
	"github.com/raftmark/raftmark/loadgen"
)

// refuseAfter delays the failure of a write that is not sent, so that a closed loop does not spin until it is stopped.
const refuseAfter = 200 * time.Millisecond

// Protect returns a client whose writes count toward the allowance. It keeps the optional interfaces of c.
func (g *Guard) Protect(c system.Client) system.Client {
	if g == nil {
		return c
	}
	t := &target{Client: c, guard: g}
	t.batcher, _ = c.(loadgen.Batcher)
	if prober, ok := c.(system.Prober); ok {
		prober.CountProbes(g.countProbe)
	}
	return t
}

func (g *Guard) countProbe(op *loadgen.Op) error {
	if allowed, _ := g.count(op); !allowed {
		return ErrLimit
	}
	return nil
}

type target struct {
	system.Client
	guard   *Guard
	batcher loadgen.Batcher // nil if Client is not one
}

var _ interface {
	loadgen.Batcher
	loadgen.Preparer
	system.FailureReporter
	system.FinalReader
	system.Wrapper
} = (*target)(nil)

// Submit implements loadgen.Target.
func (t *target) Submit(op *loadgen.Op, done func(*loadgen.Op)) {
	if !op.Kind.Writes() {
		t.Client.Submit(op, done)
		return
	}

	switch allowed, capped := t.guard.count(op); {
	case !allowed:
		op.Outcome = loadgen.Failed
		op.Err = ErrLimit
		time.AfterFunc(refuseAfter, func() { done(op) })
	case capped:
		t.Client.Submit(op, t.refunding(op, done))
	default:
		t.Client.Submit(op, done)
	}
}

// refunding returns a callback that does not count op if it fails. Otherwise, a few long outages would use up the small
// total. It allocates, so faster loads do without it.
func (t *target) refunding(op *loadgen.Op, done func(*loadgen.Op)) func(*loadgen.Op) {
	bytes := len(op.Key) + len(op.Value)
	return func(op *loadgen.Op) {
		if op.Outcome == loadgen.Failed {
			t.guard.refund(bytes)
		}
		done(op)
	}
}

// Unwrap implements [system.Wrapper].
func (t *target) Unwrap() system.Client { return t.Client }

// Err returns the fatal error of the guard or the client, if any.
func (t *target) Err() error {
	if c, ok := t.Client.(system.FailureReporter); ok && c.Err() != nil {
		return c.Err()
	}
	return t.guard.Err()
}

// Hold implements loadgen.Batcher.
func (t *target) Hold() {
	if t.batcher != nil {
		t.batcher.Hold()
	}
}

// Flush implements loadgen.Batcher.
func (t *target) Flush() {
	if t.batcher != nil {
		t.batcher.Flush()
	}
}

// Reentrant implements loadgen.Batcher.
func (t *target) Reentrant(outer loadgen.Target) bool {
	return outer == t && t.batcher != nil && t.batcher.Reentrant(t.Client)
}

// SubmitLead returns how early the client wants an operation.
func (t *target) SubmitLead() time.Duration {
	if c, ok := t.Client.(loadgen.Preparer); ok {
		return c.SubmitLead()
	}
	return 0
}

// RouteFinalReads tells the client that only the final reads follow. The load is over, so it also checks the servers.
func (t *target) RouteFinalReads(leaderKnown bool) {
	t.guard.Check(context.Background())
	if c, ok := t.Client.(system.FinalReader); ok {
		c.RouteFinalReads(leaderKnown)
	}
}
