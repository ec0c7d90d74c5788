package handshake

import (
	"crypto/tls"
	"net"
	"net/http"
)

// ForHTTP returns the TLS listener that server must serve. It sets server.ConnState, because package http runs the
// handshakes itself, and reports only the first request.
func (l *Limiter) ForHTTP(server *http.Server, plain net.Listener, config *tls.Config) net.Listener {
	server.ConnState = func(conn net.Conn, state http.ConnState) {
		if secure, ok := conn.(*tls.Conn); ok && state == http.StateActive {
			if limited, ok := secure.NetConn().(*Conn); ok {
				limited.Done()
			}
		}
	}
	return tls.NewListener(listener{Listener: plain, limiter: l}, config)
}

// listener limits the connections that it accepts.
type listener struct {
	net.Listener
	limiter *Limiter
}

func (l listener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return l.limiter.Limit(conn), nil
}
