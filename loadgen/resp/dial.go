package resp

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"os"
	"time"

	"github.com/raftmark/raftmark/internal/access"
	"github.com/raftmark/raftmark/loadgen/firstcontact"
)

var errHandshake = errors.New("TLS handshake")

// dial connects to a node. Like a login, a handshake that times out gets more time in the next attempt.
func (t *Target) dial(addr string) (net.Conn, error) {
	if admit := t.opts.Admit; admit != nil {
		if err := admit(t.ctx, addr); err != nil {
			return nil, err
		}
	}

	timeout := t.loginTimeout()
	sock, err := t.opts.dial(t.ctx, &t.gate, addr, timeout)
	if errors.Is(err, errHandshake) && errors.Is(err, os.ErrDeadlineExceeded) {
		t.timedOut(timeout)
	}
	return sock, err
}

// dial connects to a server. With TLS, it completes the handshake within handshakeTimeout.
func (o Options) dial(
	ctx context.Context, gate *firstcontact.Gate, addr string, handshakeTimeout time.Duration,
) (net.Conn, error) {
	if err := o.checkPlaintext(addr); err != nil {
		return nil, err
	}

	protocol := firstcontact.RESP
	if o.TLS != nil {
		protocol = firstcontact.TLS
	}
	sock, err := gate.Dial(ctx, &net.Dialer{Timeout: o.DialTimeout, Control: o.Control}, addr, protocol)
	if err != nil || o.TLS == nil {
		return sock, err
	}

	config := o.TLS.Clone()
	if config.ServerName == "" {
		config.ServerName, _, _ = net.SplitHostPort(addr) // the dialer has accepted the address
	}

	session := tls.Client(sock, config)
	_ = sock.SetDeadline(time.Now().Add(handshakeTimeout)) // if this fails, the handshake fails too
	if err := session.HandshakeContext(ctx); err != nil {
		_ = sock.Close()
		return nil, fmt.Errorf("%w: %w", errHandshake, err)
	}

	_ = sock.SetDeadline(time.Time{})
	return tlsConn{session}, nil
}

// checkPlaintext returns an error unless the password may be sent to all addresses.
func (o Options) checkPlaintext(addrs ...string) error {
	credentials := access.Credentials{TLS: o.TLS, Secret: o.Password, AllowPlaintext: o.AllowPlaintext}
	return credentials.CheckAddresses("redis", addrs...)
}

// tlsConn makes a TLS connection read and close like a socket.
type tlsConn struct{ *tls.Conn }

// Read returns either data or an error. The next call returns an error that arrived together with the data.
func (c tlsConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if n > 0 {
		return n, nil
	}
	return 0, err
}

// Close omits the close_notify alert, which would block for seconds if the server has stopped reading.
func (c tlsConn) Close() error { return c.NetConn().Close() }
