package handshake

import (
	"net"
	"sync"
	"sync/atomic"
	"time"
)

// Conn is the connection below a TLS server. Until [Conn.Done], it holds a slot of its limiter from each Read that
// returns data to the next Read, Write or Close. That is the time in which the handshake computes.
type Conn struct {
	net.Conn
	limiter *Limiter
	done    atomic.Bool
	closed  chan struct{}

	mu           sync.Mutex
	holding      bool
	isClosed     bool
	readDeadline time.Time
}

// Limit wraps an accepted connection. The caller must call Done or Close after the handshake.
func (l *Limiter) Limit(conn net.Conn) *Conn {
	return &Conn{Conn: conn, limiter: l, closed: make(chan struct{})}
}

// Done ends the limit. It must not be called concurrently with Read.
func (c *Conn) Done() {
	c.release()
	c.done.Store(true)
}

// Read implements net.Conn. The read deadline also limits the wait for a slot.
func (c *Conn) Read(b []byte) (int, error) {
	if c.done.Load() {
		return c.Conn.Read(b)
	}

	c.release()
	n, err := c.Conn.Read(b)
	if err != nil {
		return n, err
	}
	if err := c.acquire(); err != nil {
		return 0, err
	}
	return n, nil
}

// Write implements net.Conn.
func (c *Conn) Write(b []byte) (int, error) {
	if !c.done.Load() {
		c.release()
	}
	return c.Conn.Write(b)
}

// Close implements net.Conn. It also ends a wait for a slot.
func (c *Conn) Close() error {
	c.mu.Lock()
	if !c.isClosed {
		c.isClosed = true
		close(c.closed)
	}
	c.mu.Unlock()

	c.release()
	return c.Conn.Close()
}

// SetDeadline implements net.Conn.
func (c *Conn) SetDeadline(t time.Time) error {
	c.noteReadDeadline(t)
	return c.Conn.SetDeadline(t)
}

// SetReadDeadline implements net.Conn.
func (c *Conn) SetReadDeadline(t time.Time) error {
	c.noteReadDeadline(t)
	return c.Conn.SetReadDeadline(t)
}

func (c *Conn) noteReadDeadline(t time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.readDeadline = t
}

func (c *Conn) acquire() error {
	c.mu.Lock()
	deadline := c.readDeadline
	c.mu.Unlock()

	if err := c.limiter.acquire(c.closed, deadline); err != nil {
		return err
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	if c.isClosed {
		c.limiter.release()
		return net.ErrClosed
	}
	c.holding = true
	return nil
}

func (c *Conn) release() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.holding {
		c.holding = false
		c.limiter.release()
	}
}
