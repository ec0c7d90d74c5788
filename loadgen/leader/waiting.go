package leader

import (
	"fmt"
	"slices"
	"time"

	"github.com/raftmark/raftmark/loadgen"
)

// waitingBytesMax limits the keys and values of the waiting operations.
const waitingBytesMax = 256 << 20

// The bounds of an operation's exponential backoff. The maximum after refusals is higher, so that servers in a redirect
// loop receive a few requests per operation instead of thousands.
const (
	backoffMin         = time.Millisecond
	deferredBackoffMax = 20 * time.Millisecond
	refusedBackoffMax  = 500 * time.Millisecond
)

// wait puts r at the end of the waiting list.
func (t *Tracker) wait(r *Request, now time.Duration) {
	t.mu.Lock()
	err := t.stopped
	full := len(t.waiting) >= t.opts.WaitingMax || t.waitingBytes+r.Bytes() > waitingBytesMax
	if err == nil && full {
		err = ErrOverload
	}
	if err != nil {
		t.mu.Unlock()
		t.fail(r, err, now)
		return
	}

	t.waiting = append(t.waiting, r)
	t.waitingBytes += r.Bytes()
	t.waitingN.Store(int64(len(t.waiting)))
	t.mu.Unlock()
}

// Drain sends waiting operations until the leader's driver takes no more. A driver calls it after it has reported
// results.
func (t *Tracker) Drain() {
	if t.waitingN.Load() == 0 || t.leader.Load() == nil {
		return
	}

	t.mu.Lock()
	defer t.mu.Unlock()

	now := t.opts.Clock.Now()
	sent := 0
	for _, r := range t.waiting {
		size := r.Bytes() // read before trySend transfers ownership
		if !t.trySend(r, now) {
			break
		}
		t.waitingBytes -= size
		sent++
	}

	clear(t.waiting[:sent])
	t.waiting = t.waiting[sent:]
	t.waitingN.Store(int64(len(t.waiting)))
}

// retry requeues a request that is safe to repeat, or fails it if its deadline has passed.
func (t *Tracker) retry(r *Request, now time.Duration) {
	if now >= r.Op.Deadline {
		t.fail(r, t.late(r.Op), now)
		return
	}
	t.wait(r, now)
}

// late returns the error of an operation whose deadline passed while it waited.
func (t *Tracker) late(op *loadgen.Op) error {
	last := op.Err
	if refusal := t.searchErr.Load(); last == nil && refusal != nil {
		last = *refusal
	}
	if n := t.latest.Load(); last == nil && n != nil {
		last = n.Err()
	}
	if last == nil {
		return ErrDeadline
	}
	return fmt.Errorf("%w; last answer: %w", ErrDeadline, last)
}

// delay requeues r after an exponential backoff that is capped at limit.
func (t *Tracker) delay(r *Request, limit, now time.Duration) {
	r.backoff = min(max(2*r.backoff, backoffMin), limit)
	r.retryAt = now + r.backoff
	if r.Writes() && r.Op.Deadline-now < 2*(now-r.Queued) {
		r.retryAt = r.Op.Deadline // the next reply would probably be late, and turn a definite failure into Unknown
	}

	t.mu.Lock()
	if t.stopped != nil || len(t.delayed) >= t.opts.WaitingMax {
		t.mu.Unlock()
		t.wait(r, now) // t.wait reports that the tracker has stopped, or is overloaded
		return
	}
	t.delayed = append(t.delayed, r)
	t.mu.Unlock()
	t.wake()
}

// expireWaiting fails the waiting operations whose deadline has passed. They were never applied.
func (t *Tracker) expireWaiting(now time.Duration) {
	if t.waitingN.Load() == 0 {
		return
	}

	t.mu.Lock()
	var expired []*Request
	t.waiting = slices.DeleteFunc(t.waiting, func(r *Request) bool {
		if r.Op.Deadline > now {
			return false
		}
		t.waitingBytes -= r.Bytes()
		expired = append(expired, r)
		return true
	})
	t.waitingN.Store(int64(len(t.waiting)))
	t.mu.Unlock()

	for _, r := range expired {
		t.fail(r, t.late(r.Op), now)
	}
}

// releaseDelayed moves requests whose backoff has expired to the waiting list. It reports whether any are still
// delayed.
func (t *Tracker) releaseDelayed(now time.Duration) bool {
	t.mu.Lock()
	var due []*Request
	t.delayed = slices.DeleteFunc(t.delayed, func(r *Request) bool {
		if r.retryAt > now && r.Op.Deadline > now {
			return false
		}
		due = append(due, r)
		return true
	})
	left := len(t.delayed) > 0
	t.mu.Unlock()

	for _, r := range due {
		t.retry(r, now)
	}
	return left
}

// fail completes an operation that was not applied.
func (t *Tracker) fail(r *Request, err error, now time.Duration) {
	for now < r.Op.Intended { // a loadgen.Preparer gets an operation microseconds before it is due
		now = t.opts.Clock.Now()
	}
	t.end(r, loadgen.Failed, err, now)
}

// end completes the operation with its outcome.
func (t *Tracker) end(r *Request, outcome loadgen.Outcome, err error, at time.Duration) {
	op := r.Op
	done := r.done
	*r = Request{}
	t.requests.Put(r)

	op.Outcome = outcome
	op.Err = err
	op.Done = at
	done(op)
}
