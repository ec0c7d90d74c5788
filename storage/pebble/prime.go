package pebble

import (
	"errors"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"github.com/raftmark/raftmark/internal/stagger"
)

// What Prime leaves to the engine: WALs of full length, and behind them the memtables that it uses in turns.
const (
	primedWALsMin = 4
	// primePieces is in how many pieces a WAL is filled, of which the memtable holds all but one.
	primePieces = 32
)

// Prime writes about size bytes that mean nothing to an engine that was just opened with memtables of memTableBytes,
// and rotates WALs and memtables, so that it has files and memory to write to that were written to before. A sync that
// overwrites a file has no metadata to write, and an entry that is copied to memory which was used before meets no page
// fault: on a virtual machine whose host has yet to find the page, that costs more than all the rest of the append.
// Nothing of it is left in the store: key must be one that is never used.
//
// The memtable in use is left filled to a part that depends on the node, so that not all nodes write theirs to a table
// at the same moment.
func Prime(db *pebble.DB, key []byte, node uint64, memTableBytes, size int) error {
	full := min(size/primedWALsMin, memTableBytes)
	piece := make([]byte, max(1, full/primePieces))
	if err := primeWAL(db, piece, primePieces); err != nil { // the one there is
		return err
	}
	// The engine begins with a small memtable, and each is twice as large as the one before. One batch of half the
	// largest takes it there at once.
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

// primeWAL writes to the WAL, and not to the memtable.
func primeWAL(db *pebble.DB, piece []byte, times int) error {
	for range times {
		if err := throttled(func() error { return db.LogData(piece, pebble.NoSync) }); err != nil {
			return err
		}
	}
	return nil
}

// primeMemTable writes to both. The same batch deletes it, so that it is never in a table, whenever the process ends.
func primeMemTable(db *pebble.DB, key, piece []byte) error {
	b := db.NewBatch()
	if err := errors.Join(b.Set(key, piece, nil), b.SingleDelete(key, nil)); err != nil {
		return errors.Join(err, b.Close())
	}
	return errors.Join(throttled(func() error { return b.Commit(pebble.NoSync) }), b.Close())
}

// giveWayMax bounds the pause after one piece of work: a disk that hangs needs no more of it.
const throttlePauseMax = 10 * time.Millisecond

// givingWay does a piece of work that nobody waits for, and pauses for as long as it took. A node that starts has
// nobody to serve; others with the same disk, or the same processors, have, and would answer nobody meanwhile.
func throttled(work func() error) error {
	began := time.Now()
	err := work()
	time.Sleep(min(time.Since(began), throttlePauseMax))
	return err
}
