package tcp

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"syscall"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/faults"
	"github.com/raftmark/raftmark/transport/identity"
	"github.com/raftmark/raftmark/transport/internal/link"
	"github.com/raftmark/raftmark/transport/internal/wire"
)

// acceptPause is the delay after a failed accept, for example when the process is out of file descriptors.
const acceptPause = 10 * time.Millisecond

// accept accepts connections until the listener is closed.
func (t *Transport) accept() {
	for {
		conn, err := t.listener.AcceptTCP()
		if err != nil {
			if errors.Is(err, net.ErrClosed) {
				return
			}
			t.options.Logger.Warn("accept", "node", t.options.Self, "err", err)
			select {
			case <-time.After(acceptPause):
				continue
			case <-t.node.Context().Done():
				return
			}
		}

		visit, err := t.node.Enter(conn.RemoteAddr())
		if err != nil {
			t.node.Refuse(err, conn.RemoteAddr().String())
			shed(conn)
			continue
		}
		if !t.node.Go(func() { t.serve(conn, visit) }) {
			_ = conn.Close()
		}
	}
}

// shed resets a connection, so that the kernel keeps no state for it.
func shed(conn *net.TCPConn) {
	_ = conn.SetLinger(0)
	_ = conn.Close()
}

// serve performs the handshake on an inbound connection, and then receives from it until it closes.
func (t *Transport) serve(accepted *net.TCPConn, visit *link.Visit) {
	defer visit.Leave()
	raw := t.openSocket(accepted, t.options.Faults.Accepted(accepted))
	stop := context.AfterFunc(t.node.Context(), func() { _ = raw.Close() })
	defer stop()
	defer func() { _ = raw.Close() }()
	remote := raw.RemoteAddr().String()

	hello, reader, conn, err := t.answerHandshake(raw)
	if err != nil {
		if conn != nil {
			_ = t.node.WriteHandshakeReply(conn, err) // best effort: the peer may be gone or use another protocol
		}
		t.node.Refuse(err, remote)
		return
	}
	if err := faults.HandshakeDone(raw.Conn, hello.From, hello.Lane.String()); err != nil {
		return // a fault rule delayed the handshake for too long
	}
	if raw.hungUp() { // the peer gave up on this connection, so it must not replace a newer one
		return
	}
	peer, leave, err := t.node.Admit(hello, func() { _ = raw.Close() })
	if err == nil {
		defer leave()
		defer t.guard(conn, func() { _ = raw.Close() })()
		err = t.node.WriteHandshakeReply(conn, nil)
	} else {
		_ = t.node.WriteHandshakeReply(conn, err)
	}
	if err == nil {
		visit.HandshakeDone()
		err = t.handshakeDone(conn, raw)
	}
	if err == nil {
		defer t.listen(raw)()
		err = peer.Receive(hello.Lane, reader)
	}
	t.node.Refuse(err, remote)
}

// answerHandshake reads the peer's handshake. On error, the returned connection is the one on which to send the
// refusal, or nil if no refusal can be sent.
func (t *Transport) answerHandshake(raw *socket) (
	hello wire.Hello, reader *wire.Reader, handshakeDone net.Conn, err error,
) {
	limited := t.handshakes.Limit(raw)
	if err := limited.SetDeadline(time.Now().Add(t.options.HandshakeTimeout)); err != nil {
		return hello, nil, nil, fmt.Errorf("set deadline: %w", err)
	}

	conn := net.Conn(raw)
	authenticated := raft.None
	if t.options.Identity != nil {
		secure := tls.Server(limited, t.options.Identity.ServerTLS(identity.TLSOptions{Protocol: protocol}))
		err = secure.HandshakeContext(t.node.Context())
		limited.Done()
		if err != nil {
			return hello, nil, nil, refusalOf(err)
		}
		authenticated, err = identity.PeerOf(secure.ConnectionState())
		if err != nil {
			return hello, nil, nil, transport.RefuseIdentity(err)
		}
		conn = secure
	}

	reader = wire.NewReader(conn, wire.HelloBytesMax)
	hello, err = t.node.ReadHello(reader, authenticated)
	return hello, reader, conn, err
}

// guard closes a TLS connection when its peer's certificate expires or is revoked.
func (t *Transport) guard(conn net.Conn, end func()) (release func()) {
	secure, ok := conn.(*tls.Conn)
	if !ok {
		return func() {}
	}
	return t.node.Guard(secure.ConnectionState(), conn.RemoteAddr().String(), end)
}

// refusalOf converts a TLS handshake error into a refusal, unless the connection was closed or the dial canceled.
func refusalOf(err error) error {
	if refused := transport.RefuseIdentity(err); refused != nil {
		return refused
	}
	for _, gone := range []error{
		io.EOF, io.ErrUnexpectedEOF, net.ErrClosed, context.Canceled, syscall.ECONNRESET, syscall.EPIPE,
	} {
		if errors.Is(err, gone) {
			return fmt.Errorf("TLS handshake: %w", err)
		}
	}
	if errors.Is(err, os.ErrDeadlineExceeded) || errors.Is(err, context.DeadlineExceeded) {
		return transport.Refused(transport.RefusedTimeout, "TLS: %v", err)
	}
	return transport.Refused(transport.RefusedIdentity, "TLS: %v", err)
}
