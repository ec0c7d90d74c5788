package leader

import (
	"sync/atomic"
	"time"
)

// watch tracks whether a node serves one class of requests. It follows only the first request after a success, and so
// changes once per batch of replies instead of once per operation. Older requests do not count, because a follower may
// have forwarded them to a former leader.
type watch struct {
	sentAt   atomic.Int64 // of the watched request; a request is watched only if sentAt is after servedAt
	servedAt atomic.Int64
	latency  atomic.Int64 // of the request that was served at servedAt
}

func (w *watch) sent(now time.Duration) {
	if w.sentAt.Load() <= w.servedAt.Load() {
		w.sentAt.Store(int64(now))
	}
}

func (w *watch) served(queued, now time.Duration) {
	for last := w.servedAt.Load(); last < int64(now); last = w.servedAt.Load() {
		if w.servedAt.CompareAndSwap(last, int64(now)) {
			w.latency.Store(int64(now - queued))
		}
	}
}

// reset stops watching, because the node has answered, although not with a success.
func (w *watch) reset() { w.sentAt.Store(0) }

func (w *watch) servedSince(at time.Duration) bool { return w.servedAt.Load() > int64(at) }

func (w *watch) overdue(now time.Duration) time.Duration {
	sentAt := w.sentAt.Load()
	if sentAt <= w.servedAt.Load() {
		return 0
	}
	return now - time.Duration(sentAt+w.latency.Load())
}
