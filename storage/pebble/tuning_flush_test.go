package pebble

import (
	"errors"
	"fmt"
	"sync"

	"github.com/cockroachdb/pebble/v2"
)

// This file has alternatives to Pebble's ApplyNoSyncWait for submitting a batch and waiting for its sync; see
// docs/adr/0012-batches-without-waiting.md.

// flusher syncs on a dedicated goroutine. Batches that arrive during one sync share the next sync.
type flusher struct {
	mu             sync.Mutex
	workReady      *sync.Cond // wakes the sync goroutine
	syncDone       *sync.Cond // wakes the callers that wait for a sync
	db             *pebble.DB
	batches        []*pebble.Batch
	submittedCount uint64 // number of batches submitted so far
	syncedCount    uint64
	err            error
	closed         bool
	workers        sync.WaitGroup
	flush          func(db *pebble.DB, batches []*pebble.Batch) error
}

func newFlusher(flush func(db *pebble.DB, batches []*pebble.Batch) error) *flusher {
	f := &flusher{flush: flush}
	f.workReady, f.syncDone = sync.NewCond(&f.mu), sync.NewCond(&f.mu)
	f.workers.Add(1)
	go f.run()
	return f
}

func (f *flusher) run() {
	defer f.workers.Done()
	f.mu.Lock()
	defer f.mu.Unlock()
	for {
		for f.submittedCount == f.syncedCount && !f.closed {
			f.workReady.Wait()
		}
		if f.submittedCount == f.syncedCount {
			return
		}
		targetCount := f.submittedCount
		batches := f.batches
		db := f.db
		f.batches = nil
		f.mu.Unlock()
		err := recoverPanic(func() error { return f.flush(db, batches) })
		f.mu.Lock()
		f.syncedCount, f.err = targetCount, errors.Join(f.err, err)
		f.syncDone.Broadcast()
	}
}

// recoverPanic runs call and converts a panic into an error. Pebble panics if it is used after Close, which can happen
// because Log.Close does not wait for the syncs that this file starts.
func recoverPanic(call func() error) (err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("engine: %v", r)
		}
	}()
	return call()
}

// submit queues a batch, which may be nil, and returns a function that waits for the sync that covers it.
func (f *flusher) submit(db *pebble.DB, batch *pebble.Batch) func() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.db = db
	if batch != nil {
		f.batches = append(f.batches, batch)
	}
	f.submittedCount++
	seq := f.submittedCount
	f.workReady.Signal()
	return func() error {
		f.mu.Lock()
		defer f.mu.Unlock()
		for f.syncedCount < seq {
			f.syncDone.Wait()
		}
		return f.err
	}
}

func (f *flusher) close() {
	f.mu.Lock()
	f.closed = true
	f.workReady.Signal()
	f.mu.Unlock()
	f.workers.Wait()
}

// mergedApply returns a tuning that merges all queued batches and applies them with Sync. A batch becomes visible to
// readers only once its sync begins.
func mergedApply() (tuning, func()) {
	f := newFlusher(func(db *pebble.DB, batches []*pebble.Batch) error {
		first := batches[0]
		var err error
		for _, b := range batches[1:] {
			err = errors.Join(err, first.Apply(b, nil), b.Close())
		}
		return errors.Join(err, db.Apply(first, pebble.Sync), first.Close())
	})
	return tuning{submit: func(db *pebble.DB, batch *pebble.Batch) (func() error, error) {
		return f.submit(db, batch), nil
	}}, f.close
}

// logDataSync returns a tuning that applies each batch immediately without a sync. A separate goroutine then syncs the
// WAL by writing an empty record with LogData.
func logDataSync() (tuning, func()) {
	f := newFlusher(func(db *pebble.DB, _ []*pebble.Batch) error { return db.LogData(nil, pebble.Sync) })
	return tuning{submit: func(db *pebble.DB, batch *pebble.Batch) (func() error, error) {
		if err := errors.Join(db.Apply(batch, pebble.NoSync), batch.Close()); err != nil {
			return nil, err
		}
		return f.submit(db, nil), nil
	}}, f.close
}

// waiterSync is like logDataSync, but without the separate goroutine: the first caller that waits syncs all batches
// applied so far. The returned wait functions must be called in order, from one goroutine.
func waiterSync() (tuning, func()) {
	var mu sync.Mutex
	var submittedCount, syncedCount uint64
	var lastDB *pebble.DB
	syncUpto := func(seq uint64) error {
		mu.Lock()
		targetCount := submittedCount
		db := lastDB
		alreadySynced := syncedCount >= seq
		mu.Unlock()
		if alreadySynced {
			return nil
		}
		if err := recoverPanic(func() error { return db.LogData(nil, pebble.Sync) }); err != nil {
			return err
		}
		mu.Lock()
		defer mu.Unlock()
		syncedCount = max(syncedCount, targetCount)
		return nil
	}

	return tuning{submit: func(db *pebble.DB, batch *pebble.Batch) (func() error, error) {
		if err := errors.Join(db.Apply(batch, pebble.NoSync), batch.Close()); err != nil {
			return nil, err
		}
		mu.Lock()
		defer mu.Unlock()
		lastDB = db
		submittedCount++
		seq := submittedCount
		return func() error { return syncUpto(seq) }, nil
	}}, func() { _ = syncUpto(submittedCount) }
}
