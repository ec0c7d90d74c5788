package server

import (
	"log/slog"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/raft"
)

// flappingLanes is a transport whose append lanes are down at three of four checks, which is too short to count as
// broken.
type flappingLanes struct {
	PeerTransport
	checks int
}

func (f *flappingLanes) ReplicationState(raft.NodeID) (connected bool, breaks uint64) {
	f.checks++
	return f.checks%4 == 0, 0
}

// The only follower receives heartbeats, but no entries.
func TestLeaderWithoutProgressIsNotReady(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	var blockedID atomic.Uint64
	var log lockedBuffer
	nodes := startCluster(t, 2, func(c *Config) {
		c.PeerTransport = &flappingLanes{PeerTransport: &appendDropper{c.PeerTransport, &blockedID}}
		c.Logger = slog.New(slog.NewTextHandler(&log, nil))
		c.ElectionMin = 2 * time.Second
		c.ElectionMax = 3 * time.Second
	})

	leader, follower := leaderOf(nodes)
	blockedID.Store(uint64(follower.config.Node))
	c := dial(t, leader.ClientAddr())
	c.sendLines("SET k v")
	awaitNotReady(t, leader, "no quorum has acknowledged entry")
	poll.Until(t, "a warning names the MTU", func() bool { return log.count("(MTU)") > 0 })
	blockedID.Store(0)
	c.expect("+OK") // the leader has not stepped down
	if s := leader.Status(); !s.Ready {
		t.Errorf("the leader is not ready after the commit: %s", s.NotReady)
	}
}

// brokenLanes is a transport whose append lanes are down while broken is set. Heartbeats and votes still pass.
type brokenLanes struct {
	PeerTransport
	broken *atomic.Bool
}

func (b brokenLanes) Send(m raft.Message) bool {
	return (m.Kind != raft.MsgAppend || !b.broken.Load()) && b.PeerTransport.Send(m)
}

func (b brokenLanes) ReplicationState(raft.NodeID) (connected bool, breaks uint64) {
	return !b.broken.Load(), 0
}

func TestLeaderWithBrokenLanesLetsAnotherNodeLead(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	var broken [4]atomic.Bool
	nodes := startCluster(t, 3, func(c *Config) {
		c.PeerTransport = brokenLanes{c.PeerTransport, &broken[c.Node]}
		c.ElectionMin = 2 * time.Second
		c.ElectionMax = 3 * time.Second
	})

	first, _ := leaderOf(nodes)
	broken[first.config.Node].Store(true)
	dial(t, first.ClientAddr()).sendLines("SET k stuck")

	var successor *Node
	poll.Until(t, "another node leads", func() bool {
		for _, node := range nodes {
			if s := node.Status(); node != first && s.IsLeader() {
				successor = node
			}
		}
		return successor != nil
	})

	c := dial(t, successor.ClientAddr())
	c.sendLines("SET k v")
	c.expect("+OK")
}

func TestReplicationWatch(t *testing.T) {
	for name, c := range map[string]struct {
		step          func(s *raft.Status, p *raft.PeerStatus) // runs just before the limit, again and again
		commitStalled bool
		warnings      int
	}{
		"idle":        {step: func(*raft.Status, *raft.PeerStatus) {}},
		"no progress": {func(s *raft.Status, _ *raft.PeerStatus) { s.LastIndex++ }, true, 1},
		"slow link": {step: func(s *raft.Status, p *raft.PeerStatus) {
			s.LastIndex += 100
			s.CommitIndex++
			p.Match++
		}},
		"stalled minority": {
			warnings: 1,
			step: func(s *raft.Status, _ *raft.PeerStatus) {
				s.LastIndex++
				s.CommitIndex++
			},
		},
		"stopped follower": {step: func(s *raft.Status, p *raft.PeerStatus) {
			s.LastIndex = 9
			s.CommitIndex = 9
			p.Active = false
		}},
		"slow snapshot": {step: func(s *raft.Status, p *raft.PeerStatus) {
			s.LastIndex = 9
			s.CommitIndex = 9
			p.State = "snapshot"
			p.SnapshotBytes++
		}},
		"stalled snapshot": {
			warnings: 1,
			step: func(s *raft.Status, p *raft.PeerStatus) {
				s.LastIndex = 9
				s.CommitIndex = 9
				p.State = "snapshot"
			},
		},
		"not the leader": {step: func(s *raft.Status, _ *raft.PeerStatus) { *s = raft.Status{LastIndex: 9} }},
	} {
		peers := []raft.PeerStatus{{ID: 2, Active: true}}
		s := raft.Status{Role: raft.Leader, Peers: peers, Configuration: raft.NewConfiguration(1, 2)}
		var watch replicationWatch
		commitStalled := false
		warnings := 0
		for i := range 2 * snapshotChecks {
			if i%replicationChecks == 0 {
				c.step(&s, &peers[0])
			}
			verdict := watch.check(&s, func(raft.NodeID) followerPath { return followerPath{} })
			commitStalled = commitStalled || verdict.commitStalled
			warnings += len(verdict.stalled)
		}
		if commitStalled != c.commitStalled || warnings != c.warnings {
			t.Errorf("%s: got commitStalled = %v and %d warnings, want %v and %d", name, commitStalled, warnings,
				c.commitStalled, c.warnings)
		}
	}
}

// stalledLeader returns the status of a leader of three nodes, whose last entry no follower has acknowledged.
func stalledLeader() *raft.Status {
	return &raft.Status{
		ID:            1,
		Role:          raft.Leader,
		LastIndex:     1,
		DurableIndex:  1,
		Configuration: raft.NewConfiguration(1, 2, 3),
		Peers:         []raft.PeerStatus{{ID: 2, Active: true}, {ID: 3, Active: true}},
	}
}

func TestReplicationWatchTellsSlowLanesFromBrokenOnes(t *testing.T) {
	type path = func(check uint64) followerPath
	slow := func(uint64) followerPath { return followerPath{connected: true, breaks: 7} }
	down := func(uint64) followerPath { return followerPath{} }
	breaking := func(i uint64) followerPath { return followerPath{connected: true, breaks: i / 4} }
	repaired := func(i uint64) followerPath { return breaking(min(i, 4)) }
	blocked := func(uint64) followerPath { return followerPath{connected: true, diskBlocked: true} }

	for name, c := range map[string]struct {
		paths             [2]path
		stalled, stepDown bool
	}{
		"slow links":         {[2]path{slow, slow}, false, false},
		"one broken lane":    {[2]path{slow, down}, false, false},
		"reconnecting helps": {[2]path{repaired, repaired}, false, false},
		"blocked disks":      {[2]path{blocked, blocked}, true, false},
		"handshakes fail":    {[2]path{down, down}, true, true},
		"connections break":  {[2]path{breaking, breaking}, true, true},
	} {
		var watch replicationWatch
		var verdict replicationVerdict
		stepDown := false
		for i := range uint64(4 * replicationChecks) {
			verdict = watch.check(stalledLeader(), func(id raft.NodeID) followerPath { return c.paths[id-2](i) })
			stepDown = stepDown || verdict.stepDown
		}

		if verdict.commitStalled != c.stalled || stepDown != c.stepDown {
			t.Errorf("%s: got stalled = %v and stepDown = %v, want %v and %v", name, verdict.commitStalled, stepDown,
				c.stalled, c.stepDown)
		}
	}
}

func TestStepDownsBackOff(t *testing.T) {
	down := func(raft.NodeID) followerPath { return followerPath{} }
	var watch replicationWatch
	var got []int
	for _, checksAsFollower := range []int{1, 1, 1, 1, 1, 2 * stepDownChecksMax} {
		for range checksAsFollower {
			watch.check(&raft.Status{}, down)
		}

		checks := 1
		for checks < 2*stepDownChecksMax && !watch.check(stalledLeader(), down).stepDown {
			checks++
		}
		watch.backOff()
		got = append(got, checks/replicationChecks)
	}

	if want := []int{1, 4, 16, 64, 64, 1}; !slices.Equal(got, want) {
		t.Errorf("got step-downs after %v times the limit, want %v", got, want)
	}
}
