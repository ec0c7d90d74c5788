package silence

import (
	"sync"
	"time"
)

// Looks is the number of liveness checks, and of probes on an idle connection, per dead peer timeout.
const Looks = 4

// Watch polls the counter heard Looks times per timeout. If it is unchanged for parts intervals, Watch calls end in a
// new goroutine. A pause of this process does not count as silence, because data may be waiting to be read. The caller
// must call stop when the connection closes.
//
// A new connection is silent until its first probe is answered, so end is not called before that reply can have arrived
// on a path whose round-trip time is roundTrip.
func Watch(timeout, roundTrip time.Duration, parts int, heard func() uint64, end func()) (stop func()) {
	w := &watcher{every: timeout / Looks, parts: parts, heard: heard, end: end, looked: time.Now()}
	w.last, w.earliest = w.looked, w.looked.Add(roundTrip+2*w.every)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.timer = time.AfterFunc(w.every, w.look)
	return w.stop
}

type watcher struct {
	every time.Duration
	parts int
	heard func() uint64
	end   func()
	// earliest is the time before which end is not called.
	earliest time.Time

	mu      sync.Mutex
	timer   *time.Timer
	stopped bool
	known   uint64    // value of heard at the last check
	last    time.Time // time at which known last changed
	looked  time.Time
}

func (w *watcher) look() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.stopped {
		return
	}
	now := time.Now()
	if heard := w.heard(); heard != w.known || now.Sub(w.looked) > 2*w.every {
		w.known, w.last = heard, now
	}
	w.looked = now
	if now.Sub(w.last) >= time.Duration(w.parts)*w.every && !now.Before(w.earliest) {
		w.stopped = true
		go w.end()
		return
	}
	w.timer.Reset(w.every)
}

func (w *watcher) stop() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.stopped = true
	w.timer.Stop()
}
