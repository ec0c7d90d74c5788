package replica_test

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	logmem "github.com/raftmark/raftmark/storage/mem"
)

// portTransport resembles QUIC: it reports no broken connections, and answers probes of a node whose port is closed.
type portTransport struct {
	replica.Transport
	closedPort *atomic.Uint64 // shared by the cluster
	report     func(raft.NodeID)
	deliver    func(raft.Message)
	probes     atomic.Int64
	noTransfer atomic.Bool // makes leadership transfers fail
}

func (p *portTransport) Send(m raft.Message) bool {
	return (m.Kind != raft.MsgTimeoutNow || !p.noTransfer.Load()) && p.Transport.Send(m)
}

func (p *portTransport) Start(deliver func(raft.Message), _ func(raft.NodeID, bool)) error {
	p.deliver = deliver
	return p.Transport.Start(deliver, func(raft.NodeID, bool) {})
}

func (p *portTransport) WatchPorts(closed func(raft.NodeID)) { p.report = closed }

func (p *portTransport) ProbePort(id raft.NodeID) {
	p.probes.Add(1)
	if p.closedPort.Load() == uint64(id) {
		p.report(id)
	}
}

// withProbers runs test on three nodes that have a portTransport and a leader.
func withProbers(t *testing.T, hints bool, test func(*cluster, map[raft.NodeID]*portTransport)) {
	withCluster(t, 0, logmem.Options{}, raft.Config{DisconnectHints: hints}, func(c *cluster) {
		ports := map[raft.NodeID]*portTransport{}
		closedPort := new(atomic.Uint64)
		c.options.Core.Voters = []raft.NodeID{1, 2, 3}
		for _, id := range c.options.Core.Voters {
			c.wrapTransport = func(inner replica.Transport) replica.Transport {
				ports[id] = &portTransport{Transport: inner, closedPort: closedPort}
				return ports[id]
			}
			c.start(id, c.newLog())
		}
		_, leader := c.leader()
		c.mustPropose(leader, "first")
		c.awaitApplied(1)
		test(c, ports)
	})
}

func (c *cluster) countEvents(kind replica.EventKind) (n int) {
	for _, node := range c.nodes {
		n += len(node.events.ofKind(kind))
	}
	return n
}

// failover is the time within which a probe must lead to a new leader: three ticks, and the election.
const failover = 25 * time.Millisecond

func TestProbesFindCrashedLeaderOfIdleCluster(t *testing.T) {
	for phase := time.Duration(0); phase < 50*time.Millisecond; phase += 7 * time.Millisecond {
		withProbers(t, true, func(c *cluster, ports map[raft.NodeID]*portTransport) {
			time.Sleep(phase)
			id, _ := c.leader()
			c.crash(id)
			ports[id].closedPort.Store(uint64(id))
			time.Sleep(failover)
			if c.currentLeader() == nil {
				c.t.Errorf("crash after %v: no leader within %v", phase, failover)
			}
		})
	}
}

// Hosts limit the rate of ICMP messages, so a single report must suffice.
func TestClosedPortOutlastsLateMessageOfLeader(t *testing.T) {
	withProbers(t, true, func(c *cluster, ports map[raft.NodeID]*portTransport) {
		leader, n := c.leader()
		elected := n.events.ofKind(replica.EventLeader)
		c.crash(leader)
		for id := range c.nodes {
			ports[id].report(leader)
			time.Sleep(time.Microsecond)
			ports[id].deliver(raft.Message{Kind: raft.MsgHeartbeat, From: leader, To: id, Term: elected[len(elected)-1].Term})
			time.Sleep(time.Microsecond)
		}
		time.Sleep(failover)
		if c.currentLeader() == nil {
			c.t.Errorf("no leader within %v", failover)
		}
	})
}

// A node that stepped down for lack of space suspends the core's timers while it has no leader.
func TestReportExpiresWhileNodeAbstains(t *testing.T) {
	withProbers(t, true, func(c *cluster, ports map[raft.NodeID]*portTransport) {
		id, full := c.leader()
		waitForHeartbeats()
		ports[id].noTransfer.Store(true)
		full.SetDisk(lowDisk())
		c.await("another leader", func() bool { l := full.Status().Leader; return l != id && l != raft.None })
		leader := full.Status().Leader
		ports[id].report(leader)
		waitForHeartbeats()
		if full.Status().Leader != leader {
			c.t.Errorf("after one false report: got the leader %d, want %d", full.Status().Leader, leader)
		}
	})
}

// A report is unauthenticated. It may start a pre-vote, which the nodes that hear the leader refuse.
func TestFalseReportsStartOnlyPreVotes(t *testing.T) {
	withProbers(t, true, func(c *cluster, ports map[raft.NodeID]*portTransport) {
		leader, n := c.leader()
		follower, _ := c.follower()
		preVotes := c.countEvents(replica.EventPreCampaign)
		campaigns := c.countEvents(replica.EventCampaign)
		for range 300 {
			for id := range c.nodes {
				ports[follower].report(id)
				ports[leader].report(id)
				if id != leader {
					ports[6-leader-follower].report(id)
				}
			}
			c.mustPropose(n, "more")
			time.Sleep(7 * time.Millisecond)
		}

		if c.countEvents(replica.EventPreCampaign) == preVotes {
			c.t.Error("the reports started no pre-vote")
		}
		campaigns = c.countEvents(replica.EventCampaign) - campaigns
		if down := c.countEvents(replica.EventPeerDown); campaigns != 0 || down != 0 || c.currentLeader() != n {
			c.t.Errorf("got %d campaigns and %d lost connections, want none, and the same leader", campaigns, down)
		}
	})
}

func TestOnlyFollowersWithHintsProbeAndOnlySilentLeaders(t *testing.T) {
	for _, hints := range []bool{false, true} {
		withProbers(t, hints, func(c *cluster, ports map[raft.NodeID]*portTransport) {
			leader, n := c.leader()
			follower, _ := c.follower()
			idle := ports[follower].probes.Load()
			time.Sleep(time.Second)
			idle = ports[follower].probes.Load() - idle
			c.mustPropose(n, "more")
			time.Sleep(time.Millisecond)
			busy := ports[follower].probes.Load()
			for range 100 {
				c.mustPropose(n, "more")
				time.Sleep(time.Millisecond)
			}
			busy = ports[follower].probes.Load() - busy
			if watched := ports[follower].report != nil; watched != hints || (idle > 0) != hints || idle > 100 ||
				busy != 0 || ports[leader].probes.Load() != 0 {
				c.t.Errorf("hints %v: ports watched %v; probes: %d in an idle second, %d under load, %d by the leader",
					hints, watched, idle, busy, ports[leader].probes.Load())
			}
		})
	}
}
