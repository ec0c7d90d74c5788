package replica

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
)

// traceAt returns the trace of the entry at an index, and whether there is one.
func traceAt(t *tracer, index raft.Index) (Trace, bool) {
	for _, tr := range traces(t) {
		if tr.ID.Index == index {
			return tr, true
		}
	}
	return Trace{}, false
}

// wantTrace checks that the entry id is traced, with the given times of receipt, write and fsync.
func wantTrace(t *testing.T, tr *tracer, id raft.EntryID, received, writing, durable time.Duration) {
	t.Helper()
	got, ok := traceAt(tr, id.Index)
	if !ok || got.ID != id || got.Received != received || got.Writing != writing || got.Durable != durable {
		t.Errorf("got trace %+v, want entry %v with Received = %d, Writing = %d and Durable = %d", got, id, received,
			writing, durable)
	}
}

// If new entries replace entries that are already written, their traces must have the times of the new write.
func TestTraceOfReplacingEntryHasTimesOfNewWrite(t *testing.T) {
	tr := newTestTracer(16)
	old, replacing := commands(0, 1, 1, 1, 1, 1, 1), commands(3, 2, 2, 2)
	tr.received(old, 1, 1)
	tr.wrote([]raft.Span{*old}, 2, 3)
	tr.received(replacing, 2, 4)
	tr.wrote([]raft.Span{*replacing}, 5, 6)
	for index := range raft.Index(3) {
		wantTrace(t, tr, raft.EntryID{Term: 1, Index: index + 1}, 1, 2, 3)
		wantTrace(t, tr, raft.EntryID{Term: 2, Index: index + 4}, 4, 5, 6)
	}
}

// An entry arrives while the entry that it replaces is still being written. The new entry's trace must not get the
// times of that write, unless the write contains both entries.
func TestTraceIgnoresWriteOfReplacedEntry(t *testing.T) {
	tr := newTestTracer(16)
	old, replacing := commands(1, 1, 1, 1), commands(3, 2)
	tr.received(old, 1, 1)
	tr.received(replacing, 2, 2)
	tr.wrote([]raft.Span{*old}, 3, 4)
	wantTrace(t, tr, raft.EntryID{Term: 1, Index: 3}, 1, 3, 4)
	wantTrace(t, tr, raft.EntryID{Term: 2, Index: 4}, 2, NotSeen, NotSeen)
	tr.wrote([]raft.Span{*replacing}, 5, 6)
	wantTrace(t, tr, raft.EntryID{Term: 2, Index: 4}, 2, 5, 6)

	both := newTestTracer(16)
	both.received(old, 1, 1)
	both.received(replacing, 2, 2)
	both.wrote([]raft.Span{*old, *replacing}, 3, 4)
	wantTrace(t, both, raft.EntryID{Term: 1, Index: 3}, 1, 3, 4)
	wantTrace(t, both, raft.EntryID{Term: 2, Index: 4}, 2, 3, 4)
}

// Figure 8 of the Raft paper: a leader of term 4 replaces an entry of term 3 with one of term 2, which also truncates
// the entries after it.
func TestTraceOfEntryReplacedByLowerTerm(t *testing.T) {
	tr := newTestTracer(16)
	tr.received(commands(0, 1, 3, 3, 3), 3, 1)
	replacing := commands(1, 2)
	tr.received(replacing, 4, 2)
	tr.stored([]raft.Span{*replacing}, 4)
	wantTrace(t, tr, raft.EntryID{Term: 2, Index: 2}, 2, NotSeen, NotSeen)
	if last := traces(tr); len(last) != 2 {
		t.Errorf("got the traces %+v, want those of entries 1 and 2", last)
	}
	terms := []raft.Term{0, 1, 2}
	tr.committed(2, func(i raft.Index) (raft.Term, bool) { return terms[i], true }, 9)
	if got, _ := traceAt(tr, 2); got.Committed != 9 {
		t.Errorf("got trace %+v, want Committed = 9", got)
	}
}

// A trace is removed when the log stores a different entry at its index, even an entry that is not traced. If the Raft
// core rejected an entry, its trace is never marked as committed or applied.
func TestTraceOfAnEntryThatIsNotInTheLog(t *testing.T) {
	tr := newTestTracer(16)
	tr.received(commands(0, 1, 1, 1, 1), 1, 1)
	noOp := raft.Span{Prev: raft.EntryID{Term: 1, Index: 2}, Entries: []raft.Entry{{Term: 2}}}
	tr.stored([]raft.Span{noOp}, 2)
	if got := traces(tr); len(got) != 2 || got[1].ID.Index != 2 {
		t.Errorf("got the traces %+v, want those of entries 1 and 2", got)
	}
	tr.received(commands(3, 2), 2, 3)
	terms := []raft.Term{0, 1, 1, 5, 5}
	tr.committed(4, func(i raft.Index) (raft.Term, bool) { return terms[i], true }, 4)
	tr.applied(commands(0, 1, 1, 5, 5), 5)
	for _, got := range traces(tr) {
		if in := got.ID.Index <= 2; (got.Committed == 4) != in || (got.Applied == 5) != in {
			t.Errorf("got trace %+v, want only entries 1 and 2 to be marked as committed and applied", got)
		}
	}
}

// Appending a new leader's no-op must not set Appended on the entries that it received as a follower.
func TestTraceMarksOnlyLeadersOwnEntriesAppended(t *testing.T) {
	tr := newTestTracer(16)
	tr.received(commands(0, 1, 1, 1), 1, 1)
	tr.lead(2)
	tr.appended(&raft.Span{Prev: raft.EntryID{Term: 1, Index: 3}, Entries: []raft.Entry{{Term: 2}}}, 5)
	tr.begin(raft.EntryID{Term: 2, Index: 5}, 2)
	tr.appended(commands(4, 2), 6)
	for _, got := range traces(tr) {
		want := NotSeen
		if got.ID.Term == 2 {
			want = 6
		}
		if got.Appended != want {
			t.Errorf("got trace %+v, want Appended = %d", got, want)
		}
	}
}

// Truncating the traces also rewinds the leader's cursors for appended, sent and acknowledged entries.
func TestTraceTruncationRewindsLeaderCursors(t *testing.T) {
	tr := newTestTracer(16)
	for index := range raft.Index(4) {
		tr.lead(1)
		tr.begin(raft.EntryID{Term: 1, Index: index + 1}, 1)
	}
	all := commands(0, 1, 1, 1, 1)
	tr.appended(all, 1)
	tr.sent(&raft.Message{Kind: raft.MsgAppend, To: 2, Term: 1, Span: *all}, 2)
	tr.acked(&raft.Message{From: 2, Term: 1, Match: 4}, 3)
	tr.cut(2)
	for index := raft.Index(3); index <= 5; index++ {
		tr.begin(raft.EntryID{Term: 1, Index: index}, 1)
	}
	more := commands(2, 1, 1, 1)
	tr.appended(more, 4)
	tr.sent(&raft.Message{Kind: raft.MsgAppend, To: 2, Term: 1, Span: *more}, 5)
	tr.acked(&raft.Message{From: 2, Term: 1, Match: 5}, 6)
	for _, got := range traces(tr)[2:] {
		if got.Appended != 4 || len(got.Peers) != 1 || got.Peers[0].Sent != 5 || got.Peers[0].Acked != 6 {
			t.Errorf("got trace %+v, want Appended = 4, Sent = 5 and Acked = 6", got)
		}
	}
}

// The tracer copies its ring buffer in chunks, and the buffer may change between two chunks. The resulting list must
// omit overwritten and replaced traces.
func TestTracesAreListedWhileRingChanges(t *testing.T) {
	const kept = 4 * traceListChunk
	full := func() *tracer {
		tr := newTestTracer(kept)
		for index := range raft.Index(kept) {
			tr.received(commands(index, 1), 1, 1)
		}
		return tr
	}
	// finish lists the remaining chunks, and compares the result with a fresh list.
	finish := func(tr *tracer, list []Trace, after raft.Index, at uint64) {
		t.Helper()
		for done := false; !done; {
			list, after, at, done = tr.more(list, after, at)
		}
		want, wantAfter := tr.list()
		if len(list) != len(want) || after != wantAfter {
			t.Fatalf("got %d traces and last evicted index %d, want %d and %d", len(list), after, len(want), wantAfter)
		}
		for i := range want {
			if list[i].ID != want[i].ID {
				t.Fatalf("trace %d belongs to %v, want %v", i, list[i].ID, want[i].ID)
			}
		}
	}
	tr := full()
	list, after, at, _ := tr.more(nil, 0, 0)
	for index := range raft.Index(kept) { // overwrite the whole ring buffer
		tr.received(commands(kept+index, 1), 1, 1)
	}
	finish(tr, list, after, at)

	tr = full()
	list, after, at, _ = tr.more(nil, 0, 0)
	tr.received(commands(traceListChunk/2, 2), 2, 2) // replaces traces that were already listed
	finish(tr, list, after, at)

	tr = full()
	list, after, at, _ = tr.more(nil, 0, 0)
	for index := range raft.Index(2 * traceListChunk) {
		tr.received(commands(traceListChunk/2+index, 2), 2, 2)
	}
	finish(tr, list, after, at)
}
