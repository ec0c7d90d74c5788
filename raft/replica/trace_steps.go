package replica

import (
	"time"

	"github.com/raftmark/raftmark/internal/telemetry"
	"github.com/raftmark/raftmark/raft"
)

// traceBatch records the proposals that the core accepted in this iteration of the event loop.
func (l *loop) traceBatch(taken []*Proposal) {
	t := &l.tracer
	if t.bound == 0 {
		return
	}

	for _, p := range taken {
		if !t.samples(p.ID.Index) {
			continue
		}
		t.mu.Lock()
		t.lead(p.ID.Term)
		if r := t.begin(p.ID, p.ID.Term); r != nil {
			r.proposed, r.batched, r.batch = p.proposed, l.turnStart, int32(len(taken))
		}
		t.mu.Unlock()
	}
}

// traceReady records the entries that the current Ready appends and sends.
func (l *loop) traceReady() {
	t := &l.tracer
	if t.bound == 0 {
		return
	}
	if len(l.ready.Append) > 0 {
		t.mu.Lock()
		t.stored(l.ready.Append, l.core.Term())
		t.mu.Unlock()
	}
	if l.core.Role() != raft.Leader {
		return
	}

	var now time.Duration // 0 until there is something to record
	for i := range l.ready.Append {
		if s := &l.ready.Append[i]; len(s.Entries) > 0 {
			now = l.traceTime(now)
			t.appended(s, now)
		}
	}

	for i := range l.ready.SendNow {
		if m := &l.ready.SendNow[i]; m.Kind == raft.MsgAppend && len(m.Span.Entries) > 0 {
			now = l.traceTime(now)
			t.sent(m, now)
		}
	}

	if now != 0 {
		t.mu.Unlock()
	}
}

// appended records the entries that a leader appends, and skips those from before its election. The caller holds the
// lock.
func (t *tracer) appended(s *raft.Span, now time.Duration) {
	for r := t.pass(&t.steps[traceAppended], s.LastIndex()); r != nil; r = t.pass(&t.steps[traceAppended], s.LastIndex()) {
		if r.id.Index > s.Prev.Index && has(s, r.id) {
			r.appended = now
		}
	}
}

// traceTime lazily locks the tracer and reads the clock. Pass 0 on the first call, and the previous result on later
// calls.
func (l *loop) traceTime(now time.Duration) time.Duration {
	if now == 0 {
		l.tracer.mu.Lock()
		now = max(1, l.clock())
	}
	return now
}

// sent records that a non-empty AppendEntries was sent. The caller holds the lock.
func (t *tracer) sent(m *raft.Message, now time.Duration) {
	t.lead(m.Term)
	p := t.peerState(m.To)
	if p == nil {
		return
	}
	if p.next-p.first < traceInflightMax {
		p.inflight[p.next%traceInflightMax] = m.Span.LastIndex()
		p.next++
	}

	for r := t.pass(&p.sent, m.Span.LastIndex()); r != nil; r = t.pass(&p.sent, m.Span.LastIndex()) {
		if r.id.Term != m.Term || r.id.Index <= m.Span.Prev.Index {
			continue // the entry was sent earlier, or in a snapshot
		}
		if to := r.findPeer(m.To, true); to != nil {
			to.Sent = now
			to.Inflight = int(p.next - p.first)
		}
	}
}

// received records commands from the leader of the given term.
func (t *tracer) received(s *raft.Span, leader raft.Term, now time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for i := range s.Entries {
		if index := s.Prev.Index + raft.Index(i) + 1; t.samples(index) && s.Entries[i].Kind == raft.EntryCommand {
			if r := t.begin(raft.EntryID{Term: s.Entries[i].Term, Index: index}, leader); r != nil {
				r.received = now
			}
		}
	}
}

// acked records a follower's acknowledgement.
func (t *tracer) acked(m *raft.Message, now time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()

	if m.Term != t.term {
		return
	}

	p := t.peerState(m.From)
	if p == nil {
		return
	}

	for p.first < p.next && p.inflight[p.first%traceInflightMax] <= m.Match {
		p.first++
	}
	for r := t.pass(&p.acked, m.Match); r != nil; r = t.pass(&p.acked, m.Match) {
		if to := r.findPeer(m.From, false); to != nil && r.id.Term == m.Term {
			to.Acked = now
		}
	}
}

// wrote records a log write. It skips records whose entries a newer leader has replaced during the write, because the
// replacements belong to a later write.
func (t *tracer) wrote(spans []raft.Span, began, durable time.Duration) {
	if t.bound == 0 || len(spans) == 0 {
		return
	}

	entries := 0
	for i := range spans {
		entries += len(spans[i].Entries)
	}

	minimum := minPrevIndex(spans)
	t.mu.Lock()
	defer t.mu.Unlock()

	first := t.above(minimum)
	at := first
	end := minimum
	for i := range spans {
		s := &spans[i]
		if s.Prev.Index < end {
			at = first // this span replaces earlier entries
		}
		end = s.LastIndex()
		for ; at < t.head && t.ring[at%t.max].id.Index <= end; at++ {
			if r := &t.ring[at%t.max]; r.id.Index > s.Prev.Index && r.durable == NotSeen && has(s, r.id) {
				r.writing, r.durable, r.written = began, durable, int32(entries)
			}
		}
	}
}

// traceCommit records the core's commit index.
func (l *loop) traceCommit() {
	index := l.core.CommitIndex()
	if index <= l.tracedUpto || (l.tracer.bound == 0 && !l.journal.Active()) {
		return
	}
	l.tracedUpto = index
	now := l.clock()
	if l.tracer.bound > 0 {
		l.tracer.committed(index, l.core.TermAt, now)
	}
	if l.journal.Active() && l.core.TermCommitted() {
		l.journal.mark(telemetry.Committed, 0, raft.EntryID{Term: l.core.Term(), Index: index}, now, now)
	}
}

// committed records the commit index. termAt returns the term of a log entry, if known. A record with a different term
// comes from a message that the core rejected.
func (t *tracer) committed(index raft.Index, termAt func(raft.Index) (raft.Term, bool), now time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for r := t.pass(&t.steps[traceCommitted], index); r != nil; r = t.pass(&t.steps[traceCommitted], index) {
		if term, known := termAt(r.id.Index); known && term == r.id.Term {
			r.committed = now
		}
	}
}

// applied records the entries that the state machine has applied.
func (t *tracer) applied(s *raft.Span, now time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for r := t.pass(&t.steps[traceApplied], s.LastIndex()); r != nil; r = t.pass(&t.steps[traceApplied], s.LastIndex()) {
		if r.id.Index > s.Prev.Index && has(s, r.id) {
			r.applied = now
		}
	}
}

// answered records that Done has returned for a sampled proposal.
func (t *tracer) answered(id raft.EntryID, now time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for r := t.pass(&t.steps[traceAnswered], id.Index); r != nil; r = t.pass(&t.steps[traceAnswered], id.Index) {
		if r.id == id {
			r.answered = now
		}
	}
}
