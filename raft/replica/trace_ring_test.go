package replica

import (
	"math"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/raft"
)

// newTestTracer returns a tracer that samples every entry, and whose ring buffer holds capacity traces.
func newTestTracer(capacity int) *tracer {
	t := newTracer(1, capacity)
	return &t
}

// commandSpan returns consecutive command entries with the given terms, starting at index prev+1.
func commandSpan(prev raft.Index, terms ...raft.Term) *raft.Span {
	s := &raft.Span{Prev: raft.EntryID{Term: 1, Index: prev}}
	for _, term := range terms {
		s.Entries = append(s.Entries, raft.Entry{Term: term, Kind: raft.EntryCommand})
	}
	return s
}

func listTraces(t *tracer) []Trace {
	list, _ := t.list()
	return list
}

func TestTraceRingKeepsNewestRecords(t *testing.T) {
	tr := newTestTracer(3)
	tr.received(commandSpan(0, 1, 1, 1, 1, 1, 1, 1, 1), 1, 7)
	list, lastEvicted := tr.list()
	if len(list) != 3 {
		t.Fatalf("got %d traces, want 3", len(list))
	}
	if lastEvicted != 5 || tr.count() != 3 {
		t.Errorf("got %d traces and last evicted index %d, want 3 and 5", tr.count(), lastEvicted)
	}
	for i := range list {
		if want := raft.Index(6 + i); list[i].ID.Index != want || list[i].Received != 7 {
			t.Errorf("trace %d: got %+v, want entry %d with Received = 7", i, list[i], want)
		}
	}
}

// The traces of replaced entries are removed. Duplicate and late messages change nothing.
func TestTraceForgetsReplacedEntries(t *testing.T) {
	tr := newTestTracer(4)
	tr.received(commandSpan(0, 1, 1, 1, 1, 1, 1), 1, 1)
	tr.received(commandSpan(3, 2, 2), 2, 2)    // replaces entries 4, 5 and 6
	tr.received(commandSpan(3, 1, 1, 1), 1, 3) // a delayed message from the old leader
	tr.received(commandSpan(3, 2, 2, 2), 2, 4) // a retransmission with one more entry
	want := []Trace{
		{ID: raft.EntryID{Term: 1, Index: 3}, Received: 1}, {ID: raft.EntryID{Term: 2, Index: 4}, Received: 2},
		{ID: raft.EntryID{Term: 2, Index: 5}, Received: 2}, {ID: raft.EntryID{Term: 2, Index: 6}, Received: 4},
	}
	list, _ := tr.list()
	if len(list) != len(want) {
		t.Fatalf("got %+v, want %d traces", list, len(want))
	}
	for i := range want {
		if list[i].ID != want[i].ID || list[i].Received != want[i].Received {
			t.Errorf("trace %d: got %+v, want entry %v with Received = %d", i, list[i], want[i].ID, want[i].Received)
		}
	}
}

// The tracer ignores an acknowledgment that has an earlier term, or that covers an entry that was not sent.
func TestTraceIgnoresAcksFromOtherTerms(t *testing.T) {
	tr := newTestTracer(8)
	propose := func(index raft.Index) {
		tr.lead(2)
		tr.begin(raft.EntryID{Term: 2, Index: index}, 2)
	}
	propose(1)
	propose(2)
	tr.sent(&raft.Message{Kind: raft.MsgAppend, To: 3, Term: 2, Span: *commandSpan(0, 2)}, 10)
	tr.acked(&raft.Message{From: 3, Term: 1, Match: 2}, 20)
	if got := listTraces(tr)[0].Peers[0]; got.Sent != 10 || got.Acked != NotSeen || got.Inflight != 1 {
		t.Errorf("got peer trace %+v, want Sent = 10, Acked = NotSeen and Inflight = 1", got)
	}

	tr.acked(&raft.Message{From: 3, Term: 2, Match: 1}, 30)
	tr.sent(&raft.Message{Kind: raft.MsgAppend, To: 3, Term: 2, Span: *commandSpan(1, 2)}, 40)
	tr.acked(&raft.Message{From: 3, Term: 2, Match: 2}, 50)
	tr.acked(&raft.Message{From: 3, Term: 2, Match: 2}, 60)
	for i, want := range []TracePeer{
		{ID: 3, Sent: 10, Acked: 30, Inflight: 1}, {ID: 3, Sent: 40, Acked: 50, Inflight: 1},
	} {
		if got := listTraces(tr)[i].Peers[0]; got != want {
			t.Errorf("trace %d: got %+v, want %+v", i, got, want)
		}
	}
}

// The tracer samples one in samplingInterval entries on average. For any batch size, all positions in a batch must be
// sampled equally often.
func TestTraceSamplingIsUniformAcrossBatchPositions(t *testing.T) {
	const entries, samplingInterval = 1 << 18, 16
	for _, batchSize := range []int{1, 8, 16, 64, 100} {
		counts := make([]int, batchSize)
		total := 0
		for i := range entries {
			if traceHash(raft.Index(i)) < traceBound(samplingInterval) {
				counts[i%batchSize]++
				total++
			}
		}
		if relativeRate := float64(total) * samplingInterval / entries; relativeRate < .97 || relativeRate > 1.03 {
			t.Errorf("sampled %d of %d entries, want one in %d", total, entries, samplingInterval)
		}

		expected := float64(total) / float64(batchSize)
		chiSquared := 0.0
		for _, n := range counts {
			chiSquared += (float64(n) - expected) * (float64(n) - expected) / expected
		}

		// Chi-squared has mean k and variance 2k for k degrees of freedom.
		if k := float64(batchSize - 1); chiSquared > k+6*math.Sqrt(2*k)+10 {
			t.Errorf("batch size %d: got counts per position %v (chi-squared %.0f, %.0f degrees of freedom), want uniformity",
				batchSize, counts, chiSquared, k)
		}
	}

	for i := range raft.Index(1000) {
		if traceHash(i) < traceBound(TraceOff) {
			t.Fatal("an entry was sampled although tracing is off")
		}
	}
}

// The tracer's ring buffer is allocated up front, so its size must be bounded.
func TestTraceOptionsHaveBounds(t *testing.T) {
	for _, o := range []Options{{TraceOneIn: -2}, {TraceKeptMax: -1}, {TraceKeptMax: TraceKeptLimit + 1}} {
		err := o.WithDefaults().Validate()
		if want := "Trace"; err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: got %v, want an error that mentions %s", o, err, want)
		}
	}
}
