package raft

import "math"

// LagUnknown is [Status.LagTicks] of a server that has not caught up with its current leader yet.
const LagUnknown = math.MaxUint64

// lag measures how far a follower is behind its leader, in time. A number of entries would mean something different at
// every write rate and entry size. The paper has no such measure, and no decision of the core depends on it.
//
// The follower takes the leader's commit index from a heartbeat as its target. Once it has applied the target, it holds
// everything that was committed when that heartbeat arrived, and the next heartbeat sets a new target.
type lag struct {
	leaderCommit Index // the highest one that the current leader has announced
	target       Index
	targetAt     uint64 // ticks + 1 when the target was set; 0: no heartbeat has arrived
	reachedAt    uint64 // targetAt of the last target that was reached; 0: none was
}

// announced records a commit index of the current leader.
func (l *lag) announced(commit Index) { l.leaderCommit = max(l.leaderCommit, commit) }

// sample sets a new target if the last one has been applied.
func (l *lag) sample(applied Index, now uint64) {
	if applied >= l.target {
		l.reachedAt, l.target, l.targetAt = l.targetAt, l.leaderCommit, now+1
	}
}

// ticks returns the age of the latest target that has been applied, or 0 if the follower has applied all it knows of.
func (l lag) ticks(applied Index, now uint64) uint64 {
	if applied >= l.target {
		l.reachedAt = l.targetAt
	}
	switch {
	case l.reachedAt == 0:
		return LagUnknown
	case applied >= l.leaderCommit:
		return 0
	default:
		return now + 1 - l.reachedAt
	}
}
