package server

import (
	"slices"

	"github.com/raftmark/raftmark/kv"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/server/resp"
)

// readBatch holds consecutive reads of a pipeline, which the local state machine serves without a log entry. They share
// a read index, which is requested after the last of them has arrived. They execute after the connection's earlier
// replies are built, so they see its earlier writes. Later writes to the same keys wait in resp.Conn.AwaitLate.
type readBatch struct {
	call     resp.Call
	read     replica.Read
	commands *commands
	reads    []readCommand
	first    [1]readCommand // saves an allocation if the client does not pipeline
}

// read serves a read-only command on the leader. After READONLY, a follower serves it too, using the read index that it
// gets from the leader.
func (s *commands) read(c *resp.Conn, command readCommand, keys resp.Footprint) {
	if leader := raft.NodeID(s.node.leader.Load()); leader != s.node.config.Node && !c.ReadOnly {
		c.ReplyError(s.moved(leader, command.data))
		return
	}
	open, sizeHint := c.OpenBatch(len(command.data))
	b, ok := open.(*readBatch)
	if !ok {
		b = &readBatch{call: resp.Call{ReadOnly: true}, commands: s}
		b.reads = slices.Grow(b.first[:0], sizeHint)
	}
	b.reads = append(b.reads, command)
	c.Join(&b.call, b, len(command.data), keys)
}

// Start implements resp.Batch. The state machine is read later, on the connection's goroutine.
func (b *readBatch) Start() {
	b.read.Count, b.read.Done = len(b.reads), func(*replica.Read) { b.call.Complete(0) }
	b.commands.node.replica.Read(&b.read)
}

// AppendExpired implements resp.Batch. A read has no side effects, so the client can safely retry it.
func (b *readBatch) AppendExpired(dst []byte, _ resp.Protocol) []byte {
	text := "TRYAGAIN read not confirmed within " + b.commands.node.expiredAfter() + notExecuted
	for range b.reads {
		dst = resp.AppendError(dst, text)
	}
	return dst
}

// AppendReplies implements resp.Batch.
func (b *readBatch) AppendReplies(dst []byte, p resp.Protocol, from, limit int) (out []byte, n, need int) {
	s, reads := b.commands, b.reads[from:]
	if b.read.Err != nil {
		return resp.AppendError(dst, s.refusal(b.read.Err, reads[0].data)), 1, 0
	}
	if m, ok := s.limited.(*kv.Pebble); ok {
		if out, n = appendCached(dst, m, reads, p, limit); n > 0 {
			return out, n, 0
		}
	}
	if out, need = s.appendRead(dst, reads[0], p, limit); need > 0 {
		return out, 0, need
	}
	return out, 1, 0
}

// cachedReadsMax is the number of GETs that share one acquisition of the cache's lock.
const cachedReadsMax = 16

// appendCached answers the first n reads, which are GETs of cached keys whose replies fit in limit bytes together.
func appendCached(dst []byte, m *kv.Pebble, reads []readCommand, p resp.Protocol, limit int) (out []byte, n int) {
	keys := make([][]byte, 0, cachedReadsMax)
	for _, r := range reads[:min(len(reads), cachedReadsMax)] {
		if r.getKey == nil {
			break
		}
		keys = append(keys, r.getKey)
	}
	m.GetCached(keys, func(value []byte, found bool) bool {
		size := len(value) + framingBytes
		if limit -= size; limit < 0 {
			return false
		}
		if n++; found {
			dst = resp.AppendBulk(slices.Grow(dst, size), value)
		} else {
			dst = resp.AppendNull(dst, p)
		}
		return true
	})
	return dst, n
}
