package resp

import (
	"context"
	"slices"
	"sync"
	"time"
)

// headroomDivisor sets the part of an unreadBudget that its heaviest users cannot take.
const headroomDivisor = 8

// unreadBudget is the memory for the unread replies of all connections. Slow readers hold it for long, so a FIFO queue
// would make every client wait behind them. Instead, a connection gets memory only if it leaves as much free as it then
// holds, up to an eighth of the budget (dynamic thresholds, as in the shared buffer of a switch). Connections that hold
// little are therefore served while larger requests wait.
type unreadBudget struct {
	max          int
	shortage     shortage // waits of connections that hold nothing, and so depend on other clients
	backpressure shortage // waits of connections whose own clients have replies to read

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

// take waits until a may have n more bytes and takes them. It returns false if ctx ends first. While a holds bytes, the
// wait is backpressure on its own client. A timeout other than 0 bounds only the wait after that.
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

// wait blocks until w is done or gives up, and reports whether its bytes were granted.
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

// grant takes n bytes if a may have them. A reply larger than the budget is granted when the budget is empty.
func (b *unreadBudget) grant(a *account, n int) bool {
	headroom := min(a.held+n, b.max/headroomDivisor)
	if a.held == b.used { // the only user
		headroom = 0
	}
	if b.used > 0 && b.used+n+headroom > b.max {
		return false
	}
	b.used += n
	a.held += n
	return true
}

func (b *unreadBudget) give(a *account, n int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.used -= n
	a.held -= n
	b.waiters = slices.DeleteFunc(b.waiters, func(w *unreadWaiter) bool {
		w.granted = b.grant(w.account, w.bytes)
		done := w.granted || w.backlog && w.account.held == 0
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
