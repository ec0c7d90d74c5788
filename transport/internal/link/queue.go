package link

import (
	"sync"

	"github.com/raftmark/raftmark/internal/invariant"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
)

// Queue is a multi-producer, single-consumer message queue for one peer and lane. It is double-buffered, so Put costs
// one lock and one copy at any load. Messages returned by Take still count against the limits until Release is called.
type Queue struct {
	messagesMax, bytesMax int
	// wake has capacity 1, and is signaled when messages may be available.
	wake chan struct{}

	mu       sync.Mutex
	waiting  Batch
	messages int // queued messages, plus those taken but not yet released
	bytes    int
	closed   bool
}

// Batch holds messages and their sizes, as counted against the queue's byte limit.
type Batch struct {
	Messages []raft.Message
	Sizes    []int
}

// reset empties the batch but keeps its arrays.
func (b *Batch) reset() {
	clear(b.Messages)
	b.Messages = b.Messages[:0]
	b.Sizes = b.Sizes[:0]
}

// NewQueue returns an empty queue with the given limits.
func NewQueue(messagesMax, bytesMax int) *Queue {
	return &Queue{messagesMax: messagesMax, bytesMax: bytesMax, wake: make(chan struct{}, 1)}
}

// Put appends m, which counts as size bytes. If the queue is full or closed, Put returns the drop reason and false.
func (q *Queue) Put(m *raft.Message, size int) (reason transport.Drop, ok bool) {
	q.mu.Lock()
	if q.closed {
		q.mu.Unlock()
		return transport.DropClosed, false
	}
	if q.messages >= q.messagesMax || q.bytes+size > q.bytesMax {
		q.mu.Unlock()
		return transport.DropQueueFull, false
	}

	q.messages++
	q.bytes += size
	q.waiting.Messages = append(q.waiting.Messages, *m)
	q.waiting.Sizes = append(q.waiting.Sizes, size)
	first := len(q.waiting.Messages) == 1
	q.mu.Unlock()

	if first {
		select {
		case q.wake <- struct{}{}:
		default:
		}
	}
	return 0, true
}

// Wake returns a channel that is signaled when messages may be available.
func (q *Queue) Wake() <-chan struct{} { return q.wake }

// Take returns all queued messages. The queue takes ownership of spare and reuses its arrays.
func (q *Queue) Take(spare Batch) Batch {
	spare.reset()
	q.mu.Lock()
	defer q.mu.Unlock()
	taken := q.waiting
	q.waiting = spare
	return taken
}

// Release frees the capacity of taken messages after they were written or dropped.
func (q *Queue) Release(messages, bytes int) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.messages -= messages
	q.bytes -= bytes
	invariant.Check(q.messages >= len(q.waiting.Messages), "released more messages than were taken")
	invariant.Check(q.bytes >= 0, "released more bytes than were taken")
}

// Drop discards all queued messages and returns how many it discarded.
func (q *Queue) Drop() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	n := len(q.waiting.Messages)
	for _, size := range q.waiting.Sizes {
		q.bytes -= size
	}
	q.messages -= n
	q.waiting.reset()
	return n
}

// Close makes every later Put fail.
func (q *Queue) Close() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.closed = true
}

// Held returns the messages and bytes that count against the limits.
func (q *Queue) Held() (messages, bytes int) {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.messages, q.bytes
}

func (q *Queue) empty() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.waiting.Messages) == 0
}
