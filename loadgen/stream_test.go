package loadgen

import (
	"errors"
	"testing"
)

// A stream delivers every operation in order while the run is in progress, and counts those that the sink rejects.
func TestStreamHandsEverythingOn(t *testing.T) {
	const ops = 10*traceChunk + 7
	full := errors.New("disk full")
	for _, room := range []int{ops, 3 * traceChunk} {
		var kept []Entry
		during := make(chan struct{}, 16)
		s := newStream(1, func(entries []Entry) error {
			if len(kept)+len(entries) > room {
				return full
			}
			kept = append(kept, entries...)
			during <- struct{}{}
			return nil
		}, 0)
		for seq := range uint64(ops) {
			s.Record(&Op{Seq: seq})
			if seq == 2*traceChunk {
				<-during // chunks are delivered before Close
			}
		}
		dropped, err := s.Close()
		if int(dropped) != ops-room || (err != nil) != (room < ops) || len(kept) != room {
			t.Errorf("capacity %d: %d kept, %d dropped, %v", room, len(kept), dropped, err)
		}
		for i, e := range kept {
			if e.Seq != uint64(i) {
				t.Fatalf("operation %d is at position %d", e.Seq, i)
			}
		}
	}
}
