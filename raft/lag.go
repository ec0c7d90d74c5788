package raft

import "math"

// LagUnknown is the value of [Status.LagTicks] on a server that has not caught up with its current leader yet.
const LagUnknown = math.MaxUint64

// lag measures how far a follower is behind its leader. It uses time rather than entries, so that the value is
// comparable across write rates and entry sizes. The lag is only reported; the protocol does not depend on it.
//
// The follower takes the leader's commit index from a heartbeat as its target. Once it has applied the target, its
// state includes everything that was committed when that heartbeat arrived, and the next heartbeat sets a new target.
type lag struct {
	leaderCommit Index // highest commit index that the current leader has announced
	target       Index
	targetAt     uint64 // tick at which target was set, plus 1; 0 before the first heartbeat
	reachedAt    uint64 // targetAt of the last applied target, or 0
}

// announced records a commit index of the current leader.
func (l *lag) announced(commit Index) { l.leaderCommit = max(l.leaderCommit, commit) }

// sample sets a new target if the last one has been applied.
func (l *lag) sample(applied Index, now uint64) {
	if applied >= l.target {
		l.reachedAt = l.targetAt
		l.target = l.leaderCommit
		l.targetAt = now + 1
	}
}

// ticks returns the age of the latest applied target, or 0 if the follower has applied all announced commits.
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
