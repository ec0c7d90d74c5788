package sim

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/race"
)

// shortOutage is the longest time without a commit that counts as short. The election timeout is at least 150 ms.
const shortOutage = 100 * time.Millisecond

// startHinted starts servers with disconnect hints and the default timeouts of a node, and waits for a leader.
func startHinted(t *testing.T, seed uint64) *world {
	t.Helper()
	p := scriptedPlan(seed)
	p.classes = Hint
	p.servers = 3 + 2*int(seed%2)
	p.tick, p.opsPerSecond = 5*time.Millisecond, 500
	p.core.ElectionTicksMin, p.core.ElectionTicksMax, p.core.HeartbeatTicks = 30, 60, 10
	p.disk.syncMean = time.Millisecond
	w := startSteady(p)
	w.runUntil(600 * time.Millisecond)
	if w.leader() == nil {
		t.Fatalf("seed %d: got %s, want a leader", seed, w.state())
	}
	return w
}

// breakLink resets the connection between two servers, which reconnect after the given time.
func (w *world) breakLink(a, b *node, lasts time.Duration) {
	w.reset(a, b)
	w.blockBoth([]*node{a}, []*node{b}, lasts)
}

// breakLinks resets all connections of a server. Each of them reconnects after a random time up to longest.
func (w *world) breakLinks(of *node, longest time.Duration) {
	for _, n := range w.nodes {
		if n != of {
			w.breakLink(of, n, between(w.net.rng, 0, longest))
		}
	}
}

// wantShortOutages advances the time, and checks the number of elections and the longest time without a commit. It
// returns that number.
func wantShortOutages(t *testing.T, w *world, lasts time.Duration, electionsMax uint64) uint64 {
	t.Helper()
	before := w.cov.Elections
	committed, committedAt := w.Check.Committed(), w.now
	var longest time.Duration
	for end := w.now + lasts; w.now < end && w.Check.Violation == nil; w.runUntil(w.now + time.Millisecond) {
		longest = max(longest, w.now-committedAt)
		if now := w.Check.Committed(); now > committed {
			committed, committedAt = now, w.now
		}
	}

	elections := w.cov.Elections - before
	if w.Check.Violation != nil || elections > electionsMax || longest > shortOutage {
		t.Errorf("seed %d: got %d elections, %v without a commit and the violation %v; want at most %d, at most %v and none",
			w.plan.core.Seed, elections, longest, w.Check.Violation, electionsMax, shortOutage)
	}
	return elections
}

func TestCrashedLeaderIsReplacedBeforeTheTimeout(t *testing.T) {
	race.SkipSequential(t)
	for seed := range uint64(10) {
		w := startHinted(t, seed)
		w.crash(w.leader(), 0, false)
		wantShortOutages(t, w, 400*time.Millisecond, 1)
	}
}

// A proxy resets all connections of a healthy leader, which then reconnects while its followers hold an election.
func TestResetOfAllConnectionsCostsOneShortElection(t *testing.T) {
	race.SkipSequential(t)
	var elections uint64
	for seed := range uint64(50) {
		w := startHinted(t, seed)
		w.breakLinks(w.leader(), time.Duration(1+seed%25)*time.Millisecond)
		elections += wantShortOutages(t, w, 400*time.Millisecond, 1)
	}
	if elections == 0 {
		t.Error("no reset caused an election")
	}
}

// The other followers still hear from the leader, so they refuse the pre-votes.
func TestFlappingLinkCostsNoElection(t *testing.T) {
	race.SkipSequential(t)
	for seed := range uint64(4) {
		w := startHinted(t, seed)
		leader := w.leader()
		follower := w.nodes[int(leader.ID)%len(w.nodes)]
		for i := range 20 {
			w.after(time.Duration(i)*100*time.Millisecond, func() {
				w.breakLink(leader, follower, between(w.net.rng, 0, 80*time.Millisecond))
			})
		}
		wantShortOutages(t, w, 2500*time.Millisecond, 0)
		if w.cov.HintsFollowed == 0 {
			t.Errorf("seed %d: no hint started a pre-vote", seed)
		}
	}
}

// All links of the first leader flap. It may win an election itself, but it cannot disturb another leader.
func TestFlappingHostCostsOneShortElectionPerReset(t *testing.T) {
	race.SkipSequential(t)
	for seed := range uint64(10) {
		w := startHinted(t, seed)
		flapping := w.leader()
		for range 10 {
			var electionsMax uint64
			if flapping.Leads() {
				electionsMax = 1
			}
			w.breakLinks(flapping, 20*time.Millisecond)
			wantShortOutages(t, w, 200*time.Millisecond, electionsMax)
		}
	}
}
