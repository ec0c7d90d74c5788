package transporttest

import (
	"maps"
	"runtime"
	"testing"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
)

// each runs the subtests that apply to the transport. Every subtest gets its own nodes.
func (e *env) each(cases []subcase) {
	t, ok := e.TB.(*testing.T)
	if !ok {
		e.Fatal("needs *testing.T")
	}
	for _, c := range cases {
		if !c.needsAddresses || !e.config.ByID {
			t.Run(c.name, func(t *testing.T) { c.run(e.sub(t)) })
		}
	}
}

type subcase struct {
	name           string
	run            func(*env)
	needsAddresses bool
}

func testMembers(e *env) {
	e.each([]subcase{
		{"add", testAdd, false},
		{"remove", testRemove, false},
		{"put_back", testPutBack, false},
		{"move", testMove, true},
		{"churn", testChurn, false},
		{"closed", testSetPeersOfClosed, false},
	})
}

// setPeers replaces the node's peers while it runs.
func (n *node) setPeers(peers map[raft.NodeID]string, removedUpTo raft.NodeID) {
	n.env.Helper()
	if err := n.SetPeers(peers, removedUpTo); err != nil {
		n.env.Fatalf("set peers of node %d: %v", n.id, err)
	}
}

// connected returns the number of open connections with peer.
func (n *node) connected(peer raft.NodeID) int {
	ups, downs := n.heard(peer)
	return ups - downs
}

func testAdd(e *env) {
	nodes := e.cluster(2, nil)
	late := e.open(e.options(3))
	late.start(nil) // the new node has no configured peers
	peers := addresses(nodes[0], nodes[1], late)
	for _, n := range nodes {
		n.setPeers(peers, 0)
	}

	for i, n := range nodes {
		n.sendUntilReceived(late, heartbeat(n.id, 3, uint64(i+1)))
		if m := n.Metrics(); m.Peers != 2 || m.LearnedPeers != 0 {
			e.Errorf("node %d has %d peers and %d learned ones, want 2 and 0", n.id, m.Peers, m.LearnedPeers)
		}
	}

	nodes[0].sendUntilReceived(nodes[1], heartbeat(1, 2, 9))
	e.eventually("the others are connected as before", func() bool {
		return nodes[0].connected(2) == 4 && nodes[1].connected(1) == 4
	})
}

func testRemove(e *env) {
	nodes := e.cluster(3, nil)
	stay := addresses(nodes[0], nodes[1])
	e.eventually("both nodes are connected to node 3 in both directions", func() bool {
		return nodes[0].connected(3) == 4 && nodes[1].connected(3) == 4
	})

	for _, n := range nodes[:2] {
		n.setPeers(stay, 3)
		if n.connected(3) != 0 {
			e.Errorf("node %d: %d connections with node 3 are up after it was removed", n.id, n.connected(3))
		}
		before := n.Metrics().Drops["unknown_peer"]
		if n.Send(heartbeat(n.id, 3, unwanted)) {
			e.Errorf("node %d accepted a message to a removed node", n.id)
		}
		if got := n.Metrics().Drops["unknown_peer"] - before; got != 1 {
			e.Errorf("node %d counted %d messages to an unknown peer, want 1", n.id, got)
		}
	}

	e.eventually("the removed node is refused, and receives the reason", func() bool {
		nodes[2].Send(heartbeat(3, 1, unwanted))
		return nodes[0].Metrics().Refusals["removed"] > 0 && nodes[1].Metrics().Refusals["removed"] > 0 &&
			nodes[2].Metrics().RefusedBy["removed"] >= 2
	})

	nodes[0].drain() // discard messages that were in flight during the removal
	nodes[2].Send(heartbeat(3, 1, unwanted))
	if nodes[0].connected(3) != 0 || nodes[0].Metrics().LearnedPeers != 0 {
		e.Error("a removed node is connected")
	}

	nodes[0].sendUntilReceived(nodes[1], heartbeat(1, 2, 1))
	if len(nodes[0].messages) > 0 {
		e.Errorf("node 1 received %+v from a removed node", nodes[0].receive())
	}
}

// testPutBack removes a node and restores it, as happens when a configuration entry is truncated.
func testPutBack(e *env) {
	nodes := e.cluster(3, nil)
	all := addresses(nodes...)
	for seq := range uint64(3) {
		nodes[0].setPeers(addresses(nodes[0], nodes[1]), 3)
		nodes[0].setPeers(all, 3)
		nodes[0].sendUntilReceived(nodes[2], heartbeat(1, 3, seq))
		nodes[0].drain()
		nodes[2].sendUntilReceived(nodes[0], heartbeat(3, 1, seq))
	}
	nodes[1].sendUntilReceived(nodes[2], heartbeat(2, 3, 9))
}

// testMove starts a second node 2 at another address, and checks that node 1 follows the address change. The second
// node has no configured peers.
func testMove(e *env) {
	nodes := e.cluster(2, nil)
	moved := e.open(e.options(2))
	moved.start(nil)
	nodes[0].setPeers(addresses(nodes[0], moved), 0)
	nodes[0].sendUntilReceived(moved, heartbeat(1, 2, 1))
	e.eventually("the connections to the old address are closed", func() bool { return nodes[1].connected(1) <= 2 })
	nodes[1].drain()
	nodes[0].setPeers(addresses(nodes...), 0)
	nodes[0].sendUntilReceived(nodes[1], heartbeat(1, 2, 2))
}

// testChurn changes the peers while all nodes send, and checks for goroutine leaks.
func testChurn(e *env) {
	nodes := e.cluster(3, nil)
	for _, n := range nodes { // discard deliveries, so that the inboxes do not fill up
		go func() {
			for range n.messages {
			}
		}()
	}

	all := addresses(nodes...)
	before := runtime.NumGoroutine()
	stop := noise(nodes, 1, 2, 3, 9)
	more := maps.Clone(all)
	more[9] = "127.0.0.1:9" // nothing listens on this port

	for round := range 30 {
		nodes[0].setPeers(more, 0)
		nodes[1].setPeers(all, 0)
		nodes[0].Metrics()
		nodes[0].setPeers(all, 9)
		nodes[1].setPeers(addresses(nodes[0], nodes[1]), raft.NodeID(3*(round%2)))
	}

	stop()
	nodes[1].setPeers(all, 0)
	e.eventually("all nodes are connected again", func() bool {
		for _, n := range nodes {
			for _, other := range nodes {
				if n != other && n.connected(other.id) < 4 {
					return false
				}
			}
		}
		return true
	})

	sent := nodes[1].Metrics().Lanes[transport.LaneControl].MessagesReceived
	e.eventually("messages pass", func() bool {
		nodes[2].Send(heartbeat(3, 2, 1))
		return nodes[1].Metrics().Lanes[transport.LaneControl].MessagesReceived > sent
	})

	// The snapshot lanes connect on demand, so the initial goroutine count does not include them. Allow a few more
	// goroutines for each of these six connections.
	const snapshotLanes = 6 * 6
	e.eventually("the goroutines of removed peers exit", func() bool {
		return runtime.NumGoroutine() <= before+snapshotLanes
	})
}

func testSetPeersOfClosed(e *env) {
	n := e.open(e.options(1))
	n.start(nil)
	if err := n.Close(); err != nil {
		e.Fatal(err)
	}
	if err := n.SetPeers(map[raft.NodeID]string{2: "127.0.0.1:9"}, 0); err == nil {
		e.Error("SetPeers succeeded on a closed transport")
	}
}
