package server

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/internal/slot"
	"github.com/raftmark/raftmark/kv"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/server/resp"
)

// request is an encoded command, or the error text that rejects it.
type request struct {
	data    []byte
	refusal string
	values  bool // the reply contains values, so it can be much larger than the request
	// oldValue is set if the reply contains the key's previous value (SET ... GET). reserved is the number of bytes to
	// reserve for that reply, based on the key's current value.
	oldValue bool
	reserved int
	read     readCommand // a read-only command, without its session header
	session  bool
}

// serveKeys serves a key-value command.
func (s *commands) serveKeys(c *resp.Conn, row *command, args [][]byte) {
	if row.reads && s.node.config.Reads != ReadsLog {
		s.read(c, row, args)
		return
	}
	r := s.encode(row, args)
	switch {
	case r.refusal != "":
		c.ReplyError(r.refusal)
	case !row.reads && !r.values:
		s.write(c, r.data)
	default:
		s.propose(c, r)
	}
}

// op is a logged read, a session command or SET ... GET. Its reply can be large, so it is admitted on its own and not
// in a writeBatch.
type op struct {
	call     resp.Call
	proposal replica.Proposal
	commands *commands
	read     readCommand // read, reserved and session are copied from the request
	reserved int
	session  bool
}

// propose submits the command to the replica and queues its reply on the connection. A connection's requests are
// proposed, and therefore applied, in arrival order.
func (s *commands) propose(c *resp.Conn, r request) {
	o := &op{commands: s, read: r.read, reserved: r.reserved, session: r.session}
	o.call.ReadOnly = r.read.data != nil
	o.call.WindowBytes = entryBytes(r.data)
	o.proposal.Data = r.data
	o.proposal.Done = o.done

	if o.call.ReadOnly {
		// A logged read may be re-executed later (see op.stale), so no earlier reply may be built at its position.
		c.AwaitLate()
	} else {
		o.proposal.Barrier = barrierForWrite(c)
	}

	begin := c.Begin
	if r.values {
		begin = c.BeginRead
	}
	if begin(&o.call, o, len(r.data)+r.reserved) {
		o.proposal.Waited = o.call.Waited()
		o.proposal.Admitted = o.call.InWindow()
		s.node.replica.Propose(&o.proposal)
	}
}

// done runs on a replica goroutine. The reply is built later, on the connection's goroutine.
func (o *op) done(p *replica.Proposal) {
	abandonEarlierReads(p)
	size := len(p.Result)
	if size > 0 { // Complete treats 0 as a rejection
		size = max(1, size-o.reserved)
	}
	o.call.Complete(size)
}

// Expired implements resp.Expirer.
func (o *op) Expired() string { return o.commands.timedOut() }

// timedOut counts a proposal that has timed out, and returns its error text.
func (s *commands) timedOut() string {
	s.unknown.Add(1)
	return "UNKNOWN outcome not known: timed out after " + s.node.expiredAfter()
}

// AppendReply implements resp.Replier.
func (o *op) AppendReply(dst []byte, p resp.Protocol) []byte { return appendUnbounded(dst, o, p) }

// AppendReplyWithin implements resp.BoundedReplier.
func (o *op) AppendReplyWithin(dst []byte, p resp.Protocol, limit int) (out []byte, need int) {
	switch {
	case o.proposal.Err != nil:
		return resp.AppendError(dst, o.commands.refusal(o.proposal.Err, o.proposal.Data)), 0
	case o.omitted() || o.stale():
		o.proposal.Result = omittedResult // release a stale result's memory
		return o.appendOmitted(dst, p, limit)
	}
	result := o.proposal.Result
	o.proposal.Result = nil // release the result: o stays referenced until the reply is written
	return appendResult(slices.Grow(dst, len(result)+framingBytes*(o.read.keys+1)), result, p), 0
}

// appendResult decodes the state machine's result and appends it as RESP.
func appendResult(dst, result []byte, p resp.Protocol) []byte {
	reply, err := kv.DecodeReply(result)
	if err != nil {
		return resp.AppendError(dst, "UNKNOWN executed, but its reply cannot be decoded: "+err.Error())
	}
	return appendReply(dst, reply, p)
}

func appendReply(dst []byte, r kv.Reply, p resp.Protocol) []byte {
	switch r.Kind {
	case kv.ReplyNil:
		return resp.AppendNull(dst, p)
	case kv.ReplyOK:
		return resp.AppendOK(dst)
	case kv.ReplyInt:
		return resp.AppendInt(dst, r.Int)
	case kv.ReplyBulk:
		return resp.AppendBulk(dst, r.Bulk)
	case kv.ReplyArray:
		dst = resp.AppendArray(dst, len(r.Array))
		for _, element := range r.Array {
			dst = appendReply(dst, element, p)
		}
		return dst
	case kv.ReplyError:
	}

	return resp.AppendError(dst, r.Text)
}

// notExecuted is the suffix of errors that guarantee that the command was not executed. It covers only this attempt:
// client libraries retry after a timeout or a lost connection, and report only the last reply.
const notExecuted = "; this attempt was not executed"

// refusal converts err to a Redis error. UNKNOWN means that the command may have been executed, or may be later; client
// libraries do not retry it. All other errors mean that it was not executed and never will be. Client libraries retry
// after MOVED, CLUSTERDOWN and TRYAGAIN.
func (s *commands) refusal(err error, command []byte) string {
	var notLeader replica.ErrNotLeader
	switch {
	case !replica.Definite(err):
		s.unknown.Add(1)
		return "UNKNOWN outcome not known: " + err.Error()
	case errors.As(err, &notLeader):
		return s.moved(notLeader.Leader, command)
	case errors.Is(err, replica.ErrUnconfirmed) && raft.NodeID(s.node.leader.Load()) == raft.None:
		return s.moved(raft.None, command)
	case errors.Is(err, replica.ErrTooLarge):
		return "ERR " + err.Error() + notExecuted
	case errors.Is(err, replica.ErrDiskFull):
		return "DISKFULL " + err.Error() + notExecuted
	case errors.Is(err, raft.ErrClosed):
		return "TRYAGAIN this node is stopping" + notExecuted
	default:
		return "TRYAGAIN " + err.Error() + notExecuted
	}
}

// moved redirects the client to the leader, if the leader has a client address. A removed node that knows no leader
// redirects to another member.
func (s *commands) moved(leader raft.NodeID, command []byte) string {
	address := ""
	if leader == raft.None {
		leader = s.node.redirectTarget(s.redirects.Load())
	}
	if leader != raft.None && leader != s.node.config.Node {
		address = redisAddress(s.node.peerOf(leader).Client)
	}
	if address == "" {
		return "CLUSTERDOWN no leader" + notExecuted
	}
	s.redirects.Add(1)
	return fmt.Sprintf("MOVED %d %s", slot.Of(commandKey(command)), address)
}

// redisAddress formats an address as Redis does: an IPv6 host has no brackets, and the port follows the last colon.
func redisAddress(address string) string {
	return strings.NewReplacer("[", "", "]", "").Replace(address)
}

// commandKey returns the first key of an encoded command.
func commandKey(data []byte) []byte {
	var c kv.Command
	if err := c.Decode(data); err != nil {
		return nil
	}
	if len(c.Keys) > 0 {
		return c.Keys[0]
	}
	return c.Key
}

// checkLimits returns an error text if the keys or values of a key-value command exceed the limits.
func (s *commands) checkLimits(row *command, args [][]byte) string {
	l, keys := &s.node.config.Client, row.keysOf(args)
	if len(keys) > l.KeysMax {
		return fmt.Sprintf("ERR too many keys: %d, at most %d", len(keys), l.KeysMax)
	}

	for i, arg := range args[1:] {
		what := "key"
		maximum := l.KeyBytesMax
		if i >= len(keys) {
			what = "value"
			maximum = l.ValueBytesMax
		}
		if len(arg) > maximum {
			return fmt.Sprintf("ERR %s too large: %d bytes, at most %d", what, len(arg), maximum)
		}
	}

	return ""
}

// encode checks a key-value command against the limits, and encodes it.
func (s *commands) encode(row *command, args [][]byte) request {
	if refusal := s.checkLimits(row, args); refusal != "" {
		return request{refusal: refusal}
	}
	r := row.encode(args)
	keys := row.keysOf(args)
	if row.reads {
		r.read = readCommand{data: r.data, keys: len(keys)}
	}
	if r.oldValue {
		r.reserved = s.valueBytes(keys[0])
	}
	return r
}

// commandSlack is extra capacity for a command's framing, so that encoding allocates only once.
const commandSlack = 32

// commandBuffer returns an empty buffer with enough capacity to encode a command with these arguments.
func commandBuffer(args ...[]byte) []byte {
	n := commandSlack
	for _, arg := range args {
		n += len(arg)
	}
	return make([]byte, 0, n)
}

func encodeGet(args [][]byte) request {
	return request{data: kv.AppendGet(commandBuffer(args[1]), args[1]), values: true}
}

func encodeSet(args [][]byte) request {
	var flags kv.Flags
	for _, option := range args[3:] {
		switch {
		case bytes.EqualFold(option, []byte("NX")):
			flags |= kv.FlagNX
		case bytes.EqualFold(option, []byte("XX")):
			flags |= kv.FlagXX
		case bytes.EqualFold(option, []byte("GET")):
			flags |= kv.FlagGet
		default:
			return request{refusal: "ERR syntax error: SET takes NX, XX and GET, not " + printable(option)}
		}
	}

	if flags&kv.FlagNX != 0 && flags&kv.FlagXX != 0 {
		return request{refusal: "ERR syntax error: NX cannot be combined with XX"}
	}

	get := flags&kv.FlagGet != 0
	return request{
		data:     kv.AppendSet(commandBuffer(args[1], args[2]), args[1], args[2], flags),
		values:   get,
		oldValue: get,
	}
}

func encodeIncr(args [][]byte) request {
	return request{data: kv.AppendIncr(commandBuffer(args[1]), args[1])}
}

// encodeIncrBy encodes INCRBY key 1, which redis-py sends for INCR.
func encodeIncrBy(args [][]byte) request {
	if string(args[2]) != "1" {
		return request{refusal: fmt.Sprintf("ERR INCRBY supports only 1, not '%s'; use CAS instead", printable(args[2]))}
	}
	return encodeIncr(args)
}

func encodeCAS(args [][]byte) request {
	return request{data: kv.AppendCAS(commandBuffer(args[1], args[2], args[3]), args[1], args[2], args[3])}
}

func encodeDel(args [][]byte) request    { return request{data: kv.AppendDel(nil, args[1:]...)} }
func encodeExists(args [][]byte) request { return request{data: kv.AppendExists(nil, args[1:]...)} }

func encodeMGet(args [][]byte) request {
	return request{data: kv.AppendMGet(nil, args[1:]...), values: true}
}
