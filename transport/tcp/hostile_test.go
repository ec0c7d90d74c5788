package tcp_test

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/transport/internal/wire"
	"github.com/raftmark/raftmark/transport/transporttest"
)

// TestHostile runs the shared suite of tests with misbehaving clients against the TLS transport.
func TestHostile(t *testing.T) {
	need.FullSuite(t)
	transporttest.RunHostile(t, newNetwork, transporttest.Config{
		Secure:  true,
		Proxy:   transporttest.ProxyTCP,
		Hostile: &transporttest.Hostile{Name: "tls", Protocol: "raftmark/1", Knock: dialTLS, Idle: openIdleConnection},
	})
}

// openIdleConnection opens a connection and sends nothing.
func openIdleConnection(target string, sourceIP net.IP) (io.Closer, error) {
	return dial(target, sourceIP)
}

func dial(target string, sourceIP net.IP) (net.Conn, error) {
	dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: sourceIP}, Timeout: 5 * time.Second}
	return dialer.Dial("tcp", target)
}

// rawConn is a client connection on which a test can send arbitrary bytes. It implements transporttest.Line. One TLS
// connection carries both the handshake and the frames.
type rawConn struct{ *tls.Conn }

func dialTLS(target string, sourceIP net.IP, config *tls.Config) (transporttest.Line, error) {
	tcpConn, err := dial(target, sourceIP)
	if err != nil {
		return nil, err
	}
	conn := tls.Client(tcpConn, config)
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	if err := conn.HandshakeContext(ctx); err != nil {
		_ = tcpConn.Close()
		return nil, err
	}
	return rawConn{conn}, nil
}

// Utter writes raw bytes in place of a handshake.
func (c rawConn) Utter(b []byte) error {
	_, err := c.Write(b)
	return err
}

// Greet sends the handshake and returns the reply.
func (c rawConn) Greet(hello []byte) (wire.HandshakeReply, error) {
	if err := c.Utter(hello); err != nil {
		return wire.HandshakeReply{}, err
	}
	if err := c.SetReadDeadline(time.Now().Add(time.Minute)); err != nil {
		return wire.HandshakeReply{}, err
	}
	frame, err := wire.NewReader(c, wire.HelloBytesMax).Next()
	if err != nil {
		return wire.HandshakeReply{}, err
	}
	if frame.Kind != wire.KindHandshakeReply {
		return wire.HandshakeReply{}, fmt.Errorf("%v frame instead of a handshake reply", frame.Kind)
	}
	return wire.DecodeHandshakeReply(frame.Payload)
}

func (c rawConn) Closed(timeout time.Duration) bool {
	if err := c.SetReadDeadline(time.Now().Add(timeout)); err != nil {
		return true
	}
	_, err := io.Copy(io.Discard, c)
	var netErr net.Error
	return !errors.As(err, &netErr) || !netErr.Timeout()
}

// Close skips the TLS close_notify, which would wait for a write in progress.
func (c rawConn) Close() error { return c.NetConn().Close() }
