package resp

import (
	"context"
	"slices"
	"sync"
	"time"
)

// The connections that hold the most memory in an unreadBudget must leave 1/headroomDivisor of it free.
const headroomDivisor = 8

// unreadBudget is the memory for the unread replies of all connections. Slow readers hold memory for a long time, so a
// FIFO queue would block every client behind them. Instead, the budget uses dynamic thresholds, like the shared buffer
// of a network switch. A request is granted only if the memory left free is at least the connection's new total, or an
// eighth of the budget if that is less. Connections that hold little memory are therefore served while larger requests
// wait.
type unreadBudget struct {
	max          int
	shortage     shortage // waits by connections that hold no memory and are blocked by other clients
	backpressure shortage // waits by connections whose own clients have unread replies

	mu      sync.Mutex
	used    int
	waiters []*unreadWaiter // oldest first; at most one per connection
}

// account is one connection's part of an unreadBudget, guarded by the budget's mutex.
type account struct{ held int }

type unreadWaiter struct {
	account *account
	bytes   int
	backlog bool // the account held bytes when the wait began
	granted bool
	done    chan struct{} // closed when the bytes are granted, or the backlog has drained
}

// take acquires n more bytes for the account, waiting if necessary. It returns false if ctx is done or the wait times
// out. While the account still holds bytes, the wait is backpressure on its own client and has no timeout. A nonzero
// timeout applies once the account is empty.
func (b *unreadBudget) take(ctx context.Context, a *account, n int, timeout time.Duration) bool {
	for {
		b.mu.Lock()
		if b.grant(a, n) {
			b.mu.Unlock()
			return true
		}
		w := &unreadWaiter{account: a, bytes: n, backlog: a.held > 0, done: make(chan struct{})}
		b.waiters = append(b.waiters, w)
		b.mu.Unlock()
		if granted := b.wait(ctx, w, timeout); granted || !w.backlog || ctx.Err() != nil {
			return granted
		}
	}
}

// wait blocks until w is signaled, the timeout expires or ctx is done. It reports whether the bytes were granted.
func (b *unreadBudget) wait(ctx context.Context, w *unreadWaiter, timeout time.Duration) bool {
	waits := &b.shortage
	var expired <-chan time.Time
	if w.backlog {
		waits = &b.backpressure
	} else if timeout > 0 {
		expired = time.After(timeout)
	}

	waits.begin()
	defer waits.end()

	select {
	case <-w.done:
	case <-expired:
	case <-ctx.Done():
	}

	b.mu.Lock()
	defer b.mu.Unlock()

	if i := slices.Index(b.waiters, w); i >= 0 {
		b.waiters = slices.Delete(b.waiters, i, i+1)
	}
	return w.granted
}

// grant acquires n bytes for the account if enough headroom remains. A reply larger than the whole budget is granted
// when the budget is unused.
func (b *unreadBudget) grant(a *account, n int) bool {
	headroom := min(a.held+n, b.max/headroomDivisor)
	if a.held == b.used { // no other connection holds memory
		headroom = 0
	}
	if b.used > 0 && b.used+n+headroom > b.max {
		return false
	}
	b.used += n
	a.held += n
	return true
}

func (b *unreadBudget) release(a *account, n int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.used -= n
	a.held -= n
	b.waiters = slices.DeleteFunc(b.waiters, func(w *unreadWaiter) bool {
		w.granted = b.grant(w.account, w.bytes)
		done := w.granted || (w.backlog && w.account.held == 0)
		if done {
			close(w.done)
		}
		return done
	})
}

func (b *unreadBudget) usedBytes() int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.used
}
