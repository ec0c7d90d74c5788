package quic

import (
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	quicgo "github.com/quic-go/quic-go"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/identity"
	"github.com/raftmark/raftmark/transport/internal/link"
	"github.com/raftmark/raftmark/transport/internal/wire"
)

// accept accepts connections until the listener is closed.
func (t *Transport) accept() {
	for {
		conn, err := t.listener.Accept(t.node.Context())
		if err != nil {
			return
		}
		if !t.node.Go(func() { t.serve(conn) }) {
			_ = conn.CloseWithError(codeClosed, "")
		}
	}
}

// serve performs the handshake on an inbound connection, and then accepts its streams until it closes.
func (t *Transport) serve(conn *quicgo.Conn) {
	stop := context.AfterFunc(t.node.Context(), func() { _ = conn.CloseWithError(codeClosed, "") })
	defer stop()
	remote := conn.RemoteAddr().String()
	hello, err := t.answerHandshake(conn)
	if err != nil {
		t.node.Refuse(err, remote)
		return // the peer closes the connection after reading the refusal, or it times out
	}
	if g := connSlotOf(conn); g != nil {
		g.handshakeDone()
	}
	t.read(accepted(conn, hello))
}

// read accepts the peer's lane streams until the connection closes. It serves both inbound and outbound connections.
func (t *Transport) read(c *connection) {
	stop := context.AfterFunc(t.node.Context(), func() { _ = c.CloseWithError(codeClosed, "") })
	defer stop()
	defer t.forget()
	defer t.guard(c.Conn)()
	defer t.watch(c)()

	for {
		stream, err := c.AcceptUniStream(t.node.Context())
		if reason := reasonOf(err); reason != transport.RefusedNone {
			_ = t.node.RefusedBy(c.peer, reason)
		}
		if errors.Is(err, &quicgo.ApplicationError{Remote: true, ErrorCode: codeStalled}) {
			t.warnStalled("to", c)
		}
		if err != nil || !t.node.Go(func() { t.receive(c, stream) }) {
			_ = c.CloseWithError(codeClosed, "")
			return
		}
	}
}

// answerHandshake reads the peer's handshake and replies. It returns a refusal as an error.
func (t *Transport) answerHandshake(conn *quicgo.Conn) (hello wire.Hello, err error) {
	ctx, cancel := context.WithTimeout(t.node.Context(), t.options.HandshakeTimeout)
	defer cancel()

	stream, err := conn.AcceptStream(ctx)
	if err != nil {
		_ = conn.CloseWithError(codeRefused, "no handshake")
		if errors.Is(err, context.DeadlineExceeded) {
			err = transport.Refused(transport.RefusedTimeout, "no handshake")
		}
		return hello, err
	}

	deadline, _ := ctx.Deadline()
	if err := stream.SetDeadline(deadline); err != nil {
		return hello, fmt.Errorf("set deadline: %w", err)
	}

	authenticated, err := identity.PeerOf(conn.ConnectionState().TLS)
	if err != nil {
		err = transport.RefuseIdentity(err)
	} else {
		hello, err = t.node.ReadHello(wire.NewReader(stream, wire.HelloBytesMax), authenticated)
	}
	if err == nil {
		t.socket.owned(conn.RemoteAddr(), hello.From)
		err = t.node.CheckStale(hello)
	}
	if err == nil && t.options.Self < hello.From && t.decide(accepted(conn, hello)) == crossed {
		_ = conn.CloseWithError(codeCrossed, "")
		return hello, errCrossed
	}
	if err == nil {
		t.fec.attach(conn)
		t.fec.negotiate(conn, hello.Head)
	}

	if answered := t.node.WriteHandshakeReply(stream, err); err == nil {
		err = answered
	}

	switch {
	case transport.ReasonOf(err) == transport.RefusedTimeout:
		_ = conn.CloseWithError(codeRefused, "handshake too slow")
	case err != nil:
		_ = stream.Close()
		t.hangUpLater(conn)
	}
	return hello, err
}

// accepted wraps an inbound connection whose handshake was read.
func accepted(conn *quicgo.Conn, hello wire.Hello) *connection {
	return &connection{
		Conn:        conn,
		peer:        hello.From,
		incarnation: hello.Incarnation,
		offered:     hello.Optional,
		address:     hello.Address,
	}
}

// decide determines whether this node will send its own messages on an inbound connection. Of two peers, only the one
// with the lower ID calls it.
func (t *Transport) decide(c *connection) verdict { return t.session(c.peer).offer(c, t.usable(c)) }

// hangUpLater closes conn after giving the peer time to read the refusal.
func (t *Transport) hangUpLater(conn *quicgo.Conn) {
	t.node.Go(func() {
		timer := time.NewTimer(t.options.HandshakeTimeout)
		defer timer.Stop()
		select {
		case <-timer.C:
		case <-conn.Context().Done():
		case <-t.node.Context().Done():
		}
		_ = conn.CloseWithError(codeRefused, "")
	})
}

// receive reads the handshake on one lane's stream and delivers its messages. Any error closes the connection.
func (t *Transport) receive(c *connection, stream *quicgo.ReceiveStream) {
	err := t.receiveLane(c, stream)
	_ = c.CloseWithError(codeBroken, "")
	t.node.Refuse(err, c.RemoteAddr().String())
}

func (t *Transport) receiveLane(c *connection, stream *quicgo.ReceiveStream) error {
	if err := stream.SetReadDeadline(time.Now().Add(t.options.HandshakeTimeout)); err != nil {
		return fmt.Errorf("set deadline: %w", err)
	}

	reader := wire.NewReader(stream, wire.HelloBytesMax)
	hello, err := t.node.ReadHello(reader, c.peer)
	if err != nil {
		return err
	}

	if hello.Incarnation != c.incarnation {
		return transport.Refused(transport.RefusedMalformed, "incarnation %d on a stream, %d on its connection",
			hello.Incarnation, c.incarnation)
	}
	if !c.dialed { // opening a lane confirms that the dialer uses this connection
		t.session(c.peer).confirm(c, t.usable(c))
	}

	peer, leave, err := t.admit(c, hello)
	if err != nil {
		return err
	}
	defer leave()

	if err := stream.SetReadDeadline(time.Time{}); err != nil {
		return fmt.Errorf("clear deadline: %w", err)
	}
	if hello.Optional&wire.FeatureLaneKeepAlives != 0 {
		watched := &inboundStream{ReceiveStream: stream, conn: c, lane: hello.Lane}
		reader.SetSource(watched)
		t.node.Go(func() { t.watchStall(watched) })
	}
	return peer.Receive(hello.Lane, reader)
}

// admit registers the inbound stream of a lane. Additional append streams share the registration of the first one.
func (t *Transport) admit(c *connection, hello wire.Hello) (*link.Peer, func(), error) {
	c.mu.Lock()
	defer c.mu.Unlock()

	if first := c.lanes[hello.Lane]; first != nil && hello.Lane == transport.LaneAppend {
		return first, func() {}, nil
	}

	peer, leave, err := t.node.Admit(hello, func() {
		go func() { _ = c.CloseWithError(codeClosed, "replaced") }()
	})
	if err != nil {
		return nil, nil, err
	}
	c.lanes[hello.Lane] = peer

	if hello.Lane == transport.LaneControl && !t.node.Go(func() { t.receiveDatagrams(c, peer) }) {
		leave()
		return nil, nil, raft.ErrClosed
	}
	return peer, leave, nil
}

// guard closes a connection when its peer's certificate expires or is revoked.
func (t *Transport) guard(conn *quicgo.Conn) (release func()) {
	return t.node.Guard(conn.ConnectionState().TLS, conn.RemoteAddr().String(), func() {
		_ = conn.CloseWithError(codeBroken, "certificate")
	})
}

// refusedHandshake counts a refused client certificate. Accept never returns such a connection.
func (t *Transport) refusedHandshake(remote net.Addr, err error) {
	t.node.Refuse(transport.RefuseIdentity(err), fmt.Sprint(remote))
}

// refusedByTLS converts a remote TLS error, during or after this node's handshake, into a refusal of this node's
// certificate. Other errors are returned unchanged.
func (t *Transport) refusedByTLS(err error, peer raft.NodeID) error {
	var failed *quicgo.TransportError
	if errors.As(err, &failed) && failed.Remote && failed.ErrorCode.IsCryptoError() {
		return errors.Join(t.node.RefusedBy(peer, transport.RefusedIdentity), err)
	}
	return err
}

// refusalOf converts a local TLS error into an identity refusal.
func refusalOf(err error) error {
	if refused := transport.RefuseIdentity(err); refused != nil {
		return refused
	}
	var failed *quicgo.TransportError
	if errors.As(err, &failed) && !failed.Remote && failed.ErrorCode.IsCryptoError() {
		return transport.Refused(transport.RefusedIdentity, "%v", err)
	}
	return err
}
