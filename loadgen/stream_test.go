package loadgen

import (
	"errors"
	"testing"
)

// A stream delivers every operation to its sink in order while the run is in progress. It counts the operations that
// the sink rejects.
func TestStreamDeliversAllOperationsInOrder(t *testing.T) {
	const opCount = 10*traceChunk + 7
	errDiskFull := errors.New("disk full")
	for _, capacity := range []int{opCount, 3 * traceChunk} {
		var storedEntries []Entry
		deliveries := make(chan struct{}, 16)
		s := newStream(1, func(entries []Entry) error {
			if len(storedEntries)+len(entries) > capacity {
				return errDiskFull
			}
			storedEntries = append(storedEntries, entries...)
			deliveries <- struct{}{}
			return nil
		}, 0)

		for seq := range uint64(opCount) {
			s.Record(&Op{Seq: seq})
			if seq == 2*traceChunk {
				<-deliveries // chunks are delivered before Close
			}
		}

		droppedCount, err := s.Close()
		if int(droppedCount) != opCount-capacity || (err != nil) != (capacity < opCount) || len(storedEntries) != capacity {
			t.Errorf("sink capacity %d: got %d stored entries, %d dropped entries and error %v, "+
				"want drops and an error only if the sink is full", capacity, len(storedEntries), droppedCount, err)
		}

		for i, e := range storedEntries {
			if e.Seq != uint64(i) {
				t.Fatalf("got operation %d at position %d, want the operations in sequence order", e.Seq, i)
			}
		}
	}
}
