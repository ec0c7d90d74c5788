package replica

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/raftmark/raftmark/internal/telemetry"
	"github.com/raftmark/raftmark/raft"
)

// Read requests an index at which the local state machine can serve a linearizable read (§8, thesis §6.4). The caller
// sets Done and passes it to [Replica.Read]. The replica owns it until it calls Done, exactly once.
type Read struct {
	// Done is called with the outcome on one of the replica's goroutines, and must not block. If Err is nil, the state
	// machine has applied Index and reflects every write that completed before the request. A failed read has no effect,
	// so [Definite] is true for every error.
	Done func(*Read)
	// ConfirmOnly completes the read as soon as a leader confirms it, without waiting for the state machine to apply
	// Index.
	ConfirmOnly bool
	// Count is the number of client reads that share this request, for the metrics and Options.ReadsMax. All of them must
	// have arrived before the request. They are admitted together if the limit has not been reached yet. Default 1.
	Count int

	Index raft.Index
	Err   error

	begun time.Duration // start time, on the replica's clock
}

func (q *Read) count() int64 { return int64(max(q.Count, 1)) }

func countReads(reads []*Read) (n int64) {
	for _, q := range reads {
		n += q.count()
	}
	return n
}

// readBatch is a group of reads that share one ReadIndex token.
type readBatch struct {
	token       uint64
	submittedAt time.Duration
	reads       []*Read
	count       int // sum of Read.Count
}

// submittedReadsMax limits the batches that wait for a read index. At the limit, new reads join the next batch. Each
// tick allows one more batch, so that they do not wait for a long round trip. A batch expires after electionMin.
const submittedReadsMax = 64

// Read requests a read index, and may call q.Done before it returns. It works on any server: a follower asks the
// leader. It fails with raft.ErrBusy at Options.ReadsMax, and with ErrUnconfirmed after Options.ReadTimeout.
func (r *Replica) Read(q *Read) {
	q.Index, q.Err, q.begun = 0, nil, r.clock()
	if n := q.count(); r.readsWaiting.Add(n)-n >= r.readsMax {
		r.readsWaiting.Add(-n)
		r.meter.readsBusy.Add(uint64(n))
		q.Err = raft.ErrBusy
		q.Done(q)
		return
	}
	if !r.inbox.read(q) {
		r.failRead(q, raft.ErrClosed)
	}
}

// ReadIndex waits until the local state machine can serve a linearizable read, and returns the read index. See
// [Replica.Read].
func (r *Replica) ReadIndex(ctx context.Context) (raft.Index, error) {
	done := make(chan *Read, 1)
	r.Read(&Read{Done: func(q *Read) { done <- q }})
	select {
	case q := <-done:
		return q.Index, q.Err
	case <-ctx.Done():
		return 0, fmt.Errorf("%w: %w", ErrUnconfirmed, ctx.Err())
	}
}

func (r *Replica) serveReads(reads []*Read, index raft.Index) {
	n := countReads(reads)
	r.readsWaiting.Add(-n)
	r.meter.reads.Add(uint64(n))
	r.meter.latency.served(r.clock(), reads)
	r.journalReads(telemetry.ReadServed, reads)
	for _, q := range reads {
		q.Index = index
		q.Done(q)
	}
}

func (r *Replica) failReads(reads []*Read, err error) {
	for _, q := range reads {
		r.failRead(q, err)
	}
}

func (r *Replica) failRead(q *Read, err error) {
	r.readsWaiting.Add(-q.count())
	r.meter.readsFailed.Add(uint64(q.count()))
	q.Err = err
	q.Done(q)
}

// read requests one read index for all waiting reads.
func (l *loop) read(ticked bool) {
	l.waiting = append(l.waiting, l.work.reads...)
	if ticked {
		l.retryReads()
		l.readBatchDue = true
	}
	l.submitReads()
}

func (l *loop) submitReads() {
	if len(l.waiting) == 0 || (len(l.submittedReads) >= submittedReadsMax && !l.readBatchDue) {
		return
	}

	inFlight := 0
	for _, b := range l.submittedReads {
		inFlight += b.count
	}

	if l.readHold.shouldDelay(inFlight, l.turnStart) {
		return
	}

	l.readBatchDue = false
	l.lastToken++
	l.readHold.begin(l.lastToken, l.turnStart)
	l.meter.readBatches.Add(1)
	l.submittedReads = append(l.submittedReads, readBatch{
		token:       l.lastToken,
		submittedAt: l.clock(),
		reads:       slices.Clone(l.waiting),
		count:       int(countReads(l.waiting)),
	})

	l.waiting = emptied(l.waiting)
	l.core.ReadIndex(l.lastToken)
}

// retryReads retries rejected and timed-out requests with a new token, and fails reads that exceed the read timeout.
func (l *loop) retryReads() {
	if len(l.submittedReads)+len(l.waiting)+len(l.unanswered) == 0 {
		return
	}

	now := l.clock()
	late := 0
	for late < len(l.submittedReads) && now-l.submittedReads[late].submittedAt >= l.electionMin {
		l.unanswered = append(l.unanswered, l.submittedReads[late].reads...)
		late++
	}

	l.submittedReads = slices.Delete(l.submittedReads, 0, late)
	l.waiting = append(l.waiting, l.unanswered...)
	l.unanswered = emptied(l.unanswered)
	l.waiting = slices.DeleteFunc(l.waiting, func(q *Read) bool {
		expired := now-q.begun >= l.readTimeout
		if expired {
			l.failRead(q, l.unconfirmed())
		}
		return expired
	})
}

func (l *loop) unconfirmed() error {
	if leader := l.core.Leader(); leader != raft.None {
		return fmt.Errorf("%w: the leader is node %d", ErrUnconfirmed, leader)
	}
	return fmt.Errorf("%w: no leader known", ErrUnconfirmed)
}

// takeRead handles the result of a ReadIndex request. If the read index is not applied yet, it passes the reads to the
// applier.
func (l *loop) takeRead(answer raft.Read) {
	l.readHold.reach(answer.Token, l.turnStart)
	i := slices.IndexFunc(l.submittedReads, func(b readBatch) bool { return b.token == answer.Token })
	if i < 0 {
		return // already retried with another token
	}

	reads := l.submittedReads[i].reads
	l.submittedReads = slices.Delete(l.submittedReads, i, i+1)
	switch {
	case answer.Err != nil:
		l.unanswered = append(l.unanswered, reads...)
	case answer.Index <= l.appliedIndex:
		l.serveReads(reads, answer.Index)
	default:
		reads = slices.DeleteFunc(reads, func(q *Read) bool {
			served := q.ConfirmOnly // the caller owns q again after Done
			if served {
				l.serveReads([]*Read{q}, answer.Index)
			}
			return served
		})
		l.journalReads(telemetry.ReadConfirmed, reads)
		l.lazy.readIndex = max(l.lazy.readIndex, answer.Index)
		l.enqueueApply(applyTask{reads: reads, readIndex: answer.Index})
	}
}

func (l *loop) endReads() {
	for _, b := range l.submittedReads {
		l.failReads(b.reads, raft.ErrClosed)
	}
	l.failReads(l.waiting, raft.ErrClosed)
	l.failReads(l.unanswered, raft.ErrClosed)
}

// await holds reads until the state machine has applied their index.
func (a *applier) await(t *applyTask) {
	if t.readIndex <= a.applied.Index {
		a.serveReads(t.reads, t.readIndex)
	} else {
		a.reads = append(a.reads, *t)
	}
	t.reads = nil
}

// serveWaiting serves the reads whose index has been applied.
func (a *applier) serveWaiting() {
	a.reads = slices.DeleteFunc(a.reads, func(t applyTask) bool {
		if t.readIndex > a.applied.Index {
			return false
		}
		a.serveReads(t.reads, t.readIndex)
		return true
	})
}

// TrustLeases calls [raft.Core.TrustLeases]. After it returns nil, no later read uses an untrusted lease.
func (r *Replica) TrustLeases(trusted bool) error {
	return r.command(func(l *loop) { l.core.TrustLeases(trusted) })
}
