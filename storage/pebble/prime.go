package pebble

import (
	"errors"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"github.com/raftmark/raftmark/internal/stagger"
)

// Parameters of Prime, which leaves Pebble with full-length WALs and memtables to recycle.
const (
	primedWALsMin = 4
	// primePieces is the number of writes that fill a WAL. The memtable receives all but one of them.
	primePieces = 32
)

// Prime writes about size bytes of filler to a newly opened database and rotates its WALs and memtables, so that later
// writes reuse files and memory. An fsync that overwrites a file writes no metadata, and memory that was written before
// causes no page faults. On a VM whose host has not mapped the page yet, a page fault costs more than the rest of the
// append. The filler is written under key, which must be otherwise unused, and is not retained.
//
// The active memtable is left partly full. The amount depends on the node ID, so that nodes do not all flush at once.
func Prime(db *pebble.DB, key []byte, node uint64, memTableBytes, size int) error {
	full := min(size/primedWALsMin, memTableBytes)
	piece := make([]byte, max(1, full/primePieces))
	if err := primeWAL(db, piece, primePieces); err != nil { // fill the current WAL
		return err
	}

	// Pebble starts with a small memtable and doubles the size of each new one. A batch of half the maximum size makes it
	// reach the maximum at once.
	if err := primeMemTable(db, key, make([]byte, full/2-full/primePieces)); err != nil {
		return err
	}
	if err := errors.Join(primeWAL(db, piece, primePieces/2), db.Flush()); err != nil {
		return err
	}

	for range size/max(1, full) - primedWALsMin/2 {
		for range primePieces - 1 {
			if err := primeMemTable(db, key, piece); err != nil {
				return err
			}
		}
		if err := errors.Join(primeWAL(db, piece, 1), db.Flush()); err != nil {
			return err
		}
	}

	for left := int(stagger.Share(node) * float64(full-len(piece))); left > 0; left -= len(piece) {
		if err := primeMemTable(db, key, piece[:min(left, len(piece))]); err != nil {
			return err
		}
	}
	return nil
}

// primeWAL writes only to the WAL.
func primeWAL(db *pebble.DB, piece []byte, times int) error {
	for range times {
		if err := throttled(func() error { return db.LogData(piece, pebble.NoSync) }); err != nil {
			return err
		}
	}
	return nil
}

// primeMemTable writes to the WAL and the memtable. The batch also deletes the key, so that it never reaches a table.
func primeMemTable(db *pebble.DB, key, piece []byte) error {
	b := db.NewBatch()
	if err := errors.Join(b.Set(key, piece, nil), b.SingleDelete(key, nil)); err != nil {
		return errors.Join(err, b.Close())
	}
	return errors.Join(throttled(func() error { return b.Commit(pebble.NoSync) }), b.Close())
}

// throttlePauseMax limits the pause in throttled, so that a disk stall is not doubled.
const throttlePauseMax = 10 * time.Millisecond

// throttled runs work and then sleeps for as long as work took. This keeps a starting node from starving other nodes
// that share its disk or CPUs and are already serving clients.
func throttled(work func() error) error {
	began := time.Now()
	err := work()
	time.Sleep(min(time.Since(began), throttlePauseMax))
	return err
}
