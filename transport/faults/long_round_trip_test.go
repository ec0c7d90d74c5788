package faults_test

import (
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/faults"
	"github.com/raftmark/raftmark/transport/identity"
	"github.com/raftmark/raftmark/transport/quic"
	"github.com/raftmark/raftmark/transport/tcp"
)

// satelliteRTT is the round-trip time of a geostationary link.
const satelliteRTT = 800 * time.Millisecond

// satelliteNode is one end of a satellite link.
type satelliteNode struct {
	node
	metrics func() transport.Metrics
	// lastSeq is the Seq of the last message that each lane (traffic class) delivered.
	lastSeq [transport.LaneCount]atomic.Uint64
}

// startSatellitePair starts two nodes at the same time. Each node delays its outbound traffic by half of the round-trip
// time.
func startSatellitePair(t *testing.T, kind string, o transport.Options) (nodes [2]*satelliteNode) {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}

	authority, err := identity.NewAuthority("faults")
	must(err)
	addresses := map[raft.NodeID]string{}
	for i := range nodes {
		o.Self = raft.NodeID(i + 1)
		o.Cluster = "faults"
		level := faults.ConnectionLevel
		if kind == "quic" {
			level = faults.DatagramLevel
		}

		links := faults.New(level, 1)
		t.Cleanup(func() { _ = links.Close() })
		must(links.Add(faults.Rule{Direction: faults.Out, Action: faults.Delay, Delay: faults.Duration(satelliteRTT / 2)}))
		o.Faults = links
		if kind != "tcp" {
			o.Identity, err = authority.Issue(o.Self)
			must(err)
		}

		var endpoint interface {
			node
			Metrics() transport.Metrics
		}
		if kind == "quic" {
			endpoint, err = quic.New(o)
		} else {
			endpoint, err = tcp.New(o)
		}

		must(err)
		t.Cleanup(func() { _ = endpoint.Close() })
		nodes[i], addresses[o.Self] = &satelliteNode{node: endpoint, metrics: endpoint.Metrics}, endpoint.Addr()
	}

	for _, n := range nodes {
		must(n.SetPeers(addresses, 0))
		deliver := func(m raft.Message) { n.lastSeq[transport.LaneOf(m.Kind)].Store(m.Seq) }
		must(n.Start(deliver, func(raft.NodeID, bool) {}))
	}
	return nodes
}

// exchangeOnAllLanes sends messages on every lane in both directions, until each lane delivers a message that was sent
// at least five round trips after the start. That allows three round trips to connect, and two more in which a peer
// could wrongly close the connection. The Seq field carries the send time.
func exchangeOnAllLanes(t *testing.T, nodes [2]*satelliteNode) {
	t.Helper()
	tick := time.NewTicker(100 * time.Millisecond)
	defer tick.Stop()
	for begin := time.Now(); time.Since(begin) < waitTimeout; <-tick.C {
		done := true
		now := uint64(time.Since(begin))
		for i, n := range nodes {
			for _, kind := range []raft.MessageKind{raft.MsgHeartbeat, raft.MsgAppend, raft.MsgSnapshot} {
				m := raft.Message{Kind: kind, From: raft.NodeID(i + 1), To: raft.NodeID(2 - i), Term: 1, Seq: now}
				if kind == raft.MsgSnapshot {
					m.Chunk = &raft.Chunk{Snapshot: raft.Snapshot{Configuration: raft.NewConfiguration(1, 2)}}
				}
				n.Send(m)
				done = done && n.lastSeq[transport.LaneOf(kind)].Load() >= uint64(5*satelliteRTT)
			}
		}
		if done {
			return
		}
	}

	t.Fatalf("some lanes delivered no recent message within %v; node 1:\n%vnode 2:\n%v", waitTimeout, nodes[0].metrics(),
		nodes[1].metrics())
}

// TestLongRoundTrip connects two nodes over a satellite link. With the default options every lane must deliver, but a
// busy host may cause a disconnect. With timeouts that are tuned for the link, there must be no disconnect.
func TestLongRoundTrip(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	var cases sync.WaitGroup // the cases mostly sleep, so run them all at once, whatever the CPU count
	defer cases.Wait()

	for _, kind := range []string{"tcp", "tls", "quic"} {
		cases.Go(func() {
			t.Run(kind+"/defaults", func(t *testing.T) {
				exchangeOnAllLanes(t,
					startSatellitePair(t, kind, transport.Options{}))
			})
		})
		cases.Go(func() {
			t.Run(kind+"/stable", func(t *testing.T) {
				o := transport.Options{RoundTripMax: 3 * time.Second, DeadPeerTimeout: 16 * time.Second}
				nodes := startSatellitePair(t, kind, o)
				exchangeOnAllLanes(t, nodes)
				for i, n := range nodes {
					if m := n.metrics(); m.Disconnects != 0 {
						t.Errorf("node %d lost %d connections, want none:\n%v", i+1, m.Disconnects, m)
					}
				}
			})
		})
	}
}
