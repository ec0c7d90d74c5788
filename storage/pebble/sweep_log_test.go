package pebble

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/internal/logmodel"
	"github.com/raftmark/raftmark/storage/storagetest"
	"github.com/raftmark/raftmark/storage/sweep"
)

// newLogSweepSubject returns the Pebble log as the subject of a sweep: an exhaustive test that injects a crash or an
// error at each disk operation. The workload performs the given number of random log operations. If primed is set, the
// log writes to prefilled, recycled WALs.
func newLogSweepSubject(syncMode storage.Sync, primed bool, steps int) *sweep.Subject[logmodel.State] {
	o := testOptions("/node")
	o.Sync = syncMode
	if primed {
		o.WALPrimeBytes = 64 << 10
	}
	open := func(fs vfs.FS) (storagetest.Log, error) { return OpenFS(o, fs) }
	return sweep.Log(open, steps, syncMode == storage.SyncFsync)
}

// TestSweepLogCrash crashes a log before each disk mutation.
func TestSweepLogCrash(t *testing.T) {
	need.FullSuite(t)
	s := sweep.Start(t, "log: crash at every disk mutation")
	s.Each(s.Pick(1, 3), func(i int) error {
		return newLogSweepSubject(storage.SyncFsync, i%3 == 1, s.Pick(5, 60)).EveryPoint(s, uint64(i), s.Pick(1, 5))
	})
}

// TestSweepLogRepeatedCrashes restarts a log five times on the same disk, and crashes it at a random point each time.
func TestSweepLogRepeatedCrashes(t *testing.T) {
	need.FullSuite(t)
	s := sweep.Start(t, "log: repeated crashes")
	s.Each(s.Pick(race.Pick(8, 2), 300), func(i int) error {
		return newLogSweepSubject(storage.SyncFsync, i%2 == 1, 60).Incarnations(s, uint64(i), 5)
	})
}

// TestSweepLogUnsynced repeatedly crashes a log with SyncNone, which syncs compactions but not appends. The recovered
// state may lack recent appends, but must be consistent.
func TestSweepLogUnsynced(t *testing.T) {
	s := sweep.Start(t, "log without syncs: repeated crashes")
	s.Each(s.Pick(race.Pick(4, 2), 100), func(i int) error {
		return newLogSweepSubject(storage.SyncNone, i%2 == 1, 60).Incarnations(s, uint64(i), 5)
	})
}

// TestSweepLogFaults fails each disk operation of a log, one at a time.
func TestSweepLogFaults(t *testing.T) {
	need.FullSuite(t)
	s := sweep.Start(t, "log: every operation fails")
	s.EachFault(1, s.Pick(race.Pick(32, 128), 1), newLogSweepSubject(storage.SyncFsync, false, 40))
	s.EachFault(1, s.Pick(race.Pick(96, 384), 1), newLogSweepSubject(storage.SyncFsync, true, 40))
}
