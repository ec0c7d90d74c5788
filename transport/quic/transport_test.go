package quic_test

import (
	"errors"
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/faults"
	"github.com/raftmark/raftmark/transport/identity"
	"github.com/raftmark/raftmark/transport/quic"
	"github.com/raftmark/raftmark/transport/transporttest"
)

// unusedAddress is an address without a listener: the discard port.
const unusedAddress = "127.0.0.1:9"

// nodePair holds two QUIC transports. Its arrays are indexed by node ID, 1 or 2.
type nodePair struct {
	t             *testing.T
	identities    [3]*identity.Identity
	delivered     [3]chan raft.Message
	nodes         [3]*quic.Transport
	deliveryHooks [3]func(raft.Message) // optional; called before each delivery, and may block it
	fec           [3]bool
	faults        [3]*faults.Links
}

func newNodePair(t *testing.T) *nodePair {
	authority, err := identity.NewAuthority("pair")
	if err != nil {
		t.Fatal(err)
	}
	p := &nodePair{t: t}
	for i := 1; i <= 2; i++ {
		if p.identities[i], err = authority.Issue(raft.NodeID(i)); err != nil {
			t.Fatal(err)
		}
		p.delivered[i] = make(chan raft.Message, 1<<12)
	}
	return p
}

// open creates the transport of a node, without starting it.
func (p *nodePair) open(id int, incarnation uint64, listenAddr string) *quic.Transport {
	p.t.Helper()
	node, err := quic.New(transport.Options{
		Self:            raft.NodeID(id),
		Cluster:         "pair",
		Incarnation:     incarnation,
		Listen:          listenAddr,
		Identity:        p.identities[id],
		DeadPeerTimeout: transporttest.Patience(),
		FEC:             p.fec[id],
		Faults:          p.faults[id],
	})
	if err != nil {
		p.t.Fatal(err)
	}
	p.t.Cleanup(func() { _ = node.Close() })
	p.nodes[id] = node
	return node
}

// start starts node id, and gives it the address of the other node.
func (p *nodePair) start(id int, peerAddr string) {
	p.t.Helper()
	if err := p.nodes[id].SetPeers(map[raft.NodeID]string{raft.NodeID(3 - id): peerAddr}, 0); err != nil {
		p.t.Fatal(err)
	}
	deliver := func(m raft.Message) {
		if hook := p.deliveryHooks[id]; hook != nil {
			hook(m)
		}
		p.delivered[id] <- m
	}
	if err := p.nodes[id].Start(deliver, func(raft.NodeID, bool) {}); err != nil {
		p.t.Fatal(err)
	}
}

// deliveryTimeout is half of the nodes' DeadPeerTimeout. If a message arrives within this time after a crash, the
// sender reconnected without waiting for that timeout, even on a busy host.
const deliveryTimeout = 15 * time.Second

// awaitDelivery sends heartbeats every few milliseconds until one with the given seq arrives, and returns the elapsed
// time.
func (p *nodePair) awaitDelivery(from, to int, seq uint64) time.Duration {
	p.t.Helper()
	begin := time.Now()
	for time.Since(begin) < deliveryTimeout {
		p.nodes[from].Send(raft.Message{
			Kind:   raft.MsgHeartbeat,
			From:   raft.NodeID(from),
			To:     raft.NodeID(to),
			Seq:    seq,
			Term:   1 << 40,
			Commit: 1 << 40,
		})
		select {
		case m := <-p.delivered[to]:
			if m.Seq == seq {
				return time.Since(begin)
			}
		case <-time.After(5 * time.Millisecond):
		}
	}

	p.t.Fatalf("node %d did not reach node %d; metrics:\n%v", from, to, p.nodes[from].Metrics())
	return 0
}

func TestRestartedNodeIsReachableAfterDialingItsPeer(t *testing.T) {
	p := newNodePair(t)
	a := p.open(1, 1, "")
	b := p.open(2, 1, "")
	p.start(1, b.Addr())
	p.start(2, a.Addr())
	p.awaitDelivery(1, 2, 1)
	p.awaitDelivery(2, 1, 2)
	if err := b.SimulateCrash(); err != nil {
		t.Fatal(err)
	}
	p.open(2, 2, b.Addr())
	p.start(2, a.Addr())
	inboundDelay := p.awaitDelivery(2, 1, 3)
	outboundDelay := p.awaitDelivery(1, 2, 4)
	t.Logf("a message from the restarted node arrived after %v; a message to that node took another %v", inboundDelay,
		outboundDelay)
}

func TestRestartedNodeIsReachableAfterStatelessReset(t *testing.T) {
	p := newNodePair(t)
	a := p.open(1, 1, "")
	b := p.open(2, 1, "")
	p.start(1, b.Addr())
	p.start(2, a.Addr())
	p.awaitDelivery(1, 2, 1)
	if err := b.SimulateCrash(); err != nil {
		t.Fatal(err)
	}
	p.open(2, 2, b.Addr())
	p.start(2, unusedAddress) // node 2 must not announce its restart by dialing
	t.Logf("a message reached the restarted node after %v", p.awaitDelivery(1, 2, 2))
}

func TestIdentityIsRequired(t *testing.T) {
	_, err := quic.New(transport.Options{Self: 1, Cluster: "c"})
	if !errors.Is(err, transport.ErrIdentityRequired) {
		t.Errorf("New without an identity: %v, want %v", err, transport.ErrIdentityRequired)
	}
}
