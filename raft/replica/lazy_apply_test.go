package replica

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/raft"
)

// A follower defers applying small batches until the next tick, unless a proposal or a read is waiting for them.
func TestFollowerDefersSmallBatchesUntilNextTick(t *testing.T) {
	for name, c := range map[string]struct {
		role                                 raft.Role
		batches, entries, waiting, immediate int
		readIndex                            raft.Index
		tick                                 time.Duration
	}{
		"long tick interval":                {role: raft.Follower, batches: 1, entries: 1, tick: time.Second, immediate: 1},
		"total size at the limit":           {role: raft.Follower, batches: 2, entries: 1},
		"read does not need the batch":      {role: raft.Follower, batches: 1, entries: 1, readIndex: 7},
		"total size above the limit":        {role: raft.Follower, batches: 4, entries: 1, immediate: 3},
		"large batch":                       {role: raft.Follower, batches: 1, entries: 3, immediate: 1},
		"entries must be read from the log": {role: raft.Follower, batches: 1, immediate: 1},
		"a proposal is waiting":             {role: raft.Follower, batches: 1, entries: 1, waiting: 1, immediate: 1},
		"a read is waiting":                 {role: raft.Follower, batches: 1, entries: 1, readIndex: 8, immediate: 1},
		"leader":                            {role: raft.Leader, batches: 1, entries: 1, immediate: 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			l := &loop{Replica: &Replica{applies: newQueue[applyTask]()}, seen: seen{role: c.role}}
			l.lazy = newLazyApply(Options{TickInterval: c.tick, Core: raft.Config{ApplyBytesMax: 4 * raft.EntryOverheadBytes}})
			l.submittedReads = []readBatch{{reads: []*Read{{}}}}
			l.takeRead(raft.Read{Index: max(1, c.readIndex)})
			l.applies.take(nil) // the read now waits in the applier
			defer l.applies.close()
			var taken atomic.Int64
			go func() {
				for tasks := range l.applies.batches() {
					taken.Add(int64(len(tasks)))
				}
			}()
			synctest.Wait()
			for range c.batches {
				span := raft.Span{Prev: raft.EntryID{Index: 7}, Entries: make([]raft.Entry, c.entries)}
				l.queueApply(applyTask{apply: raft.Apply{Span: span}, waiting: make([]*Proposal, c.waiting)})
				synctest.Wait()
			}
			immediate := int(taken.Load())
			l.tickApply()
			synctest.Wait()
			if immediate != c.immediate || int(taken.Load()) != c.batches {
				t.Errorf("%s: the applier got %d batches immediately and %d in total after the tick, want %d and %d", name,
					immediate,
					taken.Load(),
					c.immediate, c.batches)
			}
		})
	}
}
