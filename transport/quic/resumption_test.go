package quic_test

import (
	"testing"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport/identity"
)

// The transport of node 2 restarts, first with the same certificate and then with a new one. TLS sessions may be
// resumed only with the same certificate.
func TestSessionResumesUnlessCertificateChanged(t *testing.T) {
	authority, err := identity.NewAuthority("pair")
	if err != nil {
		t.Fatal(err)
	}

	p := newNodePair(t)
	for id := 1; id <= 2; id++ {
		if p.identities[id], err = authority.Issue(raft.NodeID(id)); err != nil {
			t.Fatal(err)
		}
	}

	a := p.open(1, 1, "")
	b := p.open(2, 1, "")
	p.start(1, b.Addr())
	p.start(2, a.Addr())
	p.awaitDelivery(1, 2, 1)
	p.awaitDelivery(2, 1, 2)
	seq := uint64(10)
	restart := func() (fullHandshakes, resumedHandshakes uint64) {
		before := p.identities[1].Handshakes()
		listenAddr := p.nodes[2].Addr()
		if err := p.nodes[2].Close(); err != nil {
			t.Fatal(err)
		}
		seq += 2
		p.open(2, seq, listenAddr)
		p.start(2, a.Addr())
		reconnectTime := p.awaitDelivery(2, 1, seq)
		reconnectTime += p.awaitDelivery(1, 2, seq+1)
		after := p.identities[1].Handshakes()
		fullHandshakes = after.Done - before.Done - (after.Resumed - before.Resumed)
		resumedHandshakes = after.Resumed - before.Resumed
		t.Logf("reconnected in both directions after %v, with %d full and %d resumed TLS handshakes", reconnectTime,
			fullHandshakes, resumedHandshakes)
		return fullHandshakes, resumedHandshakes
	}

	for round := 0; ; round++ { // the dialer may not have received a TLS session ticket yet
		if _, resumedHandshakes := restart(); resumedHandshakes > 0 {
			break
		}
		if round == 20 {
			t.Fatal("no TLS session was resumed after 21 restarts, want at least one")
		}
	}

	if p.identities[2], err = authority.Issue(2); err != nil {
		t.Fatal(err)
	}
	if fullHandshakes, _ := restart(); fullHandshakes == 0 {
		t.Error("after the certificate changed: got no full TLS handshake, want at least one")
	}
}
