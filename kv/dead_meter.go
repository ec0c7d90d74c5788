package kv

import (
	"errors"
	"slices"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"github.com/raftmark/raftmark/raft"
)

const (
	// A step of a [DeadMeter] scans for scanTime, or for urgentScanTime if it delays no command or the disk is full.
	scanTime       = time.Millisecond
	urgentScanTime = 500 * time.Millisecond
	// Unless the disk is full, a step ends early if fewer than 1/replacedPartMin of its records were replaced. It checks
	// that after each probeKeys keys. A state of new keys would otherwise be scanned in full after each burst of writes.
	probeKeys, replacedPartMin = 2000, 8
	// idleMeterSteps is the number of steps without a command after which a state machine is idle.
	idleMeterSteps = 10
	// keyTrailerBytes is what the engine's statistics add to each key, for its sequence number and kind.
	keyTrailerBytes = 8
)

// DeadMeter measures the disk space of the overwritten and deleted values of a [Pebble] state machine.
//
// The engine does not know that a value is overwritten until a compaction meets both versions of its key. Only further
// writes cause that compaction, and small writes can take indefinitely. The meter therefore scans the keys in steps,
// and compares their size with the engine's statistics of the tables. It reads no blob file, and writes nothing.
type DeadMeter struct {
	machine *Pebble

	last    scanResult // of the last complete scan
	current scanResult
	next    []byte // the key at which the current scan continues; nil between scans

	activity  uint64 // see backlog.activity
	idleSteps int
}

// scanResult compares the live records with the stored ones.
type scanResult struct {
	applied raft.Index // at the start of the scan
	live    uint64
	stored  storedBytes // the minimum since the start, so that neither compactions nor new keys seem to be dead
}

// storedBytes holds sizes of keys and values, including the values in blob files, without the overhead of the files.
type storedBytes struct {
	all uint64
	// largestLevel has each key only once, so it exceeds the live records only if the state has shrunk.
	largestLevel uint64
}

func (s *storedBytes) lowerTo(now storedBytes) {
	s.all = min(s.all, now.all)
	s.largestLevel = min(s.largestLevel, now.largestLevel)
}

// NewDeadMeter returns a meter, which one goroutine may use concurrently with Apply.
func (m *Pebble) NewDeadMeter() *DeadMeter { return &DeadMeter{machine: m} }

// Step continues the measurement, and returns an estimate of the bytes that only [Pebble.Reclaim] would free. Call it
// once per second. It returns 0 after Close or a failure.
//
// While commands arrive, the estimate covers only deleted keys, and the amount by which the state has shrunk. The
// engine's own compactions keep up with other overwrites, at a lower cost. If the state machine is idle or diskFull
// is set, the estimate covers all dead values.
func (d *DeadMeter) Step(diskFull bool) (deadBytes uint64) {
	m := d.machine
	urgent := d.idleAfterStep() || diskFull
	stored, viewOpen, err := d.advance(urgent, diskFull)
	if err != nil { // the error is sticky, or the state machine is closed
		return 0
	}

	usage := m.DiskUsage()
	replaced := d.last.stored.largestLevel
	if urgent {
		replaced = d.last.stored.all
	}

	deadBytes = usage.Deleted
	if replaced > d.last.live && !viewOpen { // a compaction would keep the values that the view needs
		share := float64(replaced-d.last.live) / float64(stored.all)
		deadBytes = max(deadBytes, uint64(share*float64(usage.Total-min(usage.Garbage, usage.Total))))
	}
	if urgent {
		deadBytes += usage.Garbage
	}
	return deadBytes
}

// idleAfterStep counts a step, and reports whether the state machine is idle.
func (d *DeadMeter) idleAfterStep() bool {
	if activity := d.machine.backlog.activity(); activity != d.activity {
		d.activity = activity
		d.idleSteps = 0
	}
	d.idleSteps++
	return d.idleSteps > idleMeterSteps
}

// advance continues the current scan, or starts one if the state has changed since the last.
func (d *DeadMeter) advance(urgent, diskFull bool) (stored storedBytes, viewOpen bool, _ error) {
	m := d.machine
	applied, err := m.Applied()
	if err == nil {
		err = m.enter()
	}
	if err != nil {
		return stored, false, err
	}
	defer m.mu.RUnlock()

	err = m.engine(func() (err error) {
		metrics := m.db.Metrics()
		viewOpen = metrics.Snapshots.Count > 0
		if stored, err = readStoredBytes(m.db, metrics); err != nil {
			return err
		}
		d.last.stored.lowerTo(stored)
		d.current.stored.lowerTo(stored)

		if d.next == nil {
			if applied == d.last.applied && stored == d.last.stored {
				return nil
			}
			d.current = scanResult{applied: applied, stored: stored}
			d.next = []byte{prefixData}
		}

		if !urgent {
			return d.scan(scanTime, diskFull)
		}
		m.procs.Borrow()
		defer m.procs.Return()
		return d.scan(urgentScanTime, diskFull)
	})
	return stored, viewOpen, err
}

// scan adds up live records for at most the given time. Pebble.mu must be read-locked.
func (d *DeadMeter) scan(limit time.Duration, diskFull bool) error {
	iter, err := d.machine.db.NewIter(&pebble.IterOptions{LowerBound: d.next, UpperBound: []byte{prefixEnd}})
	if err != nil {
		return err
	}

	valid := iter.First()
	var keys, intact uint64
	for began := time.Now(); valid; {
		value := iter.LazyValue()
		live := d.machine.liveBytesOf(iter.Key(), value.Len())
		d.current.live += live
		keys++
		if live >= recordBytes(iter.Key(), value.Len()) {
			intact++
		}

		valid = iter.Next()
		futile := keys%probeKeys == 0 && !diskFull && fewReplaced(iter, intact)
		if futile || time.Since(began) > limit {
			break
		}
	}

	if valid {
		d.next = slices.Clone(iter.Key())
	} else {
		d.last = d.current
		d.next = nil
	}
	return errors.Join(iter.Error(), iter.Close())
}

// fewReplaced reports whether nearly all records that iter has passed, including old versions, are intact. A record
// is intact if neither a newer version nor the next flush frees any of its space.
func fewReplaced(iter *pebble.Iterator, intact uint64) bool {
	records := iter.Stats().InternalStats.PointCount
	return intact > records-records/replacedPartMin
}

// liveBytesOf returns the size that a record of the engine will have after the next flush. An idle state machine never
// flushes, so only the cache may know of an overwrite or a delete.
func (m *Pebble) liveBytesOf(key []byte, valueBytes int) uint64 {
	if key[0] == prefixData {
		m.cacheMu.RLock()
		value, found, known := m.state.cache.get(key[1:])
		m.cacheMu.RUnlock()

		if known && !found {
			return 0
		}
		if known {
			valueBytes = len(value)
		}
	}
	return recordBytes(key, valueBytes)
}

func recordBytes(key []byte, valueBytes int) uint64 {
	return uint64(len(key) + keyTrailerBytes + valueBytes)
}

// readStoredBytes adds up the engine's statistics of the tables. It omits a table whose statistics are not loaded yet.
func readStoredBytes(db *pebble.DB, metrics *pebble.Metrics) (stored storedBytes, _ error) {
	levels, err := db.SSTables()
	for i, tables := range levels {
		var size uint64
		for _, t := range tables {
			if t.Largest.UserKey[0] != prefixApplied {
				size += t.TableStats.RawKeySize + t.TableStats.RawValueSize
			}
		}

		stored.all += size
		sublevels := max(1, metrics.Levels[i].Sublevels) // each sublevel of level 0 can have the same keys
		stored.largestLevel = max(stored.largestLevel, size/uint64(sublevels))
	}
	return stored, err
}
