package raft_test

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/rafttest"
)

// orderPause is the number of ticks for which a server yields to a competing pre-candidate (see order.go), given the
// election timeouts of package rafttest.
const orderPause = 2

// tiedCluster is a cluster without a leader. All election timeouts are 10 ticks, so all servers start a pre-vote
// simultaneously.
type tiedCluster struct {
	*rafttest.Cluster
	t         *testing.T
	unordered []raft.NodeID // servers that behave like a release without pre-vote ordering
}

// newTiedCluster starts the servers. If members is nonzero, each log contains it as an uncommitted configuration.
func newTiedCluster(t *testing.T, nodes int, members raft.Configuration, unordered ...raft.NodeID) *tiedCluster {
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
	return &tiedCluster{Cluster: c, t: t, unordered: unordered}
}

// deliver delivers the oldest message on the link of packet i, because links preserve order.
func (r *tiedCluster) deliver(i int) {
	m, oldest := r.Packet(i), 0
	for r.Packet(oldest).From != m.From || r.Packet(oldest).To != m.To {
		oldest++
	}
	r.Deliver(oldest)
	if n := r.Node(m.To); n.Up() && slices.Contains(r.unordered, m.To) {
		n.Core().ForgetRivals()
	}
}

// settle delivers all messages and completes all writes.
func (r *tiedCluster) settle() {
	for busy := true; busy; busy = r.Packets() > 0 {
		for r.Packets() > 0 {
			r.deliver(0)
		}
		for _, n := range r.Nodes() {
			r.Sync(n.ID())
		}
	}
}

// tick ticks all servers once, and delivers nothing.
func (r *tiedCluster) tick() {
	for _, n := range r.Nodes() {
		r.Tick(n.ID())
	}
}

// elect returns the next leader and the number of ticks until its election.
func (r *tiedCluster) elect() (leader raft.NodeID, ticks int) {
	r.t.Helper()
	for r.settle(); r.Leader() == nil; r.settle() {
		if ticks++; ticks > 100 {
			r.t.Fatal("no leader after 100 ticks")
		}
		r.tick()
	}
	return r.Leader().ID(), ticks
}

// TestSimultaneousPreVotesNeverSplitTheVote interleaves ticks, messages and fsyncs at random. Only two of the three
// servers are up, so a winner needs both votes.
func TestSimultaneousPreVotesNeverSplitTheVote(t *testing.T) {
	for seed := range uint64(500) {
		rng := rand.New(rand.NewPCG(seed, 78))
		r := newTiedCluster(t, 3, raft.Configuration{})
		r.Crash(1, 0, 0)
		for range 7 {
			r.tick()
		}
		ticksLeft := map[raft.NodeID]int{2: 8, 3: 8} // few enough ticks that each server times out only once
		for range 200 {
			switch id := raft.NodeID(2 + rng.IntN(2)); rng.IntN(5) {
			case 0:
				r.Sync(id)
			case 1:
				if r.Packets() > 0 {
					r.deliver(rng.IntN(r.Packets()))
				}
			case 2:
				if r.Release(id); rng.IntN(2) == 0 {
					r.Hold(id) // one Ready covers several events, so a request can overtake a reply
				}
			default:
				if ticksLeft[id]--; ticksLeft[id] >= 0 {
					r.Tick(id)
					r.Release(id) // the driver processes a Ready after each tick
				}
			}
		}
		r.Release(2)
		r.Release(3)
		if leader, ticks := r.elect(); ticks > 0 || r.Node(leader).Core().Term() != 2 {
			t.Fatalf("seed %d: a leader was elected in term %d after %d extra ticks, want term 2 and no extra ticks",
				seed, r.Node(leader).Core().Term(), ticks)
		}
	}
}

func TestTiedPreVotesElectALeaderInOneTerm(t *testing.T) {
	joint := raft.NewConfiguration(1, 2, 3, 4, 5)
	for i := range joint.Members { // from 1 2 3 to 3 4 5
		joint.Members[i].Outgoing, joint.Members[i].Voter = i <= 2, i >= 2
	}
	prioritized := raft.NewConfiguration(1, 2, 3)
	prioritized.Members[1].Priority = 1
	for _, c := range []struct {
		name            string
		nodes           int
		members         raft.Configuration
		down, unordered []raft.NodeID
		cuts            [][2]raft.NodeID
		leader          raft.NodeID
		delay           int // ticks from the timeout to the election
	}{
		{name: "three servers", nodes: 3, down: []raft.NodeID{1}, leader: 3},
		{name: "five servers with two down", nodes: 5, down: []raft.NodeID{1, 5}, leader: 4},
		{name: "joint configuration", nodes: 5, members: joint, down: []raft.NodeID{3}, leader: 5},
		{name: "priority before ID", nodes: 3, members: prioritized, down: []raft.NodeID{1}, leader: 2},
		{name: "preferred server runs an older release", nodes: 3, down: []raft.NodeID{1}, unordered: []raft.NodeID{3},
			leader: 3},
		{name: "lower-ranked server runs an older release", nodes: 5, down: []raft.NodeID{1}, unordered: []raft.NodeID{2},
			leader: 2},
		{name: "preferred server cannot send", nodes: 3, cuts: [][2]raft.NodeID{{3, 1}, {3, 2}}, leader: 2},
		{
			name: "preferred server cannot receive", nodes: 3, cuts: [][2]raft.NodeID{{1, 3}, {2, 3}},
			leader: 2, delay: orderPause,
		},
		{
			name: "preferred server has no quorum, but its vote is needed", nodes: 5, down: []raft.NodeID{1, 2},
			cuts: [][2]raft.NodeID{{5, 3}, {3, 5}}, leader: 4, delay: orderPause,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := newTiedCluster(t, c.nodes, c.members, c.unordered...)
			for _, id := range c.down {
				r.Crash(id, 0, 0)
			}
			for _, link := range c.cuts {
				r.Cut(link[0], link[1])
			}
			for _, n := range r.Nodes() {
				for range 2 { // a server with a lower priority skips its first timeout
					if n.Up() && n.Core().Role() == raft.Follower {
						r.Timeout(n.ID())
					}
				}
			}
			leader, delay := r.elect()
			if term := r.Leader().Core().Term(); leader != c.leader || delay != c.delay || term != 2 {
				t.Errorf("got leader %d in term %d after %d ticks, want leader %d in term 2 after %d ticks",
					leader, term, delay, c.leader, c.delay)
			}
		})
	}
}

// A server of an older release does not yield to a higher-ranked pre-candidate, so simultaneous timeouts can still
// split the vote. The next election succeeds.
func TestOlderReleaseCanStillSplitTheVote(t *testing.T) {
	r := newTiedCluster(t, 3, raft.Configuration{}, 2)
	r.Crash(1, 0, 0)
	r.Timeout(2)
	r.Timeout(3)
	if r.settle(); r.Leader() != nil {
		t.Fatalf("got leader %d, want a split vote", r.Leader().ID())
	}
	r.Timeout(2)
	if leader, delay := r.elect(); leader != 2 || delay != 0 {
		t.Errorf("got leader %d after %d ticks, want leader 2 after 0 ticks", leader, delay)
	}
}

// Server 3 ranks higher than server 2 and requests pre-votes on every tick, but cannot win because it receives no
// messages. Server 2 yields to it only for a bounded time.
func TestCompetingPreVotesDelayElectionByBoundedTime(t *testing.T) {
	r := newTiedCluster(t, 3, raft.Configuration{})
	r.Cut(1, 3)
	r.Cut(2, 3)
	const ticksMax = 10 + orderPause + 2*(2*orderPause) // the election timeout, one pause, and two repeated pre-votes
	for range ticksMax {
		r.Timeout(3)
		r.Tick(2)
		r.settle()
	}
	if r.Node(2).Core().Role() != raft.Leader {
		t.Errorf("server 2 is %v after %d ticks, want leader", r.Node(2).Core().Role(), ticksMax)
	}
}
