package replica

import (
	"time"

	"github.com/raftmark/raftmark/raft"
)

// Limits on the committed log that a follower leaves unapplied.
const (
	lazyBytesMax = 16 << 10
	lazyDelayMax = 5 * time.Millisecond
)

// lazyApply lets a follower apply small batches once per tick. Otherwise the applier would run before each log write,
// which the leader is waiting for.
type lazyApply struct {
	bytesMax  int        // below Config.ApplyBytesMax, so that deferring never limits the apply rate
	bytes     int        // deferred since the loop last woke the applier
	readIndex raft.Index // highest index for which a read has waited in the applier
}

func newLazyApply(o Options) lazyApply {
	if o.TickInterval > lazyDelayMax {
		return lazyApply{}
	}
	return lazyApply{bytesMax: min(lazyBytesMax, o.Core.ApplyBytesMax/2)}
}

// queueApply passes committed entries to the applier. It wakes the applier unless the entries can wait for a tick.
func (l *loop) queueApply(t applyTask) {
	span := &t.apply.Span
	awaited := len(t.waiting) > 0 || l.lazy.readIndex > span.Prev.Index
	// An empty span is read from the log, and has an unknown size.
	if l.seen.role == raft.Follower && !awaited && len(span.Entries) > 0 {
		for i := 0; i < len(span.Entries) && l.lazy.bytes <= l.lazy.bytesMax; i++ {
			l.lazy.bytes += len(span.Entries[i].Data) + raft.EntryOverheadBytes
		}
		if l.lazy.bytes <= l.lazy.bytesMax {
			l.applies.add(t)
			return
		}
	}
	l.lazy.bytes = 0
	l.enqueueApply(t)
}

// tickApply wakes the applier if entries were deferred.
func (l *loop) tickApply() {
	if l.lazy.bytes > 0 {
		l.lazy.bytes = 0
		l.applies.wake()
	}
}
