package quic_test

import (
	"fmt"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport/faults"
)

// connect opens and starts both nodes, and waits until each reaches the other.
func (p *nodePair) connect() {
	a := p.open(1, 1, "")
	b := p.open(2, 1, "")
	p.start(1, b.Addr())
	p.start(2, a.Addr())
	p.awaitDelivery(1, 2, 1)
	p.awaitDelivery(2, 1, 2)
}

func TestFECIsUsedOnlyIfBothNodesOfferIt(t *testing.T) {
	for _, fec := range [][3]bool{{1: true}, {2: true}, {1: true, 2: true}} {
		p := newNodePair(t)
		p.fec = fec
		p.connect()
		for id := 1; id <= 2; id++ {
			m := p.nodes[id].Metrics().FEC
			both := fec[1] && fec[2]
			if (m != nil) != fec[id] || (m != nil && ((m.Peers == 1) != both || (m.SourcePackets > 0) != both)) {
				t.Errorf("FEC set on %v: node %d has the FEC metrics %+v", fec[1:], id, m)
			}
			if remedy := p.nodes[id].Remedy(raft.NodeID(3 - id)); strings.Contains(remedy, "quic_fec") == both {
				t.Errorf("FEC set on %v: node %d would advise %q", fec[1:], id, remedy)
			}
		}
	}
}

func TestFECCanBeSwitchedByRestart(t *testing.T) {
	for _, c := range []struct{ before, after, dials bool }{
		{false, true, true}, {true, false, true}, {true, true, true}, {true, true, false},
	} {
		t.Run(fmt.Sprintf("%+v", c), func(t *testing.T) {
			p := newNodePair(t)
			p.fec = [3]bool{1: true, 2: c.before}
			p.connect()
			if err := p.nodes[2].SimulateCrash(); err != nil {
				t.Fatal(err)
			}
			p.fec[2] = c.after
			p.open(2, 2, p.nodes[2].Addr())
			if c.dials {
				p.start(2, p.nodes[1].Addr())
				p.awaitDelivery(2, 1, 3)
			} else {
				p.start(2, unusedAddress) // node 1 learns of the restart from a stateless reset
			}
			p.awaitDelivery(1, 2, 4)
			if m := p.nodes[1].Metrics().FEC; (m.Peers == 1) != c.after {
				t.Errorf("node 1 uses FEC with %d peers", m.Peers)
			}
		})
	}
}

func TestFECRepairsInjectedLoss(t *testing.T) {
	for _, direction := range []faults.Direction{faults.Out, faults.In} {
		p := newNodePair(t)
		p.fec, p.faults = [3]bool{1: true, 2: true}, [3]*faults.Links{}
		lossy := faults.New(faults.DatagramLevel, 1)
		if direction == faults.Out {
			p.faults[1] = lossy
		} else {
			p.faults[2] = lossy
		}
		p.connect()
		if err := lossy.Add(faults.Rule{Direction: direction, Action: faults.Drop, Probability: 0.03}); err != nil {
			t.Fatal(err)
		}
		p.awaitRepairs(1)
	}
}

// awaitRepairs sends entries from a node until its peer has repaired 20 more packets.
func (p *nodePair) awaitRepairs(from int) {
	p.t.Helper()
	receiver := p.nodes[3-from]
	want := receiver.Metrics().FEC.Repaired + 20
	for timeout := time.After(deliveryTimeout); receiver.Metrics().FEC.Repaired < want; {
		p.sendEntry(from, raft.MsgAppend, 0, 32<<10)
		select {
		case <-p.delivered[3-from]:
		case <-timeout:
			p.t.Fatalf("want %d repaired packets from node %d; metrics:\n%v", want, from, receiver.Metrics())
		}
	}
}

// startNAT relays the datagrams of a client to a server, and drops every 40th. rebind changes their source port.
func startNAT(t *testing.T, clientAddr, serverAddr string) (address string, rebind func()) {
	client, _ := net.ResolveUDPAddr("udp", clientAddr)
	server, _ := net.ResolveUDPAddr("udp", serverAddr)
	relay := func(from net.PacketConn, via func() net.PacketConn, to net.Addr) {
		buffer := make([]byte, 1<<16)
		for count := 1; ; count++ {
			n, _, err := from.ReadFrom(buffer)
			if err != nil {
				return
			}
			if count%40 != 0 {
				_, _ = via().WriteTo(buffer[:n], to)
			}
		}
	}

	inside := listenUDP(t)
	var outside atomic.Pointer[net.PacketConn]
	rebind = func() {
		next := listenUDP(t)
		go relay(next, func() net.PacketConn { return inside }, client)
		if old := outside.Swap(&next); old != nil {
			_ = (*old).Close()
		}
	}

	rebind()
	go relay(inside, func() net.PacketConn { return *outside.Load() }, server)
	return inside.LocalAddr().String(), rebind
}

func TestFECFollowsNATRebinding(t *testing.T) {
	p := newNodePair(t)
	p.fec = [3]bool{1: true, 2: true}
	client := p.open(1, 1, "")
	server := p.open(2, 1, "")
	nat, rebind := startNAT(t, client.Addr(), server.Addr())
	// Node 2 learns of node 1 from its handshake, so the only connection passes through the NAT.
	if err := server.Start(func(m raft.Message) { p.delivered[2] <- m }, func(raft.NodeID, bool) {}); err != nil {
		t.Fatal(err)
	}
	p.start(1, nat)
	p.awaitDelivery(1, 2, 1)
	p.awaitDelivery(2, 1, 2)
	rebind()
	p.awaitRepairs(1)
	p.awaitRepairs(2)
	if m := server.Metrics(); m.FEC.Peers != 1 || m.Disconnects > 0 {
		t.Errorf("want one FEC peer and no disconnect; metrics:\n%v", m)
	}
}
