package driver

import (
	"context"
	"fmt"
	"time"

	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/connpool"
)

// expiryIntervalMin limits how often a connection searches its pending requests for those that have timed out.
const expiryIntervalMin = 2 * time.Millisecond

// respCall is a [Conversation] in flight. It has one pending request at a time.
type respCall struct {
	product.Call
	op           *loadgen.Op
	sent         bool // op.Sent is set; guarded by conn.mu
	conversation Conversation
	client       *respClient
	slot         *connpool.Slot[*respConn]
	conn         *respConn
}

// Start implements [Starter].
func (c *respClient) Start(op *loadgen.Op, first Request, conversation Conversation, call product.Call) {
	r := &respCall{Call: call, op: op, conversation: conversation, client: c}
	r.slot, r.conn = c.acquire(call.Deadline, op)
	product.AwaitDue(op)
	if r.conn.sock.Load() != nil {
		r.send(first)
		return
	}
	go r.sendWhenConnected(first)
}

func (r *respCall) sendWhenConnected(first Request) {
	ctx, cancel := context.WithDeadline(context.Background(), r.Deadline)
	defer cancel()

	if err := r.conn.awaitReady(ctx); err != nil {
		r.receive(Reply{}, err)
		return
	}
	r.send(first)
}

func (r *respCall) send(request Request) {
	if err := r.conn.enqueue(r, request); err != nil {
		r.receive(Reply{}, err)
	}
}

// receive continues or ends the conversation. The caller must not hold the connection's lock.
func (r *respCall) receive(reply Reply, err error) {
	next, err := r.conversation.Next(reply, err)
	if next != nil {
		r.send(*next)
		return
	}

	r.client.release(r.slot) // first, so that the successor of this operation can use the connection
	r.Done(err)
}

// enqueue adds a call's request to its batch.
func (c *respConn) enqueue(call *respCall, request Request) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if err := c.refusal(); err != nil {
		return err
	}

	// Earlier unwritten requests already wait for a flush or for the writer.
	if len(c.out) == 0 && !call.Batch.Add(c) {
		c.wakeWriter()
	}
	c.out = appendCommand(c.out, request.Args)
	c.pending = append(c.pending, recipient{call: call})
	c.unsent++
	c.unwritten.Store(true)
	c.waiting++
	c.expireBy(call.Deadline)
	return nil
}

// markSent sets the send time of the calls whose first request is about to be written. The caller holds c.mu.
func (c *respConn) markSent() {
	var now time.Duration
	for _, to := range c.pending[max(0, len(c.pending)-c.unsent):] {
		if to.call == nil || to.call.sent {
			continue
		}
		if now == 0 {
			now = to.call.Clock.Now()
		}
		to.call.sent = true
		to.call.op.Sent = now
	}
	c.unsent = 0
	c.unwritten.Store(false)
}

// expireBy schedules expire, unless it runs by then anyway. A timer per request would often wake another thread.
// The caller holds c.mu.
func (c *respConn) expireBy(deadline time.Time) {
	if !c.expiresAt.IsZero() && !deadline.Before(c.expiresAt) {
		return
	}

	c.expiresAt = deadline
	wait := max(time.Until(deadline), expiryIntervalMin)
	if c.expiry == nil {
		c.expiry = time.AfterFunc(wait, c.expire)
	} else {
		c.expiry.Reset(wait)
	}
}

// expire ends the calls that are past their deadline. Their places in c.pending remain, to absorb late replies.
func (c *respConn) expire() {
	var expired []*respCall
	err := fmt.Errorf("no reply from %s: %w", c.address, context.DeadlineExceeded)

	c.mu.Lock()
	now := time.Now()
	c.expiresAt = time.Time{}
	for i, to := range c.pending {
		switch {
		case to.call == nil:
		case now.Before(to.call.Deadline):
			c.expireBy(to.call.Deadline)
		default:
			expired = append(expired, to.call)
			c.pending[i] = recipient{}
			c.abandon(err)
		}
	}
	c.mu.Unlock()

	for _, call := range expired {
		call.receive(Reply{}, err)
	}
}
