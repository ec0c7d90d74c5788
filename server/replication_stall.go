package server

import (
	"slices"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/voters"
)

const (
	// replicationStallMin is the minimum time without progress after which replication counts as stalled. The limit is
	// the greater of this and twice Config.ElectionMax, which allows for several round trips.
	replicationStallMin = 2 * time.Second
	// replicationChecks is the number of checks within that limit. Counting checks instead of time ignores a pause of
	// this process.
	replicationChecks = 8
	// snapshotChecks applies to a follower that needs a snapshot, because it reports no progress while it installs one.
	snapshotChecks = 15 * replicationChecks
	// transitChecks applies while entries are in transit. It allows for 1 MiB at the transports' minimum rate.
	transitChecks = 40 * replicationChecks

	// laneBreaksMin is the number of connections that must break without progress before a lane counts as broken. One
	// is not enough, because reconnecting cures a burst of packet loss, and lets QUIC discover a lower MTU.
	laneBreaksMin = 2
	// Each step-down multiplies the stall that the next one needs by stepDownBackoff, up to stepDownChecksMax. A term that
	// lasts twice that long resets the backoff.
	stepDownBackoff   = 4
	stepDownChecksMax = 64 * replicationChecks

	replicationStallCauses = "the network drops large packets (MTU) or is very slow, or a disk is slow or full"
)

// stallCounter counts the consecutive checks at which work was pending, but its position had not changed.
type stallCounter struct {
	position uint64
	checks   int
}

func (s stallCounter) next(position uint64, pending bool) stallCounter {
	if !pending || position != s.position {
		return stallCounter{position: position}
	}
	s.checks++
	return s
}

// followerPath is the state of the lanes to a follower, and of its disk.
type followerPath struct {
	connected   bool
	breaks      uint64
	diskBlocked bool
}

// followerWatch is the history of one follower. Its counters restart whenever the follower makes progress.
type followerWatch struct {
	progress     stallCounter
	path         followerPath
	breaks       uint64 // connections that have broken
	downChecks   int    // consecutive checks without a connection
	steadyChecks int    // consecutive checks with the same connection
	reported     bool
	observed     bool // path holds the result of an earlier check
}

func (f followerWatch) next(position uint64, pending bool, path followerPath) followerWatch {
	f.progress = f.progress.next(position, pending)
	if f.progress.checks == 0 || !f.observed {
		return followerWatch{progress: f.progress, path: path, observed: true}
	}

	f.steadyChecks++
	if path.breaks > f.path.breaks {
		f.breaks += path.breaks - f.path.breaks
		f.steadyChecks = 0
	}
	if path.connected {
		f.downChecks = 0
	} else {
		f.downChecks++
		f.steadyChecks = 0
	}

	f.path = path
	return f
}

// laneIntact reports whether the lane delivers bytes; otherwise the transport would have closed it.
func (f followerWatch) laneIntact() bool {
	return f.path.connected && (f.breaks == 0 || f.steadyChecks >= replicationChecks)
}

// laneBroken reports whether the follower answers heartbeats, but reconnecting has not repaired its lane.
func (f followerWatch) laneBroken() bool {
	return f.downChecks >= replicationChecks || (f.breaks >= laneBreaksMin && !f.laneIntact())
}

// inTransit reports whether only a slow link can explain a missing acknowledgement.
func (f followerWatch) inTransit() bool {
	return f.laneIntact() && !f.path.diskBlocked && f.progress.checks < transitChecks
}

// replicationWatch detects on a leader that heartbeats are answered, but entries are not acknowledged. CheckQuorum
// misses that, because it counts any reply.
type replicationWatch struct {
	term           stallCounter // the age of the current term
	commit         stallCounter
	followers      map[raft.NodeID]followerWatch
	stepDownChecks int // stall that the next step-down needs; 0 without backoff
}

// replicationVerdict is the result of one check.
type replicationVerdict struct {
	commitStalled bool
	stepDown      bool              // no quorum is left without the broken lanes
	stalled       []raft.PeerStatus // followers whose stall has begun at this check
}

func (w *replicationWatch) check(s *raft.Status, pathTo func(raft.NodeID) followerPath) replicationVerdict {
	w.term = w.term.next(uint64(s.Term), true)
	if w.term.checks >= 2*stepDownChecksMax {
		w.stepDownChecks = 0
	}

	var v replicationVerdict
	followers := make(map[raft.NodeID]followerWatch, len(s.Peers))
	receiving := map[raft.NodeID]bool{s.ID: s.DurableIndex > s.CommitIndex}
	reachable := map[raft.NodeID]bool{s.ID: true}
	anyBroken := false
	for _, p := range s.Peers {
		active := p.Active && !p.Lost
		f := w.followers[p.ID].next(uint64(p.Match)+p.SnapshotBytes, active && p.Match < s.LastIndex, pathTo(p.ID))

		limit := replicationChecks
		if p.Streams() {
			limit = snapshotChecks
		}
		inTransit := f.inTransit() && !p.Streams()
		if f.progress.checks >= limit && !inTransit && !f.reported {
			f.reported = true
			v.stalled = append(v.stalled, p)
		}

		followers[p.ID] = f
		receiving[p.ID] = active && inTransit
		reachable[p.ID] = active && !f.laneBroken()
		anyBroken = anyBroken || f.laneBroken()
	}
	w.followers = followers

	w.commit = w.commit.next(uint64(s.CommitIndex), s.Role == raft.Leader && s.CommitIndex < s.LastIndex)
	v.commitStalled = w.commit.checks >= replicationChecks && !isQuorum(s.Configuration, receiving)
	v.stepDown = v.commitStalled && w.commit.checks >= w.stepDownChecks &&
		anyBroken && !isQuorum(s.Configuration, reachable)
	return v
}

// backOff delays the next step-down. If the fault is on all hosts, elections cannot help, and only interrupt the reads.
func (w *replicationWatch) backOff() {
	w.stepDownChecks = min(stepDownBackoff*max(w.stepDownChecks, replicationChecks), stepDownChecksMax)
	w.term.checks = 0
}

// isQuorum reports whether the nodes in set are a majority of the voters, or both majorities if c is joint.
func isQuorum(c raft.Configuration, set map[raft.NodeID]bool) bool {
	return voters.Majority(c, func(id raft.NodeID) bool { return set[id] })
}

func (c Config) replicationStallLimit() time.Duration {
	return max(replicationStallMin, 2*c.ElectionMax)
}

// followerPaths returns a function that looks up the current state of a follower's lanes and disk.
func (n *Node) followerPaths(s *raft.Status) func(raft.NodeID) followerPath {
	var blocked []raft.NodeID
	if slices.ContainsFunc(s.Peers, func(p raft.PeerStatus) bool { return p.Match < s.LastIndex }) {
		blocked = n.replica.BlockedFollowers()
	}

	return func(id raft.NodeID) followerPath {
		path := followerPath{diskBlocked: slices.Contains(blocked, id)}
		path.connected, path.breaks = n.transport.ReplicationState(id)
		return path
	}
}

// watchReplication reports stalled replication in the log and in the node's readiness, until the replica stops. The
// transports reconnect by themselves. If that does not help, the leader steps down, because the fault may be on its
// own host.
func (n *Node) watchReplication() {
	ticker := time.NewTicker(n.config.replicationStallLimit() / replicationChecks)
	defer ticker.Stop()

	var watch replicationWatch
	warned := map[raft.NodeID]bool{} // within the last minute
	minute := time.NewTicker(time.Minute)
	defer minute.Stop()

	for {
		select {
		case <-n.replica.Done():
			return
		case <-minute.C:
			clear(warned)
			continue
		case <-ticker.C:
		}

		s := n.replica.Status()
		verdict := watch.check(&s, n.followerPaths(&s))
		for _, p := range verdict.stalled {
			if warned[p.ID] {
				continue
			}
			warned[p.ID] = true
			n.config.Logger.Warn("replication stalled: a follower answers heartbeats, but acknowledges no entries",
				"node", uint64(s.ID), "peer", uint64(p.ID), "match_index", uint64(p.Match),
				"last_index", uint64(s.LastIndex), "likely_causes", replicationStallCauses)
		}

		var entry raft.Index
		if verdict.commitStalled {
			entry = s.CommitIndex + 1
		}
		n.stalledEntry.Store(uint64(entry))

		if verdict.stepDown {
			n.stepDownForLanes(s.Term, &watch)
		}
	}
}

// stepDownForLanes gives up leadership, unless no other node could be elected.
func (n *Node) stepDownForLanes(term raft.Term, watch *replicationWatch) {
	resigned := n.replica.Resign(term)
	if !resigned {
		return
	}

	watch.backOff()
	n.config.Logger.Warn("leader stepped down: its append lanes to a quorum are broken; check the MTU and the firewall",
		"node", uint64(n.config.Node), "term", uint64(term))
}
