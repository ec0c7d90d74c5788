package logqueue

import (
	"context"
	"log/slog"
	"sync"
	"time"
)

const (
	recordsMax = 4096
	// flushMax is the maximum time that Flush blocks.
	flushMax = time.Second
)

// Wrap returns an asynchronous logger that forwards its records to l. If l is already asynchronous, Wrap returns l.
func Wrap(l *slog.Logger) *slog.Logger {
	if queueOf(l) != nil || l.Handler() == slog.DiscardHandler {
		return l
	}
	return slog.New(handler{l.Handler(), &queue{}})
}

// Flush waits until the queued records of l are written, and reports whether it succeeded. The timeout is flushMax
// minus the time for which the current write has already been blocked.
func Flush(l *slog.Logger) bool {
	q := queueOf(l)
	if q == nil {
		return true
	}

	q.mu.Lock()
	drained := q.drained
	since := q.writingSince
	q.mu.Unlock()

	if drained == nil {
		return true
	}

	select {
	case <-drained:
		return true
	case <-time.After(flushMax - time.Since(since)):
		return false
	}
}

// Dropped returns the number of records of l that were dropped, or that the output failed to write.
func Dropped(l *slog.Logger) uint64 {
	q := queueOf(l)
	if q == nil {
		return 0
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.dropped + q.failed
}

func queueOf(l *slog.Logger) *queue {
	h, _ := l.Handler().(handler)
	return h.queue
}

type handler struct {
	slog.Handler
	queue *queue
}

// WithAttrs implements slog.Handler.
func (h handler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return handler{h.Handler.WithAttrs(attrs), h.queue}
}

// WithGroup implements slog.Handler.
func (h handler) WithGroup(name string) slog.Handler {
	return handler{h.Handler.WithGroup(name), h.queue}
}

// Handle implements slog.Handler. The record is formatted later, so the caller must not change its values.
func (h handler) Handle(_ context.Context, r slog.Record) error {
	q := h.queue
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.entries) == recordsMax {
		q.entries = q.entries[1:]
		q.dropped++
	}
	q.entries = append(q.entries, entry{h.Handler, r.Clone()})
	if q.drained == nil {
		q.drained, q.writingSince = make(chan struct{}), time.Now()
		go q.drain()
	}
	return nil
}

type entry struct {
	output slog.Handler
	record slog.Record
}

type queue struct {
	mu                sync.Mutex
	entries           []entry
	dropped, reported uint64
	failed            uint64        // records that the output did not accept, as after its reader has exited
	warned            bool          // the last record was a drop warning; prevents two in a row
	drained           chan struct{} // closed when drain returns; nil if it is not running
	writingSince      time.Time
}

func (q *queue) drain() {
	for e, ok := q.next(); ok; e, ok = q.next() {
		if e.output.Handle(context.Background(), e.record) != nil {
			q.mu.Lock()
			q.failed++
			q.mu.Unlock()
		}
	}
}

// next returns the next record to write. If records were dropped, it first returns a warning with their count.
func (q *queue) next() (e entry, ok bool) {
	q.mu.Lock()
	defer q.mu.Unlock()

	if len(q.entries) == 0 {
		close(q.drained)
		q.entries = nil
		q.drained = nil
		return e, false
	}

	e, q.writingSince = q.entries[0], time.Now()
	q.warned = !q.warned && q.reported != q.dropped
	if !q.warned {
		q.entries = q.entries[1:]
		return e, true
	}

	e.record = slog.NewRecord(e.record.Time, slog.LevelWarn, "log lines dropped: the log output was blocked", 0)
	e.record.AddAttrs(slog.Uint64("lines", q.dropped-q.reported))
	q.reported = q.dropped
	return e, true
}
