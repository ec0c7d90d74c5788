package replica

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// ProposeWait proposes data and waits for the outcome. If ctx is done first, the error wraps ErrUnknown. Under many
// concurrent proposals, and for the first calls after them, it polls ctx and may notice a cancellation about 10 ms
// late. That does not apply to a deadline.
func (r *Replica) ProposeWait(ctx context.Context, data []byte) ([]byte, error) {
	w := r.waiters.get()
	w.proposal.Data = data
	r.Propose(&w.proposal)

	if !r.waiters.mayPoll(ctx, r.started.Add(w.proposal.proposed)) || !r.waiters.waitPolled(ctx, w) {
		select {
		case <-w.done:
		case <-ctx.Done():
			return nil, fmt.Errorf("%w: %w", ErrUnknown, ctx.Err()) // the replica still owns the proposal, so w is not reused
		}
	}

	result := w.proposal.Result
	err := w.proposal.Err
	w.proposal.Data = nil
	w.proposal.Result = nil
	w.proposal.Err = nil
	r.waiters.idle.Put(w)
	return result, err
}

const (
	// Polling starts if this many proposals are in flight. Fewer do not pay for the timer, and more wait so long
	// that the polls cost more than a select.
	pollPendingMin, pollPendingMax = 128, 4096
	pollInterval                   = 10 * time.Millisecond
	// A caller that has been polled pollsMax times continues with a select, so that a stall costs no CPU time.
	pollsMax = 4
	// pollDeadlineMin is the nearest deadline that allows polling. The caller is in its select well before then.
	pollDeadlineMin = 2 * pollsMax * pollInterval
)

// waiter is a reusable proposal for [Replica.ProposeWait]. It returns to the pool only after Done was called, when the
// replica no longer uses it. A caller that stops waiting earlier abandons it.
type waiter struct {
	proposal Proposal
	done     chan bool // receives true from Done, and false when polling ends; capacity 2

	mu     sync.Mutex
	ctx    context.Context // of a caller that is being polled, or nil
	polls  int
	listed bool // in waiters.polled
}

// waiters serves the callers of [Replica.ProposeWait]. A select on ctx.Done allocates a channel for each new context,
// and locks the one channel of a shared context. Under load, callers therefore wait only for their result, and one
// timer polls their contexts.
type waiters struct {
	idle   sync.Pool // of *waiter
	loaded atomic.Bool

	mu     sync.Mutex
	polled []*waiter // a timer for the next poll is running if and only if this is not empty
}

func (ws *waiters) get() *waiter {
	w, _ := ws.idle.Get().(*waiter)
	if w == nil {
		w = &waiter{done: make(chan bool, 2)}
		w.proposal.Done = func(*Proposal) { w.done <- true }
	}
	return w
}

// noteLoad enables polling according to the number of proposals in flight. That number is low between two large
// batches, so only a poll decides that the load has ended.
func (ws *waiters) noteLoad(pending int) {
	if loaded := pending <= pollPendingMax; pending >= pollPendingMin && loaded != ws.loaded.Load() {
		ws.loaded.Store(loaded)
	}
}

func (ws *waiters) mayPoll(ctx context.Context, now time.Time) bool {
	if !ws.loaded.Load() || ctx.Err() != nil {
		return false
	}
	deadline, ok := ctx.Deadline()
	return !ok || deadline.Sub(now) >= pollDeadlineMin
}

// waitPolled waits until the proposal of w is complete, or until polling ends. It reports whether it is complete.
func (ws *waiters) waitPolled(ctx context.Context, w *waiter) bool {
	w.mu.Lock()
	w.ctx, w.polls = ctx, 0
	listed := w.listed
	w.listed = true
	w.mu.Unlock()
	if !listed {
		ws.list(w)
	}

	complete := <-w.done

	w.mu.Lock()
	defer w.mu.Unlock()
	if complete && w.ctx == nil {
		<-w.done // polling ended meanwhile
	}
	w.ctx = nil
	return complete
}

func (ws *waiters) list(w *waiter) {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	if ws.polled = append(ws.polled, w); len(ws.polled) == 1 {
		time.AfterFunc(pollInterval, ws.poll)
	}
}

func (ws *waiters) poll() {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	if len(ws.polled) < pollPendingMin/2 {
		ws.loaded.Store(false)
	}
	if ws.polled = slices.DeleteFunc(ws.polled, (*waiter).poll); len(ws.polled) > 0 {
		time.AfterFunc(pollInterval, ws.poll)
	}
}

// poll wakes the caller if its context is done, or if it has waited for long. It reports whether w leaves the list.
func (w *waiter) poll() (leaves bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.ctx == nil {
		w.listed = false
		return true
	}
	if w.polls++; w.polls >= pollsMax || w.ctx.Err() != nil {
		w.ctx = nil
		w.done <- false
	}
	return false
}
