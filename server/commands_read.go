package server

import (
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/server/resp"
)

// lateRead is a read that is served by the state machine of this node, beside the log: when the replica has
// confirmed that the machine may be read, and when the replies before it on the connection were made. So it
// sees the writes that the connection sent before it; that it does not see later ones of the same key is
// what AwaitLate is for.
type lateRead struct {
	call     resp.Call
	read     replica.Read
	command  readCommand
	commands *commands
}

// read serves a command that only reads: at the leader and, when the connection asked for it with READONLY,
// at any node, which then asks the leader how far its machine must have come.
func (s *commands) read(c *resp.Conn, command readCommand, keys resp.Footprint) {
	if leader := raft.NodeID(s.node.leader.Load()); leader != s.node.config.Node && !c.ReadOnly {
		c.ReplyError(s.moved(leader, command.data))
		return
	}
	o := &lateRead{command: command, commands: s}
	o.read.Done = o.done
	if c.BeginLate(&o.call, o, len(command.data), keys) {
		s.node.replica.Read(&o.read)
	}
}

// done runs on one of the replica's goroutines; the machine is read on the connection's.
func (o *lateRead) done(*replica.Read) { o.call.Complete(0) }

// Expired implements resp.Expirer. A read changes nothing: whoever gets no answer may ask again.
func (o *lateRead) Expired() string {
	return "TRYAGAIN read not confirmed within " + o.commands.node.expiredAfter() + notExecuted
}

// AppendReply implements resp.Replier.
func (o *lateRead) AppendReply(dst []byte, p resp.Protocol) []byte { return appendUnbounded(dst, o, p) }

// AppendReplyWithin implements resp.BoundedReplier.
func (o *lateRead) AppendReplyWithin(dst []byte, p resp.Protocol, limit int) (out []byte, need int) {
	if o.read.Err != nil {
		return resp.AppendError(dst, o.commands.refusal(o.read.Err, o.command.data)), 0
	}
	return o.commands.appendRead(dst, o.command, p, limit)
}
