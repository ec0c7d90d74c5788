package driver

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"time"

	"github.com/raftmark/raftmark/loadgen/connpool"
)

// flushBytesMax limits a write on the caller's thread, which would otherwise delay the caller's schedule.
const flushBytesMax = 64 << 10

func (c *respConn) wakeWriter() {
	select {
	case c.wake <- struct{}{}:
	default:
	}
}

// Flush implements [connpool.Flusher]. The writer goroutine sends whatever the socket does not accept at once, and
// everything over TLS, where a write cannot be given up.
func (c *respConn) Flush() {
	c.mu.Lock()
	defer c.mu.Unlock()

	if c.plaintext && !c.writing && len(c.out) > 0 && len(c.out) <= flushBytesMax {
		c.markSent()
		c.out = slices.Delete(c.out, 0, c.sock.Load().tryWrite(c.out))
	}
	if len(c.out) > 0 {
		c.wakeWriter()
	}
}

// write is the writer goroutine.
func (c *respConn) write(conn net.Conn) {
	var batch []byte
	for {
		c.mu.Lock()
		c.markSent()
		batch, c.out = c.out, batch[:0]
		c.writing = len(batch) > 0
		c.mu.Unlock()

		if len(batch) > 0 {
			if _, err := conn.Write(batch); err != nil {
				c.fail(err)
				return
			}
			continue
		}

		select {
		case <-c.open.Done():
			return
		case <-c.wake:
		}
	}
}

// replyStream holds a batch from one read of the socket to the next. The requests that follow from the replies of one
// read are thus written together, and never wait for the network.
type replyStream struct {
	conn   io.Reader
	held   *connpool.Batch
	readAt time.Duration // valid if held is set
}

func (s *replyStream) Read(p []byte) (int, error) {
	s.flush()
	return s.conn.Read(p)
}

// accept gives a call the time of the read, so that its latency excludes the handling of earlier replies.
func (s *replyStream) accept(call *respCall) {
	if s.held == nil {
		s.readAt = call.Clock.Now()
		s.held = call.Batch
		s.held.Hold()
	}
	call.op.Done = s.readAt
}

func (s *replyStream) flush() {
	if s.held != nil {
		s.held.Flush()
		s.held = nil
	}
}

// read is the reader goroutine. It delivers replies in order, until the connection closes.
func (c *respConn) read(in *bufio.Reader, usage *Usage) {
	defer c.replies.flush()

	for {
		var to recipient
		reply, err := readRESP(in, usage)
		if err == nil {
			to, err = c.nextRecipient()
		}
		if err != nil {
			c.failPending(fmt.Errorf("no valid RESP reply from %s: %w", c.address, err))
			return
		}

		if to.call != nil {
			c.replies.accept(to.call)
		}
		to.deliver(reply, nil)
	}
}

func (c *respConn) nextRecipient() (recipient, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.pending) == 0 {
		return recipient{}, errors.New("the server replied without a request")
	}

	to := c.pending[0]
	c.pending[0] = recipient{}
	c.pending = c.pending[1:]
	if to.call != nil {
		c.waiting--
	}
	return to, nil
}

// failPending closes the connection, and fails all pending requests.
func (c *respConn) failPending(err error) {
	c.mu.Lock()
	c.fail(err)
	pending := c.pending
	c.pending = nil
	c.out = nil
	if c.expiry != nil {
		c.expiry.Stop()
	}
	c.mu.Unlock()

	for _, to := range pending {
		to.deliver(Reply{}, context.Cause(c.open))
	}
}
