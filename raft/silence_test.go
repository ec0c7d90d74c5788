package raft_test

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/raft"
)

// These tests check raft.Config.AdaptiveTimeout, with which a follower derives its election timeout from the longest
// pause between heartbeats in a recent observation window. The leader sends a heartbeat every tick. A follower suspects
// that the leader has failed after at least 4 missed heartbeats, whereas the regular election timeout is 100 to 200
// ticks.
const (
	regularTimeout = 100
	windowTicks    = 1024 // length of the first observation window, during which the regular timeout applies
)

func adaptiveConfig() raft.Config {
	return raft.Config{ElectionTicksMin: regularTimeout, HeartbeatTicks: 1, AdaptiveTimeout: true}
}

// newAdaptiveCluster returns three servers. Server 1 is the leader, and the followers have completed their first
// observation window.
func newAdaptiveCluster(t *testing.T) *testCluster {
	t.Helper()
	c := newTestCluster(t, adaptiveConfig(), 1, 2, 3)
	for range 2 * regularTimeout {
		if c.core(1).Role() == raft.Leader {
			break
		}
		c.tick(1, 1)
	}
	c.tick(windowTicks + 1)
	if c.core(3).Leader() != 1 {
		t.Fatalf("server 3 follows server %d, want server 1", c.core(3).Leader())
	}
	return c
}

// ticksUntilSuspected ticks only the followers, and returns the number of ticks until one of them suspects the leader.
func (c *testCluster) ticksUntilSuspected(limit int) int {
	for n := range limit {
		if c.core(2).Leader() != 1 || c.core(3).Leader() != 1 {
			return n
		}
		c.core(2).Tick()
		c.core(3).Tick()
	}
	return limit
}

func TestLeaderIsReplacedAfterFourMissedHeartbeats(t *testing.T) {
	c := newAdaptiveCluster(t)
	c.isolate(1)
	if n := c.ticksUntilSuspected(regularTimeout); n != 4 {
		t.Errorf("the leader is suspected after %d ticks; want 4", n)
	}
	c.settle()
	if c.core(3).Role() != raft.Leader || c.core(3).Term() != 2 {
		t.Errorf("server 3 is %v in term %d; want the leader of term 2", c.core(3).Role(), c.core(3).Term())
	}
}

// Raft thesis §9.6: servers that still hear from the leader reject the pre-vote, so the term does not change if only
// one server suspects the leader.
func TestOneSuspectingFollowerDoesNotDisruptLeader(t *testing.T) {
	c := newAdaptiveCluster(t)
	c.isolate(3)
	c.tick(regularTimeout / 2)
	if c.core(3).Leader() != raft.None {
		t.Fatal("server 3 still follows the leader after 50 missed heartbeats")
	}
	c.heal()
	c.tick(2)
	for id := range raft.NodeID(3) {
		if s := c.core(id + 1).Status(); s.Term != 1 || s.Leader != 1 {
			t.Errorf("server %d has term %d and leader %d; want term 1 and leader 1", id+1, s.Term, s.Leader)
		}
	}
}

func TestAdaptiveTimeoutIsTwiceTheLongestPause(t *testing.T) {
	c := newAdaptiveCluster(t)
	c.tick(3, 2, 3) // the leader pauses too briefly to be suspected
	c.tick(1, 1)
	c.tick(3, 2, 3)
	c.tick(1, 1)
	if n := c.ticksUntilSuspected(regularTimeout); n != 6 {
		t.Errorf("after pauses of 3 ticks, the leader is suspected after %d ticks; want 6", n)
	}
}

// If a leader was replaced because it paused, the followers learn the length of the pause when that leader resumes.
// They then wait longer before they suspect the next leader.
func TestAdaptiveTimeoutGrowsAfterSpuriousElection(t *testing.T) {
	c := newAdaptiveCluster(t)
	var queuedMessages []raft.Message // messages queued for the paused leader
	c.shouldDrop = func(m raft.Message) bool {
		if m.To == 1 {
			queuedMessages = append(queuedMessages, m)
		}
		return m.To == 1
	}

	c.tick(10, 2, 3)
	if c.core(3).Role() != raft.Leader {
		t.Fatalf("server 3 is %v after 10 ticks without a heartbeat; want the leader", c.core(3).Role())
	}

	c.heal()
	for _, m := range queuedMessages {
		_ = c.core(1).Step(m)
	}

	c.settle()
	c.tick(2)
	for pause := range 10 {
		if c.core(1).Leader() != 3 || c.core(2).Leader() != 3 {
			t.Fatalf("servers 1 and 2 follow servers %d and %d after %d ticks without a heartbeat; want both to follow server 3",
				c.core(1).Leader(), c.core(2).Leader(), pause)
		}
		c.core(2).Tick()
	}
}

// The regular election timeout applies just after startup, and after the leader has paused for half of that timeout.
func TestAdaptiveTimeoutFallsBackToRegularTimeout(t *testing.T) {
	newCluster := newTestCluster(t, adaptiveConfig(), 1, 2, 3)
	newCluster.elect(1)
	if n := newCluster.ticksUntilSuspected(3 * regularTimeout); n < regularTimeout-1 {
		t.Errorf("during the first observation window, the leader is suspected after %d ticks; want at least %d", n,
			regularTimeout-1)
	}
	c := newAdaptiveCluster(t)
	for _, pause := range []int{3, 5, 9, 17, 33, 50} {
		c.tick(pause, 2, 3)
		c.tick(1, 1)
	}
	if n := c.ticksUntilSuspected(3 * regularTimeout); n < regularTimeout {
		t.Errorf("a leader that paused for 50 ticks is suspected after %d ticks; want at least %d", n, regularTimeout)
	}
}

// An early pause stops affecting the adaptive timeout after many observation windows without pauses.
func TestAdaptiveTimeoutForgetsOldPauses(t *testing.T) {
	c := newAdaptiveCluster(t)
	c.tick(3, 2, 3)
	c.tick(1, 1)
	c.tick(30 * windowTicks)
	if n := c.ticksUntilSuspected(regularTimeout); n != 4 {
		t.Errorf("long after a pause of 3 ticks, the leader is suspected after %d ticks; want 4", n)
	}
}

// If the followers have observed different pauses, they still elect a leader, at the latest after the minimum election
// timeout.
func TestFollowersWithDifferentTimeoutsElectLeader(t *testing.T) {
	c := newAdaptiveCluster(t)
	for _, pause := range []int{3, 5, 9, 17, 33, 50} {
		c.tick(pause, 2)
		c.tick(1, 1)
	}
	c.isolate(1)
	c.tick(regularTimeout+1, 2, 3)
	if c.core(2).Leader() != 3 {
		t.Errorf("server 2 follows server %d after %d ticks without a heartbeat; want server 3", c.core(2).Leader(),
			regularTimeout+1)
	}
}

// Raft thesis §6.4.1: a lease assumes that voters deny their votes for the minimum election timeout. AdaptiveTimeout
// breaks that assumption, so it cannot be combined with leases. It also requires pre-vote and check quorum, without
// which a false suspicion would disrupt the cluster.
func TestAdaptiveTimeoutRejectsIncompatibleSettings(t *testing.T) {
	for name, change := range map[string]func(*raft.Config){
		"a lease":         func(c *raft.Config) { c.LeaseNanos = 1 },
		"no pre-vote":     func(c *raft.Config) { c.NoPreVote = true },
		"no check quorum": func(c *raft.Config) { c.NoCheckQuorum = true },
	} {
		cfg := adaptiveConfig()
		cfg.ID = 1
		cfg.Voters = []raft.NodeID{1}
		if _, err := raft.New(cfg, raft.Boot{}); err != nil {
			t.Fatal(err)
		}
		change(&cfg)
		if _, err := raft.New(cfg, raft.Boot{}); err == nil || !strings.Contains(err.Error(), "AdaptiveTimeout") {
			t.Errorf("with %s: got %v; want an error about AdaptiveTimeout", name, err)
		}
	}
}
