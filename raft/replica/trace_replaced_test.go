package replica

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
)

// traceAt returns the trace of the entry at an index, and reports whether that trace exists.
func traceAt(t *tracer, index raft.Index) (Trace, bool) {
	for _, tr := range listTraces(t) {
		if tr.ID.Index == index {
			return tr, true
		}
	}
	return Trace{}, false
}

// wantTrace checks the trace of the entry id: the times at which the entry was received, began to be written, and
// became durable.
func wantTrace(t *testing.T, tr *tracer, id raft.EntryID, wantReceived, wantWriting, wantDurable time.Duration) {
	t.Helper()
	got, ok := traceAt(tr, id.Index)
	if !ok || got.ID != id || got.Received != wantReceived || got.Writing != wantWriting || got.Durable != wantDurable {
		t.Errorf("got trace %+v, want entry %v with Received = %d, Writing = %d and Durable = %d", got, id, wantReceived,
			wantWriting, wantDurable)
	}
}

// If new entries replace entries that are already written, the traces of the new entries must have the times of the new
// write.
func TestTraceOfReplacementEntryUsesTimesOfNewWrite(t *testing.T) {
	tr := newTestTracer(16)
	oldSpan := commandSpan(0, 1, 1, 1, 1, 1, 1)
	newSpan := commandSpan(3, 2, 2, 2)
	tr.received(oldSpan, 1, 1)
	tr.wrote([]raft.Span{*oldSpan}, 2, 3)
	tr.received(newSpan, 2, 4)
	tr.wrote([]raft.Span{*newSpan}, 5, 6)
	for index := range raft.Index(3) {
		wantTrace(t, tr, raft.EntryID{Term: 1, Index: index + 1}, 1, 2, 3)
		wantTrace(t, tr, raft.EntryID{Term: 2, Index: index + 4}, 4, 5, 6)
	}
}

// A new entry arrives while the old entry at the same index is still being written. The trace of the new entry must not
// take its times from that write, unless the write contains both entries.
func TestTraceIgnoresWriteOfReplacedEntry(t *testing.T) {
	tr := newTestTracer(16)
	oldSpan := commandSpan(1, 1, 1, 1)
	newSpan := commandSpan(3, 2)
	tr.received(oldSpan, 1, 1)
	tr.received(newSpan, 2, 2)
	tr.wrote([]raft.Span{*oldSpan}, 3, 4)
	wantTrace(t, tr, raft.EntryID{Term: 1, Index: 3}, 1, 3, 4)
	wantTrace(t, tr, raft.EntryID{Term: 2, Index: 4}, 2, NotSeen, NotSeen)
	tr.wrote([]raft.Span{*newSpan}, 5, 6)
	wantTrace(t, tr, raft.EntryID{Term: 2, Index: 4}, 2, 5, 6)

	singleWriteTracer := newTestTracer(16)
	singleWriteTracer.received(oldSpan, 1, 1)
	singleWriteTracer.received(newSpan, 2, 2)
	singleWriteTracer.wrote([]raft.Span{*oldSpan, *newSpan}, 3, 4)
	wantTrace(t, singleWriteTracer, raft.EntryID{Term: 1, Index: 3}, 1, 3, 4)
	wantTrace(t, singleWriteTracer, raft.EntryID{Term: 2, Index: 4}, 2, 3, 4)
}

// This is the scenario in Figure 8 of the Raft paper. The leader in term 4 replaces an entry from term 3 with an entry
// from term 2, and the follower truncates all later entries.
func TestTraceOfEntryReplacedByLowerTerm(t *testing.T) {
	tr := newTestTracer(16)
	tr.received(commandSpan(0, 1, 3, 3, 3), 3, 1)
	newSpan := commandSpan(1, 2)
	tr.received(newSpan, 4, 2)
	tr.stored([]raft.Span{*newSpan}, 4)
	wantTrace(t, tr, raft.EntryID{Term: 2, Index: 2}, 2, NotSeen, NotSeen)
	if list := listTraces(tr); len(list) != 2 {
		t.Errorf("got the traces %+v, want traces for entries 1 and 2 only", list)
	}
	terms := []raft.Term{0, 1, 2}
	tr.committed(2, func(i raft.Index) (raft.Term, bool) { return terms[i], true }, 9)
	if got, _ := traceAt(tr, 2); got.Committed != 9 {
		t.Errorf("got trace %+v, want Committed = 9", got)
	}
}

// A trace is removed when the log stores a different entry at the same index, even if the new entry is not traced. The
// trace of an entry that the Raft core rejected is never marked as committed or applied.
func TestTracesOfReplacedOrRejectedEntriesAreNotCommitted(t *testing.T) {
	tr := newTestTracer(16)
	tr.received(commandSpan(0, 1, 1, 1, 1), 1, 1)
	noOp := raft.Span{Prev: raft.EntryID{Term: 1, Index: 2}, Entries: []raft.Entry{{Term: 2}}}
	tr.stored([]raft.Span{noOp}, 2)
	if got := listTraces(tr); len(got) != 2 || got[1].ID.Index != 2 {
		t.Errorf("got the traces %+v, want traces for entries 1 and 2 only", got)
	}
	tr.received(commandSpan(3, 2), 2, 3)
	terms := []raft.Term{0, 1, 1, 5, 5}
	tr.committed(4, func(i raft.Index) (raft.Term, bool) { return terms[i], true }, 4)
	tr.applied(commandSpan(0, 1, 1, 5, 5), 5)
	for _, got := range listTraces(tr) {
		if inLog := got.ID.Index <= 2; (got.Committed == 4) != inLog || (got.Applied == 5) != inLog {
			t.Errorf("got trace %+v, want only entries 1 and 2 to be marked as committed and applied", got)
		}
	}
}

// When a new leader appends its no-op, the tracer must not set Trace.Appended for entries that the node received
// earlier as a follower.
func TestTraceSetsAppendTimeOnlyForEntriesCreatedAsLeader(t *testing.T) {
	tr := newTestTracer(16)
	tr.received(commandSpan(0, 1, 1, 1), 1, 1)
	tr.lead(2)
	tr.appended(&raft.Span{Prev: raft.EntryID{Term: 1, Index: 3}, Entries: []raft.Entry{{Term: 2}}}, 5)
	tr.begin(raft.EntryID{Term: 2, Index: 5}, 2)
	tr.appended(commandSpan(4, 2), 6)
	for _, got := range listTraces(tr) {
		want := NotSeen
		if got.ID.Term == 2 {
			want = 6
		}
		if got.Appended != want {
			t.Errorf("got trace %+v, want Appended = %d", got, want)
		}
	}
}

// A leader's tracer keeps cursors for the last appended, sent and acknowledged entries. Truncating the traces must
// rewind these cursors.
func TestTraceTruncationRewindsLeaderCursors(t *testing.T) {
	tr := newTestTracer(16)
	for index := range raft.Index(4) {
		tr.lead(1)
		tr.begin(raft.EntryID{Term: 1, Index: index + 1}, 1)
	}

	firstSpan := commandSpan(0, 1, 1, 1, 1)
	tr.appended(firstSpan, 1)
	tr.sent(&raft.Message{Kind: raft.MsgAppend, To: 2, Term: 1, Span: *firstSpan}, 2)
	tr.acked(&raft.Message{From: 2, Term: 1, Match: 4}, 3)
	tr.cut(2)
	for index := raft.Index(3); index <= 5; index++ {
		tr.begin(raft.EntryID{Term: 1, Index: index}, 1)
	}

	secondSpan := commandSpan(2, 1, 1, 1)
	tr.appended(secondSpan, 4)
	tr.sent(&raft.Message{Kind: raft.MsgAppend, To: 2, Term: 1, Span: *secondSpan}, 5)
	tr.acked(&raft.Message{From: 2, Term: 1, Match: 5}, 6)
	for _, got := range listTraces(tr)[2:] {
		if got.Appended != 4 || len(got.Peers) != 1 || got.Peers[0].Sent != 5 || got.Peers[0].Acked != 6 {
			t.Errorf("got trace %+v, want Appended = 4, Sent = 5 and Acked = 6", got)
		}
	}
}

// The tracer copies its ring buffer in chunks, and the buffer may change between two chunks. The resulting list must
// omit overwritten and replaced traces.
func TestTracesAreListedWhileRingChanges(t *testing.T) {
	const capacity = 4 * traceListChunk
	newFullTracer := func() *tracer {
		tr := newTestTracer(capacity)
		for index := range raft.Index(capacity) {
			tr.received(commandSpan(index, 1), 1, 1)
		}
		return tr
	}

	// checkRemainingChunks finishes a partial listing, and compares the result with a new, uninterrupted listing.
	checkRemainingChunks := func(tr *tracer, list []Trace, lastEvicted raft.Index, position uint64) {
		t.Helper()
		for done := false; !done; {
			list, lastEvicted, position, done = tr.more(list, lastEvicted, position)
		}
		want, wantLastEvicted := tr.list()
		if len(list) != len(want) || lastEvicted != wantLastEvicted {
			t.Fatalf("got %d traces and last evicted index %d, want %d and %d", len(list), lastEvicted, len(want),
				wantLastEvicted)
		}
		for i := range want {
			if list[i].ID != want[i].ID {
				t.Fatalf("trace %d: got entry %v, want entry %v", i, list[i].ID, want[i].ID)
			}
		}
	}

	tr := newFullTracer()
	list, lastEvicted, position, _ := tr.more(nil, 0, 0)
	for index := range raft.Index(capacity) { // overwrite the whole ring buffer
		tr.received(commandSpan(capacity+index, 1), 1, 1)
	}

	checkRemainingChunks(tr, list, lastEvicted, position)

	tr = newFullTracer()
	list, lastEvicted, position, _ = tr.more(nil, 0, 0)
	tr.received(commandSpan(traceListChunk/2, 2), 2, 2) // replaces traces that were already listed
	checkRemainingChunks(tr, list, lastEvicted, position)

	tr = newFullTracer()
	list, lastEvicted, position, _ = tr.more(nil, 0, 0)
	for index := range raft.Index(2 * traceListChunk) {
		tr.received(commandSpan(traceListChunk/2+index, 2), 2, 2)
	}
	checkRemainingChunks(tr, list, lastEvicted, position)
}
