package loadgen

import (
	"errors"
	"testing"
)

// A stream delivers every operation in order while the run is in progress, and counts those that the sink rejects.
func TestStreamDeliversAllOperationsInOrder(t *testing.T) {
	const ops = 10*traceChunk + 7
	full := errors.New("disk full")
	for _, capacity := range []int{ops, 3 * traceChunk} {
		var kept []Entry
		delivered := make(chan struct{}, 16)
		s := newStream(1, func(entries []Entry) error {
			if len(kept)+len(entries) > capacity {
				return full
			}
			kept = append(kept, entries...)
			delivered <- struct{}{}
			return nil
		}, 0)
		for seq := range uint64(ops) {
			s.Record(&Op{Seq: seq})
			if seq == 2*traceChunk {
				<-delivered // chunks are delivered before Close
			}
		}
		dropped, err := s.Close()
		if int(dropped) != ops-capacity || (err != nil) != (capacity < ops) || len(kept) != capacity {
			t.Errorf("sink capacity %d: got %d kept, %d dropped and error %v, want drops and an error only on overflow",
				capacity, len(kept), dropped, err)
		}
		for i, e := range kept {
			if e.Seq != uint64(i) {
				t.Fatalf("operation %d is at position %d", e.Seq, i)
			}
		}
	}
}
