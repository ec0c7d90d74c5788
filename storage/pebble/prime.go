package pebble

import (
	"errors"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"github.com/raftmark/raftmark/internal/stagger"
	"github.com/raftmark/raftmark/storage"
)

// Parameters of Prime, which leaves Pebble with prefilled WALs and memtables to recycle.
const (
	// primedWALsMin is the number of WALs that Prime writes to. The last one stays active, and is only partly written.
	primedWALsMin = 4
	// primePieces is the number of writes that fill a WAL. The memtable receives all but one of them.
	primePieces = 32
)

// PrimeBytesFor returns the storage.Options.WALPrimeBytes with which the first appendBytes of a new log reuse a file
// and memory, as on a long-running node. It returns at most the default.
func PrimeBytesFor(appendBytes int) int {
	const unitBytes = 4 << 20 // so that similar loads get the same value
	needed := 2 * primedWALsMin * min(appendBytes, storage.WALPrimeBytesDefault)
	return min((needed/unitBytes+1)*unitBytes, storage.WALPrimeBytesDefault)
}

// Prime writes up to size bytes of filler to a newly opened database and rotates its WALs and memtables, so that later
// writes reuse files and memory. An fsync that overwrites a file writes no metadata, and memory that was written before
// causes no page faults. On a VM whose host has not mapped the page yet, a page fault costs more than the rest of the
// append. The filler is written under key, which must be otherwise unused, and is not retained.
//
// The active memtable is left partly full. The amount depends on the node ID, so that nodes do not all flush at once.
func Prime(db *pebble.DB, key []byte, node uint64, memTableBytes, size int) error {
	full := min(size/primedWALsMin, memTableBytes)
	piece := make([]byte, max(1, full/primePieces))

	// Pebble recycles a memtable only if the next one has the same size. It doubles that size up to the maximum, unless
	// the memtable is flushed less than half full. After this batch, the next memtable has a size at which it stays.
	batch := min(full, memTableBytes/2-len(piece))
	if err := primeMemTable(db, key, make([]byte, batch)); err != nil {
		return err
	}
	if err := errors.Join(primeWAL(db, piece, (full-batch)/len(piece)), db.Flush()); err != nil {
		return err
	}

	// The second of these WALs recycles the file with which the database was opened, and so fills it too.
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

	offset := stagger.Share(node) * float64(full-len(piece))
	if full < memTableBytes { // appends get at least half of the prefilled part
		offset /= 2
	}
	for left := int(offset); left > 0; left -= len(piece) {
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
