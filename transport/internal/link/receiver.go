package link

import (
	"errors"
	"fmt"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/internal/wire"
)

var errReplaced = errors.New("connection replaced by a newer one")

// Receive delivers the peer's messages on one lane until the connection closes. A protocol violation is returned as a
// refusal.
func (p *Peer) Receive(lane transport.Lane, r *wire.Reader) error {
	r.SetPayloadBytesMax(p.node.options.FrameBytesMax - wire.HeaderBytes)
	pace(r, &p.node.options)
	counters := &p.node.counters.lanes[lane]
	for first := true; ; first = false {
		frame, err := r.Next()
		if err != nil {
			return refusalOf(err)
		}

		if p.ctx.Err() != nil {
			return p.ctx.Err()
		}
		if first && frame.Kind != wire.KindHandshakeReply {
			if err := p.Agreed(lane); err != nil {
				return err
			}
		}

		messages := frame.Payload
		switch frame.Kind {
		case wire.KindMessages:
		case wire.KindCompressed:
			if messages, err = p.node.decompress(frame.Payload); err != nil {
				return err
			}
		case wire.KindKeepAlive:
			continue
		case wire.KindHandshakeReply:
			return p.readRefusal(frame.Payload)
		default:
			return transport.Refused(transport.RefusedMalformed, "%v frame after the handshake", frame.Kind)
		}

		count, aliased, err := p.receiveFrame(messages)
		if aliased && frame.Kind == wire.KindMessages { // decompressed messages have their own memory
			r.Retain()
		}

		counters.received(count, wire.HeaderBytes+len(frame.Payload))
		if err != nil {
			return err
		}
	}
}

// Agreed records that the dialing peer has read the handshake reply and accepted this node. Call it before delivering
// the first message.
//
// Options.Admit must not record the peer any earlier. A node from another cluster also sends a handshake before it
// refuses this node, and must not be mistaken for the member with the same ID.
func (p *Peer) Agreed(lane transport.Lane) error {
	p.mu.Lock()
	defer p.mu.Unlock()

	in := p.incoming[lane]
	if in == nil {
		return errReplaced
	}

	handshake := in.handshake
	if handshake == nil {
		return nil
	}
	p.mu.Unlock()

	err := p.node.callAdmit(*handshake) // may block, so it runs without p.mu
	p.mu.Lock()
	if err == nil {
		in.handshake = nil
		p.noteAccepted(in.since)
	}
	return err
}

// readRefusal decodes and returns the dialer's refusal of this node.
func (p *Peer) readRefusal(payload []byte) error {
	w, err := wire.DecodeHandshakeReply(payload)
	if err != nil {
		return refusalOf(fmt.Errorf("decode refusal: %w", err))
	}
	if w.Refusal == transport.RefusedNone {
		return transport.Refused(transport.RefusedMalformed, "the dialer sent a handshake reply that is not a refusal")
	}
	return p.node.RefusedBy(p.id, w.Refusal)
}

// receiveFrame delivers the messages of one frame. It returns their count, and whether any of them aliases payload.
func (p *Peer) receiveFrame(payload []byte) (count int, aliased bool, err error) {
	if len(payload) == 0 {
		return 0, false, transport.Refused(transport.RefusedMalformed, "frame without a message")
	}

	for len(payload) > 0 {
		var m raft.Message
		payload, err = wire.DecodeMessage(payload, &m)
		if err != nil {
			return count, aliased, refusalOf(fmt.Errorf("decode message: %w", err))
		}
		aliased = aliased || wire.Aliases(&m)
		if err := p.Deliver(m); err != nil {
			return count, aliased, err
		}
		count++
	}

	return count, aliased, nil
}

// Deliver delivers one message from the peer, unless its From or To does not match the connection.
func (p *Peer) Deliver(m raft.Message) error {
	if m.From != p.id || m.To != p.node.options.Self {
		return transport.Refused(transport.RefusedFrom, "%v from %d to %d on a connection from %d to %d",
			m.Kind, m.From, m.To, p.id, p.node.options.Self)
	}
	p.node.deliver(m)
	return nil
}

// Received counts a frame whose messages were passed to Deliver directly.
func (p *Peer) Received(lane transport.Lane, messages, bytes int) {
	p.node.counters.lanes[lane].received(messages, bytes)
}
