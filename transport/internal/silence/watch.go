package silence

import (
	"sync"
	"time"
)

// Looks is how often in a dead peer timeout it is looked whether a connection was heard of, and a quiet one is probed.
const Looks = 4

// Watch looks Looks times in timeout how much was heard on a connection, and calls end, in a goroutine of its own, when
// that many of these parts of it have passed without more. Time in which this process did not run counts for nothing:
// what came meanwhile waits to be read. The caller calls stop when the connection has ended.
//
// A new connection is silent until the first probe has been answered, so end is not called before that can have
// happened on a path whose round-trip time is roundTrip.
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
	known   uint64    // what was heard when it was looked last
	last    time.Time // when that was more than before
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
