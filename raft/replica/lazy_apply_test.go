package replica

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/raft"
)

func TestOnlySmallUnawaitedBatchesWaitForATick(t *testing.T) {
	for name, c := range map[string]struct {
		role                              raft.Role
		batches, entries, waiting, atOnce int
		readIndex                         raft.Index
		tick                              time.Duration
	}{
		"long tick":          {role: raft.Follower, batches: 1, entries: 1, tick: time.Second, atOnce: 1},
		"up to the limit":    {role: raft.Follower, batches: 2, entries: 1},
		"read served before": {role: raft.Follower, batches: 1, entries: 1, readIndex: 7},
		"above the limit":    {role: raft.Follower, batches: 4, entries: 1, atOnce: 3},
		"large":              {role: raft.Follower, batches: 1, entries: 3, atOnce: 1},
		"from the log":       {role: raft.Follower, batches: 1, atOnce: 1},
		"proposal waits":     {role: raft.Follower, batches: 1, entries: 1, waiting: 1, atOnce: 1},
		"read waits":         {role: raft.Follower, batches: 1, entries: 1, readIndex: 8, atOnce: 1},
		"leader":             {role: raft.Leader, batches: 1, entries: 1, atOnce: 1},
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
			atOnce := int(taken.Load())
			l.tickApply()
			synctest.Wait()
			if atOnce != c.atOnce || int(taken.Load()) != c.batches {
				t.Errorf("%s: got %d batches at once and %d by the tick, want %d and %d", name, atOnce, taken.Load(),
					c.atOnce, c.batches)
			}
		})
	}
}
