package watermark

import (
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
)

// Watermark records in a separate file how far the log is durable. The file has three slots, each of which holds a
// [Mark].
//
// After each log fsync, the log calls Note, which writes a slot and wakes a background goroutine. That goroutine syncs
// the file at most once per interval. Note waits for the sync only on request, for example after a change of the vote.
//
// Note writes to a slot that is neither the last synced one nor the one being synced. The disk therefore always holds
// an intact slot, and a write never waits for a sync.
type Watermark struct {
	failure  *storage.Failure
	interval time.Duration // 0 means no pause between syncs
	running  bool          // the sync goroutine was started

	file   vfs.File
	wake   chan struct{} // signaled when a slot was written
	urgent chan struct{} // signaled when a caller is waiting for the sync
	stop   chan struct{}
	done   chan struct{} // closed by the goroutine

	// mu guards the fields below. It is held while writing a slot, but never during a sync.
	mu         sync.Mutex
	progressed *sync.Cond // broadcast when durable or closed changes, or a sync fails
	noted      Mark       // the newest mark
	durable    uint64     // Seq of the last synced mark
	dirty      bool       // true if the newest mark is neither synced nor being synced
	closing    bool       // if set, Note no longer writes
	closed     bool
	synced     int // last synced slot. Invariant: writing differs from synced and syncing.
	syncing    int // slot being synced; equals synced if no sync is in progress
	writing    int // slot that receives new marks
	slot       [markBytes]byte
}

// newWatermark takes ownership of f. The file's contents are durable only after the first call of Watermark.set. Call
// Watermark.start to run the sync goroutine.
func newWatermark(f file, interval time.Duration, failure *storage.Failure) *Watermark {
	if interval == storage.WatermarkSyncAlways {
		interval = 0
	}

	w := &Watermark{
		failure:  failure,
		interval: interval,
		file:     f.File,
		wake:     make(chan struct{}, 1),
		urgent:   make(chan struct{}, 1),
		stop:     make(chan struct{}),
		done:     make(chan struct{}),
		noted:    f.newest,
		synced:   f.slot,
		syncing:  f.slot,
		writing:  (f.slot + 1) % markSlots,
	}
	w.progressed = sync.NewCond(&w.mu)
	return w
}

// set writes and syncs m. The sync goroutine must not be running.
func (w *Watermark) set(m Mark) error {
	w.mu.Lock()
	err := w.write(m)
	w.mu.Unlock()
	if err != nil {
		return err
	}
	return w.sync()
}

func (w *Watermark) start() {
	w.running = true
	go w.run()
}

// Note records that m is durable in the log. If urgent is set, it waits until the watermark is durable too. It does
// nothing on a nil Watermark, or with storage.SyncNone.
func (w *Watermark) Note(m Mark, urgent bool) error {
	if w == nil || !w.running {
		return nil
	}

	w.mu.Lock()
	defer w.mu.Unlock()

	// Ignore an older mark, because a compaction may be acknowledged before an earlier append. Also ignore marks during
	// Close, which writes the final mark itself.
	if m.Seq > w.noted.Seq && !w.closing {
		wasDirty := w.dirty
		if err := w.write(m); err != nil {
			return err
		}
		if !wasDirty {
			signal(w.wake)
		}
	}

	for urgent && w.durable < m.Seq && !w.closed && w.failure.Get() == nil {
		signal(w.urgent)
		w.progressed.Wait()
	}

	if err := w.failure.Get(); err != nil {
		return err
	}
	if urgent && w.durable < m.Seq {
		return fmt.Errorf("sync watermark: %w", raft.ErrClosed)
	}
	return nil
}

// Durable returns the sequence number of the last synced mark.
func (w *Watermark) Durable() uint64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.durable
}

// signal sends on c, which has capacity 1, without blocking.
func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// write writes m to the free slot. mu must be held.
func (w *Watermark) write(m Mark) error {
	m.put(w.slot[:])
	_, err := w.file.WriteAt(w.slot[:], int64(w.writing)*markStride)
	if err != nil {
		return w.failure.Set(fmt.Errorf("write watermark: %w", err))
	}
	w.noted = m
	w.dirty = true
	return w.failure.Get()
}

// run syncs new marks until stop is closed.
func (w *Watermark) run() {
	defer close(w.done)
	last := time.Time{}
	for {
		select {
		case <-w.wake:
		case <-w.stop:
			return
		}
		if !w.pause(w.interval - time.Since(last)) {
			return
		}
		_ = w.sync() // an error is sticky
		last = time.Now()
	}
}

// pause waits for d, or until a sync is urgent. It returns false if the goroutine must stop.
func (w *Watermark) pause(d time.Duration) bool {
	if d <= 0 {
		return true
	}
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-w.urgent:
	case <-w.stop:
		return false
	}
	return true
}

// sync makes the newest mark durable.
func (w *Watermark) sync() error {
	w.mu.Lock()
	if !w.dirty {
		w.mu.Unlock()
		return w.failure.Get()
	}
	w.dirty = false
	select {
	case <-w.urgent: // this sync satisfies the pending request
	default:
	}
	seq := w.noted.Seq
	w.syncing = w.writing
	w.writing = markSlots - w.synced - w.syncing // the remaining slot
	w.mu.Unlock()

	err := w.file.SyncData()

	w.mu.Lock()
	defer w.mu.Unlock()
	defer w.progressed.Broadcast()
	if err != nil {
		err = w.failure.Set(fmt.Errorf("sync watermark: %w", err))
	}
	if err = errors.Join(err, w.failure.Get()); err != nil {
		return err
	}
	w.synced = w.syncing
	w.durable = seq
	return nil
}

// Close stops the sync goroutine, if any. If last is not nil, Close makes it durable.
func (w *Watermark) Close(last *Mark) error {
	w.mu.Lock()
	w.closing = true
	w.mu.Unlock()

	if w.running {
		close(w.stop)
		<-w.done
	}

	var err error
	if last != nil && last.Seq > w.durable {
		err = w.set(*last)
	}

	w.mu.Lock()
	w.closed = true
	w.progressed.Broadcast()
	w.mu.Unlock()
	return errors.Join(err, w.file.Close())
}
