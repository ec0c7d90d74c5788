package replica

import (
	"context"
	"slices"

	"github.com/raftmark/raftmark/raft"
)

// deletesReservePart is the part of the reserve that must be free for a server to accept commands that free space.
const deletesReservePart = 8

// acceptsOnFullDisk reports whether command frees space (Options.FreesSpace), and whether the disk and the log's budget
// can still take its entry.
func (l *loop) acceptsOnFullDisk(command []byte) bool {
	d := &l.space.disk
	return l.freesSpace != nil && (!d.Low || d.FreeBytes >= d.ReserveBytes/deletesReservePart) &&
		!l.farOverBudget() && l.freesSpace(command)
}

// refuseForSpace refuses the proposals in the backlog, except those that free space.
func (l *loop) refuseForSpace(why error) {
	l.backlog = slices.DeleteFunc(l.backlog, func(p *Proposal) bool {
		if l.acceptsOnFullDisk(p.Data) {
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
