package faults_test

import (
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

const waitTimeout = time.Minute

type node interface {
	Addr() string
	SetPeers(peers map[raft.NodeID]string, removedUpTo raft.NodeID) error
	Start(deliver func(raft.Message), peer func(id raft.NodeID, up bool)) error
	Send(m raft.Message) bool
	Close() error
}

// startPair starts nodes 1 and 2 on the given transport, with fault injection on node 1. Each node delivers messages to
// its channel in inboxes. Both arrays are indexed by node ID.
func startPair(t *testing.T, kind string) (l *faults.Links, nodes [3]node, inboxes [3]chan raft.Message) {
	t.Helper()
	level := faults.ConnectionLevel
	if kind == "quic" {
		level = faults.DatagramLevel
	}

	l = faults.New(level, 1)
	authority, err := identity.NewAuthority("faults")
	if err != nil {
		t.Fatal(err)
	}

	addresses := map[raft.NodeID]string{}
	for id := raft.NodeID(1); id <= 2; id++ {
		o := transport.Options{Self: id, Cluster: "faults", DeadPeerTimeout: 300 * time.Millisecond}
		if id == 1 {
			o.Faults = l
		}
		if kind != "tcp" {
			if o.Identity, err = authority.Issue(id); err != nil {
				t.Fatal(err)
			}
		}
		if kind == "quic" {
			nodes[id], err = quic.New(o)
		} else {
			nodes[id], err = tcp.New(o)
		}
		if err != nil {
			t.Fatal(err)
		}

		addresses[id] = nodes[id].Addr()
		t.Cleanup(func() { _ = nodes[id].Close() })
	}
	t.Cleanup(func() { _ = l.Close() })

	for id := raft.NodeID(1); id <= 2; id++ {
		inbox := make(chan raft.Message, 4096)
		inboxes[id] = inbox
		deliver := func(m raft.Message) {
			select {
			case inbox <- m:
			default:
			}
		}
		if err := nodes[id].SetPeers(addresses, 0); err != nil {
			t.Fatal(err)
		}
		if err := nodes[id].Start(deliver, func(raft.NodeID, bool) {}); err != nil {
			t.Fatal(err)
		}
	}
	return l, nodes, inboxes
}

// sendHeartbeat sends one heartbeat with the given term.
func sendHeartbeat(n node, from, to raft.NodeID, term raft.Term) {
	n.Send(raft.Message{Kind: raft.MsgHeartbeat, From: from, To: to, Term: term})
}

// sendUntilReceived sends heartbeats with the given term until one arrives, and returns the time since the last send.
func sendUntilReceived(
	t *testing.T, n node, from, to raft.NodeID, inbox chan raft.Message, term raft.Term,
) time.Duration {
	t.Helper()
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for begin := time.Now(); time.Since(begin) < waitTimeout; {
		sendTime := time.Now()
		sendHeartbeat(n, from, to, term)
		select {
		case m := <-inbox:
			if m.Term == term {
				return time.Since(sendTime)
			}
		case <-tick.C:
		}
	}
	t.Fatalf("no message from node %d reached node %d", from, to)
	return 0
}

func forEachTransport(t *testing.T, test func(t *testing.T, kind string)) {
	for _, kind := range []string{"tcp", "tls", "quic"} {
		t.Run(kind, func(t *testing.T) { test(t, kind) })
	}
}

func TestIsolatedNode(t *testing.T) {
	need.FullSuite(t)
	forEachTransport(t, func(t *testing.T, kind string) {
		l, nodes, inboxes := startPair(t, kind)
		sendUntilReceived(t, nodes[1], 1, 2, inboxes[2], 1)
		sendUntilReceived(t, nodes[2], 2, 1, inboxes[1], 1)
		if err := l.Add(faults.Rule{Direction: faults.Both, Action: faults.Cut}); err != nil {
			t.Fatal(err)
		}

		// Long enough for each side to detect the cut, disconnect and redial.
		for end := time.Now().Add(700 * time.Millisecond); time.Now().Before(end); time.Sleep(10 * time.Millisecond) {
			sendHeartbeat(nodes[1], 1, 2, 2)
			sendHeartbeat(nodes[2], 2, 1, 2)
		}

		for id := 1; id <= 2; id++ {
			for len(inboxes[id]) > 0 {
				if m := <-inboxes[id]; m.Term == 2 {
					t.Fatalf("node %d received %+v although the link is cut", id, m)
				}
			}
		}

		if l.Rules()[0].Hits == 0 {
			t.Error("the cut rule has no hits")
		}
		l.Clear("")
		sendUntilReceived(t, nodes[1], 1, 2, inboxes[2], 3)
		sendUntilReceived(t, nodes[2], 2, 1, inboxes[1], 3)
	})
}

// A one-way cut leaves the other direction working, at least until the sender stalls for lack of acknowledgments.
func TestOneWayCut(t *testing.T) {
	forEachTransport(t, func(t *testing.T, kind string) {
		for direction, blockedSender := range map[faults.Direction]raft.NodeID{faults.Out: 1, faults.In: 2} {
			l, nodes, inboxes := startPair(t, kind)
			otherNode := 3 - blockedSender
			sendUntilReceived(t, nodes[1], 1, 2, inboxes[2], 1)
			sendUntilReceived(t, nodes[2], 2, 1, inboxes[1], 1)
			if err := l.Add(faults.Rule{Peer: 2, Direction: direction, Action: faults.Cut}); err != nil {
				t.Fatal(err)
			}
			sendHeartbeat(nodes[blockedSender], blockedSender, otherNode, 2)
			sendUntilReceived(t, nodes[otherNode], otherNode, blockedSender, inboxes[blockedSender], 2)
			select {
			case m := <-inboxes[otherNode]:
				if m.Term == 2 {
					t.Errorf("%s: received %+v although that direction is cut", direction, m)
				}
			case <-time.After(50 * time.Millisecond):
			}
			l.Clear("")
			sendUntilReceived(t, nodes[blockedSender], blockedSender, otherNode, inboxes[otherNode], 3)
		}
	})
}

func TestSlowLossyLink(t *testing.T) {
	const delay = 10 * time.Millisecond
	forEachTransport(t, func(t *testing.T, kind string) {
		l, nodes, inboxes := startPair(t, kind)
		sendUntilReceived(t, nodes[1], 1, 2, inboxes[2], 1)
		if err := l.Add(
			faults.Rule{Direction: faults.Out, Action: faults.Delay, Delay: faults.Duration(delay)},
			faults.Rule{Direction: faults.Both, Action: faults.Drop, Probability: .1},
			faults.Rule{Direction: faults.Out, Action: faults.Bandwidth, Bandwidth: 10 << 20},
		); err != nil {
			t.Fatal(err)
		}

		begin := time.Now()
		if elapsed := sendUntilReceived(t, nodes[1], 1, 2, inboxes[2], 2); elapsed > waitTimeout ||
			time.Since(begin) < delay {
			t.Errorf("the heartbeat arrived after %v, want at least %v", time.Since(begin), delay)
		}

		for term := raft.Term(3); term < 100; term++ {
			sendHeartbeat(nodes[1], 1, 2, term)
		}
		for want := raft.Term(3); want < 100; {
			select {
			case m := <-inboxes[2]:
				if m.Term < want-1 || m.Term > want {
					t.Fatalf("got term %d after term %d: a heartbeat was lost or reordered", m.Term, want-1)
				}
				want = m.Term + 1
			case <-time.After(waitTimeout):
				t.Fatalf("the heartbeat with term %d did not arrive", want)
			}
		}

		for _, r := range l.Rules() {
			if r.Action != faults.Drop && r.Hits == 0 {
				t.Errorf("rule %+v has no hits", r)
			}
		}
	})
}

// Close must return promptly even if the transport's links are cut.
func TestCloseReturnsDuringCut(t *testing.T) {
	forEachTransport(t, func(t *testing.T, kind string) {
		l, nodes, inboxes := startPair(t, kind)
		sendUntilReceived(t, nodes[1], 1, 2, inboxes[2], 1)
		if err := l.Add(faults.Rule{Direction: faults.Both, Action: faults.Cut}); err != nil {
			t.Fatal(err)
		}
		for range 100 {
			sendHeartbeat(nodes[1], 1, 2, 2)
		}
		begin := time.Now()
		if err := nodes[1].Close(); err != nil || time.Since(begin) > 3*time.Second {
			t.Errorf("Close took %v and returned %v, want at most 3 s and no error", time.Since(begin), err)
		}
	})
}
