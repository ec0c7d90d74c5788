package server

import (
	"log/slog"
	"sync/atomic"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/testkit/need"
	"github.com/raftmark/raftmark/internal/testkit/poll"
	"github.com/raftmark/raftmark/raft"
)

// The only follower receives heartbeats, but no entries.
func TestLeaderWithoutProgressIsNotReady(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	var blockedID atomic.Uint64
	var log lockedBuffer
	nodes := startCluster(t, 2, func(c *Config) {
		c.PeerTransport = &appendDropper{c.PeerTransport, &blockedID}
		c.Logger = slog.New(slog.NewTextHandler(&log, nil))
		c.ElectionMin, c.ElectionMax = 2*time.Second, 3*time.Second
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
		"stalled minority": {warnings: 1, step: func(s *raft.Status, _ *raft.PeerStatus) {
			s.LastIndex++
			s.CommitIndex++
		}},
		"stopped follower": {step: func(s *raft.Status, p *raft.PeerStatus) {
			s.LastIndex, s.CommitIndex, p.Active = 9, 9, false
		}},
		"slow snapshot": {step: func(s *raft.Status, p *raft.PeerStatus) {
			s.LastIndex, s.CommitIndex, p.State = 9, 9, "snapshot"
			p.SnapshotBytes++
		}},
		"stalled snapshot": {warnings: 1, step: func(s *raft.Status, p *raft.PeerStatus) {
			s.LastIndex, s.CommitIndex, p.State = 9, 9, "snapshot"
		}},
		"not the leader": {step: func(s *raft.Status, _ *raft.PeerStatus) { *s = raft.Status{LastIndex: 9} }},
	} {
		peers := []raft.PeerStatus{{ID: 2, Active: true}}
		s := raft.Status{Role: raft.Leader, Peers: peers}
		var watch replicationWatch
		commitStalled, warnings := false, 0
		for i := range 2 * snapshotChecks {
			if i%replicationChecks == 0 {
				c.step(&s, &peers[0])
			}
			commit, followers := watch.check(&s)
			commitStalled = commitStalled || commit
			warnings += len(followers)
		}
		if commitStalled != c.commitStalled || warnings != c.warnings {
			t.Errorf("%s: got commitStalled = %v and %d warnings, want %v and %d", name, commitStalled, warnings,
				c.commitStalled, c.warnings)
		}
	}
}
