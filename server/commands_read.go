package server

import (
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/server/resp"
)

// lateRead is a read that the local state machine serves without a log entry. It executes after the replica has
// confirmed the read and the connection's earlier replies are built, so it sees the connection's earlier writes. Later
// writes to the same key wait for the read in resp.Conn.AwaitLate.
type lateRead struct {
	call     resp.Call
	read     replica.Read
	command  readCommand
	commands *commands
}

// read serves a read-only command on the leader. After READONLY, a follower serves it too, using the read index that it
// gets from the leader.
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

// done runs on a replica goroutine. The state machine is read later, on the connection's goroutine.
func (o *lateRead) done(*replica.Read) { o.call.Complete(0) }

// Expired implements resp.Expirer. A read has no side effects, so the client can safely retry it.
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
