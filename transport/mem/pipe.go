package mem

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/internal/link"
	"github.com/raftmark/raftmark/transport/internal/wire"
)

var errUnreachable = errors.New("no such node, or the link is cut")

// pipe is an in-process connection for one lane, shared by the sending and the receiving node. It holds at most one
// batch in addition to the sender's queue.
type pipe struct {
	from, to    *Transport
	incarnation uint64 // the accepting node's incarnation
	batches     chan []raft.Message

	once sync.Once
	done chan struct{}
}

// dial implements link.Dial.
func (t *Transport) dial(_ context.Context, peer *link.Peer, lane transport.Lane) (link.Outgoing, error) {
	to := t.network.find(peer.ID())
	if to == nil || !t.network.linked(t.self, peer.ID()) {
		return nil, fmt.Errorf("dial node %d: %w", peer.ID(), errUnreachable)
	}

	hello := t.node.Hello(peer.ID(), lane)
	authenticated := raft.None
	if identity := t.node.Options().Identity; identity != nil {
		authenticated = identity.Node()
	}

	refused := to.node.CheckHello(hello, authenticated)
	if refused == nil {
		refused = to.node.CheckStale(hello)
	}

	to.node.Refuse(refused, t.Addr())
	if err := t.node.CheckHandshakeReply(to.node.HandshakeReply(refused), peer.ID()); err != nil {
		if reason := transport.OwnReasonOf(err); reason != transport.RefusedNone {
			_ = to.node.RefusedBy(t.self, reason)
		}
		return nil, fmt.Errorf("handshake with node %d: %w", peer.ID(), err)
	}

	p := &pipe{
		from:        t,
		to:          to,
		incarnation: to.node.Options().Incarnation,
		batches:     make(chan []raft.Message),
		done:        make(chan struct{}),
	}
	sender, leave, err := to.node.Admit(hello, p.hangUp)
	if err == nil {
		if err = sender.Agreed(lane); err != nil {
			leave()
		}
	}
	if err != nil {
		to.node.Refuse(err, t.Addr())
		return nil, fmt.Errorf("handshake with node %d: %w", peer.ID(), err)
	}

	if !to.node.Go(func() { p.receive(sender, lane, leave) }) {
		leave()
		return nil, fmt.Errorf("dial node %d: %w", peer.ID(), raft.ErrClosed)
	}
	return p, nil
}

// receive delivers batches on the accepting node.
func (p *pipe) receive(peer *link.Peer, lane transport.Lane, leave func()) {
	defer leave()
	defer p.hangUp()

	for {
		select {
		case batch := <-p.batches:
			for i := range batch {
				if err := peer.Deliver(batch[i]); err != nil {
					p.to.node.Refuse(err, p.from.Addr())
					return
				}
			}
			peer.Received(lane, len(batch), sizeOf(batch))
		case <-p.done:
			return
		case <-p.to.node.Context().Done():
			return
		}
	}
}

func (p *pipe) Write(messages []raft.Message) (int, error) {
	bytes := sizeOf(messages)
	if !p.from.network.linked(p.from.self, p.to.self) {
		p.from.node.Dropped(transport.DropCut, len(messages))
		return bytes, nil
	}
	select {
	case p.batches <- slices.Clone(messages): // copy the slice, because the sender reuses it
		return bytes, nil
	case <-p.done:
		return 0, fmt.Errorf("write to node %d: %w", p.to.self, raft.ErrClosed)
	}
}

func sizeOf(messages []raft.Message) int {
	bytes := wire.HeaderBytes
	for i := range messages {
		bytes += wire.SizeBound(&messages[i])
	}
	return bytes
}

func (p *pipe) hangUp() { p.once.Do(func() { close(p.done) }) }

func (p *pipe) Done() <-chan struct{} { return p.done }

func (p *pipe) Incarnation() uint64 { return p.incarnation }

func (p *pipe) Close() error {
	p.hangUp()
	return nil
}
