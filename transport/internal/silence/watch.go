package silence

import (
	"sync"
	"time"
)

// Looks is the number of liveness checks per timeout period. An idle connection is probed equally often.
const Looks = 4

// Watch detects a dead connection. At intervals of timeout/Looks, it calls the heard callback, which returns a counter
// of received data. If the counter is unchanged for the number of intervals given by the argument parts, Watch calls
// the end callback in a new goroutine. Time during which this process was paused does not count as silence, because
// data may be waiting to be read. The caller must call stop when the connection closes.
//
// A new connection receives nothing until its first probe is answered. Watch therefore initially allows enough time for
// that reply, assuming a round-trip time of roundTrip.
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
	// earliest is the earliest time at which the end callback may be called.
	earliest time.Time

	mu      sync.Mutex
	timer   *time.Timer
	stopped bool
	known   uint64    // counter value at the last check
	last    time.Time // time at which the counter last changed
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
		w.known = heard
		w.last = now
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
