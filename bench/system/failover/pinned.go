package failover

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/loadgen"
)

// PinnedClients is the number of readers, and of writers, per node. It bounds the requests that a stalled node
// accumulates, and the concurrency of a history that the checker cannot decide directly and must search.
const PinnedClients = 4

// Pinned is a client that never fails over. It sends each operation once, to the node that [Pinned.NodeOf] returns,
// even if that node is silent, partitioned or deposed. Reads and writes use separate connections, so that writes that
// wait for a quorum cannot block reads. An operation is shed if all clients of its node are busy.
type Pinned struct {
	*Target
	n     int
	busy  []atomic.Int32 // operations in flight, by endpoint
	wrote []atomic.Int64 // by node index: when the last acknowledged write was sent
	read  []atomic.Int64 // by node index: when the last read was sent that did not time out
}

// Pinned returns a new client for the same nodes. The caller closes it.
func (t *Target) Pinned() *Pinned {
	var nodes []product.Node
	for _, e := range t.nodes {
		nodes = append(nodes, e.node)
	}
	p := &Pinned{Target: New(slices.Repeat(nodes, int(classes)), t.dial, t.clock), n: len(nodes)}
	p.busy = make([]atomic.Int32, len(p.nodes))
	p.wrote = make([]atomic.Int64, p.n)
	p.read = make([]atomic.Int64, p.n)

	for _, tracker := range p.trackers { // their probes could block the connections of the reads
		tracker.Close()
	}
	return p
}

// Pipeliners returns a new client for each node of an ordered product. The caller closes them.
func (p *Pinned) Pipeliners(ctx context.Context) (all []product.Pipeliner, err error) {
	for _, e := range p.nodes[:p.n] {
		conn, err := p.dial(ctx, e.node)
		if err != nil {
			return nil, err // the earlier clients connect on demand, so they hold no resources
		}
		all = append(all, conn.(product.Pipeliner))
	}
	return all, nil
}

// NodeOf returns the node that receives the operation with the given sequence number.
func (p *Pinned) NodeOf(seq uint64) uint64 { return seq%uint64(p.n) + 1 }

// WroteSince reports whether any node but the excepted one has acknowledged a write that was sent after the given time.
func (p *Pinned) WroteSince(at time.Duration, except uint64) bool {
	for i := range p.wrote {
		if uint64(i+1) != except && p.wrote[i].Load() > int64(at) {
			return true
		}
	}
	return false
}

// AnsweredSince reports whether the node has served or refused a read that was sent after the given time.
func (p *Pinned) AnsweredSince(at time.Duration, node uint64) bool {
	return p.read[node-1].Load() > int64(at)
}

// Submit implements [loadgen.Target].
func (p *Pinned) Submit(op *loadgen.Op, done func(*loadgen.Op)) {
	op.Sent = -1
	op.Attempts = 0
	finish := func(outcome loadgen.Outcome, err error) {
		product.AwaitDue(op) // if it failed before it was sent
		op.Outcome = outcome
		op.Err = err
		op.Done = p.clock.Now()
		done(op)
	}

	node := int(p.NodeOf(op.Seq) - 1)
	i := int(classOf(op))*p.n + node
	if p.busy[i].Add(1) > PinnedClients || p.clock.Now() >= op.Deadline {
		p.busy[i].Add(-1)
		finish(loadgen.Shed, nil)
		return
	}

	e := p.nodes[i]
	conn, err := e.begin(op)
	if err != nil {
		p.busy[i].Add(-1)
		finish(loadgen.Failed, product.Refused(err))
		return
	}

	p.workers.run(func() {
		defer e.inflight.Done()
		err := e.do(conn, op)
		p.busy[i].Add(-1)
		e.handleError(conn, err)
		finish(p.record(node, op, err), err)
	})
}

// record notes the result of a request to the node with the given index, and returns its outcome.
func (p *Pinned) record(node int, op *loadgen.Op, err error) loadgen.Outcome {
	if !op.Kind.Writes() && p.open.Err() == nil && p.clock.Now() < op.Deadline {
		p.read[node].Store(int64(op.Sent))
	}

	switch {
	case err != nil && op.Kind.Writes() && !product.IsRefused(err):
		return loadgen.Unknown
	case err != nil:
		return loadgen.Failed
	case op.Kind.Writes() && (op.Kind != loadgen.CAS || op.Swapped):
		p.wrote[node].Store(int64(op.Sent))
	}
	return loadgen.OK
}
