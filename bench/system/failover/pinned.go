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
	p := &Pinned{Target: New(slices.Repeat(nodes, int(classes)), t.nodes[0].dial, t.clock), n: len(nodes)}
	p.busy = make([]atomic.Int32, len(p.nodes))
	p.wrote = make([]atomic.Int64, p.n)
	p.once = p.sendOnce
	p.read = make([]atomic.Int64, p.n)
	return p
}

// Pipeliners returns a new client for each node of an ordered product. The caller closes them.
func (p *Pinned) Pipeliners(ctx context.Context) (all []product.Pipeliner, err error) {
	for _, e := range p.nodes[:p.n] {
		conn, err := e.dial(ctx, e.node)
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

func (p *Pinned) sendOnce(ctx context.Context, op *loadgen.Op) (loadgen.Outcome, error) {
	node := int(p.NodeOf(op.Seq) - 1)
	i := int(classOf(op))*p.n + node
	defer p.busy[i].Add(-1)

	if p.busy[i].Add(1) > PinnedClients || expired(ctx) {
		return loadgen.Shed, nil
	}

	err := p.attempt(ctx, i, op)
	if !op.Kind.Writes() && op.Sent >= 0 && !expired(ctx) {
		p.read[node].Store(int64(op.Sent))
	}

	switch {
	case err != nil && op.Kind.Writes() && !product.IsRefused(err):
		return loadgen.Unknown, err
	case err != nil:
		return loadgen.Failed, err
	case op.Kind.Writes() && (op.Kind != loadgen.CAS || op.Swapped):
		p.wrote[node].Store(int64(op.Sent))
	}
	return loadgen.OK, nil
}
