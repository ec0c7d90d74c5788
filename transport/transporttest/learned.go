package transporttest

import (
	"errors"
	"reflect"
	"sync"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
)

func testLearned(e *env) {
	e.each([]subcase{
		{"answered", testAnswered, false},
		{"made_peer", testLearnedBecomesConfigured, false},
		{"most", testLearnedLimit, false},
		{"forgotten", testForgotten, false},
		{"moved", testLearnedMoved, true},
		{"address", testInvalidAddress, true},
		{"removed", testRemovedIsNotLearned, false},
	})
}

// learnedPair starts two nodes. The first has the second as a configured peer. The second has no configured peers, so
// the first becomes its learned peer by connecting.
func (e *env) learnedPair(change func(*transport.Options)) (a, b *node) {
	options := e.options(2)
	if change != nil {
		change(&options)
	}
	a, b = e.open(e.options(1)), e.open(options)
	b.start(nil)
	a.start(map[raft.NodeID]string{2: b.addr})
	return a, b
}

func testAnswered(e *env) {
	a, b := e.learnedPair(nil)
	a.sendUntilReceived(b, heartbeat(1, 2, 1))
	if b.Metrics().Connects != 0 {
		e.Error("a learned peer was dialed although nothing was sent to it")
	}

	for seq, kind := range []raft.MessageKind{raft.MsgVoteReply, raft.MsgAppendReply, raft.MsgSnapshotReply} {
		m := exampleOf(kind, 2, 1)
		m.Seq = uint64(seq)
		b.push(m)
		if got := a.receive(); !sameMessage(got, m) {
			e.Errorf("got %+v, want %+v", got, m)
		}
	}

	if m := b.Metrics(); m.Peers != 0 || m.LearnedPeers != 1 {
		e.Errorf("%d peers and %d learned ones, want 0 and 1", m.Peers, m.LearnedPeers)
	}
}

// testLearnedBecomesConfigured passes a learned peer to SetPeers. Its connections must stay open.
func testLearnedBecomesConfigured(e *env) {
	a, b := e.learnedPair(nil)
	a.sendUntilReceived(b, heartbeat(1, 2, 1))
	b.push(heartbeat(2, 1, 1))
	a.receive()
	b.setPeers(map[raft.NodeID]string{1: a.addr}, 1)
	if m := b.Metrics(); m.Peers != 1 || m.LearnedPeers != 0 {
		e.Errorf("%d peers and %d learned ones, want 1 and 0", m.Peers, m.LearnedPeers)
	}
	e.eventually("both lanes are connected without being used", func() bool { return b.Metrics().Connects >= 2 })
	a.sendUntilReceived(b, heartbeat(1, 2, 2))
	e.eventually("every lane in use is connected", func() bool { return b.connected(1) == 4 && a.connected(2) == 4 })
}

func testLearnedLimit(e *env) {
	a, b := e.learnedPair(func(o *transport.Options) { o.LearnedPeersMax = 1 })
	a.sendUntilReceived(b, heartbeat(1, 2, 1))
	third := e.open(e.options(3))
	third.start(map[raft.NodeID]string{2: b.addr})
	e.refused(third, b, transport.RefusedConnLimit)
	if err := a.Close(); err != nil {
		e.Fatal(err)
	}
	third.sendUntilReceived(b, heartbeat(3, 2, 2)) // the disconnected peer is evicted
	if n := b.Metrics().LearnedPeers; n != 1 {
		e.Errorf("%d learned peers, want 1", n)
	}
}

func testForgotten(e *env) {
	a, b := e.learnedPair(func(o *transport.Options) { o.LearnedIdleTimeout = 20 * time.Millisecond })
	a.sendUntilReceived(b, heartbeat(1, 2, 1))
	time.Sleep(2 * 20 * time.Millisecond) // a connected peer is not idle
	if !b.Send(heartbeat(2, 1, 1)) {
		e.Error("a learned peer was forgotten while it was connected")
	}

	a.receive()
	if err := a.Close(); err != nil {
		e.Fatal(err)
	}

	e.eventually("the peer is forgotten", func() bool { return b.Metrics().LearnedPeers == 0 })
	before := b.Metrics().Drops["unknown_peer"]
	if b.Send(heartbeat(2, 1, 2)) || b.Metrics().Drops["unknown_peer"] != before+1 {
		e.Error("a message to a forgotten peer was accepted, or not counted as dropped")
	}
}

// testLearnedMoved restarts a learned peer at another address, which it advertises when it connects.
func testLearnedMoved(e *env) {
	a, b := e.learnedPair(nil)
	a.sendUntilReceived(b, heartbeat(1, 2, 1))
	b.push(heartbeat(2, 1, 1))
	a.receive()
	if err := a.Close(); err != nil {
		e.Fatal(err)
	}
	moved := e.open(e.options(1))
	moved.start(map[raft.NodeID]string{2: b.addr})
	moved.sendUntilReceived(b, heartbeat(1, 2, 2))
	b.sendUntilReceived(moved, heartbeat(2, 1, 3))
}

func testInvalidAddress(e *env) {
	options := e.options(1)
	options.Advertise = "127.0.0.1:0"
	a := e.open(options)
	b := e.open(e.options(2))
	b.start(nil)
	a.start(map[raft.NodeID]string{2: b.addr})
	e.refused(a, b, transport.RefusedAddress)
	e.refusedBy(a, transport.RefusedAddress)
	b.setPeers(map[raft.NodeID]string{1: a.addr}, 0) // a configured peer's advertised address is ignored
	b.sendUntilReceived(a, heartbeat(2, 1, 1))
	a.sendUntilReceived(b, heartbeat(1, 2, 1))
}

func testRemovedIsNotLearned(e *env) {
	a := e.open(e.options(1))
	b := e.open(e.options(2))
	b.setPeers(nil, 1)
	if err := b.Start(func(m raft.Message) { b.messages <- m }, b.hear); err != nil {
		e.Fatal(err)
	}
	a.start(map[raft.NodeID]string{2: b.addr})
	e.refused(a, b, transport.RefusedRemoved)
	e.refusedBy(a, transport.RefusedRemoved)
}

// refusedBy waits until n has received a refusal for reason.
func (e *env) refusedBy(n *node, reason transport.Refusal) {
	e.Helper()
	e.eventually("the refused node receives the reason", func() bool { return n.Metrics().RefusedBy[reason.String()] > 0 })
}

// gate implements Options.Admit with a fixed set of disk IDs, and counts its calls.
type gate struct {
	mu    sync.Mutex
	known map[raft.NodeID]uint64
	asked map[raft.NodeID]int // number of calls per node in which Handshake.Proposed was false
}

func newGate(known map[raft.NodeID]uint64) *gate {
	return &gate{known: known, asked: map[raft.NodeID]int{}}
}

func (g *gate) admit(handshake transport.Handshake) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if !handshake.Proposed {
		g.asked[handshake.Node]++
	}
	if g.known[handshake.Node] != handshake.Disk {
		return errors.New("known with another disk")
	}
	return nil
}

func (g *gate) times(node raft.NodeID) int {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.asked[node]
}

func testDisk(e *env) {
	e.each([]subcase{
		{"admitted", testDiskAdmitted, false},
		{"hello", testDiskInHandshake, false},
		{"welcome", testDiskInHandshakeReply, false},
		{"learned", testDiskOfLearnedPeer, false},
		{"life", testRolledBackPeer, false},
	})
}

// testRolledBackPeer checks that both ends receive the complete handshake, and that Admit can choose the refusal
// reason.
func testRolledBackPeer(e *env) {
	handshakes := map[raft.NodeID]transport.Handshake{
		1: {
			Node:        1,
			Disk:        100,
			Incarnation: 11,
			Nonce:       12,
			Previous:    []uint64{13, 14},
			ClusterInfo: transport.ClusterInfo{ClusterID: 15, LeaseMax: time.Second},
		},
		2: {Node: 2, Disk: 200, Incarnation: 1<<64 - 1, Nonce: 1<<64 - 2, ClusterInfo: transport.ClusterInfo{Founders: 16}},
	}

	heard := make(chan transport.Handshake, 64)
	open := func(id raft.NodeID, admit func(transport.Handshake) error) *node {
		options := e.options(id)
		handshake := handshakes[id]
		options.Disk = handshake.Disk
		options.Incarnation = handshake.Incarnation
		options.Nonce = handshake.Nonce
		options.Previous = handshake.Previous
		options.ClusterInfo = func() transport.ClusterInfo { return handshake.ClusterInfo }
		options.Admit = func(g transport.Handshake) error {
			select {
			case heard <- g:
			default:
			}
			return admit(g)
		}

		return e.open(options)
	}
	a := open(1, func(transport.Handshake) error { return nil })
	b := open(2, func(transport.Handshake) error {
		return transport.Refused(transport.RefusedIncarnation, "a later one was seen")
	})
	b.start(map[raft.NodeID]string{1: a.addr})
	a.start(map[raft.NodeID]string{2: b.addr})
	e.refused(a, b, transport.RefusedIncarnation)
	e.refusedBy(a, transport.RefusedIncarnation)
	e.eventually("both nodes log the reason", func() bool {
		return a.log.contains("was rolled back or copied") && b.log.contains("a later one was seen")
	})

	seen := map[raft.NodeID]bool{}
	e.eventually("both handshakes were received", func() bool {
		select {
		case g := <-heard:
			seen[g.Node] = true
			g.Proposed = false
			if want := handshakes[g.Node]; !reflect.DeepEqual(g, want) {
				e.Fatalf("received %+v, want %+v", g, want)
			}
		default:
		}
		return seen[1] && seen[2]
	})
}

// disks creates two nodes with disk IDs 100 and 200, which use the given gates as Options.Admit.
func (e *env) disks(first, second *gate) (a, b *node) {
	open := func(id raft.NodeID, g *gate) *node {
		options := e.options(id)
		options.Disk = 100 * uint64(id)
		if g != nil {
			options.Admit = g.admit
		}
		return e.open(options)
	}
	return open(1, first), open(2, second)
}

func testDiskAdmitted(e *env) {
	g1 := newGate(map[raft.NodeID]uint64{2: 200})
	g2 := newGate(map[raft.NodeID]uint64{1: 100})
	a, b := e.disks(g1, g2)
	peers := addresses(a, b)
	a.start(peers)
	b.start(peers)
	a.sendUntilReceived(b, heartbeat(1, 2, 1))
	b.sendUntilReceived(a, heartbeat(2, 1, 1))
	if g1.times(2) == 0 || g2.times(1) == 0 {
		e.Errorf("Admit was called %d and %d times, want both before the first message", g1.times(2), g2.times(1))
	}
}

func testDiskInHandshake(e *env) {
	a, b := e.disks(nil, newGate(map[raft.NodeID]uint64{1: 99}))
	b.start(map[raft.NodeID]string{1: a.addr})
	a.start(map[raft.NodeID]string{2: b.addr})
	e.refused(a, b, transport.RefusedDisk)
	e.refusedBy(a, transport.RefusedDisk)
	e.eventually("both nodes log the reason", func() bool {
		return a.log.contains("a wiped node must join under a new id") && b.log.contains("with another disk")
	})
}

// testDiskInHandshakeReply dials a node with an unexpected disk ID. The dialer must refuse it before sending any
// message. The accepting node must not record the dialer as its peer, because the dialer could be a different node with
// the same ID.
func testDiskInHandshakeReply(e *env) {
	g := newGate(map[raft.NodeID]uint64{1: 100})
	a, b := e.disks(newGate(map[raft.NodeID]uint64{2: 99}), g)
	b.start(nil)
	a.start(map[raft.NodeID]string{2: b.addr})
	e.refused(a, b, transport.RefusedDisk)
	if n := a.Metrics().Refusals["disk"]; n == 0 {
		e.Error("the dialer did not count its refusal")
	}
	e.refusedBy(b, transport.RefusedDisk)
	if g.times(1) > 0 {
		e.Error("the dialer was recorded as a peer before it had accepted the handshake reply")
	}
}

func testDiskOfLearnedPeer(e *env) {
	a, b := e.disks(nil, newGate(nil))
	b.start(nil)
	a.start(map[raft.NodeID]string{2: b.addr})
	e.refused(a, b, transport.RefusedDisk)
	if n := b.Metrics().LearnedPeers; n != 0 {
		e.Errorf("%d learned peers, want 0, because the node was refused for its disk ID", n)
	}
}
