package tcp

import (
	"crypto/tls"
	"net"
	"testing"
	"time"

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

	idle, err := net.Dial("tcp", node.Addr())
	if err != nil {
		t.Fatal(err)
	}
	defer idle.Close()

	peer := issue(2)
	handshaketest.Check(t, node.handshakes, func(verify func(tls.ConnectionState) error) error {
		config := peer.ClientTLS(identity.TLSOptions{Protocol: protocol}, 1)
		config.VerifyConnection = verify
		conn, err := tls.DialWithDialer(&net.Dialer{Timeout: time.Minute}, "tcp", node.Addr(), config)
		if err != nil {
			return err
		}
		return conn.NetConn().Close()
	})
}
