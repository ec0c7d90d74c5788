package failover

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftmark/raftmark/bench/system"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/connpool"
	"github.com/raftmark/raftmark/loadgen/leader"
)

// ProbeValue is the value that WaitReady writes.
const ProbeValue = leader.ProbeValue

// readyInterval is the polling interval of WaitReady.
const readyInterval = time.Millisecond

// Dial connects to a node.
type Dial func(ctx context.Context, n product.Node) (product.Conn, error)

// class separates reads from writes, because a node without a quorum may still answer reads.
type class int

const (
	reads class = iota
	writes
	classes
)

func classOf(op *loadgen.Op) class {
	if op.Kind.Writes() {
		return writes
	}
	return reads
}

// Target executes operations on a cluster. It implements [loadgen.Batcher].
type Target struct {
	clock    loadgen.Clock
	dial     Dial
	open     context.Context // canceled by Close
	end      context.CancelFunc
	nodes    []*endpoint
	trackers [classes]*leader.Tracker
	batch    connpool.Batch
	workers  workers

	wrote        atomic.Bool  // a write was submitted
	awaiting     atomic.Int32 // calls of WaitReady in progress
	probeCounter atomic.Pointer[func(*loadgen.Op) error]

	routes   atomic.Pointer[routes] // nil without routing
	diverted atomic.Bool            // a request has failed, or the leader has changed, since the last query of the roles
	final    atomic.Bool            // set by RouteFinalReads
	updater  sync.WaitGroup

	failed context.Context // canceled with the first fatal error
	fail   context.CancelCauseFunc
}

var _ interface {
	loadgen.Batcher
	loadgen.Preparer
	system.FailureReporter
	system.FinalReader
	system.Prober
} = (*Target)(nil)

// New returns a target. It does not connect until the first operation, which goes to the first node.
func New(nodes []product.Node, dial Dial, clk loadgen.Clock) *Target {
	t := &Target{clock: clk, dial: dial}
	t.open, t.end = context.WithCancel(context.Background())
	t.failed, t.fail = context.WithCancelCause(context.Background())
	t.workers = workers{jobs: make(chan func()), closed: t.open.Done()}
	t.trackers[reads] = leader.New(leader.Options{Clock: clk})
	t.trackers[writes] = leader.New(leader.Options{Clock: clk, Writes: true, Found: t.foundLeader})

	for _, n := range nodes {
		e := &endpoint{target: t, node: n}
		for c, tracker := range t.trackers {
			e.tracked[c] = tracker.Add(e)
		}
		t.nodes = append(t.nodes, e)
	}

	for c, tracker := range t.trackers {
		tracker.Follow(t.nodes[0].tracked[c])
		tracker.Start()
	}
	return t
}

func (t *Target) foundLeader() {
	t.diverted.Store(true)
	t.readAtWriter()
}

// readAtWriter moves the reads to the node that serves the writes, because other nodes may return stale values.
func (t *Target) readAtWriter() {
	n := t.trackers[writes].Leader()
	if n == nil {
		return
	}

	reader := n.Driver.(*endpoint).tracked[reads]
	if !t.KnowsLeader() {
		t.trackers[reads].Prefer(reader)
	}
	t.trackers[reads].Follow(reader)
}

// Err returns the first [product.Fatal] error of any request, or nil. After such an error, all operations fail at once.
func (t *Target) Err() error { return context.Cause(t.failed) }

// Failed returns a channel that is closed when Err becomes non-nil.
func (t *Target) Failed() <-chan struct{} { return t.failed.Done() }

func (t *Target) failIfFatal(err error) {
	if !product.IsFatal(err) {
		return
	}

	t.fail(err)
	for _, tracker := range t.trackers {
		tracker.Stop(err)
	}
}

// CountProbes implements [system.Prober].
func (t *Target) CountProbes(count func(*loadgen.Op) error) { t.probeCounter.Store(&count) }

// mayWrite reports whether a probe may write. A read-only load writes only in WaitReady.
func (t *Target) mayWrite() bool { return t.wrote.Load() || t.awaiting.Load() > 0 }

func (t *Target) countProbe(op *loadgen.Op) {
	if count := t.probeCounter.Load(); count != nil {
		if err := (*count)(op); err != nil {
			t.trackers[writes].Stop(err)
		}
	}
}

// Serving returns the node that receives the writes (or reads, if the load has no writes), unless it is unknown.
func (t *Target) Serving() (product.Node, bool) {
	c := reads
	if t.wrote.Load() {
		c = writes
	}
	if n := t.trackers[c].Leader(); n != nil {
		return n.Driver.(*endpoint).node, true
	}
	return product.Node{}, false
}

// WaitReady blocks until a new probe has written, or a [product.Fatal] error occurs. If ctx is done first, the returned
// error wraps the last failure of each node.
func (t *Target) WaitReady(ctx context.Context) error {
	t.awaiting.Add(1)
	defer t.awaiting.Add(-1)

	tracker := t.trackers[writes]
	if n := tracker.Leader(); n != nil {
		n.Down()
	}

	for tracker.Leader() == nil {
		if err := cmp.Or(t.Err(), tracker.Err()); err != nil {
			return err
		}
		if await.Pause(ctx, readyInterval) != nil {
			return fmt.Errorf("%w: %w", context.Cause(ctx), t.lastErrors())
		}
	}

	t.readAtWriter() // the tracker may not have called foundLeader yet
	return nil
}

// lastErrors combines the nodes' errors into a one-line error. Refusals come last, because they are expected from
// followers.
func (t *Target) lastErrors() (all error) {
	errSilent := errors.New("no reply")
	if len(t.nodes) == 1 {
		return cmp.Or(t.nodes[0].tracked[writes].Err(), errSilent)
	}

	for _, refused := range []bool{false, true} {
		for _, e := range t.nodes {
			switch reason := cmp.Or(e.tracked[writes].Err(), errSilent); {
			case product.IsRefused(reason) != refused:
			case all == nil:
				all = fmt.Errorf("node %d: %w", e.node.ID, reason)
			default:
				all = fmt.Errorf("%w; node %d: %w", all, e.node.ID, reason)
			}
		}
	}
	return all
}

// Submit implements [loadgen.Target].
func (t *Target) Submit(op *loadgen.Op, done func(*loadgen.Op)) {
	op.Attempts = 0
	op.Redirects = 0
	op.Err = nil

	c := classOf(op)
	if c == writes {
		t.wrote.Store(true)
	}
	if n := t.routed(op); n != nil {
		t.trackers[c].SubmitTo(n, op, done)
	} else {
		t.trackers[c].Submit(op, done)
	}
}

// Hold implements [loadgen.Batcher].
func (t *Target) Hold() { t.batch.Hold() }

// Flush implements [loadgen.Batcher].
func (t *Target) Flush() { t.batch.Flush() }

// Reentrant implements [loadgen.Batcher].
func (t *Target) Reentrant(outer loadgen.Target) bool { return outer == t }

// SubmitLead lets the generator submit an operation early, so that its latency excludes the work of the driver.
func (t *Target) SubmitLead() time.Duration { return product.Lead }

// Close implements [loadgen.Target]. In-flight writes complete as Unknown, and other pending operations as Failed.
func (t *Target) Close() error {
	for _, tracker := range t.trackers {
		tracker.Close()
	}

	t.end()
	t.updater.Wait()
	for _, e := range t.nodes {
		e.close()
	}
	return nil
}
