package replica

import (
	"context"
	"slices"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/voters"
)

const (
	// A server accepts commands that free space while 1/deletesReservePart of the disk reserve is free.
	deletesReservePart = 8
	// A follower keeps storing such commands while 1/deletesInFlightPart of the reserve is free, because the leader may
	// have appended some before it learned that the follower stopped accepting them.
	deletesInFlightPart = 12
)

// hasSpaceForDeletes reports whether 1/part of the disk reserve is free, and the log is not far above
// Options.LogBytesMax.
func (l *loop) hasSpaceForDeletes(part uint64) bool {
	d := &l.space.disk
	return l.freesSpace != nil && (!d.Low || d.FreeBytes >= d.ReserveBytes/part) && !l.farOverBudget()
}

// admitsOnFullDisk reports whether command frees space (Options.FreesSpace) and this follower can still store it.
func (l *loop) admitsOnFullDisk(command []byte) bool {
	return l.hasSpaceForDeletes(deletesInFlightPart) && l.freesSpace(command)
}

// offersDeletes reports whether a follower that is out of space advertises that it accepts commands that free space. It
// reports false if the follower has dropped entries or a snapshot, because those must be stored before any later
// command.
func (l *loop) offersDeletes() bool {
	return l.hasSpaceForDeletes(deletesReservePart) && l.space.refused != l.core.Term() && !l.refusesSnapshots()
}

// canCommitDeletes reports whether this leader and a majority accept commands that free space. An entry that cannot
// commit would block the next leader's no-op, and with it all reads.
func (l *loop) canCommitDeletes() bool {
	if !l.hasSpaceForDeletes(deletesReservePart) {
		return false
	}
	s, status := &l.space, l.core.Status()
	accepts := map[raft.NodeID]bool{l.id: true}
	for _, p := range status.Peers {
		// A follower that is out of space and lagging may be missing ordinary writes, which it would reject.
		accepts[p.ID] = s.term == status.Term && s.deletes[p.ID] && p.Active && !p.Lost &&
			(!s.full[p.ID] || p.Match >= status.CommitIndex)
	}
	return voters.Majority(status.Configuration, func(id raft.NodeID) bool { return accepts[id] })
}

// refuseForSpace refuses the proposals in the backlog, except those that free space and can commit.
func (l *loop) refuseForSpace(why error) {
	deletes := len(l.backlog) > 0 && l.canCommitDeletes()
	l.backlog = slices.DeleteFunc(l.backlog, func(p *Proposal) bool {
		if deletes && l.freesSpace(p.Data) {
			return false
		}
		l.meter.proposalsNoSpace.Add(1)
		l.backlogBytes -= p.size()
		p.complete(why)
		return true
	})
}

// Shrink is like [Replica.Compact], but frees more disk space. The log retains at most 16 MiB of applied entries, plus
// the entries that follow any snapshot being sent to a follower.
func (r *Replica) Shrink(ctx context.Context) error {
	return r.compactNow(ctx, &compaction{keep: raft.Index(r.trigger.keep), keepBytes: spaceCompactionKeepBytes})
}
