package transporttest

import (
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
)

func testAdmission(e *env) {
	e.each([]subcase{
		{"cluster", testWrongCluster, false},
		{"unknown_peer", testUnknownPeer, false},
		{"from", testWrongFrom, false},
		{"node", testWrongNode, true},
		{"self", testSelf, true},
		{"incarnation", testIncarnation, true},
	})
}

// unwanted is the Seq of messages that must not arrive.
const unwanted = 999

// refused waits until either node has refused the other for one of the reasons, and checks that no message was
// delivered.
func (e *env) refused(from, to *node, reasons ...transport.Refusal) {
	e.Helper()
	e.eventually("the connection is refused", func() bool {
		from.Send(heartbeat(from.id, to.id, unwanted))
		for _, reason := range reasons {
			if from.Metrics().Refusals[reason.String()]+to.Metrics().Refusals[reason.String()] > 0 {
				return true
			}
		}
		return false
	})

	for len(to.messages) > 0 {
		if m := to.receive(); m.Seq == unwanted {
			e.Errorf("node %d received %+v", to.id, m)
		}
	}

	if metrics := from.Metrics(); metrics.Lanes[0].MessagesSent > 0 {
		e.Errorf("node %d sent messages:\n%v", from.id, metrics)
	}
}

func testWrongCluster(e *env) {
	foreign := e.options(1)
	foreign.Cluster = "elsewhere"
	a := e.open(foreign)
	b := e.open(e.options(2))
	b.start(map[raft.NodeID]string{1: a.addr})
	a.start(map[raft.NodeID]string{2: b.addr})
	e.refused(a, b, transport.RefusedCluster, transport.RefusedIdentity)
}

func testUnknownPeer(e *env) {
	options := e.options(2)
	options.PeersOnly = true
	a := e.open(e.options(1))
	b := e.open(options)
	b.start(nil)
	a.start(map[raft.NodeID]string{2: b.addr})
	e.refused(a, b, transport.RefusedUnknownPeer)
}

// testWrongNode dials node 2 as if it were node 3.
func testWrongNode(e *env) {
	options := e.options(1)
	options.PeersOnly = true // so that node 1 refuses connections from node 2
	a := e.open(options)
	b := e.open(e.options(2))
	b.start(map[raft.NodeID]string{1: a.addr})
	a.start(map[raft.NodeID]string{3: b.addr})
	a.Send(heartbeat(1, 3, 1))
	e.refused(a, b, transport.RefusedNode, transport.RefusedIdentity)
}

// testSelf connects two nodes that both claim to be node 1.
func testSelf(e *env) {
	a := e.open(e.options(1))
	b := e.open(e.options(1))
	b.start(nil)
	a.start(map[raft.NodeID]string{2: b.addr})
	e.refused(a, b, transport.RefusedSelf, transport.RefusedNode, transport.RefusedIdentity)
}

func testWrongFrom(e *env) {
	nodes := e.cluster(2, nil)
	e.eventually("the connection is closed for a message with another sender", func() bool {
		nodes[0].Send(heartbeat(7, 2, 1))
		return nodes[1].Metrics().Refusals[transport.RefusedFrom.String()] > 0
	})
	if len(nodes[1].messages) > 0 {
		e.Errorf("delivered %+v", <-nodes[1].messages)
	}
	nodes[0].sendUntilReceived(nodes[1], heartbeat(1, 2, 2))
}

// testIncarnation starts three processes of node 1 with different incarnation numbers, and checks that the older ones
// are refused.
func testIncarnation(e *env) {
	b := e.open(e.options(2))
	at := func(incarnation uint64) *node {
		options := e.options(1)
		options.Incarnation = incarnation
		return e.open(options)
	}
	first := at(50)
	stale := at(49)
	newest := at(51)
	b.start(map[raft.NodeID]string{1: first.addr})
	first.start(map[raft.NodeID]string{2: b.addr})
	first.sendUntilReceived(b, heartbeat(1, 2, 1))
	b.drain()
	stale.start(map[raft.NodeID]string{2: b.addr})
	e.refused(stale, b, transport.RefusedStale)
	newest.start(map[raft.NodeID]string{2: b.addr})
	newest.sendUntilReceived(b, heartbeat(1, 2, 2))

	before := b.Metrics().Refusals[transport.RefusedStale.String()]
	e.eventually("the first incarnation is refused once the newest is connected", func() bool {
		first.Send(heartbeat(1, 2, 3))
		return b.Metrics().Refusals[transport.RefusedStale.String()] > before+2 && first.Metrics().DialsFailed > 0
	})
}
