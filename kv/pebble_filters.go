package kv

import (
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"
)

const (
	// filterShareMax is the share of the block cache that the Bloom filters may fill.
	filterShareMax = 0.75
	// filterCheckEvery is how long a decision of lastLevelFilters holds. Pebble counts a table's keys in the background.
	filterCheckEvery = time.Second
)

// lastLevelFilters decides whether lookups use the Bloom filters of the engine's last level, which holds most keys. A
// filter spares the read of a data block, but only if it is cached: it covers a whole table, and is many times larger.
type lastLevelFilters struct {
	cacheBytes int
	checked    atomic.Pointer[time.Time]
	fit        atomic.Bool
}

// use reports whether the filters of all tables fit in the block cache.
func (f *lastLevelFilters) use(db *pebble.DB) bool {
	last := f.checked.Load()
	if (last == nil || time.Since(*last) > filterCheckEvery) && f.checked.CompareAndSwap(last, new(time.Now())) {
		levels, err := db.SSTables()
		var keys uint64
		counted := err == nil
		for _, tables := range levels {
			for i := range tables {
				keys += tables[i].TableStats.NumEntries
				counted = counted && tables[i].TableStats.NumEntries > 0
			}
		}
		if fit := float64(keys)*filterBitsPerKey/8 <= filterShareMax*float64(f.cacheBytes); counted || !fit {
			f.fit.Store(fit)
		}
	}

	return f.fit.Load()
}
