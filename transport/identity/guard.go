package identity

import (
	"crypto/tls"
	"crypto/x509"
	"sync"
	"time"
)

// guardInterval is the maximum time between checks, so that an expiry is detected even after a clock change.
const guardInterval = time.Minute

// guards is the set of monitored connections.
type guards struct {
	mu   sync.Mutex
	live map[*guard]struct{}
}

// guard monitors one connection.
type guard struct {
	certs []*x509.Certificate // certificates presented by the peer
	// verifiedChain is the certificate chain that was verified when the connection was established. It is kept so that
	// revoking the CA closes the connection even if that CA has since been removed from the trusted set.
	verifiedChain []*x509.Certificate
	end           func(error)
	timer         *time.Timer // guarded by guards.mu
}

// Guard monitors a connection that uses one of this identity's TLS configurations. When the peer's certificate expires
// or is revoked, Guard calls the end callback once, in a new goroutine. Renewing that certificate or removing its CA
// does not affect the connection. The caller must call release when the connection closes; the callback may still be
// running at that point.
func (id *Identity) Guard(connection tls.ConnectionState, end func(err error)) (release func()) {
	g := &guard{certs: connection.PeerCertificates, end: end}
	if len(g.certs) > 0 {
		if chains, err := id.current.Load().chains(g.certs[0], g.certs[1:], time.Now()); err == nil {
			g.verifiedChain = chains[0]
		}
	}

	all := &id.guards
	all.mu.Lock()
	if all.live == nil {
		all.live = map[*guard]struct{}{}
	}

	all.live[g] = struct{}{}
	g.timer = time.AfterFunc(g.wait(), func() { id.guards.due(id, g) })
	all.mu.Unlock()

	all.look(id, g) // the certificate may have been revoked since the handshake
	return func() {
		all.mu.Lock()
		defer all.mu.Unlock()
		all.remove(g)
	}
}

// wait returns the time until the next check.
func (g *guard) wait() time.Duration {
	if len(g.certs) == 0 {
		return 0
	}
	return min(max(time.Until(g.certs[0].NotAfter), 0)+time.Millisecond, guardInterval)
}

// due checks one connection when its timer fires, and resets the timer.
func (s *guards) due(id *Identity, g *guard) {
	s.look(id, g)
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, live := s.live[g]; live {
		g.timer.Reset(g.wait())
	}
}

// look closes the connection if its peer's certificate has expired or was revoked.
func (s *guards) look(id *Identity, g *guard) {
	_, err := id.verifyPeer(g.certs)
	if id.current.Load().anyRevoked(g.verifiedChain) {
		err = refuse(ReasonRevoked, "serial %s, or its authority", Serial(g.certs[0]))
	}

	switch reasonOf(err) {
	case ReasonExpired, ReasonRevoked, ReasonNone:
	default:
		return
	}

	s.mu.Lock()
	_, live := s.live[g]
	s.remove(g)
	s.mu.Unlock()

	if live {
		go g.end(err)
	}
}

// check closes all connections whose peer certificate has expired or was revoked.
func (s *guards) check(id *Identity) {
	s.mu.Lock()
	all := make([]*guard, 0, len(s.live))
	for g := range s.live {
		all = append(all, g)
	}
	s.mu.Unlock()
	for _, g := range all {
		s.look(id, g)
	}
}

// remove stops monitoring a connection. s.mu must be held.
func (s *guards) remove(g *guard) {
	g.timer.Stop()
	delete(s.live, g)
}
