package resp

import (
	"context"
	"slices"
	"sync"
)

// headroomDivisor sets the part of an unreadBudget that its heaviest users cannot take.
const headroomDivisor = 8

// unreadBudget is the memory for the unread replies of all connections. Slow readers hold it for long, so a FIFO queue
// would make every client wait behind them. Instead, a connection gets memory only if it leaves as much free as it then
// holds, up to an eighth of the budget (dynamic thresholds, as in the shared buffer of a switch). Connections that hold
// little are therefore served while larger requests wait.
type unreadBudget struct {
	max      int
	shortage shortage

	mu      sync.Mutex
	used    int
	waiters []*unreadWaiter // oldest first; at most one per connection
}

// account is one connection's part of an unreadBudget, guarded by the budget's mutex.
type account struct{ held int }

type unreadWaiter struct {
	account *account
	bytes   int
	granted chan struct{}
}

// take waits until a may have n more bytes and takes them. It returns false if ctx ends first.
func (b *unreadBudget) take(ctx context.Context, a *account, n int) bool {
	b.mu.Lock()
	if b.grant(a, n) {
		b.mu.Unlock()
		return true
	}
	w := &unreadWaiter{account: a, bytes: n, granted: make(chan struct{})}
	b.waiters = append(b.waiters, w)
	b.mu.Unlock()

	b.shortage.begin()
	defer b.shortage.end()
	select {
	case <-w.granted:
		return true
	case <-ctx.Done():
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	i := slices.Index(b.waiters, w)
	if i >= 0 {
		b.waiters = slices.Delete(b.waiters, i, i+1)
	}
	return i < 0 // granted in the meantime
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
		if !b.grant(w.account, w.bytes) {
			return false
		}
		close(w.granted)
		return true
	})
}

func (b *unreadBudget) usedBytes() int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.used
}
