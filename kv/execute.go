package kv

import (
	"bytes"
	"math"
	"strconv"

	"github.com/raftmark/raftmark/internal/invariant"
	"github.com/raftmark/raftmark/raft"
)

// state is the map that commands read and modify. Any error means that the state machine is broken.
type state interface {
	// get returns the value of key, valid until the next call.
	get(key []byte) (value []byte, found bool, err error)
	// size returns the size of the value of key. Unlike get, it need not read a large value from the disk.
	size(key []byte) (valueBytes int, found bool, err error)
	set(key, value []byte) error
	// del deletes a key whose value has the given size.
	del(key []byte, valueBytes int) error
	// setRecord and delRecord modify the records of the session table, which are separate from client keys.
	setRecord(key, value []byte) error
	delRecord(key []byte) error
}

// executor applies entries to a state and builds the replies. It reuses its buffers.
type executor struct {
	state    state
	sessions *sessionTable
	command  Command
	// replies holds the replies to one batch of entries (a raft.Span). Callers retain them, so each span gets a new
	// buffer.
	replies []byte
	// repliesBytes is the size of the last span's replies, as a size hint for the next.
	repliesBytes int
	// spare is the unused rest of a small reply buffer, for the next span.
	spare []byte
	// shared caches the large Get replies by key. It is cleared by each write command.
	shared map[string][]byte
	// silent is set if no client waits for the replies.
	silent bool
	limit  replyLimit
}

// checkResults asserts that results is nil or has one element per entry.
func checkResults(span raft.Span, results [][]byte) {
	invariant.Check(results == nil || len(results) == len(span.Entries),
		"%d results for %d entries", len(results), len(span.Entries))
}

// replyBytesGuess is the expected size of a reply that contains no value.
const replyBytesGuess = 4

// repliesBytesMin is the minimum size of a reply buffer. Consecutive short spans share a buffer of this size.
const repliesBytesMin = 512

// run executes the entries of span in order, and stores the reply to entry i in results[i]. If results is nil, it
// builds no replies.
func (x *executor) run(span raft.Span, results [][]byte) error {
	if results == nil {
		return x.runSilently(span)
	}

	x.replies = x.spare
	x.spare = nil
	if size := min(max(replyBytesGuess*len(span.Entries), x.repliesBytes), repliesChunkBytes); size > cap(x.replies) {
		x.replies = make([]byte, 0, max(size, repliesBytesMin))
	}

	total := 0
	x.limit.beginSpan()
	for i := range span.Entries {
		results[i] = nil
		if span.Entries[i].Kind != raft.EntryCommand {
			continue
		}

		from := len(x.replies)
		x.limit.beginReply(from)
		if err := x.execute(span.Prev.Index+1+raft.Index(i), span.Entries[i].Data); err != nil {
			return err
		}

		reply, err := x.endReply(from)
		if err != nil {
			return err
		}
		total += len(reply)
		results[i] = x.share(reply)

		if len(x.replies) > repliesChunkBytes {
			// Growing the buffer further would copy replies that were already returned.
			x.replies = make([]byte, 0, repliesChunkBytes)
		}
	}

	if cap(x.replies) <= repliesBytesMin {
		x.spare = x.replies[len(x.replies):]
	}

	x.replies = nil
	x.repliesBytes = total
	clear(x.shared)
	return nil
}

// share returns the result for the command that was just executed. Repeated Gets of the same large value share one
// reply, to avoid a copy per Get.
func (x *executor) share(reply []byte) []byte {
	switch x.command.Op {
	case OpGet:
	case OpMGet, OpExists:
		return reply
	default:
		clear(x.shared)
		return reply
	}

	if len(reply) == 0 { // executeCommand found a shared reply
		return x.shared[string(x.command.Key)]
	}
	if len(reply) > sharedBytesMin {
		if x.shared == nil {
			x.shared = map[string][]byte{}
		}
		x.shared[string(x.command.Key)] = reply
	}
	return reply
}

// sharedBytesMin is the reply size above which sharing costs less than copying.
const sharedBytesMin = 4 << 10

const repliesChunkBytes = 64 << 10

// runSilently executes the entries of span when no client is waiting for a reply. It skips read-only commands. The
// replies to other commands are small and are written to a scratch buffer.
func (x *executor) runSilently(span raft.Span) error {
	x.silent = true
	defer func() {
		x.silent = false
		x.replies = nil
	}()

	scratch := make([]byte, 0, silentReplyBytes)
	for i := range span.Entries {
		if span.Entries[i].Kind != raft.EntryCommand {
			continue
		}
		x.replies = scratch
		if err := x.execute(span.Prev.Index+1+raft.Index(i), span.Entries[i].Data); err != nil {
			return err
		}
	}

	return nil
}

// silentReplyBytes is enough for any reply that contains no value, including errors.
const silentReplyBytes = 256

// execute executes the command of the entry at index and appends its reply.
func (x *executor) execute(index raft.Index, data []byte) error {
	c := &x.command
	if err := c.Decode(data); err != nil {
		x.replies = appendError(x.replies, "ERR "+err.Error())
		return nil
	}

	if c.Session != 0 {
		return x.executeInSession(index, c)
	}
	if x.silent {
		if readOnly(c.Op) {
			return nil
		}
		c.Flags &^= FlagGet // the flag affects only the reply
	}
	if c.Op == OpOpenSession {
		x.replies = appendInt(x.replies, int64(index))
		return x.sessions.open(uint64(index), x.state)
	}

	return x.executeCommand(c)
}

// executeCommand executes a command without session handling.
func (x *executor) executeCommand(c *Command) error {
	switch c.Op {
	case OpGet:
		if len(x.shared) > 0 && x.shared[string(c.Key)] != nil {
			return nil // executor.share will reuse the earlier reply
		}
		return x.lookup(c.Key)
	case OpSet:
		return x.set(c)
	case OpDel, OpExists:
		return x.count(c)
	case OpIncr:
		return x.incr(c.Key)
	case OpMGet:
		return x.multiGet(c)
	case OpCAS:
		return x.compareAndSet(c)
	case OpOpenSession, OpSession:
	}

	return nil
}

// lookup replies with the value of key.
func (x *executor) lookup(key []byte) error {
	value, found, err := x.state.get(key)
	if err != nil {
		return err
	}
	if !found {
		x.replies = appendNil(x.replies)
	} else if !x.limit.omits(x.replies, value) {
		x.replies = appendBulk(x.replies, value)
	}
	return nil
}

func (x *executor) set(c *Command) error {
	if c.Flags == 0 {
		x.replies = appendOK(x.replies)
		return x.state.set(c.Key, c.Value)
	}

	var old []byte
	var found bool
	var err error
	if c.Flags&FlagGet != 0 {
		old, found, err = x.state.get(c.Key)
	} else {
		_, found, err = x.state.size(c.Key)
	}
	if err != nil {
		return err
	}

	allowed := !(c.Flags&FlagNX != 0 && found) && !(c.Flags&FlagXX != 0 && !found)
	switch {
	case c.Flags&FlagGet != 0 && found:
		x.replies = appendBulk(x.replies, old)
	case c.Flags&FlagGet != 0 || !allowed:
		x.replies = appendNil(x.replies)
	default:
		x.replies = appendOK(x.replies)
	}

	if !allowed {
		return nil
	}
	return x.state.set(c.Key, c.Value)
}

// count counts the keys that exist. For Del, it also deletes them.
func (x *executor) count(c *Command) error {
	n := int64(0)
	for _, key := range c.Keys {
		valueBytes, found, err := x.state.size(key)
		if err != nil {
			return err
		}
		if !found {
			continue
		}
		n++
		if c.Op == OpDel {
			if err := x.state.del(key, valueBytes); err != nil {
				return err
			}
		}
	}

	x.replies = appendInt(x.replies, n)
	return nil
}

func (x *executor) incr(key []byte) error {
	value, found, err := x.state.get(key)
	if err != nil {
		return err
	}

	n := int64(0)
	if found {
		n, err = strconv.ParseInt(string(value), 10, 64)
		// Accept only the canonical form, as Redis does: "+1" and "01" are not valid numbers.
		if err != nil || strconv.FormatInt(n, 10) != string(value) {
			x.replies = appendError(x.replies, "ERR value is not an integer or out of range")
			return nil
		}
	}

	if n == math.MaxInt64 {
		x.replies = appendError(x.replies, "ERR increment or decrement would overflow")
		return nil
	}

	x.replies = appendInt(x.replies, n+1)
	return x.state.set(key, strconv.AppendInt(nil, n+1, 10))
}

func (x *executor) multiGet(c *Command) error {
	from := len(x.replies)
	x.replies = appendArray(x.replies, len(c.Keys))
	for _, key := range c.Keys {
		if err := x.lookup(key); err != nil {
			return err
		}
		if len(x.replies)-from+x.limit.omitted > ReplyBytesMax {
			x.limit.omitted = 0
			x.replies = appendError(x.replies[:from], "ERR reply exceeds "+strconv.Itoa(ReplyBytesMax)+" bytes")
			return nil
		}
	}
	return nil
}

func (x *executor) compareAndSet(c *Command) error {
	value, found, err := x.state.get(c.Key)
	if err != nil {
		return err
	}
	if !found || !bytes.Equal(value, c.Old) {
		x.replies = appendInt(x.replies, 0)
		return nil
	}
	x.replies = appendInt(x.replies, 1)
	return x.state.set(c.Key, c.Value)
}
