package replica

import (
	"iter"
	"sync"
)

// queue passes batches between goroutines. The producer never blocks, and the consumer takes all items at once. The
// producer must bound the queue's length.
type queue[T any] struct {
	mu     sync.Mutex
	more   sync.Cond
	items  []T
	closed bool
}

func newQueue[T any]() *queue[T] {
	q := &queue[T]{}
	q.more.L = &q.mu
	return q
}

// put adds an item. After close, it drops the item and returns false.
func (q *queue[T]) put(item T) bool {
	defer q.wake()
	return q.add(item)
}

// wake makes the consumer take the queued items.
func (q *queue[T]) wake() { q.more.Signal() }

// add is like put, but does not wake the consumer.
func (q *queue[T]) add(item T) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.closed {
		return false
	}
	q.items = append(q.items, item)
	return true
}

// take waits for items and returns them all. It reuses spare as the queue's next buffer. It returns false if the queue
// is closed.
func (q *queue[T]) take(spare []T) ([]T, bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for len(q.items) == 0 && !q.closed {
		q.more.Wait()
	}
	if q.closed {
		return nil, false
	}
	clear(spare)
	items := q.items
	q.items = spare[:0]
	return items, true
}

// batches yields all queued items whenever there are any, until the queue is closed.
func (q *queue[T]) batches() iter.Seq[[]T] {
	return func(yield func([]T) bool) {
		items, ok := q.take(nil)
		for ok && yield(items) {
			items, ok = q.take(items)
		}
	}
}

// first returns the item that has waited longest.
func (q *queue[T]) first() (item T, ok bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.items) == 0 {
		return item, false
	}
	return q.items[0], true
}

// close stops the consumer and returns the unconsumed items.
func (q *queue[T]) close() []T {
	q.mu.Lock()
	q.closed = true
	left := q.items
	q.items = nil
	q.mu.Unlock()
	q.more.Broadcast()
	return left
}

func emptied[T any](s []T) []T {
	clear(s)
	return s[:0]
}
