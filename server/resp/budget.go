package resp

import (
	"context"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"
)

// budget is a shared memory limit, such as that for the unanswered requests of all connections. Waiters are served in
// FIFO order, so small requests cannot starve a large one.
type budget struct {
	max       int
	available *semaphore.Weighted
	used      atomic.Int64
	shortage  shortage
}

// shortage records when callers had to wait for a budget.
type shortage struct {
	waiting atomic.Int64
	ended   atomic.Pointer[time.Time] // when the last wait ended
}

func (s *shortage) begin() { s.waiting.Add(1) }

func (s *shortage) end() {
	now := time.Now()
	s.ended.Store(&now)
	s.waiting.Add(-1)
}

// now reports whether a caller is waiting.
func (s *shortage) now() bool { return s.waiting.Load() > 0 }

// within reports whether a caller is waiting, or has waited during the last d. The latter includes callers that timed
// out.
func (s *shortage) within(d time.Duration) bool {
	if s.now() {
		return true
	}
	ended := s.ended.Load()
	return ended != nil && time.Since(*ended) < d
}

func newBudget(maximum int) *budget {
	return &budget{max: maximum, available: semaphore.NewWeighted(int64(maximum))}
}

// take waits for n bytes and acquires them. ok is false if ctx is done first. n is capped at the whole budget.
func (b *budget) take(ctx context.Context, n int) (taken int, ok bool) {
	if taken, ok = b.tryTake(n); ok {
		return taken, true
	}
	b.shortage.begin()
	defer b.shortage.end()
	n = min(n, b.max)
	if b.available.Acquire(ctx, int64(n)) != nil {
		return 0, false
	}
	b.used.Add(int64(n))
	return n, true
}

// tryTake is like take, but does not wait.
func (b *budget) tryTake(n int) (taken int, ok bool) {
	n = min(n, b.max)
	if !b.available.TryAcquire(int64(n)) {
		return 0, false
	}
	b.used.Add(int64(n))
	return n, true
}

func (b *budget) release(n int) {
	b.used.Add(-int64(n))
	b.available.Release(int64(n))
}
