package server

import (
	"slices"

	"github.com/raftmark/raftmark/kv"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/server/resp"
)

// readBatch holds consecutive reads of a pipeline, which the local state machine serves without a log entry. They share
// a read index, which is requested after the last of them has arrived. commands_order.go describes when they are
// evaluated.
type readBatch struct {
	call     resp.Call
	read     replica.Read
	commands *commands
	conn     *resp.Conn
	protocol resp.Protocol
	data     []byte // the concatenated reads: the key of a GET, or another encoded command
	reads    []batchedRead
	order    readOrder

	prefetched int // the number of reads that prefetch has passed
}

// batchedRead locates a read in readBatch.data.
type batchedRead struct {
	begin, end uint32
	keys       uint32 // 0 for a GET, which is encoded only if the cache cannot serve it
}

// command returns read number i.
func (b *readBatch) command(i int) readCommand {
	r := b.reads[i]
	data := b.data[r.begin:r.end]
	if r.keys == 0 {
		return readCommand{data: kv.AppendGet(commandBuffer(data), data), keys: 1}
	}
	return readCommand{data: data, keys: int(r.keys)}
}

// readBytesGuess limits the memory that a new batch allocates for each expected read.
const readBytesGuess = 64

// read serves a read-only command on the leader. After READONLY, a follower serves it too, using the read index that it
// gets from the leader.
func (s *commands) read(c *resp.Conn, row *command, args [][]byte) {
	if refusal := s.checkLimits(row, args); refusal != "" {
		c.ReplyError(refusal)
		return
	}
	if leader := raft.NodeID(s.node.leader.Load()); leader != s.node.config.Node && !c.ReadOnly {
		c.ReplyError(s.moved(leader, row.encode(args).data))
		return
	}

	data := args[1]
	keys := 0
	if row.name != "get" {
		data, keys = row.encode(args).data, len(row.keysOf(args))
	}

	size := len(data) + framingBytes
	open, sizeHint := c.OpenBatch(size)
	b, ok := open.(*readBatch)
	if !ok {
		b = &readBatch{call: resp.Call{ReadOnly: true}, commands: s, conn: c, protocol: c.Protocol()}
		b.data = make([]byte, 0, sizeHint*min(len(data), readBytesGuess))
		b.reads = make([]batchedRead, 0, sizeHint)
	}

	begin := len(b.data)
	b.data = append(b.data, data...)
	b.reads = append(b.reads, batchedRead{begin: uint32(begin), end: uint32(len(b.data)), keys: uint32(keys)})
	b.order.keys += max(keys, 1)
	c.Join(&b.call, b, size)
}

// Start implements resp.Batch. The state machine is read later.
func (b *readBatch) Start() {
	b.enqueue()
	b.read.Count, b.read.Done = len(b.reads), func(*replica.Read) { b.call.Complete(0) }
	b.commands.node.replica.Read(&b.read)
}

// AppendExpired implements resp.Batch. A read has no side effects, so the client can safely retry it.
func (b *readBatch) AppendExpired(dst []byte, _ resp.Protocol) []byte {
	b.order.finish()
	text := "TRYAGAIN read not confirmed within " + b.commands.node.expiredAfter() + notExecuted
	for range b.reads {
		dst = resp.AppendError(dst, text)
	}
	return dst
}

// evaluate appends the replies to the first n of b.reads[from:to] from the current state. limit and need are as for
// resp.Batch.AppendReplies.
func (b *readBatch) evaluate(dst []byte, p resp.Protocol, from, to, limit int) (out []byte, n, need int) {
	s := b.commands
	if m, ok := s.limited.(*kv.Pebble); ok {
		out, n = b.appendCached(dst, m, p, b.reads[from:to], limit)
		if n > 0 {
			return out, n, 0
		}
		if b.prefetch(m, from, to) {
			out, n = b.appendCached(dst, m, p, b.reads[from:to], limit)
			if n > 0 {
				return out, n, 0
			}
		}
	}

	out, need = s.appendRead(dst, b.command(from), p, limit)
	if need > 0 {
		return out, 0, need
	}
	return out, 1, 0
}

// prefetchedMax is the number of reads whose keys are loaded from disk together.
const prefetchedMax = 128

// prefetch loads the keys of the first GETs of b.reads[from:to]. It returns false if it has tried them before, or if
// there is only one.
func (b *readBatch) prefetch(m *kv.Pebble, from, to int) bool {
	if from < b.prefetched || to-from == 1 {
		return false
	}
	b.prefetched = min(from+prefetchedMax, to)
	keys := make([][]byte, 0, b.prefetched-from)
	for _, r := range b.reads[from:b.prefetched] {
		if r.keys == 0 {
			keys = append(keys, b.data[r.begin:r.end])
		}
	}
	m.Prefetch(keys)
	return true
}

// replyBytes returns the maximum size of the reply to read number i in the current state, without building it. It loads
// the keys into the state machine's cache.
func (b *readBatch) replyBytes(i int) int {
	r := b.reads[i]
	size := 0
	if m, ok := b.commands.limited.(*kv.Pebble); ok && r.keys == 0 {
		m.GetCached([][]byte{b.data[r.begin:r.end]}, func(value []byte, _ bool) bool {
			size = len(value) + framingBytes
			return true
		})
	}
	if size == 0 && b.commands.limited != nil {
		_, size, _ = b.commands.limited.ReadWithin(b.command(i).data, 0) // the evaluation reports any error
	}
	return size + framingBytes*(int(r.keys)+2)
}

// cachedReadsMax is the number of GETs that share one acquisition of the cache's lock.
const cachedReadsMax = 16

// appendCached answers the first n reads, which are GETs of cached keys whose replies fit in limit bytes together.
func (b *readBatch) appendCached(
	dst []byte, m *kv.Pebble, p resp.Protocol, reads []batchedRead, limit int,
) (out []byte, n int) {
	keys := make([][]byte, 0, cachedReadsMax)
	for _, r := range reads[:min(len(reads), cachedReadsMax)] {
		if r.keys > 0 {
			break
		}
		keys = append(keys, b.data[r.begin:r.end])
	}

	m.GetCached(keys, func(value []byte, found bool) bool {
		size := len(value) + framingBytes
		limit -= size
		if limit < 0 {
			return false
		}
		b.commands.node.observeRead(len(keys[n]) + len(value))
		n++
		if found {
			dst = resp.AppendBulk(slices.Grow(dst, size), value)
		} else {
			dst = resp.AppendNull(dst, p)
		}
		return true
	})

	return dst, n
}
