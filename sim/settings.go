package sim

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/raftmark/raftmark/raft"
)

// settings are a server's startup settings, which may differ between servers and between starts. The set of voters
// always comes from the stored configuration, if there is one.
type settings struct {
	bootstrap           raft.Configuration
	electionMin         int           // minimum election timeout in ticks
	electionMax         int           // maximum election timeout in ticks
	lease, leaseHonored time.Duration // lease duration as leader, and longest lease honored as follower; 0 if none
	hints               bool          // enables disconnect hints
	silence             bool          // enables the adaptive timeout
	older               bool          // runs an older version that does not store the initial configuration
}

// peerInfo is the content of a peer's handshake, as in the settings check of package server.
type peerInfo struct {
	incarnation  uint32 // the peer's incarnation; 0 before the first handshake
	leaseHonored time.Duration
}

// leaseOf returns the longest lease that is safe if a server denies votes for electionMin ticks. That interval may
// start just before a tick, and the server's clock may run fast while the leader's runs slow.
func leaseOf(electionMin int, tick time.Duration) time.Duration {
	least := float64(electionMin-1) * float64(tick)
	return time.Duration(0.98 * least * (1 - driftMax) / (1 + driftMax))
}

// drawSettings draws a server's startup settings. It draws a wrong initial configuration only for a server that has
// already stored the correct one.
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
		s.leaseHonored = leaseOf(s.electionMin, w.plan.tick)
	}

	early := s.lease == 0 && !w.config.NoPreVote && !w.config.NoCheckQuorum
	s.hints = w.plan.classes.has(Hint) && early
	s.silence = w.plan.classes.has(Silence) && early && w.faultRands[Silence].IntN(8) > 0
	return s
}

func (w *world) drawOthers(n *node, s *settings) {
	rng := w.faultRands[Settings]
	s.electionMin = pick(rng, s.electionMin, s.electionMin, 5, 2*s.electionMin)
	s.electionMax = s.electionMin + rng.IntN(s.electionMin) + s.electionMin/2
	if w.config.NoPreVote { // otherwise an unelectable server with the shortest timeout could block all elections
		s.electionMin = w.config.ElectionTicksMin
		s.electionMax = w.config.ElectionTicksMax
	}
	if s.lease > 0 {
		s.lease = pick[time.Duration](rng, 0, 1, 1, 1) * leaseOf(s.electionMin, w.plan.tick)
	}

	remembers := !n.Disk.State().Changes(raft.Snapshot{Configuration: w.bootstrap})
	switch {
	case !w.bootstrapped(n): // a joining server takes no membership from its settings
	case !remembers:
		s.older = (n.incarnation == 1 || n.settings.older) && rng.IntN(3) == 0
		if s.older {
			w.cov.OlderStarts++
		}
	default:
		s.bootstrap = w.wrongBootstrap(n)
		if !s.bootstrap.Equal(w.bootstrap) {
			w.cov.WrongStarts++
		}
	}
}

// wrongBootstrap draws an initial configuration for a server: empty, only itself, random servers, or the correct one.
func (w *world) wrongBootstrap(n *node) raft.Configuration {
	rng := w.faultRands[Settings]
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

// configure returns a server's core configuration. Like package replica, it persists the initial membership. Like
// package server, it persists how long the server must deny votes after a restart.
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
	cfg.ID = n.ID
	cfg.Incarnation = uint64(n.incarnation)
	cfg.Bootstrap = s.bootstrap
	cfg.ElectionTicksMin = s.electionMin
	cfg.ElectionTicksMax = s.electionMax
	cfg.TickNanos = int64(w.plan.tick)
	cfg.LeaseNanos = int64(s.lease)
	cfg.QuietTicks = n.quiet
	cfg.DisconnectHints = s.hints
	cfg.AdaptiveTimeout = s.silence
	cfg.ApplyUnsynced = (cfg.Seed+uint64(n.ID)+uint64(n.incarnation))%4 != 0 // not every state machine supports it
	n.peerInfo = nil
	n.trusts = true
	n.startedAt = w.now
	return cfg
}

// restartSome restarts one server, or isolates the leader and restarts all others while its lease may still be valid.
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

// settleQuiet shortens the persisted vote denial period to that of the current settings, once the longer period from an
// earlier incarnation has expired.
func (w *world) settleQuiet(n *node) {
	own := 0
	if n.settings.lease > 0 {
		own = n.settings.electionMin
	}
	if n.quiet > own && w.now-n.startedAt > 2*time.Duration(n.quiet)*w.plan.tick {
		n.quiet = own
	}
}

// handshake records the sender's settings before the first message of each of its incarnations.
func (w *world) handshake(n *node, p *packet) {
	from := int(p.message.From)
	for len(n.peerInfo) < from {
		n.peerInfo = append(n.peerInfo, peerInfo{})
	}
	if by := &n.peerInfo[from-1]; p.from.incarnation > by.incarnation {
		*by = p.from
		w.compareLeases(n)
	}
}

// compareLeases tells the core whether all peers honor this server's lease. It ignores peers that are known to be
// removed.
func (w *world) compareLeases(n *node) {
	if n.settings.lease == 0 {
		return
	}

	trusts := true
	committed := n.Log.ConfigurationAt(n.Core.CommitIndex()).Configuration
	for i, by := range n.peerInfo {
		if by.incarnation > 0 && by.leaseHonored < n.settings.lease && !committed.Removed(raft.NodeID(i+1)) {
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
