package server

import (
	"slices"
	"sync"
	"sync/atomic"

	"github.com/raftmark/raftmark/kv"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/server/resp"
)

// A connection's commands take effect in the order sent. Its writes enter the log in that order. Its reads have no log
// entry, and are evaluated at the earlier of two points:
//
//   - The connection evaluates a read once its read index is applied and the earlier replies are built, so the read
//     sees the earlier writes (readBatch.AppendReplies).
//   - The applier evaluates it just before the connection's next write, which has the read as its replica.Barrier
//     (readBatch.Run). That write was appended after the read arrived and is committed, so no read index is needed.
//
// The read thus sees nothing that happened after a later write of its connection, to any key. A write waits for
// earlier reads only if they would cost the applier too much time or memory (barrierForWrite). If the replica loses
// track of a write, it may apply it without the barrier, so the reads before that write fail unless they are already
// evaluated (abandonEarlierReads).

// readOrder is the progress of a readBatch, which the connection and the applier share.
type readOrder struct {
	// previous is the connection's previous batch, until that batch and all earlier ones are finished.
	previous  atomic.Pointer[readBatch]
	finished  atomic.Bool // no read is left to evaluate
	abandoned atomic.Bool // a later write may be applied at any time

	// These fields are owned by the goroutine that reads the connection's requests.
	keys    int  // of all reads in the batch
	guarded bool // a write has this batch or a later one as its barrier

	mu       sync.Mutex    // held while reads are evaluated, so that the applier cannot pass them
	next     int           // the first read that the connection has not answered
	reserved int           // bytes reserved for early
	early    *earlyReplies // nil unless Run has built replies that are not sent yet
}

// earlyReplies holds the replies to the last reads of a batch, which the applier has built.
type earlyReplies struct {
	data    []byte
	offsets []int // reply i is data[offsets[i]:offsets[i+1]]
}

// pooledReplyBytes is the maximum size of the earlyReplies that commands.earlyPool recycles.
const pooledReplyBytes = 1 << 10

// takeEarly appends the next early reply, given the number of unanswered reads. b.order.mu must be held.
func (b *readBatch) takeEarly(dst []byte, unanswered int) []byte {
	e := b.order.early
	i := len(e.offsets) - 1 - unanswered
	dst = append(dst, e.data[e.offsets[i]:e.offsets[i+1]]...)
	if unanswered == 1 {
		b.order.early = nil
		if cap(e.data) <= pooledReplyBytes {
			b.commands.earlyPool.Put(e)
		}
	}
	return dst
}

func (o *readOrder) finish() {
	o.finished.Store(true)
	o.previous.Store(nil)
}

// enqueue makes b the latest batch of its connection.
func (b *readBatch) enqueue() {
	b.order.previous.Store(pendingReads(b.conn))
	b.conn.State = b
}

// pendingReads returns the connection's latest batch, or nil if all its reads are evaluated.
func pendingReads(c *resp.Conn) *readBatch {
	if b, ok := c.State.(*readBatch); ok && b.Pending() {
		return b
	}
	c.State = nil
	return nil
}

// barrierKeysMax limits the keys of the reads between two writes that the applier may have to evaluate.
const barrierKeysMax = 256

// barrierForWrite returns the barrier for the connection's next write, or nil if all earlier reads are evaluated. It
// reserves memory for the replies to the reads since the previous write. If these reads have too many keys or their
// replies do not fit, it waits until the connection has evaluated them.
func barrierForWrite(c *resp.Conn) replica.Barrier {
	c.Flush()
	keys := 0
	for b := pendingReads(c); b != nil && !b.order.guarded; b = b.order.previous.Load() {
		b.order.guarded = true
		keys += b.order.keys
		if keys > barrierKeysMax || !b.reserve() {
			c.AwaitLate()
			c.State = nil
			return nil
		}
	}

	if b := pendingReads(c); b != nil {
		return b
	}
	return nil
}

// reserve reserves the current size of the replies that are not built yet. It also spares the applier the disk reads.
func (b *readBatch) reserve() bool {
	o := &b.order
	o.mu.Lock()
	defer o.mu.Unlock()
	if !b.Pending() {
		return true
	}
	for i := o.next; i < len(b.reads); i++ {
		o.reserved += b.replyBytes(i)
	}
	return b.call.Reserve(o.reserved)
}

// abandonEarlierReads fails the unevaluated reads before a proposal that has an unknown outcome. It does not block.
func abandonEarlierReads(p *replica.Proposal) {
	if p.Err == nil || replica.Definite(p.Err) {
		return
	}
	b, _ := p.Barrier.(*readBatch)
	for b != nil && !b.order.abandoned.Load() {
		b.order.abandoned.Store(true)
		b = b.order.previous.Load()
	}
}

// abandonedRead is the error for a read that could have seen a later write.
const abandonedRead = "TRYAGAIN a later write of this pipeline has an unknown outcome" + notExecuted

// AppendReplies implements resp.Batch.
func (b *readBatch) AppendReplies(dst []byte, p resp.Protocol, from, limit int) (out []byte, n, need int) {
	o := &b.order
	o.mu.Lock()
	defer o.mu.Unlock()

	if o.early != nil {
		return b.takeEarly(dst, len(b.reads)-from), 1, 0
	}
	if b.read.Err != nil {
		out = resp.AppendError(dst, b.commands.refusal(b.read.Err, b.command(from).data))
		n = 1
	} else {
		out, n, need = b.evaluate(dst, p, from, len(b.reads), limit)
		if o.abandoned.Load() { // checked afterwards, because the write may be applied during evaluate
			out = resp.AppendError(dst, abandonedRead)
			n = 1
			need = 0
		}
	}

	o.next = from + n
	if o.next == len(b.reads) {
		b.data = nil // an idle connection keeps its last batch
		o.finish()
	}
	return out, n, need
}

// Pending implements replica.Barrier.
func (b *readBatch) Pending() bool { return !b.order.finished.Load() }

// Run implements replica.Barrier. It builds the replies to all unevaluated reads up to the end of b, oldest first.
func (b *readBatch) Run() {
	o := &b.order
	if previous := o.previous.Load(); previous != nil && previous.Pending() {
		previous.Run()
	}

	o.mu.Lock()
	defer o.mu.Unlock()

	if !b.Pending() {
		return
	}

	available := o.reserved + b.commands.node.clients.ReplyBytesAvailable()
	e, ok := b.commands.earlyPool.Get().(*earlyReplies)
	if !ok {
		e = new(earlyReplies)
	}
	e.data, e.offsets = slices.Grow(e.data[:0], o.reserved), append(e.offsets[:0], 0)
	for i := o.next; i < len(b.reads); i++ {
		e.data = b.appendEarlyReply(e.data, i, available-len(e.data))
		e.offsets = append(e.offsets, len(e.data))
	}

	o.early = e
	if len(e.data) > o.reserved {
		b.call.Charge(len(e.data) - o.reserved)
	}

	b.data = nil
	o.finish()
}

// unlimitedReplyBytes is the size up to which an early reply is built even if memory is low, as for a logged read.
const unlimitedReplyBytes = 4 << 10

// appendEarlyReply evaluates read number i. The applier cannot wait for memory, so a reply that has outgrown the
// available bytes becomes an error.
func (b *readBatch) appendEarlyReply(dst []byte, i, available int) []byte {
	if b.order.abandoned.Load() {
		return resp.AppendError(dst, abandonedRead)
	}
	out, _, need := b.evaluate(dst, b.protocol, i, i+1, unlimitedReplyBytes)
	if need > 0 && need > available {
		return resp.AppendError(dst, kv.ReplyOmitted+notExecuted)
	}
	if need > 0 {
		out, _, _ = b.evaluate(dst, b.protocol, i, i+1, need)
	}
	return out
}
