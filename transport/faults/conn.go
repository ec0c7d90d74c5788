package faults

import (
	"bytes"
	"errors"
	"net"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftmark/raftmark/raft"
)

// lingerMax is the maximum time for which a closed connection keeps writing buffered data.
const lingerMax = time.Second

// Conn is a connection with fault injection. It allows one reader and one writer at a time. Its other methods are safe
// for concurrent use.
type Conn struct {
	net.Conn
	links  *Links
	remote atomic.Pointer[link] // peer and lane of the connection; the direction field is unused

	once   sync.Once
	closed chan struct{} // closed by Close
	hung   chan struct{} // closed when the underlying connection is closed
	hang   sync.Once

	out             half
	draining        bool // set while the drain goroutine runs; guarded by out.mu
	closeAfterDrain bool // if set, drain closes the connection when done; guarded by out.mu
	stale           bool // set if the underlying write deadline differs from out.deadline; guarded by out.mu
	broken          error

	in      half
	pumping bool // set once the pump goroutine has taken over reading; guarded by in.mu
}

func (l *Links) wrap(conn net.Conn, remote link) *Conn {
	c := &Conn{Conn: conn, links: l, closed: make(chan struct{}), hung: make(chan struct{})}
	c.remote.Store(&remote)
	return c
}

// NetConn returns the underlying connection.
func (c *Conn) NetConn() net.Conn { return c.Conn }

func (c *Conn) link(d Direction) link {
	at := *c.remote.Load()
	at.direction = d
	return at
}

// touched returns the active rules if any of them matches direction d, and nil otherwise.
func (c *Conn) touched(d Direction) *rules {
	if rs := c.links.inForce.Load(); rs != nil && rs.fit(c.link(d)) {
		return rs
	}
	return nil
}

// hold returns how long buffered data must still be delayed. The caller must wait until the returned time (if not
// zero), or until a rule change closes the returned channel. Both results are zero if the data can be delivered now.
func (c *Conn) hold(d Direction, held delivery) (until time.Time, changed <-chan struct{}) {
	rs := c.touched(d)
	if rs == nil {
		return time.Time{}, nil
	}
	if rs.cut(c.link(d)) {
		return time.Time{}, rs.changed
	}
	if rs.removals == held.removals && time.Now().Before(held.due) {
		return held.due, rs.changed
	}
	return time.Time{}, nil
}

// schedule plans the delivery of n bytes that are sent now.
func (c *Conn) schedule(d Direction, n int) delivery {
	now := time.Now()
	if rs := c.touched(d); rs != nil {
		return rs.schedule(c.link(d), n, now)
	}
	return delivery{due: now}
}

// awaitHandshake sets the peer and lane, and waits until the handshake that was already read would have arrived.
func (c *Conn) awaitHandshake(peer raft.NodeID, lane string) error {
	c.remote.Store(&link{peer: peer, lane: lane})
	handshake := c.schedule(In, 1)
	c.in.mu.Lock()
	defer c.in.mu.Unlock()

	for {
		if c.isClosed() {
			return net.ErrClosed
		}
		until, changed := c.hold(In, handshake)
		if changed == nil {
			return nil
		}
		if err := c.in.overdue(); err != nil {
			return err
		}
		c.in.wait(c.in.orDeadline(until), changed, c.closed)
	}
}

func (c *Conn) isClosed() bool {
	select {
	case <-c.closed:
		return true
	default:
		return false
	}
}

// passes reports whether a write can go directly to the underlying connection.
func (c *Conn) passes() bool {
	if c.touched(Out) != nil {
		return false
	}
	c.out.mu.Lock()
	defer c.out.mu.Unlock()
	if c.draining || c.broken != nil || c.isClosed() {
		return false
	}
	if c.stale {
		c.stale = false
		_ = c.Conn.SetWriteDeadline(c.out.deadline) // if this fails, the following write fails too
	}
	return true
}

// Write implements net.Conn. Buffered data counts as written.
func (c *Conn) Write(p []byte) (int, error) {
	if c.passes() {
		return c.Conn.Write(p)
	}
	written := 0
	for part := range slices.Chunk(p, chunkBytes) {
		if err := c.enqueue(part); err != nil {
			return written, err
		}
		written += len(part)
	}
	return written, nil
}

// writeBuffers is like net.Buffers.WriteTo. It makes one system call if no rule applies.
func (c *Conn) writeBuffers(b *net.Buffers) (int64, error) {
	if c.passes() {
		return b.WriteTo(c.Conn)
	}
	n, err := c.Write(bytes.Join(*b, nil)) // join the slices, because loss is modeled per packet
	return int64(n), err
}

// enqueue adds part to the outbound buffer, where it stays until its delivery time. It blocks if the buffer is full.
func (c *Conn) enqueue(part []byte) error {
	c.out.mu.Lock()
	defer c.out.mu.Unlock()

	for {
		switch err := c.out.overdue(); {
		case c.broken != nil:
			return c.broken
		case c.isClosed():
			return net.ErrClosed
		case err != nil:
			return err
		}
		if c.out.bytes+len(part) <= HeldBytesMax {
			break
		}
		c.out.wait(c.out.orDeadline(time.Time{}), nil, c.closed)
	}

	c.out.push(chunk{delivery: c.schedule(Out, len(part)), data: bytes.Clone(part)})
	if !c.draining {
		c.draining = true
		c.stale = true
		_ = c.Conn.SetWriteDeadline(time.Time{}) // as in the kernel, the deadline does not apply to buffered data
		go c.drain()
	}
	return nil
}

// drain writes each buffered chunk when it is due, until the buffer is empty. It has no deadline, because Write has
// already accepted the data.
func (c *Conn) drain() {
	c.out.mu.Lock()
	defer c.out.mu.Unlock()

	for len(c.out.chunks) > 0 {
		first := c.out.chunks[0]
		if until, changed := c.hold(Out, first.delivery); changed != nil {
			c.out.wait(until, changed, c.hung)
			if c.isHung() {
				break
			}
			continue
		}
		c.out.mu.Unlock()

		_, err := c.Conn.Write(first.data)
		c.out.mu.Lock()
		if err != nil {
			c.broken = err
			break
		}
		c.out.pop(len(first.data))
	}

	c.out.drop()
	c.draining = false
	if c.closeAfterDrain || c.broken != nil {
		_ = c.hangUp() // no caller to report the error to
	}
}

func (c *Conn) isHung() bool {
	select {
	case <-c.hung:
		return true
	default:
		return false
	}
}

func (c *Conn) Read(p []byte) (int, error) {
	c.in.mu.Lock()
	pumping := c.pumping
	c.in.mu.Unlock()

	if !pumping && c.touched(In) == nil {
		n, err := c.Conn.Read(p)
		if c.isClosed() {
			return 0, net.ErrClosed
		}
		if c.touched(In) == nil || (n == 0 && errors.Is(err, os.ErrDeadlineExceeded)) {
			return n, err
		}
		c.startPump(p[:n], err) // a rule was added during the read and applies to this data
	} else if !pumping {
		c.startPump(nil, nil)
	}

	return c.receive(p)
}

// startPump buffers the result of a completed read and starts the pump goroutine.
func (c *Conn) startPump(read []byte, err error) {
	c.in.mu.Lock()
	defer c.in.mu.Unlock()
	c.pumping = true
	if c.isClosed() {
		return
	}
	_ = c.Conn.SetReadDeadline(time.Time{}) // from now on, Conn.receive enforces the deadline
	c.arrived(read, err)
	if err == nil {
		go c.pump()
	}
}

// arrived buffers the result of a read until its delivery time. c.in.mu must be held.
func (c *Conn) arrived(read []byte, err error) {
	if len(read) > 0 {
		c.in.push(chunk{delivery: c.schedule(In, len(read)), data: bytes.Clone(read)})
	}
	if err != nil {
		c.in.push(chunk{delivery: c.schedule(In, 1), err: err})
	}
}

// pump reads into the inbound buffer until the connection fails or is closed. Conn.receive enforces the read deadline.
func (c *Conn) pump() {
	buffer := make([]byte, chunkBytes)
	c.in.mu.Lock()
	defer c.in.mu.Unlock()

	for !c.isClosed() {
		if c.in.bytes+len(buffer) > HeldBytesMax {
			c.in.wait(time.Time{}, nil, c.closed)
			continue
		}
		c.in.mu.Unlock()
		n, err := c.Conn.Read(buffer)
		c.in.mu.Lock()
		c.arrived(buffer[:n], err)
		if err != nil {
			return
		}
	}
}

// receive blocks until buffered data is due, and copies it to p.
func (c *Conn) receive(p []byte) (int, error) {
	c.in.mu.Lock()
	defer c.in.mu.Unlock()

	for {
		if c.isClosed() {
			return 0, net.ErrClosed
		}
		if err := c.in.overdue(); err != nil {
			return 0, err
		}
		if len(c.in.chunks) == 0 {
			c.in.wait(c.in.orDeadline(time.Time{}), nil, c.closed)
			continue
		}

		first := c.in.chunks[0]
		if until, changed := c.hold(In, first.delivery); changed != nil {
			c.in.wait(c.in.orDeadline(until), changed, c.closed)
			continue
		}
		if first.err != nil {
			return 0, first.err
		}

		n := copy(p, first.data)
		c.in.pop(n)
		return n, nil
	}
}

func (c *Conn) SetDeadline(t time.Time) error {
	return errors.Join(c.SetReadDeadline(t), c.SetWriteDeadline(t))
}

func (c *Conn) SetReadDeadline(t time.Time) error {
	c.in.mu.Lock()
	defer c.in.mu.Unlock()
	if c.isClosed() {
		return net.ErrClosed
	}
	c.in.deadline = t
	c.in.notify()
	if c.pumping {
		return nil
	}
	return c.Conn.SetReadDeadline(t)
}

func (c *Conn) SetWriteDeadline(t time.Time) error {
	c.out.mu.Lock()
	defer c.out.mu.Unlock()
	if c.isClosed() {
		return net.ErrClosed
	}
	c.out.deadline = t
	c.out.notify()
	if c.draining {
		c.stale = true
		return nil
	}
	c.stale = false
	return c.Conn.SetWriteDeadline(t)
}

// Close implements net.Conn. It does not block, and buffered data is still written for up to lingerMax. If the outbound
// link is cut, the peer does not see the close until the cut heals.
func (c *Conn) Close() error {
	err := net.ErrClosed
	c.once.Do(func() {
		err = nil
		c.in.mu.Lock()
		close(c.closed)
		_ = c.Conn.SetReadDeadline(time.Unix(1, 0)) // unblocks a pending read; fails if already closed
		c.in.mu.Unlock()
		if !c.links.park(c) {
			err = c.end()
		}
	})
	return err
}

// end closes the connection once the buffered data is written.
func (c *Conn) end() error {
	c.out.mu.Lock()
	defer c.out.mu.Unlock()
	if c.draining {
		c.closeAfterDrain = true
		time.AfterFunc(lingerMax, func() { _ = c.hangUp() })
		return nil
	}
	return c.hangUp()
}

// hangUp closes the underlying connection.
func (c *Conn) hangUp() error {
	var err error
	c.hang.Do(func() {
		close(c.hung)
		err = c.Conn.Close()
	})
	return err
}
