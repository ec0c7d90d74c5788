package replica

import (
	"time"

	"github.com/raftmark/raftmark/internal/telemetry"
	"github.com/raftmark/raftmark/raft"
)

// proposedResolution is the maximum time between two proposals of one batch that are recorded as one telemetry.Mark.
const proposedResolution = 100 * time.Microsecond

// journal records the commit stages of every batch for Options.Telemetry. The tracer, in contrast, follows a fixed
// sample of entries, which misses most slow commits.
type journal struct {
	*telemetry.Recorder
	origin time.Duration // Replica.started on the recorder's clock
}

// mark records that all entries up to the given one have passed a commit stage. The times are on the replica's clock.
func (j journal) mark(kind telemetry.Kind, peer raft.NodeID, last raft.EntryID, at, until time.Duration) {
	j.Add(kind, uint64(peer), telemetry.Mark{
		Term:  uint64(last.Term),
		Index: uint64(last.Index),
		At:    j.origin + at,
		Until: j.origin + until,
	})
}

// journalBatch records the proposals that the core has just accepted. held is the number of proposals, at the start of
// the batch, that did not fit into an earlier batch.
func (l *loop) journalBatch(taken []*Proposal, held int) {
	if !l.journal.Active() || len(taken) == 0 {
		return
	}
	if last := min(held, len(taken)) - 1; last >= 0 {
		l.journal.mark(telemetry.Held, 0, taken[last].ID, taken[0].proposed, l.turnStart)
		if l.admission.limiting {
			l.journal.mark(telemetry.Held, l.id, taken[last].ID, taken[0].proposed, l.turnStart)
		}
	}

	first := taken[0].proposed
	bytes := 0
	now := l.journal.origin + l.turnStart
	for i, p := range taken {
		bytes += len(p.Data)
		if len(p.Data) >= telemetry.LargeBytes {
			l.journal.Add(telemetry.LargeWrite, 0, telemetry.Mark{Index: uint64(len(p.Data)), At: now, Until: now})
		}
		if i+1 < len(taken) && (taken[i+1].proposed-first).Abs() <= proposedResolution {
			continue
		}
		l.journal.mark(telemetry.Proposed, 0, p.ID, first, l.turnStart)
		if i+1 < len(taken) {
			first = taken[i+1].proposed
		}
	}

	last := uint64(taken[len(taken)-1].ID.Index)
	l.journal.Add(telemetry.Appended, 0, telemetry.Mark{Term: uint64(bytes), Index: last, At: now, Until: now})
}

// journalReads records that a batch of reads has passed a stage.
func (r *Replica) journalReads(kind telemetry.Kind, reads []*Read) {
	if j := r.journal; j.Active() && len(reads) > 0 {
		j.Add(kind, 0, telemetry.Mark{Index: uint64(len(reads)), At: j.origin + reads[0].begun, Until: j.origin + r.clock()})
	}
}

// journalSend records that the leader passed a non-empty AppendEntries to its transport.
func (l *loop) journalSend(m *raft.Message) {
	if l.journal.Active() && m.Kind == raft.MsgAppend && len(m.Span.Entries) > 0 {
		l.journal.mark(telemetry.Sent, m.To, raft.EntryID{Term: m.Term, Index: m.Span.LastIndex()}, l.turnStart, l.clock())
	}
}
