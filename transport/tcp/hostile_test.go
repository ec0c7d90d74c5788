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

	"github.com/raftmark/raftmark/transport/transporttest"
	"github.com/raftmark/raftmark/transport/wire"
)

// TestHostile runs the shared suite of tests with misbehaving clients against the TLS transport.
func TestHostile(t *testing.T) {
	transporttest.RunHostile(t, newNetwork, transporttest.Config{
		Secure: true, Proxy: transporttest.ProxyTCP,
		Hostile: &transporttest.Hostile{Name: "tls", Protocol: "raftmark/1", Knock: dialTLS, Idle: openIdleConnection},
	})
}

// openIdleConnection opens a connection and sends nothing.
func openIdleConnection(target string, from net.IP) (io.Closer, error) { return dial(target, from) }

func dial(target string, from net.IP) (net.Conn, error) {
	dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: from}, Timeout: 5 * time.Second}
	return dialer.Dial("tcp", target)
}

// rawConn is a client connection on which a test can send arbitrary bytes. It implements transporttest.Line. One TLS
// connection carries both the handshake and the frames.
type rawConn struct{ *tls.Conn }

func dialTLS(target string, from net.IP, config *tls.Config) (transporttest.Line, error) {
	raw, err := dial(target, from)
	if err != nil {
		return nil, err
	}
	conn := tls.Client(raw, config)
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	if err := conn.HandshakeContext(ctx); err != nil {
		_ = raw.Close()
		return nil, err
	}
	return rawConn{conn}, nil
}

// Utter writes raw bytes in place of a handshake.
func (l rawConn) Utter(b []byte) error {
	_, err := l.Write(b)
	return err
}

// Greet sends the handshake and returns the reply.
func (l rawConn) Greet(hello []byte) (wire.Welcome, error) {
	if err := l.Utter(hello); err != nil {
		return wire.Welcome{}, err
	}
	if err := l.SetReadDeadline(time.Now().Add(time.Minute)); err != nil {
		return wire.Welcome{}, err
	}
	frame, err := wire.NewReader(l, wire.HelloBytesMax).Next()
	if err != nil {
		return wire.Welcome{}, err
	}
	if frame.Kind != wire.KindWelcome {
		return wire.Welcome{}, fmt.Errorf("%v frame instead of a handshake reply", frame.Kind)
	}
	return wire.DecodeWelcome(frame.Payload)
}

func (l rawConn) Closed(within time.Duration) bool {
	if err := l.SetReadDeadline(time.Now().Add(within)); err != nil {
		return true
	}
	_, err := io.Copy(io.Discard, l)
	var timeout net.Error
	return !errors.As(err, &timeout) || !timeout.Timeout()
}

// Close skips the TLS close_notify, which would wait for a write in progress.
func (l rawConn) Close() error { return l.NetConn().Close() }
