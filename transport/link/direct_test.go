package link

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/raft"
)

// slowSocket takes every frame, and takes longer for it than the gap of a burst.
type slowSocket struct{}

func (slowSocket) TryWrite(raft.Message) (int, bool) {
	time.Sleep(2 * burstGap)
	return 1, true
}

func (slowSocket) Flush() error { return nil }

func TestBurstsAreNotWrittenDirectly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &sender{peer: &Peer{node: &Node{}}, queue: NewQueue(1, 1), direct: direct{out: slowSocket{}}}
		for i, step := range []struct {
			after  time.Duration
			direct bool
		}{
			{0, true}, {0, false}, {burstGap - 1, false}, // a short burst
			{burstGap, true}, {0, false}, {0, false}, {0, false}, // a long one
			{longBurstPause - burstGap, false}, {burstGap, true},
		} {
			time.Sleep(step.after)
			if got := s.trySend(raft.Message{}, 1); got != step.direct {
				t.Errorf("message %d, after %v: written directly is %t, want %t", i, step.after, got, step.direct)
			}
		}
	})
}
