package loadgen

import "testing"

// A write that is shed from the backlog has only the start of its value, and still reports the whole size.
func TestTraceKeepsTheValueSize(t *testing.T) {
	trace := NewTrace(1, 0)
	ops := []Op{
		{Kind: Set, size: 1 << 20, Value: make([]byte, IDBytes), Outcome: Shed, Redirects: 70},
		{Kind: Get, Value: make([]byte, 100)},
		{Kind: Get},
		{Kind: CAS, size: 64, Value: make([]byte, 64), Redirects: 1},
	}
	for i := range ops {
		ops[i].Seq = uint64(i)
		trace.Record(&ops[i])
	}

	for i, e := range trace.Entries() {
		want := []uint32{1 << 20, 100, 0, 64}[i]
		if e.ValueBytes != want || e.Kind != ops[i].Kind || int(e.Redirects) != ops[i].Redirects {
			t.Errorf("operation %d: got %+v, want %d bytes, and its kind and redirects", i, e, want)
		}
	}
}
