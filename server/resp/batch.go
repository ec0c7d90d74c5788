package resp

import "bytes"

// BatchRequestsMax is the maximum number of requests in a [Batch].
const BatchRequestsMax = 64

// Batch serves consecutive requests of a pipeline as one [Call], so that they share the cost of admission and
// completion. Each request still has its own reply. A batch never waits for requests that have not arrived.
type Batch interface {
	// Start starts the work after the connection has admitted all requests. The work ends in Call.Complete. If the
	// connection rejects the requests or is closing, Start is not called.
	Start()
	// AppendReplies appends the replies to n requests, starting with request number from. The replies that it builds on
	// demand fit in limit bytes together. If the first one does not fit, n is 0 and need is as for a [BoundedReplier].
	AppendReplies(dst []byte, p Protocol, from, limit int) (out []byte, n, need int)
	// AppendExpired appends the replies to all requests after a timeout. The work may still be in progress.
	AppendExpired(dst []byte, p Protocol) []byte
}

// OpenBatch returns the batch of the previous request if a request of the given size can join it, and otherwise nil.
// sizeHint is the expected number of requests in a new batch.
func (c *Conn) OpenBatch(bytes int) (b Batch, sizeHint int) {
	call := c.open
	if call == nil {
		return nil, c.lastBatch
	}
	if call.requests < min(BatchRequestsMax, c.o.InflightRequestsMax) &&
		call.bytes+bytes <= min(freeBytes, c.o.InflightBytesMax) {
		b = call.batch
	}
	return b, call.requests
}

// Join adds the current request to b, which is either new or the result of [Conn.OpenBatch]. call belongs to b. The
// batch begins before the next request that does not join it, or before the connection reads from its socket.
//
// If call.ReadOnly is set, the replies are built late: after Complete, and after all earlier replies are built. The
// reads therefore see the effects of earlier requests. No memory is reserved for their replies in advance. Otherwise
// the batch begins as in [Conn.Begin], and its replies must be small. A batch of writes does not wait for earlier
// reads; see [Conn.AwaitLate] and [Call.Reserve].
func (c *Conn) Join(call *Call, b Batch, bytes int) {
	if c.open != call {
		c.Flush()
		c.open = call
		call.batch = b
	}
	call.requests++
	call.bytes += bytes
}

// Flush begins the open batch, if there is one. Only the handler may call it.
func (c *Conn) Flush() {
	call := c.open
	if call == nil {
		return
	}
	c.open = nil
	c.lastBatch = call.requests
	call.late = call.ReadOnly
	if c.begin(call, nil, call.bytes) {
		call.batch.Start()
	}
}

// flushingReader reads from the socket. It first begins the open batch, because the client may be waiting for it.
type flushingReader struct {
	c         *Conn
	readBytes int // since the reader last passed the turnstile
}

func (r *flushingReader) Read(p []byte) (int, error) {
	r.c.Flush()
	if r.readBytes+len(p) >= turnBytes {
		r.c.turns.pass()
		r.readBytes = 0
	}

	n, err := r.c.net.Read(p)
	r.readBytes += n
	return n, err
}

// refuse rejects a call that was not admitted, with text as the error reply to each of its requests.
func (call *Call) refuse(text string) {
	reply := bytes.Repeat(AppendError(nil, text), call.requests)
	call.state, call.late, call.batch, call.replier, call.bytes = callComplete, false, nil, encoded(reply), len(reply)
}
