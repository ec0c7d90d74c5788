package quic_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport/faults"
)

// connect opens and starts both nodes, and waits until each reaches the other.
func (p *nodePair) connect() {
	a, b := p.open(1, 1, ""), p.open(2, 1, "")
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
			m, both := p.nodes[id].Metrics().FEC, fec[1] && fec[2]
			if (m != nil) != fec[id] || m != nil && ((m.Peers == 1) != both || (m.SourcePackets > 0) != both) {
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
		for timeout := time.After(deliveryTimeout); p.nodes[2].Metrics().FEC.Repaired < 20; {
			p.nodes[1].Send(raft.Message{
				Kind: raft.MsgAppend, From: 1, To: 2, Term: 1,
				Span: raft.Span{Entries: []raft.Entry{{Term: 1, Kind: raft.EntryCommand, Data: make([]byte, 32<<10)}}},
			})
			select {
			case <-p.delivered[2]:
			case <-timeout:
				t.Fatalf("direction %v: want 20 repaired packets; metrics:\n%v", direction, p.nodes[2].Metrics())
			}
		}
	}
}
