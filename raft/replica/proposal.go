package replica

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/raftmark/raftmark/raft"
)

// Proposal is a command submitted to the state machine. The caller sets Data and Done and passes it to
// [Replica.Propose]. The replica owns it until it calls Done, exactly once.
type Proposal struct {
	// Data is the command, at most raft.EntryDataBytesMax bytes. It becomes part of the log and must not be modified.
	Data []byte
	// Done is called with the outcome on one of the replica's goroutines, and must not block. If Err is nil, the command
	// is committed, durable on a majority and applied locally, and Result holds its result. If [Definite] is true for Err,
	// the command was not and will not be applied. After any other error the outcome is unknown.
	Done func(*Proposal)
	// Barrier, if not nil, runs just before this server applies the command. If the server applies the command without
	// running it, as part of a snapshot or after its entry was overwritten and restored, Done has reported ErrUnknown
	// before.
	Barrier Barrier
	// Waited is the part of Options.ProposalTimeout that has passed before the call of Propose.
	Waited time.Duration
	// Admitted states that the caller has found space for the proposal in the window of Options.OnAdmissionWindow. The
	// proposal then waits only for earlier ones and the fixed limits, even if the window has shrunk since.
	Admitted bool

	Result []byte
	Err    error
	// ID identifies the command's log entry. It is zero if the command was never appended.
	ID raft.EntryID

	proposed time.Duration // time of Propose, on the replica's clock
}

// Propose submits p. It may call p.Done before it returns.
func (r *Replica) Propose(p *Proposal) {
	one := [1]*Proposal{p}
	r.ProposeBatch(one[:])
}

// ProposeBatch submits several proposals and wakes the replica only once. They enter the log in order, and each has its
// own outcome. If a proposal does not fit in the queue, it and all later ones fail with ErrBusy. The caller may reuse
// the slice after the call.
func (r *Replica) ProposeBatch(batch []*Proposal) {
	proposed := r.clock()
	for _, p := range batch {
		p.Result = nil
		p.Err = nil
		p.ID = raft.EntryID{}
		p.proposed = proposed
	}

	for len(batch) > 0 {
		// Queue the proposals before the next oversized one.
		n := 0
		for n < len(batch) && len(batch[n].Data) <= raft.EntryDataBytesMax {
			n++
		}
		taken, err := r.inbox.propose(batch[:n])
		if err != nil {
			if errors.Is(err, ErrBusy) {
				r.meter.proposalsBusy.Add(uint64(len(batch) - taken))
			}
			refuse(batch[taken:], err)
			return
		}

		// Fail the oversized proposal, and continue after it.
		batch = batch[n:]
		if len(batch) > 0 {
			size := len(batch[0].Data)
			batch[0].complete(fmt.Errorf("%w: %d bytes, at most %d", ErrTooLarge, size, raft.EntryDataBytesMax))
			batch = batch[1:]
		}
	}
}

// propose passes as many proposals to the core as fit.
func (l *loop) propose() {
	l.backlog = append(l.backlog, l.work.proposals...)
	l.backlogBytes += sizeOf(l.work.proposals)
	transferring := l.transferring() // updates successorBy, so call it even with an empty backlog
	l.proposalHold.reach(uint64(l.core.CommitIndex()), l.turnStart)

	// Keep or refuse the backlog if it cannot enter the log now.
	l.admission.advance(l.core.Term(), l.deliveredIndex(), l.turnStart)
	l.core.SetWindowBytes(l.admission.windowBytes())
	l.announceWindow(transferring)
	if len(l.backlog) == 0 {
		return
	}
	if transferring {
		l.refuseOverflow()
		return
	}
	if l.core.Role() != raft.Leader {
		l.refuseBacklog(ErrNotLeader{Leader: l.core.Leader()})
		return
	}
	if why := l.space.refusal; why != nil {
		l.refuseForSpace(why)
		if len(l.backlog) == 0 {
			return
		}
	}
	if l.proposalHold.shouldDelay(int(l.core.LastIndex()-l.core.CommitIndex()), l.turnStart) {
		l.refuseOverflow()
		return
	}

	// Append as much of the backlog as the core accepts, in one batch.
	l.refuseLate()
	entries := make([]raft.Entry, l.proposalCapacity())
	for i := range entries {
		entries[i].Data = l.backlog[i].Data
	}
	prevIndex := l.core.LastIndex()
	term := l.core.Term()
	n := l.core.Propose(entries)
	l.proposalHold.begin(uint64(l.core.LastIndex()), l.turnStart)
	l.meter.proposals.Add(uint64(n))
	l.meter.batches.Add(1)

	// Record the entry of each accepted proposal.
	for i, p := range l.backlog[:n] {
		p.ID = raft.EntryID{Term: term, Index: prevIndex + raft.Index(i) + 1}
	}
	l.admission.appended(l.backlog[:n], l.turnStart)
	l.traceBatch(l.backlog[:n])
	l.journalBatch(l.backlog[:n], l.limited)

	// The accepted proposals now wait for their commit. The others stay in the backlog, up to its limits.
	acceptedBytes := sizeOf(l.backlog[:n])
	l.pendingBytes += acceptedBytes
	l.backlogBytes -= acceptedBytes
	l.pending = append(l.pending, l.backlog[:n]...)
	l.backlog = slices.Delete(l.backlog, 0, n)
	l.refuseOverflow()
	l.limited = len(l.backlog)
	l.waiters.noteLoad(len(l.pending))
	l.admission.limiting = l.windowIsFull()
}

func (l *loop) refuseBacklog(err error) {
	refuse(l.backlog, err)
	l.backlog = emptied(l.backlog)
	l.backlogBytes = 0
	l.limited = 0
}

// proposalCapacity returns how many backlog proposals to offer the core, so that l.pending stays within the queue
// limits and the admission window. The core's limit on uncommitted entries is not enough: followers can commit entries
// while this node's disk or state machine is stalled.
func (l *loop) proposalCapacity() int {
	n := 0
	bytes := l.pendingBytes
	for n < len(l.backlog) && len(l.pending)+n < l.inbox.entriesMax && bytes < l.inbox.bytesMax {
		size := l.backlog[n].size()
		if !l.backlog[n].Admitted && !l.admission.admits(bytes-l.pendingBytes, size) {
			break
		}
		bytes += size
		n++
	}
	return n
}

// refuseOverflow rejects the backlog proposals that exceed the queue limits. The inbox cannot enforce the limits for
// proposals that the loop has already dequeued.
func (l *loop) refuseOverflow() {
	keep := len(l.backlog)
	for keep > l.inbox.entriesMax || (keep > 1 && l.backlogBytes > l.inbox.bytesMax) {
		keep--
		l.backlogBytes -= l.backlog[keep].size()
	}

	l.meter.proposalsBusy.Add(uint64(len(l.backlog) - keep))
	refuse(l.backlog[keep:], ErrBusy)
	l.backlog = slices.Delete(l.backlog, keep, len(l.backlog))
}

func refuse(proposals []*Proposal, err error) {
	for _, p := range proposals {
		p.complete(err)
	}
}

// takePending removes and returns the proposals with entries up to index.
func (l *loop) takePending(index raft.Index) []*Proposal {
	n := 0
	for n < len(l.pending) && l.pending[n].ID.Index <= index {
		n++
	}
	if n == 0 {
		return nil
	}

	taken := slices.Clone(l.pending[:n])
	l.pendingBytes -= sizeOf(taken)
	l.pending = slices.Delete(l.pending, 0, n)
	return taken
}

// failTruncatedProposals fails the proposals whose entries a newer leader overwrote. Their outcome is unknown: another
// server may still have such an entry and restore it (Figure 8).
func (l *loop) failTruncatedProposals() {
	if len(l.ready.Append) == 0 {
		return
	}

	prevIndex := l.ready.Append[0].Prev.Index
	for len(l.pending) > 0 {
		p := l.pending[len(l.pending)-1]
		if p.ID.Index <= prevIndex || l.appends(p.ID) {
			return
		}
		l.failLastPending()
	}
}

// failProposalsIfRemoved fails the uncommitted proposals of a removed leader, which will never learn their outcome.
func (l *loop) failProposalsIfRemoved() {
	if len(l.pending) == 0 || l.core.Role() == raft.Leader || l.members.index > l.core.CommitIndex() {
		return
	}
	if _, member := l.members.configuration.Member(l.core.ID()); member {
		return
	}

	for len(l.pending) > 0 && l.pending[len(l.pending)-1].ID.Index > l.core.CommitIndex() {
		l.failLastPending()
	}
}

// failLastPending fails the last pending proposal with ErrUnknown.
func (l *loop) failLastPending() {
	p := l.pending[len(l.pending)-1]
	l.pendingBytes -= p.size()
	l.pending[len(l.pending)-1] = nil
	l.pending = l.pending[:len(l.pending)-1]
	p.complete(ErrUnknown)
}

// appends reports whether the current Ready appends the entry id.
func (l *loop) appends(id raft.EntryID) bool {
	for i := range l.ready.Append {
		s := &l.ready.Append[i]
		if id.Index > s.Prev.Index && id.Index <= s.LastIndex() {
			return s.Entries[id.Index-s.Prev.Index-1].Term == id.Term
		}
	}
	return false
}

// complete calls Done, which returns ownership of the proposal to the caller.
func (p *Proposal) complete(err error) {
	p.Err = err
	p.Done(p)
}

// size returns the proposal's size for all byte limits.
func (p *Proposal) size() int { return len(p.Data) + raft.EntryOverheadBytes }

func sizeOf(proposals []*Proposal) int {
	size := 0
	for _, p := range proposals {
		size += p.size()
	}
	return size
}
