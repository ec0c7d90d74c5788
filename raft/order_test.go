package raft_test

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/rafttest"
)

// These tests check pre-vote ordering (see order.go): if several servers time out together, each yields to a competitor
// of higher rank, so that the vote does not split. Among equal logs, rank depends on priority and then on ID.
//
// yieldTicks is the number of ticks for which a server yields, given the election timeouts of package rafttest.
const yieldTicks = 2

// tiedCluster is a cluster without a leader. All election timeouts are 10 ticks, so all servers start a pre-vote
// simultaneously.
type tiedCluster struct {
	*rafttest.Cluster
	t             *testing.T
	legacyServers []raft.NodeID // servers that run an older release without pre-vote ordering
}

// newTiedCluster starts the servers. If members is nonzero, each log contains it as an uncommitted configuration.
func newTiedCluster(t *testing.T, nodes int, members raft.Configuration, legacyServers ...raft.NodeID) *tiedCluster {
	t.Helper()
	o := rafttest.Options{Nodes: nodes, Config: raft.Config{ElectionTicksMax: 10}}
	o.Disks = map[raft.NodeID]rafttest.Disk{}
	for id := range raft.NodeID(nodes) {
		disk := rafttest.Disk{HardState: raft.HardState{Term: 1}, Terms: []raft.Term{1}}
		if !members.IsZero() {
			disk.Configurations = map[raft.Index]raft.Configuration{1: members}
		}
		o.Disks[id+1] = disk
	}

	c, err := rafttest.New(o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := c.Err(); err != nil {
			t.Error(err)
		}
	})
	return &tiedCluster{Cluster: c, t: t, legacyServers: legacyServers}
}

// deliver delivers the oldest message that has the same sender and receiver as packet i, because links preserve order.
func (c *tiedCluster) deliver(i int) {
	m := c.Packet(i)
	oldest := 0
	for c.Packet(oldest).From != m.From || c.Packet(oldest).To != m.To {
		oldest++
	}
	c.Deliver(oldest)
	if n := c.Node(m.To); n.Up() && slices.Contains(c.legacyServers, m.To) {
		n.Core().ResetPreVoteOrder()
	}
}

// settle delivers all messages and completes all writes.
func (c *tiedCluster) settle() {
	for busy := true; busy; busy = c.Packets() > 0 {
		for c.Packets() > 0 {
			c.deliver(0)
		}
		for _, n := range c.Nodes() {
			c.Sync(n.ID())
		}
	}
}

// tick ticks all servers once, and delivers nothing.
func (c *tiedCluster) tick() {
	for _, n := range c.Nodes() {
		c.Tick(n.ID())
	}
}

// elect returns the next leader and the number of ticks until its election.
func (c *tiedCluster) elect() (leader raft.NodeID, ticks int) {
	c.t.Helper()
	for c.settle(); c.Leader() == nil; c.settle() {
		ticks++
		if ticks > 100 {
			c.t.Fatal("no leader after 100 ticks")
		}
		c.tick()
	}
	return c.Leader().ID(), ticks
}

// TestSimultaneousPreVotesNeverSplitTheVote interleaves ticks, messages and fsyncs at random. Only two of the three
// servers are up, so a winner needs both votes.
func TestSimultaneousPreVotesNeverSplitTheVote(t *testing.T) {
	for seed := range uint64(500) {
		rng := rand.New(rand.NewPCG(seed, 78))
		c := newTiedCluster(t, 3, raft.Configuration{})
		c.Crash(1, 0, 0)
		for range 7 {
			c.tick()
		}

		ticksLeft := map[raft.NodeID]int{2: 8, 3: 8} // few enough ticks that each server times out only once
		for range 200 {
			switch id := raft.NodeID(2 + rng.IntN(2)); rng.IntN(5) {
			case 0:
				c.Sync(id)
			case 1:
				if c.Packets() > 0 {
					c.deliver(rng.IntN(c.Packets()))
				}
			case 2:
				c.Release(id)
				if rng.IntN(2) == 0 {
					c.Hold(id) // batch several events into one Ready, so that a request can overtake a reply
				}
			default:
				ticksLeft[id]--
				if ticksLeft[id] >= 0 {
					c.Tick(id)
					c.Release(id) // the driver processes a Ready after each tick
				}
			}
		}

		c.Release(2)
		c.Release(3)
		if leader, ticks := c.elect(); ticks > 0 || c.Node(leader).Core().Term() != 2 {
			t.Fatalf("seed %d: a leader was elected in term %d after %d extra ticks, want term 2 and no extra ticks",
				seed, c.Node(leader).Core().Term(), ticks)
		}
	}
}

func TestTiedPreVotesElectALeaderInOneTerm(t *testing.T) {
	joint := raft.NewConfiguration(1, 2, 3, 4, 5)
	for i := range joint.Members { // the old voters are 1 2 3, and the new voters are 3 4 5
		joint.Members[i].Outgoing, joint.Members[i].Voter = i <= 2, i >= 2
	}

	prioritized := raft.NewConfiguration(1, 2, 3)
	prioritized.Members[1].Priority = 1
	for _, c := range []struct {
		name                          string
		nodes                         int
		members                       raft.Configuration
		crashedServers, legacyServers []raft.NodeID
		cutLinks                      [][2]raft.NodeID
		wantLeader                    raft.NodeID
		wantDelay                     int // ticks from the timeout to the election
	}{
		{name: "three servers", nodes: 3, crashedServers: []raft.NodeID{1}, wantLeader: 3},
		{name: "five servers with two down", nodes: 5, crashedServers: []raft.NodeID{1, 5}, wantLeader: 4},
		{name: "joint configuration", nodes: 5, members: joint, crashedServers: []raft.NodeID{3}, wantLeader: 5},
		{name: "priority outranks ID", nodes: 3, members: prioritized, crashedServers: []raft.NodeID{1}, wantLeader: 2},
		{
			name:           "highest-ranked server runs an older release",
			nodes:          3,
			crashedServers: []raft.NodeID{1},
			legacyServers:  []raft.NodeID{3},
			wantLeader:     3,
		},
		{
			name:           "lower-ranked server runs an older release",
			nodes:          5,
			crashedServers: []raft.NodeID{1},
			legacyServers:  []raft.NodeID{2},
			wantLeader:     2,
		},
		{name: "highest-ranked server cannot send", nodes: 3, cutLinks: [][2]raft.NodeID{{3, 1}, {3, 2}}, wantLeader: 2},
		{
			name:       "highest-ranked server cannot receive",
			nodes:      3,
			cutLinks:   [][2]raft.NodeID{{1, 3}, {2, 3}},
			wantLeader: 2,
			wantDelay:  yieldTicks,
		},
		{
			name:           "highest-ranked server has no quorum, but its vote is needed",
			nodes:          5,
			crashedServers: []raft.NodeID{1, 2},
			cutLinks:       [][2]raft.NodeID{{5, 3}, {3, 5}},
			wantLeader:     4,
			wantDelay:      yieldTicks,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			cluster := newTiedCluster(t, c.nodes, c.members, c.legacyServers...)
			for _, id := range c.crashedServers {
				cluster.Crash(id, 0, 0)
			}

			for _, link := range c.cutLinks {
				cluster.Cut(link[0], link[1])
			}
			for _, n := range cluster.Nodes() {
				for range 2 { // a server with a lower priority skips its first timeout
					if n.Up() && n.Core().Role() == raft.Follower {
						cluster.Timeout(n.ID())
					}
				}
			}

			leader, delay := cluster.elect()
			if term := cluster.Leader().Core().Term(); leader != c.wantLeader || delay != c.wantDelay || term != 2 {
				t.Errorf("got leader %d in term %d after %d ticks, want leader %d in term 2 after %d ticks",
					leader, term, delay, c.wantLeader, c.wantDelay)
			}
		})
	}
}

// A server that runs an older release does not yield to a higher-ranked pre-candidate, so simultaneous timeouts can
// still split the vote. The next election succeeds.
func TestOlderReleaseCanStillSplitTheVote(t *testing.T) {
	c := newTiedCluster(t, 3, raft.Configuration{}, 2)
	c.Crash(1, 0, 0)
	c.Timeout(2)
	c.Timeout(3)
	c.settle()
	if c.Leader() != nil {
		t.Fatalf("got leader %d, want a split vote", c.Leader().ID())
	}
	c.Timeout(2)
	if leader, delay := c.elect(); leader != 2 || delay != 0 {
		t.Errorf("got leader %d after %d ticks, want leader 2 after 0 ticks", leader, delay)
	}
}

// Server 3 ranks higher than server 2 and requests pre-votes on every tick, but cannot win because it receives no
// messages. Server 2 yields to server 3 only for a bounded time.
func TestCompetingPreVotesDelayElectionByBoundedTime(t *testing.T) {
	c := newTiedCluster(t, 3, raft.Configuration{})
	c.Cut(1, 3)
	c.Cut(2, 3)
	const ticksMax = 10 + yieldTicks + 2*(2*yieldTicks) // the election timeout, one yield, and two repeated pre-votes
	for range ticksMax {
		c.Timeout(3)
		c.Tick(2)
		c.settle()
	}
	if c.Node(2).Core().Role() != raft.Leader {
		t.Errorf("server 2 is %v after %d ticks, want leader", c.Node(2).Core().Role(), ticksMax)
	}
}

// A leader that falls silent under load has often sent its last entries to only one follower.
func TestFollowerWithALongerLogDoesNotWaitForItsOwnTimeout(t *testing.T) {
	const ticksMin, ticksMax = 10, 20
	for name, c := range map[string]struct{ silentTicks, wantTimeout int }{
		"the leader is silent":   {ticksMin, ticksMin + 1},
		"the leader was in time": {ticksMin - 1, ticksMax},
	} {
		t.Run(name, func(t *testing.T) {
			config := raft.Config{ElectionTicksMin: ticksMin, ElectionTicksMax: ticksMax}
			cluster, err := rafttest.New(rafttest.Options{Nodes: 3, Config: config})
			if err != nil {
				t.Fatal(err)
			}
			cluster.Timeout(1)
			cluster.Settle()
			cluster.Cut(1, 2)
			cluster.Propose(1, "x")
			cluster.Settle()
			cluster.Crash(1, 0, 0)

			longer := cluster.Node(3).Core()
			longer.SetElectionTimeout(ticksMax)
			for range c.silentTicks {
				cluster.Tick(3)
			}
			cluster.Timeout(2)
			cluster.Settle()
			if _, timeout := longer.ElectionTimer(); timeout != c.wantTimeout {
				t.Errorf("got a timeout of %d ticks, want %d", timeout, c.wantTimeout)
			}

			for range c.wantTimeout - c.silentTicks {
				cluster.Tick(3)
			}
			cluster.Settle()
			if err := cluster.Err(); err != nil || longer.Role() != raft.Leader {
				t.Errorf("got the role %v and the error %v, want a leader", longer.Role(), err)
			}
		})
	}
}
