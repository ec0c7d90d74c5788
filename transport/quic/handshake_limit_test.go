package quic

import (
	"crypto/tls"
	"testing"
	"time"

	quicgo "github.com/quic-go/quic-go"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/handshake/handshaketest"
	"github.com/raftmark/raftmark/transport/identity"
)

func TestPeerPortLimitsHandshakes(t *testing.T) {
	authority, err := identity.NewAuthority("c")
	if err != nil {
		t.Fatal(err)
	}

	issue := func(id raft.NodeID) *identity.Identity {
		issued, err := authority.Issue(id)
		if err != nil {
			t.Fatal(err)
		}
		return issued
	}

	const connectionsMax = 1024 // more than the slots of any host
	node, err := New(transport.Options{
		Self:                     1,
		Cluster:                  "c",
		Identity:                 issue(1),
		HandshakeTimeout:         time.Hour,
		HandshakesMax:            connectionsMax,
		HandshakesPerAddressMax:  connectionsMax,
		ConnectionsPerAddressMax: connectionsMax,
	})
	if err != nil {
		t.Fatal(err)
	}
	defer node.Close()

	if err := node.Start(func(raft.Message) {}, func(raft.NodeID, bool) {}); err != nil {
		t.Fatal(err)
	}

	peer := issue(2)
	handshaketest.Check(t, node.handshakes, func(verify func(tls.ConnectionState) error) error {
		config := peer.ClientTLS(identity.TLSOptions{Protocol: protocol}, 1)
		config.VerifyConnection = verify
		conn, err := quicgo.DialAddr(t.Context(), node.Addr(), config, &quicgo.Config{HandshakeIdleTimeout: time.Minute})
		if err != nil {
			return err
		}
		return conn.CloseWithError(codeClosed, "")
	})
}
