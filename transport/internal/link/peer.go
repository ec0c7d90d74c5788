package link

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/internal/wire"
)

// Peer holds this node's state for one remote node.
type Peer struct {
	node *Node
	id   raft.NodeID
	// ctx is canceled when the node shuts down or the peer is removed.
	ctx     context.Context
	cancel  context.CancelFunc
	senders [transport.LaneCount]*sender
	// learned is set if the peer was added when it connected, instead of by SetPeers. It is written under mu.
	learned atomic.Bool

	// mu serializes changes to the peer's connections, and the calls of the connection event callback (Node.hint) that
	// report them.
	mu       sync.Mutex
	address  string
	incoming [transport.LaneCount]*incoming
	failures dialFailures
	// answered is the remote process that accepted the last dial. duplicates lists the processes refused as duplicates.
	answered   process
	duplicates []duplicateProcess
	// rejected is the last time that the peer refused this node because of its disk ID or incarnation. acceptsUs is set if
	// the peer has accepted this node since then; see Node.RejectingPeers.
	rejected  time.Time
	acceptsUs bool
	// idleSince is the time at which a learned peer lost its last connection. The forget timer removes the peer after
	// LearnedIdleTimeout.
	idleSince time.Time
	forget    *time.Timer
}

// incoming is one accepted connection.
type incoming struct {
	process
	close func()
	// handshake holds the peer's handshake until the peer has accepted this node; see Peer.Agreed.
	handshake *transport.Handshake
	since     time.Time
}

func newPeer(n *Node, id raft.NodeID, address string) *Peer {
	p := &Peer{node: n, id: id, address: address}
	p.ctx, p.cancel = context.WithCancel(n.ctx)
	for lane := range p.senders {
		p.senders[lane] = newSender(p, transport.Lane(lane))
	}
	return p
}

// run starts the peer's senders.
func (p *Peer) run() {
	for _, s := range p.senders {
		p.node.Go(s.run)
	}
}

// ID returns the peer's id.
func (p *Peer) ID() raft.NodeID { return p.id }

// Context returns a context that is canceled when the node shuts down or the peer is removed.
func (p *Peer) Context() context.Context { return p.ctx }

// Address returns the peer's address.
func (p *Peer) Address() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.address
}

// moveTo sets the peer's address and redials if it changed. p.mu must be held.
func (p *Peer) moveTo(address string) {
	if p.address == address {
		return
	}
	p.address = address
	for _, s := range p.senders {
		s.redial()
	}
}

// configure marks the peer as configured and sets its address.
func (p *Peer) configure(address string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.learned.Swap(false) {
		p.cancelForget()
		for _, s := range p.senders {
			s.kick(0) // configured peers are dialed even without messages
		}
	}
	p.moveTo(address)
}

// checkStale returns an error if a newer incarnation (a later start) of the peer is connected. p.mu must be held.
func (p *Peer) checkStale(incarnation uint64) error {
	for _, other := range p.incoming {
		if other != nil && other.incarnation > incarnation {
			return transport.Refused(transport.RefusedStale, "incarnation %d of node %d is stale: %d is connected",
				incarnation, p.id, other.incarnation)
		}
	}
	return nil
}

// admit applies the admission rules and registers an inbound connection from the sender of h. The close callback must
// close the connection.
func (p *Peer) admit(h wire.Hello, close func()) (leave func(), err error) {
	lane := h.Lane
	incarnation := h.Incarnation
	self := &incoming{
		process: processOf(h),
		close:   close,
		since:   time.Now(),
		handshake: &transport.Handshake{
			Node:        h.From,
			Disk:        h.Disk,
			Incarnation: h.Incarnation,
			Nonce:       h.Nonce,
			Previous:    h.Previous,
			ClusterInfo: h.ClusterInfo,
		},
	}

	p.mu.Lock()
	defer p.mu.Unlock()

	if err := p.checkStale(incarnation); err != nil {
		return nil, err
	}
	if err := p.checkDuplicate(self.process); err != nil {
		return nil, err
	}
	if p.answered.incarnation == incarnation { // the duplicate check passed, so no other process has this incarnation
		p.answered = self.process
	}

	returned := true // whether this is the incarnation's first inbound connection
	for i, other := range p.incoming {
		returned = returned && (other == nil || other.incarnation < incarnation)
		if other != nil && (i == int(lane) || other.incarnation < incarnation) {
			p.incoming[i] = nil
			other.close()
			p.changed(false)
		}
	}

	p.incoming[lane] = self
	p.node.counters.accepts.Add(1)
	p.changed(true)
	if returned {
		for _, s := range p.senders {
			s.kick(incarnation)
		}
	}
	if p.learned.Load() {
		p.moveTo(h.Address)
	}

	return func() { p.leave(lane, self) }, nil
}

func (p *Peer) leave(lane transport.Lane, self *incoming) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.incoming[lane] == self {
		p.incoming[lane] = nil
		p.changed(false)
	}
}

// stop closes the peer's connections and queues. The hint callback is not called for this peer afterwards.
func (p *Peer) stop() {
	p.mu.Lock()
	defer p.mu.Unlock()

	for i, other := range p.incoming {
		if other != nil {
			p.incoming[i] = nil
			other.close()
			p.changed(false)
		}
	}

	for _, s := range p.senders {
		s.queue.Close()
		if s.out != nil {
			_ = s.out.Close()
			s.out = nil
			p.changed(false)
		}
	}

	p.cancelForget()
	p.cancel()
}

// changed reports an established (up) or broken connection to the hint callback. It skips the callback during shutdown,
// because a local close does not mean that the peer failed. p.mu must be held.
//
// A disconnect is counted here, when the connection is unregistered, and not when its reader exits. Otherwise, a
// connection that was replaced at startup would look like a later failure.
func (p *Peer) changed(up bool) {
	if !up {
		p.node.counters.disconnects.Add(1)
	}
	if p.ctx.Err() != nil {
		return
	}

	p.node.hint(p.id, up)
	if !p.learned.Load() {
		return
	}
	if p.connected() {
		p.cancelForget()
	} else {
		p.idleSince = time.Now()
		p.forget = time.AfterFunc(p.node.options.LearnedIdleTimeout, func() { p.node.forget(p) })
	}
}

// connected reports whether the peer has any open connection. p.mu must be held.
func (p *Peer) connected() bool {
	for lane, s := range p.senders {
		if s.out != nil || p.incoming[lane] != nil {
			return true
		}
	}
	return false
}

// cancelForget stops the idle timer of a learned peer. p.mu must be held.
func (p *Peer) cancelForget() {
	if p.forget != nil {
		p.forget.Stop()
		p.forget = nil
	}
	p.idleSince = time.Time{}
}

// idle returns the time at which a learned peer lost its last connection, or false if it is not idle.
func (p *Peer) idle() (since time.Time, ok bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.idleSince, !p.idleSince.IsZero()
}

// Reconnect closes all connections and drops the queued messages. Peers are redialed immediately, and each must accept
// this node again.
func (n *Node) Reconnect() {
	for _, p := range n.members.load() {
		n.Dropped(transport.DropDisconnected, p.reconnect())
	}
}

func (p *Peer) reconnect() (dropped int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.acceptsUs = false
	p.disconnect(func(uint64) bool { return true })
	for _, s := range p.senders {
		dropped += s.queue.Drop()
		s.skipBackoff()
	}
	return dropped
}
