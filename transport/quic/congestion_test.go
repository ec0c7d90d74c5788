package quic_test

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/faults"
	"github.com/raftmark/raftmark/transport/transporttest"
)

// The same long and lossy link first carries single small entries, and then gets a backlog.
func TestCongestionWindowLimitsOnlyHeavyLoad(t *testing.T) {
	t.Parallel()
	p := newNodePair(t)
	for id := 1; id <= 2; id++ {
		links := faults.New(faults.DatagramLevel, uint64(id))
		if err := links.Add(
			faults.Rule{Direction: faults.Out, Action: faults.Delay, Delay: faults.Duration(75 * time.Millisecond)},
			faults.Rule{Direction: faults.Out, Action: faults.Drop, Probability: 0.05},
		); err != nil {
			t.Fatal(err)
		}
		p.nodes[id] = newTransport(t, transport.Options{
			Self:            raft.NodeID(id),
			Cluster:         "pair",
			Incarnation:     1,
			Identity:        p.identities[id],
			Faults:          links,
			DeadPeerTimeout: transporttest.Patience(),
		})
	}

	p.start(1, p.nodes[2].Addr())
	p.start(2, p.nodes[1].Addr())
	p.awaitDelivery(1, 2, 1)
	ticker := time.NewTicker(100 * time.Millisecond)
	defer ticker.Stop()

	send := func(bytes int) (limited time.Duration) {
		p.nodes[1].Send(raft.Message{
			Kind: raft.MsgAppend,
			From: 1,
			To:   2,
			Term: 1,
			Span: raft.Span{Entries: []raft.Entry{{Term: 1, Kind: raft.EntryCommand, Data: make([]byte, bytes)}}},
		})
		<-ticker.C
		return p.nodes[1].CongestionLimited()[2]
	}

	for range 10 {
		if limited := send(16); limited > 0 {
			t.Fatalf("a light load was limited for %v", limited)
		}
	}

	for deadline := time.Now().Add(transporttest.Patience()); send(64<<10) == 0; {
		if time.Now().After(deadline) {
			t.Fatal("a heavy load was never limited by the congestion window")
		}
	}
}
