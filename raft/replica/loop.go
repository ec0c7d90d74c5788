package replica

import (
	"slices"
	"time"

	"github.com/raftmark/raftmark/raft"
)

// loop is the one goroutine that touches the core.
type loop struct {
	*Replica
	core *raft.Core

	work    work
	ready   raft.Ready
	backlog []*Proposal // taken from the inbox, not yet by the core
	pending []*Proposal // in the log, by index, and not yet with the applier

	backlogBytes, pendingBytes int // by Proposal.size
	limited                    int // of the backlog, which a limit kept out of the last batch

	connections map[raft.NodeID]int // of each peer, as the transport hinted

	turned     time.Duration // when this turn began
	tracedUpto raft.Index    // the commit index that the tracer and the journal know

	appliedIndex raft.Index // by the machine, as far as the loop heard
	asked        []readBatch
	waiting      []*Read // for a place among those asked
	unanswered   []*Read // asked in vain, to be asked again at the next tick
	lastToken    uint64

	electionMin  time.Duration // the least election timeout
	standBackFor time.Duration

	changes     []*changeWait
	transfers   []*transferWait
	successorBy time.Duration // until then proposals wait for the one that leadership was given to

	received raft.EntryID // stored completely, and the core has not said what becomes of it

	announced announced
	reviewAt  time.Duration
	catchUps  map[raft.NodeID]*catchUp

	gathering              gathering
	proposalHold, readHold hold

	stall   stall
	size    logMeter
	space   space
	seen    seen
	members members
}

func (l *loop) run(tick time.Duration) {
	ticker := time.NewTicker(tick)
	defer ticker.Stop()
	for {
		ticked := false
		select {
		case <-l.inbox.wake:
			select { // both may have come, and a tick does not wait for proposers
			case <-ticker.C:
				ticked = true
			default:
				l.gather()
			}
		case <-ticker.C:
			ticked = true
		case <-l.stop:
			l.end()
			return
		}
		l.inbox.take(&l.work)
		l.turned = l.clock() // after the reads were taken: they were invoked before this moment
		l.core.SetClock(int64(l.turned))
		l.turn(ticked)
	}
}

// turn gives the core all that waits, messages first: after a pause the leader's heartbeats count before
// the clock does.
func (l *loop) turn(ticked bool) {
	l.watchRoom()
	for i := range l.work.messages {
		l.step(l.work.messages[i])
	}
	l.takeCompletions()
	if ticked {
		l.tick()
	}
	l.observeRole()
	for _, do := range l.work.commands {
		do(l)
	}
	l.propose()
	l.read(ticked)
	l.tracedCommit()
	l.observePeers()
	for l.core.Ready(&l.ready) {
		l.pay()
	}
	l.discardUnwanted()
	l.observeRole()
	l.observeConfiguration()
	l.forgetRemoved()
	l.settle()
	for _, f := range l.work.inspect {
		f(l.core)
	}
}

// takeCompletions tells the core what was paid of its debts.
func (l *loop) takeCompletions() {
	w := &l.work
	if w.synced != 0 {
		l.core.Synced(w.synced)
	}
	if w.applied != 0 {
		l.appliedIndex = w.applied
		l.core.Applied(w.applied)
	}
	for _, f := range w.fetched {
		l.core.Fetched(f.fetch, f.span, f.err)
	}
	for i := range w.chunksRead {
		l.chunkRead(&w.chunksRead[i])
	}
	for i := range w.chunksStored {
		l.chunkStored(&w.chunksStored[i])
	}
	for _, id := range w.installed {
		l.report(Event{Kind: EventSnapshotInstalled, Term: l.core.Term(), Snapshot: id})
	}
	for _, c := range w.compactions {
		l.compact(c)
	}
}

// pay pays one Ready: what may leave at once leaves first, in parallel with the own disk write.
func (l *loop) pay() {
	l.encode()
	l.tracedPay()
	for i := range l.ready.SendNow {
		l.send(l.ready.SendNow[i])
	}
	l.forgetTruncated()
	l.handOverWrite()
	for _, a := range l.ready.Apply {
		l.handOverApply(applyTask{apply: a, waiting: l.takePending(a.Upto)})
	}
	for _, f := range l.ready.Fetch {
		l.fetches.put(f)
	}
	l.handOverChunks()
	for _, answer := range l.ready.Reads {
		l.takeRead(answer)
	}
	l.ask() // for those that waited for a place
}

// encode encodes each span once, for the log and for all messages that carry just it.
func (l *loop) encode() {
	for i := range l.ready.Append {
		s := &l.ready.Append[i]
		if s.Encoded == nil && len(s.Entries) > 0 {
			s.Encoded = raft.AppendEntries(make([]byte, 0, entriesSize(s.Entries)), s.Entries)
		}
		for j := range l.ready.SendNow {
			m := &l.ready.SendNow[j].Span
			if m.Prev == s.Prev && len(m.Entries) == len(s.Entries) {
				m.Encoded = s.Encoded
			}
		}
	}
}

func (l *loop) send(m raft.Message) {
	l.meter.messagesOut.Add(1)
	l.sayRoom(&m)
	l.journalSend(&m)
	switch m.Kind {
	case raft.MsgSnapshot:
		l.announceSize(&m)
		l.noteChunkSent(&m)
	case raft.MsgTimeoutNow:
		l.report(Event{Kind: EventTransfer, Term: m.Term, Peer: m.To})
	default:
	}
	if !l.transport.Send(m) {
		l.meter.messagesDropped.Add(1)
	}
}

func (l *loop) handOverWrite() {
	rd := &l.ready
	in := l.handOverInstall()
	if rd.Write == 0 && len(rd.SendAfterSync) == 0 && in == nil {
		return
	}
	task := writeTask{
		handed: l.clock(), install: in, write: rd.Write, leads: l.core.Role() == raft.Leader,
		spans: slices.Clone(rd.Append), sends: slices.Clone(rd.SendAfterSync),
	}
	for i := range task.sends {
		l.sayRoom(&task.sends[i])
	}
	for i := range task.spans {
		s := &task.spans[i]
		if len(s.Entries) > 0 {
			l.size.append(s.Prev.Index, s.LastIndex(), entriesSize(s.Entries))
		}
	}
	if rd.HardState != nil {
		hs := *rd.HardState
		task.hardState = &hs
	}
	l.writes.put(task)
}

func (l *loop) step(m raft.Message) {
	l.meter.messagesIn.Add(1)
	if !l.takesMessage(&m) {
		return
	}
	l.noteRoomOf(&m)
	if m.Kind == raft.MsgSnapshot && m.Chunk != nil {
		l.announced = announced{of: m.Chunk.Snapshot.Last, bytes: uint64(m.Match)}
	}
	if err := l.core.Step(m); err != nil {
		l.logger.Debug("invalid message dropped", "peer", m.From, "err", err)
	}
}

// tick advances the core's time, unless the own disk has stalled: see [stall]; or it lets others lead: see [space].
func (l *loop) tick() {
	stalled := l.stallMax != DiskStallIgnored && l.stall.tick(l)
	if !stalled && !l.standsBack() {
		l.core.Tick()
	}
	l.tickRoom()
	l.tickCatchUps()
	l.tickReceiver()
}

// end completes what will not be decided here any more.
func (l *loop) end() {
	refuse(l.pending, ErrUnknown)
	refuse(l.backlog, raft.ErrClosed)
	l.endReads()
	for _, w := range l.changes {
		w.done <- ErrUnknown
	}
	for _, w := range l.transfers {
		w.done <- ErrUnknown
	}
	l.last = l.core.Status()
}
