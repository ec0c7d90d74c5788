package failover

import (
	"context"
	"time"

	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/leader"
)

// startBytesMax limits the value of an operation that starts on the generator's thread. Copying a larger one would
// delay the schedule.
const startBytesMax = 16 << 10

// Send implements [leader.Driver]. It needs no goroutine if the connection is a [product.Starter]. Each goroutine
// handoff can wake a thread, and that would count as the server's latency.
func (e *endpoint) Send(r *leader.Request) bool {
	t := e.target
	if r.Probe && r.Writes() && !t.mayWrite() {
		return false
	}

	conn, err := e.begin(r.Op)
	if err != nil {
		return false
	}

	if conn.starter == nil || len(r.Op.Value) > startBytesMax {
		t.workers.run(func() {
			err := e.do(conn, r.Op)
			e.report(conn, r, err, t.clock.Now())
		})
		return true
	}

	r.Op.Done = -1
	conn.starter.Start(r.Op, product.Call{
		Deadline: t.clock.Time(r.Op.Deadline),
		Clock:    t.clock,
		Batch:    &t.batch,
		Done: func(err error) {
			if err != nil { // Start may still be running
				t.workers.run(func() { e.report(conn, r, err, t.clock.Now()) })
			} else if r.Op.Done < 0 {
				e.report(conn, r, nil, t.clock.Now())
			} else {
				e.report(conn, r, nil, r.Op.Done)
			}
		},
	})
	return true
}

// do sends one request, and waits for its result.
func (e *endpoint) do(conn *connection, op *loadgen.Op) error {
	ctx, cancel := context.WithDeadline(e.target.open, e.target.clock.Time(op.Deadline))
	defer cancel()

	if _, awaits := conn.Conn.(product.Starter); !awaits {
		product.AwaitDue(op)
	}
	return conn.Do(ctx, op)
}

// report returns a request to its tracker.
func (e *endpoint) report(conn *connection, r *leader.Request, err error, now time.Duration) {
	defer e.inflight.Done()

	t := e.target
	if r.Probe && r.Writes() && !product.IsRefused(err) {
		t.countProbe(r.Op)
	}
	if err == nil {
		r.Served(now)
		return
	}

	t.diverted.Store(true)
	e.handleError(conn, err)

	switch {
	case product.IsPermanent(err):
		r.Failed(err, now)
	case product.IsRefused(err):
		r.Refused(err, now)
	default:
		r.Unanswered(err, now)
	}
	for _, tracker := range t.trackers {
		tracker.Drain()
	}
}
