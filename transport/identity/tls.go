package identity

import (
	"crypto/tls"
	"net"

	"github.com/raftmark/raftmark/raft"
)

// sessionsMax limits the number of cached TLS sessions.
const sessionsMax = 1024

// TLSOptions holds the parameters for ServerTLS and ClientTLS.
type TLSOptions struct {
	// Protocol is the ALPN protocol name. Required.
	Protocol string
	// Resumption enables session tickets, so that a reconnecting peer can skip the signatures of a full handshake. The
	// peer's certificate is still verified. Tickets issued by another process, or before the certificates changed, are
	// invalid. Early data (0-RTT) is never used. Default: full handshakes only.
	Resumption bool
	// Refused, if not nil, is called when the server refuses a client's certificate. It is for transports that do not see
	// server-side handshake errors. It is called concurrently and must not block.
	Refused func(remote net.Addr, err error)
}

// ServerTLS returns the server configuration. It accepts the certificate of any node in the cluster; use [PeerOf] to
// get the node ID.
func (id *Identity) ServerTLS(o TLSOptions) *tls.Config {
	config := id.serverTLS(o, nil)
	config.GetConfigForClient = func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
		var remote net.Addr
		if hello.Conn != nil {
			remote = hello.Conn.RemoteAddr()
		}
		return id.serverTLS(o, remote), nil
	}
	return config
}

// serverTLS returns the current configuration, for one connection.
func (id *Identity) serverTLS(o TLSOptions, remote net.Addr) *tls.Config {
	now := id.current.Load()
	config := now.baseTLS(o)
	if o.Resumption {
		config.SetSessionTicketKeys([][32]byte{now.ticketKey})
	}

	// Request the certificate without requiring it. VerifyConnection then rejects a missing certificate, so that this
	// failure is counted like other refusals.
	config.ClientAuth = tls.RequestClientCert
	config.VerifyConnection = func(state tls.ConnectionState) error {
		_, err := id.verifyPeer(state.PeerCertificates)
		if err != nil && o.Refused != nil {
			o.Refused(remote, err)
		}
		if err == nil {
			id.handshakeCounts.note(state)
		}
		return err
	}

	return config
}

// ClientTLS returns the client configuration for one connection. It accepts only the certificate of peer.
func (id *Identity) ClientTLS(o TLSOptions, peer raft.NodeID) *tls.Config {
	now := id.current.Load()
	config := now.baseTLS(o)
	if o.Resumption {
		config.ClientSessionCache = &sessionCache{of: now, peer: peer}
	}

	// Host names are not part of an identity, so the default verification does not apply. VerifyConnection checks the
	// chain, key usage, cluster and node on every connection instead.
	config.InsecureSkipVerify = true
	config.VerifyConnection = func(state tls.ConnectionState) error {
		node, err := id.verifyPeer(state.PeerCertificates)
		if err == nil && node != peer {
			err = refuse(ReasonNode, "node %d, want node %d", node, peer)
		}
		if err == nil {
			id.handshakeCounts.note(state)
		}
		return err
	}

	return config
}

func (s *state) baseTLS(o TLSOptions) *tls.Config {
	return &tls.Config{
		MinVersion:             tls.VersionTLS13,
		Certificates:           []tls.Certificate{s.pair},
		NextProtos:             []string{o.Protocol},
		SessionTicketsDisabled: !o.Resumption,
		// Use full-size records from the start, because the peer waits for whole frames anyway.
		DynamicRecordSizingDisabled: true,
	}
}

// sessionCache keeps the newest session with one peer, regardless of the address dialed.
type sessionCache struct {
	of   *state
	peer raft.NodeID
}

// Get implements tls.ClientSessionCache. Each ticket is used only once, so that observers cannot correlate connections,
// and a rejected ticket cannot make every later handshake fail.
func (c *sessionCache) Get(string) (*tls.ClientSessionState, bool) {
	c.of.mu.Lock()
	defer c.of.mu.Unlock()
	session, ok := c.of.sessions[c.peer]
	delete(c.of.sessions, c.peer)
	return session, ok
}

// Put implements tls.ClientSessionCache.
func (c *sessionCache) Put(_ string, session *tls.ClientSessionState) {
	c.of.mu.Lock()
	defer c.of.mu.Unlock()
	_, known := c.of.sessions[c.peer]
	switch {
	case session == nil:
		delete(c.of.sessions, c.peer)
	case known || len(c.of.sessions) < sessionsMax:
		c.of.sessions[c.peer] = session
	}
}

// PeerOf returns the node ID in the peer's certificate. It does not verify the certificate, so the connection must use
// a configuration from this package.
func PeerOf(state tls.ConnectionState) (raft.NodeID, error) {
	if len(state.PeerCertificates) == 0 {
		return raft.None, refuse(ReasonNone, "the peer presented none")
	}
	name, err := NameOf(state.PeerCertificates[0])
	if err != nil {
		return raft.None, err
	}
	if name.Role != RolePeer {
		return raft.None, refuse(ReasonRole, "%s, want a peer", name.label())
	}
	return name.Node, nil
}
