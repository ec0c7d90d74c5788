package replica

import (
	"context"
	"slices"

	"github.com/raftmark/raftmark/raft"
)

const (
	// A server accepts commands that free space while 1/deletesReservePart of the reserve is free.
	deletesReservePart = 8
	// A follower still stores them while 1/deletesInFlightPart is free: the leader may have appended one before it learned
	// that the follower accepts no more.
	deletesInFlightPart = 12
)

// hasSpaceForDeletes reports whether 1/part of the reserve is free, and the log is not far above its budget.
func (l *loop) hasSpaceForDeletes(part uint64) bool {
	d := &l.space.disk
	return l.freesSpace != nil && (!d.Low || d.FreeBytes >= d.ReserveBytes/part) && !l.farOverBudget()
}

// takesOnFullDisk reports whether command frees space (Options.FreesSpace), and whether a follower can still take it.
func (l *loop) takesOnFullDisk(command []byte) bool {
	return l.hasSpaceForDeletes(deletesInFlightPart) && l.freesSpace(command)
}

// offersDeletes reports whether a full follower tells its leader that it accepts commands that free space. It does not
// if it has dropped entries or a snapshot, which would have to come first.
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
		// A full follower that is behind may lack writes, which it does not take.
		accepts[p.ID] = s.term == status.Term && s.deletes[p.ID] && p.Active && !p.Lost &&
			(!s.full[p.ID] || p.Match >= status.CommitIndex)
	}
	return majority(status.Configuration, func(id raft.NodeID) bool { return accepts[id] })
}

// refuseForSpace refuses the proposals in the backlog, except those that free space and can commit.
func (l *loop) refuseForSpace(why error) {
	deletes := len(l.backlog) > 0 && l.canCommitDeletes()
	l.backlog = slices.DeleteFunc(l.backlog, func(p *Proposal) bool {
		if deletes && l.freesSpace(p.Data) {
			return false
		}
		l.meter.proposalsNoRoom.Add(1)
		l.backlogBytes -= p.size()
		p.complete(why)
		return true
	})
}

// Shrink is [Replica.Compact] for a caller that wants disk space back: the log keeps at most 16 MiB of applied entries,
// in addition to the entries that a follower needs after the snapshot that it is receiving.
func (r *Replica) Shrink(ctx context.Context) error {
	return r.compactNow(ctx, &compaction{keep: raft.Index(r.trigger.keep), keepBytes: keepForRoomBytes})
}
