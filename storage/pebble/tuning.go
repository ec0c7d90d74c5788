package pebble

import "github.com/cockroachdb/pebble/v2"

// tuning disables individual design choices, so that benchmarks can measure their effect. Production code always uses
// the zero value.
type tuning struct {
	// engine modifies the final Pebble options.
	engine func(*pebble.Options)
	// reopenOff skips reopening a new store, so its first WAL has Pebble's oldest format.
	reopenOff bool
	// guardOff omits the separator key between the hard state and the entries; see placeGuard.
	guardOff bool
	// failStopOff disables FailStopFS.
	failStopOff bool
	// watermarkOff disables the watermark file, which records how far the log was durable.
	watermarkOff bool
	// forgetOff leaves compacted entries in the memtables; see Log.forget.
	forgetOff bool
	// filterOff flushes a full memtable at once, with all its runs; see flushFilter.
	filterOff bool
	// submit replaces ApplyNoSyncWait. The wait function that it returns must release the batch.
	submit func(*pebble.DB, *pebble.Batch) (wait func() error, err error)
}

func (t tuning) placeGuard(db *pebble.DB) error {
	if t.guardOff {
		return nil
	}
	return placeGuard(db)
}
