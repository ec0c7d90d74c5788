package driver

import (
	"context"
	"sync"
	"time"

	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/loadgen"
)

// httpCall is a [Conversation] in flight. It has one pending request at a time.
type httpCall struct {
	product.Call
	op           *loadgen.Op
	conversation Conversation
	client       *httpClient
}

// Start implements [Starter]. It ignores call.Batch, because HTTP requests share no system call.
func (c *httpClient) Start(op *loadgen.Op, first Request, conversation Conversation, call product.Call) {
	c.describe(op)
	h := &httpCall{Call: call, op: op, conversation: conversation, client: c}
	if !op.Closed && c.options.Usage.spacing.dense(op.Intended) {
		go h.send(first, true)
		return
	}
	h.send(first, true)
}

// send writes a request on the caller's thread if a connection is idle. Otherwise, a goroutine waits for one, and
// op.Sent keeps the start of the attempt: the service time includes a handshake, or the wait for a busy connection.
func (h *httpCall) send(r Request, first bool) {
	request, err := h.client.encoder.encode(r)
	if err == nil && time.Until(h.Deadline) <= 0 {
		err = context.DeadlineExceeded
	}
	if err != nil {
		h.receive(httpResult{err: product.Refused(err)})
		return
	}

	x := &httpExchange{httpRequest: request, deadline: h.Deadline, deliver: h.receive}
	conn := h.client.acquireIdle()
	product.AwaitDue(h.op)
	if conn == nil {
		go h.sendWhenConnected(x)
		return
	}

	if first {
		h.op.Sent = h.Clock.Now()
	}
	conn.send(x)
}

func (h *httpCall) sendWhenConnected(x *httpExchange) {
	ctx, cancel := context.WithDeadline(context.Background(), h.Deadline)
	defer cancel()

	conn, err := h.client.acquire(ctx)
	if err != nil {
		h.receive(httpResult{err: product.Refused(err)})
		return
	}
	conn.send(x)
}

// receive continues or ends the conversation.
func (h *httpCall) receive(result httpResult) {
	if result.err == nil {
		parsing := time.Since(result.readAt) // first, so that a pause between the two readings cannot shorten a latency
		h.op.Done = h.Clock.Now() - parsing
	}

	next, err := h.conversation.Next(result.reply, result.err)
	if next != nil {
		h.send(*next, false)
		return
	}
	h.Done(err)
}

// denseGap is the mean time between an open loop's requests below which goroutines write them. Each request needs
// its own system call, so the generator's single thread would limit the rate.
const denseGap = 50 * time.Microsecond

// spacing estimates the time between the requests of an open loop. The clients of a cluster share it, because
// they share the generator's thread. It thus depends only on the schedule, and all servers in a comparison get the
// same treatment.
type spacing struct {
	mu     sync.Mutex
	latest time.Duration
	excess time.Duration // moving average of the gaps, minus denseGap
}

// dense adds a request that is due at the given time, and reports whether the mean gap is below denseGap.
func (s *spacing) dense(due time.Duration) bool {
	s.mu.Lock()
	defer s.mu.Unlock()

	gap := min((due - s.latest).Abs(), time.Millisecond)
	s.latest = due
	s.excess += (gap - denseGap - s.excess) / 128
	return s.excess < 0
}
