package connpool

import "sync"

// Flusher is a connection with requests that it has not written yet.
type Flusher interface {
	// Flush writes on the caller's thread, and never waits for the socket.
	Flush()
}

// Batch lets connections keep their requests, so that each writes them with one system call. It is safe for
// concurrent use, and a connection may call Add while it holds its own lock.
type Batch struct {
	mu      sync.Mutex
	holders int
	conns   []Flusher
	flushed int // conns[:flushed] are no longer waiting
}

// Hold promises a call of Flush. Holds may overlap.
func (b *Batch) Hold() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.holders++
}

// Add leaves a connection to the next Flush. It reports false if there is no Flush to wait for.
func (b *Batch) Add(c Flusher) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.holders > 0 {
		b.conns = append(b.conns, c)
	}
	return b.holders > 0
}

// Flush flushes all waiting connections, and ends one hold.
func (b *Batch) Flush() {
	for c := b.next(); c != nil; c = b.next() {
		c.Flush()
	}
}

// next removes the connection that has waited longest. If there is none, it ends one hold and returns nil.
func (b *Batch) next() Flusher {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.flushed == len(b.conns) {
		b.conns = b.conns[:0]
		b.flushed = 0
		b.holders--
		return nil
	}
	b.flushed++
	return b.conns[b.flushed-1]
}
