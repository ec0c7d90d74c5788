package replica

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/raft"
)

// A follower passes committed batches to the applier, the goroutine that runs the state machine. The follower defers
// small batches until the next tick, unless a proposal or a read is waiting for them.
func TestFollowerDefersSmallBatchesUntilNextTick(t *testing.T) {
	for name, c := range map[string]struct {
		role                                     raft.Role
		batches, entries, waiting, wantImmediate int
		readIndex                                raft.Index
		tickInterval                             time.Duration
	}{
		"long tick interval": {
			role:          raft.Follower,
			batches:       1,
			entries:       1,
			tickInterval:  time.Second,
			wantImmediate: 1,
		},
		"deferred bytes at the limit":       {role: raft.Follower, batches: 2, entries: 1},
		"read does not need the batch":      {role: raft.Follower, batches: 1, entries: 1, readIndex: 7},
		"deferred bytes above the limit":    {role: raft.Follower, batches: 4, entries: 1, wantImmediate: 3},
		"large batch":                       {role: raft.Follower, batches: 1, entries: 3, wantImmediate: 1},
		"entries must be read from the log": {role: raft.Follower, batches: 1, wantImmediate: 1},
		"a proposal is waiting":             {role: raft.Follower, batches: 1, entries: 1, waiting: 1, wantImmediate: 1},
		"a read is waiting":                 {role: raft.Follower, batches: 1, entries: 1, readIndex: 8, wantImmediate: 1},
		"leader":                            {role: raft.Leader, batches: 1, entries: 1, wantImmediate: 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			l := &loop{Replica: &Replica{applies: newQueue[applyTask]()}, seen: seen{role: c.role}}
			l.lazy = newLazyApply(Options{
				TickInterval: c.tickInterval,
				Core:         raft.Config{ApplyBytesMax: 4 * raft.EntryOverheadBytes},
			})
			l.submittedReads = []readBatch{{reads: []*Read{{}}}}
			l.takeRead(raft.Read{Index: max(1, c.readIndex)})
			l.applies.take(nil) // the read now waits in the applier
			defer l.applies.close()

			var receivedBatches atomic.Int64
			go func() {
				for tasks := range l.applies.batches() {
					receivedBatches.Add(int64(len(tasks)))
				}
			}()

			synctest.Wait()
			for range c.batches {
				span := raft.Span{Prev: raft.EntryID{Index: 7}, Entries: make([]raft.Entry, c.entries)}
				l.queueApply(applyTask{apply: raft.Apply{Span: span}, waiting: make([]*Proposal, c.waiting)})
				synctest.Wait()
			}

			batchesBeforeTick := int(receivedBatches.Load())
			l.tickApply()
			synctest.Wait()
			if batchesBeforeTick != c.wantImmediate || int(receivedBatches.Load()) != c.batches {
				t.Errorf("%s: got %d batches at the applier before the tick and %d after the tick, want %d and %d", name,
					batchesBeforeTick, receivedBatches.Load(), c.wantImmediate, c.batches)
			}
		})
	}
}
