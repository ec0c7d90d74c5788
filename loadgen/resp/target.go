package resp

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/connpool"
	"github.com/raftmark/raftmark/loadgen/firstcontact"
	"github.com/raftmark/raftmark/loadgen/leader"
)

// Target executes operations on a raftmark cluster or any other Redis-protocol server. It implements loadgen.Target.
type Target struct {
	opts    Options
	clock   clock.Clock
	ctx     context.Context // canceled by Close
	cancel  context.CancelFunc
	work    sync.WaitGroup // tracks the goroutines of the connections
	gate    firstcontact.Gate
	held    *connpool.Batch // shared by the shards of a Cluster
	tracker *leader.Tracker

	replyTimeout atomic.Int64 // see timedOut

	mu     sync.Mutex // acquired before the tracker's lock and conn.mu
	closed bool
	nodes  []*node
}

// readyInterval is the polling interval of WaitReady.
const readyInterval = 2 * time.Millisecond

var _ loadgen.Batcher = (*Target)(nil)

// New starts connecting to the nodes and returns at once; WaitReady waits for a leader.
func New(opts Options) (*Target, error) { return newTarget(opts, new(connpool.Batch)) }

func newTarget(opts Options, held *connpool.Batch) (*Target, error) {
	opts = opts.WithDefaults()
	if err := opts.Validate(); err != nil {
		return nil, fmt.Errorf("target options: %w", err)
	}
	t := &Target{opts: opts, clock: opts.Clock, held: held, tracker: leader.New(opts.tracker())}
	t.replyTimeout.Store(int64(replyTimeoutMin))
	t.ctx, t.cancel = context.WithCancel(context.Background())
	t.Know(opts.Addrs...)
	t.tracker.Start()
	return t, nil
}

// Options returns the effective options.
func (t *Target) Options() Options { return t.opts }

// Leader returns the address of the node that currently receives the load, or "".
func (t *Target) Leader() string {
	if n := t.tracker.Leader(); n != nil {
		return n.Driver.(*node).addr
	}
	return ""
}

// WaitReady blocks until a leader is known. If ctx is done first, it returns the context's error and each node's last
// error, which is a [ReplyError] if the node answered. It returns immediately if the password is missing or wrong, or
// if a redirect would send it over the network in plaintext.
func (t *Target) WaitReady(ctx context.Context) error {
	ticker := time.NewTicker(readyInterval)
	defer ticker.Stop()

	for t.tracker.Leader() == nil {
		errs := t.lastErrors()
		if i := slices.IndexFunc(errs, cannotLogIn); i >= 0 {
			return errs[i]
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("wait for a leader: %w", errors.Join(append(errs, ctx.Err())...))
		case <-t.ctx.Done():
			return leader.ErrClosed
		case <-ticker.C:
		}
	}

	return nil
}

func (t *Target) known() []*node {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.nodes // safe to share, because the slice is append-only
}

// Know adds node addresses to the target, for example after a membership change.
func (t *Target) Know(addrs ...string) {
	for _, addr := range addrs {
		t.nodeAt(addr)
	}
}

// nodeAt returns the node at addr, and adds it if it is new. It returns nil if addr is empty, and for a new address if
// NodesMax nodes are already known or the target is closed.
func (t *Target) nodeAt(addr string) *leader.Node {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, n := range t.nodes {
		if n.addr == addr {
			return n.tracked
		}
	}
	if addr == "" || t.closed || len(t.nodes) == NodesMax {
		return nil
	}

	n := newNode(t, addr)
	t.nodes = append(t.nodes, n)
	return n.tracked
}

// Submit implements loadgen.Target.
func (t *Target) Submit(op *loadgen.Op, done func(*loadgen.Op)) { t.tracker.Submit(op, done) }

// Close implements loadgen.Target: queued operations become Failed, and writes in flight become Unknown.
func (t *Target) Close() error {
	t.mu.Lock()
	t.closed = true
	t.mu.Unlock()

	t.tracker.Close()
	t.cancel()
	t.work.Wait()
	return nil
}
