package server

import (
	"bytes"
	"slices"

	"github.com/raftmark/raftmark/kv"
	"github.com/raftmark/raftmark/server/resp"
)

// Each reply is charged to the client memory limits before it is built:
//
//   - For a read that bypasses the log, the connection computes and reserves the reply's size first (appendRead).
//   - A write reserves the current size of the replies to the unanswered reads before it (barrierForWrite).
//   - For a logged command, Apply builds the reply. Apply cannot block, so it omits the reply if memory is low
//     (op.appendOmitted).
//   - The reply to SET ... GET cannot be omitted, so its size is reserved before the command is proposed (valueBytes).
//   - ECHO and other immediate replies reserve an upper bound on their size (replyWithin).

// limitReplies makes Apply respect the limits of the client port.
func (s *commands) limitReplies(clients *resp.Server) {
	if s.limited != nil {
		s.limited.LimitReplies(clients.ReplyBytesAvailable)
	}
}

// framingBytes is the maximum RESP encoding overhead of one value or array header.
const framingBytes = 16

// readCommand is an encoded command that only reads.
type readCommand struct {
	data []byte
	keys int
}

// appendRead executes a read on the local state machine and appends the reply. If the reply would exceed limit, it
// returns the required size instead; see resp.BoundedReplier.
func (s *commands) appendRead(dst []byte, r readCommand, p resp.Protocol, limit int) (out []byte, need int) {
	var result []byte
	var err error
	framing := framingBytes * (r.keys + 1)
	if s.limited == nil {
		result, err = s.node.machine.Read(r.data)
	} else {
		result, need, err = s.limited.ReadWithin(r.data, limit-framing)
		if result != nil {
			s.node.observeRead(len(r.data) + len(result))
		}
	}

	switch {
	case err != nil:
		return resp.AppendError(dst, "TRYAGAIN read the state machine: "+err.Error()+notExecuted), 0
	case result == nil && need > 0:
		return dst, need + framing
	}
	return appendResult(slices.Grow(dst, len(result)+framing), result, p), 0
}

// appendUnbounded appends the reply of r, whatever its size.
func appendUnbounded(dst []byte, r resp.BoundedReplier, p resp.Protocol) []byte {
	for need := 1; need > 0; {
		dst, need = r.AppendReplyWithin(dst, p, need)
	}
	return dst
}

// valueBytes returns the size of the reply that holds the current value of key, without building it.
func (s *commands) valueBytes(key []byte) int {
	if s.limited == nil {
		return 0
	}
	_, size, _ := s.limited.ReadWithin(kv.AppendGet(commandBuffer(key), key), 0) // the proposal reports any error
	return size
}

// omittedResult is the result of a command whose reply Apply has omitted.
var omittedResult = kv.AppendReply(nil, kv.Reply{Kind: kv.ReplyError, Text: kv.ReplyOmitted})

func (o *op) omitted() bool { return bytes.Equal(o.proposal.Result, omittedResult) }

// stale reports whether o is a read that must be re-executed because an earlier read in its pipeline was re-executed.
// Otherwise o could return an older value than the earlier read. An error result, such as an expired session, contains
// no value and is never stale.
func (o *op) stale() bool {
	if !o.call.ReadOnly || !o.call.Stale() {
		return false
	}
	reply, err := kv.DecodeReply(o.proposal.Result)
	return err == nil && reply.Kind != kv.ReplyError
}

// appendOmitted answers a command whose reply is omitted or stale. A read is re-executed on the local state machine.
// That is linearizable because the read's log entry has been applied. The read is rejected instead if it could see a
// later write from its pipeline.
func (o *op) appendOmitted(dst []byte, p resp.Protocol, limit int) (out []byte, need int) {
	if o.read.data == nil && o.session { // the write was applied, and the session has recorded it
		o.commands.unknown.Add(1)
		return resp.AppendError(dst, "UNKNOWN no memory for the reply: send it again with the same sequence number"), 0
	}
	if o.read.data != nil && o.call.Latest() {
		out, need = o.commands.appendRead(dst, o.read, p, limit)
		if need > 0 || o.call.Repeated() {
			return out, need
		}
	}
	return resp.AppendError(dst, kv.ReplyOmitted+notExecuted), 0
}

// smallReplyBytes is the maximum size of an immediate reply that is exempt from the shared memory limit. Such a reply
// is never rejected, so a command that changes the connection's state must not have a larger one.
const smallReplyBytes = 1 << 10

// immediate is a reply that needs no work by the replica.
type immediate struct {
	call  resp.Call
	reply []byte
}

// AppendReply implements resp.Replier.
func (r *immediate) AppendReply(dst []byte, _ resp.Protocol) []byte { return append(dst, r.reply...) }

// replyWithin answers the current request with the reply that build returns. bound is the maximum size of that reply.
func replyWithin(c *resp.Conn, bound int, build func() []byte) {
	if bound <= smallReplyBytes {
		c.Reply(build())
		return
	}
	if r := (&immediate{call: resp.Call{ReadOnly: true}}); c.Begin(&r.call, r, bound) {
		r.reply = build()
		r.call.Complete(0)
	}
}

// replyBulk answers the current request with a copy of b.
func replyBulk(c *resp.Conn, b []byte) {
	size := len(b) + framingBytes
	replyWithin(c, size, func() []byte { return resp.AppendBulk(make([]byte, 0, size), b) })
}
