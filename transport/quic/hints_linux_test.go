package quic_test

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
)

// watchedPair connects two nodes. It returns the peers that node 1 reports as closed.
func watchedPair(t *testing.T) (*nodePair, <-chan raft.NodeID) {
	p := newNodePair(t)
	a := p.open(1, 1, "")
	b := p.open(2, 1, "")
	closed := make(chan raft.NodeID, 1<<12)
	a.WatchPorts(func(id raft.NodeID) { closed <- id })
	p.start(1, b.Addr())
	p.start(2, a.Addr())
	p.awaitDelivery(1, 2, 1)
	p.awaitDelivery(2, 1, 2)
	return p, closed
}

// ICMP is unauthenticated, so it must not close a connection or the transport.
func TestClosedPortIsReportedAndClosesNothing(t *testing.T) {
	p, closed := watchedPair(t)
	a := p.nodes[1]
	b := p.nodes[2]
	if err := b.SimulateCrash(); err != nil {
		t.Fatal(err)
	}

	before := a.Metrics().Disconnects
	// Without probes, QUIC's few retransmissions would not cause this many reports.
	for reports, deadline := 0, time.After(deliveryTimeout); reports < 100; {
		a.ProbePort(2)
		select {
		case id := <-closed:
			reports++
			if id != 2 {
				t.Fatalf("got a report of node %d, want 2", id)
			}
		case <-time.After(100 * time.Millisecond):
		case <-deadline:
			t.Fatalf("got %d reports of the crashed node, want 100", reports)
		}
	}

	if from, to := a.Connections(); len(from) != 1 || len(to) != 1 || a.Metrics().Disconnects != before {
		t.Errorf("after ICMP errors: connections from %v and to %v, want node 2 and no disconnect; metrics:\n%v",
			from, to, a.Metrics())
	}

	p.open(2, 2, b.Addr())
	p.start(2, a.Addr())
	p.awaitDelivery(2, 1, 3)
	p.awaitDelivery(1, 2, 4)
}

func TestProbesOfRunningPeerHaveNoEffect(t *testing.T) {
	p, closed := watchedPair(t)
	a := p.nodes[1]
	before := a.Metrics().Disconnects
	for seq := range uint64(20) {
		a.ProbePort(2)
		a.ProbePort(3) // not a peer
		p.awaitDelivery(1, 2, 10+seq)
	}
	if got := a.Metrics().Disconnects - before; len(closed) != 0 || got != 0 {
		t.Errorf("got %d reports and %d disconnects, want none", len(closed), got)
	}
}
