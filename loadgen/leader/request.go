package leader

import (
	"time"

	"github.com/raftmark/raftmark/loadgen"
)

// Request is an operation in progress, or a probe. It has one owner at a time: the tracker or a driver. A driver
// returns it by calling exactly one of the methods that take a time, without holding a lock.
type Request struct {
	// Op is the operation. The driver sets Sent, Attempts and the result, and gives up at Deadline.
	Op *loadgen.Op
	// Probe is set if Op is a Get or a Set of the probe key. A driver may replace the latter with another write.
	Probe bool
	// Queued is when the driver got the request.
	Queued time.Duration

	done    func(*loadgen.Op)
	node    *Node // of the current attempt
	patient bool  // see Node.probe

	refusals       int
	to             *Node // receives the next attempt, if the leader is still refusingLeader
	refusingLeader *Node
	backoff        time.Duration
	retryAt        time.Duration
}

// Writes reports whether an unanswered attempt may have had an effect.
func (r *Request) Writes() bool { return r.Op.Kind.Writes() }

// Bytes returns the size of the key and the values.
func (r *Request) Bytes() int64 { return int64(len(r.Op.Key) + len(r.Op.Value) + len(r.Op.Old)) }

// Served reports that the request succeeded.
func (r *Request) Served(now time.Duration) {
	n := r.node
	n.watchOf(r).served(r.Queued, now)
	if !n.t.HasFound() {
		n.t.firstLatency.Store(int64(max(1, now-r.Queued)))
	}

	if r.Probe {
		n.endProbe(r, now)
		n.t.offer(n, now)
		return
	}
	n.t.end(r, loadgen.OK, nil, now)
}

// Failed reports that the request was not applied, and that a retry would repeat the error at any node.
func (r *Request) Failed(err error, now time.Duration) {
	r.node.watchOf(r).reset()
	if r.Probe {
		r.node.refusedProbe(r, err, now)
		return
	}
	r.node.t.fail(r, err, now)
}

// Deferred reports that the request was not applied, because the leader is busy. It is retried after a backoff.
func (r *Request) Deferred(err error, now time.Duration) {
	if r.Probe {
		r.node.refusedProbe(r, err, now)
		return
	}
	r.Op.Err = err
	r.node.t.delay(r, deferredBackoffMax, now)
}

// Redirected reports that the request was not applied, because the node is not the leader. to is the node that the
// reply names, or nil.
func (r *Request) Redirected(to *Node, err error, now time.Duration) {
	if !r.Probe {
		r.node.t.drop(r.node)
	}
	r.retryElsewhere(to, err, now)
}

// Refused reports that the request was not applied, for a reason that the driver cannot tell. The node remains the
// leader if it has served another request in the meantime.
func (r *Request) Refused(err error, now time.Duration) {
	n := r.node
	if !r.Probe && !n.watchOf(r).servedSince(r.Queued) {
		n.t.drop(n)
	}

	nodes := n.t.known()
	r.retryElsewhere(nodes[(n.index+1)%len(nodes)], err, now)
}

// retryElsewhere handles a refusal. An operation's first refusal means that the leader has changed, so the operation
// waits for the search. A further one means that the servers shard the keys or disagree about the leader. The
// operation then goes to next after a backoff, unless the search finds another leader.
func (r *Request) retryElsewhere(next *Node, err error, now time.Duration) {
	n := r.node
	n.watchOf(r).reset()
	if r.Probe {
		n.refusedProbe(r, err, now)
		return
	}

	r.Op.Err = err
	r.refusals++
	if r.refusals == 1 {
		n.t.retry(r, now)
		return
	}

	r.to = next
	r.refusingLeader = n.t.latest.Load()
	n.t.delay(r, refusedBackoffMax, now)
}

// Unanswered reports that the request may have been applied: it timed out, its connection broke, or the reply leaves
// the outcome open. A write then has the outcome Unknown. A read is retried after a backoff.
func (r *Request) Unanswered(err error, now time.Duration) {
	n := r.node
	switch {
	case r.Probe:
		n.SetErr(err)
		n.endProbe(r, now)
	case r.Writes():
		n.t.end(r, loadgen.Unknown, err, now)
	case now >= r.Op.Deadline && r.Op.Err == nil:
		n.t.fail(r, err, now)
	default:
		if now < r.Op.Deadline { // an earlier reply says more than the timeout
			r.Op.Err = err
		}
		n.t.delay(r, deferredBackoffMax, now)
	}
}

// Unsent returns a request that was never written, or a read whose reply the driver will ignore.
func (r *Request) Unsent(now time.Duration) {
	if r.Probe {
		r.node.endProbe(r, now)
		return
	}
	r.node.t.retry(r, now)
}
