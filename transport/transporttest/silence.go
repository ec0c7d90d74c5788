package transporttest

import (
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
)

// testSilence checks that idle connections stay open. It then freezes the proxies between two nodes, and checks that
// both nodes close all their connections.
func testSilence(e *env) {
	if e.config.Proxy == nil {
		e.Skip("the transport cannot be proxied")
	}

	const dead = 500 * time.Millisecond
	nodes := make([]*node, 2)
	proxies := make([]*Proxy, 2)
	for i := range nodes {
		options := e.options(raft.NodeID(i + 1))
		options.DeadPeerTimeout = dead
		nodes[i] = e.open(options)
		proxies[i] = e.config.Proxy(e, nodes[i].addr)
	}

	nodes[0].start(map[raft.NodeID]string{2: proxies[1].Addr})
	nodes[1].start(map[raft.NodeID]string{1: proxies[0].Addr})
	connectAll := func(seq uint64) {
		e.eventually("all lanes are connected in both directions", func() bool {
			all := true
			for i, n := range nodes {
				other := nodes[1-i]
				if n.connected(other.id) == 2*transport.LaneCount {
					continue
				}
				all = false
				m := exampleOf(raft.MsgSnapshot, n.id, other.id) // the snapshot lane connects on demand
				m.Seq = seq
				n.Send(m)
			}
			return all
		})
	}
	connectAll(1)

	before := nodes[0].Metrics().Disconnects + nodes[1].Metrics().Disconnects
	quiet := time.Now()
	late := watched(func() bool { return time.Since(quiet) >= 3*dead }) // stay idle for three timeouts
	if after := nodes[0].Metrics().Disconnects + nodes[1].Metrics().Disconnects; after != before {
		if late < dead/4 {
			e.Errorf("%d idle connections broke", after-before)
		} else {
			e.Logf("%d idle connections broke, but this process was paused for %v", after-before, late)
		}
		connectAll(3)
	}

	for _, p := range proxies {
		p.Freeze(true)
	}
	begin := time.Now()
	for i, n := range nodes {
		peer := nodes[1-i].id
		late = max(late, watched(func() bool { return n.connected(peer) == 0 || time.Since(begin) > waitTimeout }))
		took := time.Since(begin)
		e.Logf("node %d: all connections were closed %v after the freeze; dead peer timeout %v", n.id, took, dead)
		if took > 2*dead+checksMax*late {
			e.Errorf("node %d: all connections were closed after %v, want about %v", n.id, took, dead)
		}
		if m := n.Metrics(); m.DeadPeers == 0 {
			e.Errorf("node %d counted no dead peer:\n%v", n.id, m)
		}
	}

	for _, p := range proxies {
		p.Freeze(false)
	}
	connectAll(2)
}

// checksMax is the maximum number of liveness checks before a transport closes a silent connection. Scheduling delays
// can postpone each check.
const checksMax = 6

// watched polls the condition until it is true, and returns the longest scheduling delay observed. A host busy with
// other tests can delay both a healthy peer's replies and the detection of a dead one.
func watched(done func() bool) (late time.Duration) {
	const step = 10 * time.Millisecond
	for !done() {
		begin := time.Now()
		time.Sleep(step)
		late = max(late, time.Since(begin)-step)
	}
	return late
}
