package server

import (
	"time"

	"github.com/raftmark/raftmark/raft"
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

// replicationWatch detects on a leader that heartbeats are answered, but entries are not acknowledged. CheckQuorum
// misses that, because it counts any reply.
type replicationWatch struct {
	commit    stallCounter
	followers map[raft.NodeID]stallCounter
}

// check reports whether commits have stalled, and returns the followers whose stall reaches the limit at this check.
func (w *replicationWatch) check(s *raft.Status) (commitStalled bool, stalled []raft.PeerStatus) {
	w.commit = w.commit.next(uint64(s.CommitIndex), s.Role == raft.Leader && s.CommitIndex < s.LastIndex)
	followers := make(map[raft.NodeID]stallCounter, len(s.Peers))
	for _, p := range s.Peers {
		pending := p.Active && !p.Lost && p.Match < s.LastIndex
		followers[p.ID] = w.followers[p.ID].next(uint64(p.Match)+p.SnapshotBytes, pending)
		limit := replicationChecks
		if p.Streams() {
			limit = snapshotChecks
		}
		if followers[p.ID].checks == limit {
			stalled = append(stalled, p)
		}
	}

	w.followers = followers
	return w.commit.checks >= replicationChecks, stalled
}

func (c Config) replicationStallLimit() time.Duration {
	return max(replicationStallMin, 2*c.ElectionMax)
}

// watchReplication reports stalled replication in the log and in the node's readiness, until the replica stops. The
// transports reconnect by themselves. The leader does not step down: if all paths or disks are affected, an election
// would only stop the reads too.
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
		commitStalled, followers := watch.check(&s)
		for _, p := range followers {
			if warned[p.ID] {
				continue
			}
			warned[p.ID] = true
			n.config.Logger.Warn("replication stalled: a follower answers heartbeats, but acknowledges no entries",
				"node", uint64(s.ID), "peer", uint64(p.ID), "match_index", uint64(p.Match),
				"last_index", uint64(s.LastIndex), "likely_causes", replicationStallCauses)
		}

		var entry raft.Index
		if commitStalled {
			entry = s.CommitIndex + 1
		}
		n.stalledEntry.Store(uint64(entry))
	}
}
