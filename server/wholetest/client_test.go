package wholetest

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/check"
	"github.com/raftmark/raftmark/kv"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
)

// hotKeys is the number of keys that are overwritten repeatedly. All other keys are written once, so that each lost
// write is detected.
const hotKeys = 4

// client writes and reads one operation at a time, like a client of the server.
type client struct {
	c              *cluster
	rng            *rand.Rand
	leader         raft.NodeID // the last known leader
	useLargeValues bool        // whether to write some large values
}

// run issues operations until stop is closed.
func (cl *client) run(stop <-chan struct{}) {
	for {
		select {
		case <-stop:
			return
		default:
		}
		if cl.rng.IntN(3) == 0 {
			cl.read()
		} else {
			cl.write()
		}
		if cl.rng.IntN(4) == 0 {
			time.Sleep(time.Duration(cl.rng.IntN(4_000)) * time.Microsecond)
		}
	}
}

// pickNode returns the node for the next request, usually the last known leader. It returns nil if no node is running.
func (cl *client) pickNode() *node {
	nodes := cl.c.running()
	if len(nodes) == 0 {
		return nil
	}
	if i := slices.IndexFunc(nodes, func(n *node) bool { return n.id == cl.leader }); i >= 0 && cl.rng.IntN(20) > 0 {
		return nodes[i]
	}
	return nodes[cl.rng.IntN(len(nodes))]
}

// handleError takes the leader hint from an error, and backs off briefly.
func (cl *client) handleError(err error) {
	if err == nil {
		return
	}
	cl.leader = raft.None
	if notLeaderErr, ok := errors.AsType[replica.ErrNotLeader](err); ok {
		cl.leader = notLeaderErr.Leader
	}
	time.Sleep(time.Duration(1+cl.rng.IntN(10)) * time.Millisecond)
}

// requestTimeout is the timeout of one request.
const requestTimeout = 500 * time.Millisecond

// key returns the key for the value with the given ID and size: a hot key or a unique key. Large values always go to
// hot keys, to keep the state small.
func (cl *client) key(valueID string, size int) string {
	if size > smallValueBytesMax || cl.rng.IntN(2) == 0 {
		return fmt.Sprintf("hot%d", cl.rng.IntN(hotKeys))
	}
	return "once" + valueID
}

// smallValueBytesMax is the maximum size of a small value.
const smallValueBytesMax = 200

func (cl *client) size() int {
	if cl.useLargeValues && cl.rng.IntN(8) == 0 {
		return 16<<10 + cl.rng.IntN(64<<10)
	}
	return cl.rng.IntN(smallValueBytesMax)
}

func (cl *client) write() {
	n := cl.pickNode()
	if n == nil {
		cl.handleError(replica.ErrBusy)
		return
	}

	h := cl.c.history
	powerLost := &cl.c.disk.powerLost
	size := cl.size()
	id, value := h.newValue(size)
	op := check.Op{Kind: loadgen.Set, Key: cl.key(id, size), Value: id, Sent: h.call()}
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	reply, err := n.ProposeWait(ctx, kv.AppendSet(nil, []byte(op.Key), []byte(value), 0))
	cancel()
	switch {
	case err == nil:
		if r, decodeErr := kv.DecodeReply(reply); decodeErr != nil || r.Kind != kv.ReplyOK {
			cl.c.failures.addf("unexpected reply to a write: %v, %v", r, decodeErr)
		}
		op.Outcome = loadgen.OK
	case replica.Definite(err):
		op.Outcome = loadgen.Failed
	default:
		op.Outcome = loadgen.Unknown
	}

	h.done(op, func() bool { return !powerLost.Load() })
	cl.handleError(err)
}

func (cl *client) read() {
	n := cl.pickNode()
	if n == nil {
		cl.handleError(replica.ErrBusy)
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	cl.handleError(cl.c.readKeys(ctx, n, []string{fmt.Sprintf("hot%d", cl.rng.IntN(hotKeys))}, false))
}

// readKeys reads keys linearizably on n, and records the results in the history.
func (c *cluster) readKeys(ctx context.Context, n *node, keys []string, final bool) error {
	h := c.history
	powerLost := &c.disk.powerLost
	sent := h.call()
	if _, err := n.ReadIndex(ctx); err != nil {
		return err
	}

	for _, key := range keys {
		op := check.Op{Kind: loadgen.Get, Key: key, Final: final, Sent: sent}
		reply, err := n.stateMachine.Read(kv.AppendGet(nil, []byte(key)))
		if err != nil {
			return err
		}
		r, err := kv.DecodeReply(reply)
		switch {
		case err != nil:
			return err
		case r.Kind == kv.ReplyNil:
		case r.Kind == kv.ReplyBulk:
			op.Value = idOf(r.Bulk)
		default:
			return fmt.Errorf("unexpected reply to a read: %v", r)
		}
		h.done(op, func() bool { return !powerLost.Load() })
	}
	return nil
}
