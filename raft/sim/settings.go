package sim

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/raftmark/raftmark/raft"
)

// settings are what an operator starts a server with, which may be something else at each start and at each server.
// Whatever they are, what its disk remembers decides who votes.
type settings struct {
	bootstrap    raft.Configuration
	electionMin  int           // ticks
	electionMax  int           // ticks
	lease, bears time.Duration // that it trusts as a leader, and that it keeps still for; 0: none
	hints        bool          // it asks for an election when its connections to the leader break
	silence      bool          // and when the leader is silent for longer than leaders were
	older        bool          // the program is of a version that does not remember whom the cluster began with
}

// heard is what a server knows of another one since they greeted, see package server: census.
type heard struct {
	life  uint32 // of the other one; 0: they have not
	bears time.Duration
}

// leaseOf returns the longest lease that a server bears which keeps still for so many ticks: such a time may begin just
// before a tick, and its clock be as much too fast as the leader's too slow.
func leaseOf(electionMin int, tick time.Duration) time.Duration {
	least := float64(electionMin-1) * float64(tick)
	return time.Duration(0.98 * least * (1 - driftMax) / (1 + driftMax))
}

// drawSettings draws what a server is started with. Its first start, and that of a version which remembers the first
// membership, are with the right one.
func (w *world) drawSettings(n *node) settings {
	s := settings{electionMin: w.config.ElectionTicksMin, electionMax: w.config.ElectionTicksMax}
	s.lease = time.Duration(w.config.LeaseNanos)
	if w.bootstrapped(n) {
		s.bootstrap = w.bootstrap
	}
	if w.on(Settings) {
		w.drawOthers(n, &s)
	}
	if s.lease > 0 {
		s.bears = leaseOf(s.electionMin, w.plan.tick)
	}
	early := s.lease == 0 && !w.config.NoPreVote && !w.config.NoCheckQuorum
	s.hints = w.plan.classes.has(Hint) && early
	s.silence = w.plan.classes.has(Silence) && early && w.troubleRands[Silence].IntN(8) > 0
	return s
}

func (w *world) drawOthers(n *node, s *settings) {
	rng := w.troubleRands[Settings]
	s.electionMin = pick(rng, s.electionMin, s.electionMin, 5, 2*s.electionMin)
	s.electionMax = s.electionMin + rng.IntN(s.electionMin) + s.electionMin/2
	if w.config.NoPreVote { // then the quickest server, if nobody can vote for it, keeps all others from leading
		s.electionMin, s.electionMax = w.config.ElectionTicksMin, w.config.ElectionTicksMax
	}
	if s.lease > 0 {
		s.lease = pick[time.Duration](rng, 0, 1, 1, 1) * leaseOf(s.electionMin, w.plan.tick)
	}
	remembers := !n.Disk.State().Changes(raft.Snapshot{Configuration: w.bootstrap})
	switch {
	case !w.bootstrapped(n): // its folder says that it waited to be added: no membership is taken from the settings
	case !remembers:
		if s.older = (n.life == 1 || n.settings.older) && rng.IntN(3) == 0; s.older {
			w.cov.OlderStarts++
		}
	default:
		s.bootstrap = w.wrongBootstrap(n)
		if !s.bootstrap.Equal(w.bootstrap) {
			w.cov.WrongStarts++
		}
	}
}

// wrongBootstrap draws whom a server is told that the cluster began with: nobody, itself, some and some others, or the
// truth.
func (w *world) wrongBootstrap(n *node) raft.Configuration {
	rng := w.troubleRands[Settings]
	switch rng.IntN(4) {
	case 0:
		return raft.Configuration{}
	case 1:
		return raft.NewConfiguration(n.ID)
	case 2:
		ids := []raft.NodeID{n.ID}
		for range 1 + rng.IntN(4) {
			if id := raft.NodeID(1 + rng.IntN(len(w.nodes)+2)); !slices.Contains(ids, id) {
				ids = append(ids, id)
			}
		}
		return raft.NewConfiguration(ids...)
	default:
		return w.bootstrap
	}
}

// configure returns what the core of a server is started with, and makes durable what it has to remember from now on:
// as package replica does with the membership, and package server with the longest promise to keep still.
func (w *world) configure(n *node) raft.Config {
	n.settings = w.drawSettings(n)
	s := &n.settings
	if begins := (raft.Snapshot{Configuration: s.bootstrap}); !s.older && n.Disk.State().Changes(begins) {
		n.Disk.Log.Configurations[0].Configuration = s.bootstrap
	}
	if s.lease > 0 {
		n.quiet = max(n.quiet, s.electionMin)
	}
	cfg := w.plan.core
	cfg.ID, cfg.Incarnation, cfg.Bootstrap = n.ID, uint64(n.life), s.bootstrap
	cfg.ElectionTicksMin, cfg.ElectionTicksMax = s.electionMin, s.electionMax
	cfg.LeaseNanos, cfg.QuietTicks = int64(s.lease), n.quiet
	cfg.DisconnectHints, cfg.AdaptiveTimeout = s.hints, s.silence
	cfg.ApplyUnsynced = (cfg.Seed+uint64(n.ID)+uint64(n.life))%4 != 0 // as with a state machine that allows it, or not
	n.heard, n.trusts, n.startedAt = nil, true, w.now
	return cfg
}

// restartSome starts servers again: one, or all others behind the back of a leader that may still have its lease.
func (w *world) restartSome(rng *rand.Rand) {
	servers := []*node{w.anyNode(rng)}
	if l := w.leader(); l != nil && rng.IntN(2) == 0 {
		w.blockBoth([]*node{l}, w.nodes, w.lasts(rng, 200*time.Millisecond, 2*time.Second))
		servers = slices.DeleteFunc(slices.Clone(w.nodes), func(n *node) bool { return n == l })
	}
	for _, n := range servers {
		w.crash(n, len(n.Disk.Writes), false)
		w.after(time.Millisecond, func() { w.start(n) })
	}
}

// settleQuiet forgets a longer promise of an earlier start when it is over.
func (w *world) settleQuiet(n *node) {
	own := 0
	if n.settings.lease > 0 {
		own = n.settings.electionMin
	}
	if n.quiet > own && w.now-n.startedAt > 2*time.Duration(n.quiet)*w.plan.tick {
		n.quiet = own
	}
}

// greet takes what the sender of a message said when they connected: before the first message of a life.
func (w *world) greet(n *node, p *packet) {
	from := int(p.message.From)
	for len(n.heard) < from {
		n.heard = append(n.heard, heard{})
	}
	if by := &n.heard[from-1]; p.from.life > by.life {
		*by = p.from
		w.compareLeases(n)
	}
}

// compareLeases tells the core whether everybody bears its lease, but for those that are known to have been removed.
func (w *world) compareLeases(n *node) {
	if n.settings.lease == 0 {
		return
	}
	trusts := true
	committed := n.Log.ConfigurationAt(n.Core.CommitIndex()).Configuration
	for i, by := range n.heard {
		if by.life > 0 && by.bears < n.settings.lease && !committed.Removed(raft.NodeID(i+1)) {
			trusts = false
		}
	}
	if trusts != n.trusts {
		n.trusts = trusts
		n.Core.TrustLeases(trusts)
		w.cov.LeasesCompared++
		w.Tracef("%d  trusts its lease of %v: %v", n.ID, n.settings.lease, trusts)
	}
}
