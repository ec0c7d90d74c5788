package raft

import "testing"

// A follower with a lower limit than the leader's rejects chunks until the leader's window fits.
func TestRewindsShrinkTheSnapshotWindow(t *testing.T) {
	const mib = 1 << 20
	for configured, windows := range map[int][]uint64{
		8 * mib: {8 * mib, 4 * mib, 2 * mib, 2 * mib},
		100:     {100, 100},
	} {
		c := &Core{cfg: Config{SnapshotChunkBytes: 1, SnapshotInflightBytes: configured}}
		var p peer
		for rewinds, window := range windows {
			for inFlight, wantRead := range map[uint64]bool{window - 1: true, window: false} {
				sender := p
				sender.stream.sent = sender.stream.stored + inFlight
				c.sendSnapshot(&sender)
				if sender.stream.reading != wantRead {
					t.Errorf("limit %d, after %d rewinds, with %d bytes in flight: reads a chunk = %v, want %v",
						configured, rewinds, inFlight, sender.stream.reading, wantRead)
				}
			}

			seq := uint64(rewinds + 1)
			p.stream.rewind(Message{Seq: seq, Chunk: &Chunk{Offset: seq}}, seq)
		}
	}
}
