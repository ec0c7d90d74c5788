package replica

import (
	"slices"
	"time"

	"github.com/raftmark/raftmark/raft"
)

// loop is the replica's event loop, and the only goroutine that calls the Raft core.
type loop struct {
	*Replica
	core *raft.Core

	work    work
	ready   raft.Ready
	backlog []*Proposal // taken from the inbox, not yet accepted by the core
	pending []*Proposal // in the log but not yet passed to the applier, in index order

	backlogBytes, pendingBytes int // sums of Proposal.size
	limited                    int // number of backlog proposals that did not fit into the last batch

	ticker       *time.Ticker
	tickInterval time.Duration

	turnStart  time.Duration // start of the current iteration
	tracedUpto raft.Index    // last commit index passed to the tracer and the journal

	appliedIndex   raft.Index // last index that the applier reported as applied
	submittedReads []readBatch
	waiting        []*Read // reads not yet submitted to the core
	unanswered     []*Read // reads that were rejected or timed out; retried at the next tick
	lastToken      uint64
	readBatchDue   bool // no batch was submitted since the last tick

	electionMin time.Duration // minimum election timeout
	abstainFor  time.Duration
	abstains    bool // set by Replica.Abstain

	resignedUntil time.Duration // see Replica.Resign; 0 if the server may campaign

	changes     []*changeWait
	transfers   []*transferWait
	successorBy time.Duration // proposals wait until this time for the transfer target to be elected

	received raft.EntryID // fully stored snapshot that is neither installed nor discarded yet

	announced announced
	reviewAt  time.Duration
	catchUps  map[raft.NodeID]*catchUp

	gathering              gathering
	proposalHold, readHold hold
	admission              admission
	announcedWindow        int // see Options.OnAdmissionWindow

	draw    electionDraw
	lazy    lazyApply
	stall   stall
	probing probing
	size    logMeter
	space   space
	seen    seen
	members members
}

// run executes a turn whenever the inbox has work or a tick is due, until the replica stops.
func (l *loop) run() {
	l.ticker = time.NewTicker(l.tickInterval)
	defer l.ticker.Stop()

	for {
		// Wait for work or a tick.
		ticked := false
		select {
		case <-l.inbox.wake:
			select { // if a tick is also due, do not delay it by yielding
			case <-l.ticker.C:
				ticked = true
			default:
				l.gather()
			}
		case <-l.ticker.C:
			ticked = true
		case <-l.stop:
			l.failOutstanding()
			return
		}

		// Handle all queued work in one turn, so that concurrent requests share a write and a message.
		l.inbox.take(&l.work)
		l.turnStart = l.clock() // read after draining the inbox, so that it is later than every dequeued read
		l.core.SetClock(int64(l.turnStart))
		l.turn(ticked)
	}
}

// turn runs one iteration of the loop. Messages are processed before the tick, so that after a process pause the queued
// heartbeats reset the election timer before it can expire.
func (l *loop) turn(ticked bool) {
	l.checkDiskSpace()

	// Pass messages, completed work and the tick to the core.
	for i := range l.work.messages {
		l.step(l.work.messages[i])
	}
	l.takeCompletions()
	if ticked {
		l.tick()
	}
	l.observeRole()

	// Pass the callers' requests to the core.
	for _, do := range l.work.commands {
		do(l)
	}
	l.propose()
	l.read(ticked)

	// Record the commit index, and check the connections to the peers.
	l.traceCommit()
	l.observePeers()
	l.observePorts()

	// Hand the core's output to the transport and the other goroutines.
	for l.core.Ready(&l.ready) {
		l.handleReady()
	}

	// Report what changed, and answer the callers that waited for it.
	l.discardStaleSnapshot()
	l.observeRole()
	l.observeConfiguration()
	l.failProposalsIfRemoved()
	l.settleChangesAndTransfers()
	for _, f := range l.work.inspect {
		f(l.core)
	}
}

// takeCompletions reports completed work to the core.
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

	// Snapshots and compactions.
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

// handleReady processes one Ready. It sends SendNow first, so that replication runs in parallel with the local write.
func (l *loop) handleReady() {
	l.encodeSpans()
	l.traceReady()

	for i := range l.ready.SendNow {
		l.send(l.ready.SendNow[i])
	}

	// Queue the work for the log writer, the applier, the fetcher and the snapshot goroutine. The loop waits for none.
	l.failTruncatedProposals()
	l.enqueueWrite()
	for _, a := range l.ready.Apply {
		l.queueApply(applyTask{apply: a, waiting: l.takePending(a.Upto)})
	}
	for _, f := range l.ready.Fetch {
		l.fetches.put(f)
	}
	l.enqueueChunks()

	// Serve the reads whose read index is now known.
	for _, answer := range l.ready.Reads {
		l.takeRead(answer)
	}
	l.submitReads() // submit the reads that were waiting for an earlier ReadIndex request to complete
}

// encodeSpans encodes each span once, for the log and for all messages that carry that span or a part of it.
func (l *loop) encodeSpans() {
	for i := range l.ready.Append {
		s := &l.ready.Append[i]
		if s.Encoded == nil && len(s.Entries) > 0 {
			s.Encoded = raft.AppendEntries(make([]byte, 0, raft.EncodedBytes(s.Entries)), s.Entries)
		}

		for j := range l.ready.SendNow {
			shareEncoding(s, &l.ready.SendNow[j].Span)
		}
	}
}

// shareEncoding sets the encoding of part, if whole contains all of its entries. By the Log Matching Property, that is
// the case if whole covers its range and has the same last entry.
func shareEncoding(whole, part *raft.Span) {
	if len(part.Entries) == 0 || part.Prev.Index < whole.Prev.Index || part.LastIndex() > whole.LastIndex() {
		return
	}
	from, to := part.Prev.Index-whole.Prev.Index, part.LastIndex()-whole.Prev.Index
	if whole.Entries[to-1].Term != part.Last().Term {
		return
	}

	begin, end := raft.EncodedBytes(whole.Entries[:from]), len(whole.Encoded)-raft.EncodedBytes(whole.Entries[to:])
	part.Encoded = whole.Encoded[begin:end:end]
}

// send passes a message to the transport, which may drop it.
func (l *loop) send(m raft.Message) {
	l.meter.messagesOut.Add(1)
	l.attachDiskSpace(&m)
	l.attachStall(&m)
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

// enqueueWrite queues the current Ready's write for the log writer, with the messages that must wait for it.
func (l *loop) enqueueWrite() {
	rd := &l.ready
	in := l.beginInstall()
	if rd.Write == 0 && len(rd.SendAfterSync) == 0 && in == nil {
		return
	}

	// Copy from the Ready, which the core reuses before the write is complete.
	task := writeTask{
		queuedAt: l.clock(),
		install:  in,
		write:    rd.Write,
		isLeader: l.core.Role() == raft.Leader,
		spans:    slices.Clone(rd.Append),
		sends:    slices.Clone(rd.SendAfterSync),
	}
	for i := range task.sends {
		l.attachDiskSpace(&task.sends[i])
		l.attachStall(&task.sends[i])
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

// step passes a peer's message to the core, after it has read the fields that are meant for the replica.
func (l *loop) step(m raft.Message) {
	l.meter.messagesIn.Add(1)
	if !l.admitsMessage(&m) {
		return
	}

	l.recordPeerSpace(&m)
	l.recordPeerStall(&m)
	if m.Kind == raft.MsgSnapshot && m.Chunk != nil {
		l.announced = announced{snapshot: m.Chunk.Snapshot.Last, bytes: uint64(m.Match)}
	}

	if err := l.core.Step(m); err != nil {
		l.logger.Debug("invalid message dropped", "peer", m.From, "err", err)
	}
	if m.From == l.core.Leader() {
		l.draw.heardAt = l.turnStart
	}
}

// tick advances the core's time. The core's timers are suspended while a server that is out of space waits for another
// one to be elected (see [space]).
func (l *loop) tick() {
	l.tickStall()
	l.tickResignation()
	if !l.abstainsForSpace() {
		l.core.Tick()
	}

	l.tickElectionDraw()
	l.tickProbe()
	l.tickApply()
	l.tickDiskSpace()
	l.tickCatchUps()
	l.tickReceiver()
}

// failOutstanding fails all outstanding requests when the loop exits.
func (l *loop) failOutstanding() {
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
