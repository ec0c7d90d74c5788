package kv

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/internal/poll"
)

// meteredBytes is the size of the values in the states of these tests.
const meteredBytes = 2 << 20

// compactedState returns a state machine with values of the given size in its last level, and the number of its keys.
func compactedState(t *testing.T, disk vfs.FS, valueBytes int) (m *Pebble, keys int) {
	t.Helper()
	m = openOn(t, disk)
	keys = meteredBytes / valueBytes
	for key := range keys {
		mustApply(t, m, setLarge(key, valueBytes, 1))
	}
	_, err := m.Reclaim(t.Context(), unlimited)
	mustSucceed(t, err)
	return m, keys
}

// measureDead returns the result of a complete scan by a new meter. If busy is set, a command precedes each step.
func measureDead(t *testing.T, m *Pebble, busy bool) (deadBytes uint64) {
	t.Helper()
	poll.Until(t, "the engine has the statistics of all tables", func() bool {
		levels, err := m.db.SSTables()
		mustSucceed(t, err)
		for _, tables := range levels {
			for _, table := range tables {
				if table.TableStats.NumEntries == 0 {
					return false
				}
			}
		}
		return true
	})

	meter := m.NewDeadMeter()
	for step := 0; step <= idleMeterSteps || meter.last.applied == 0; step++ {
		if busy {
			m.backlog.noteCommand()
		}
		deadBytes = meter.Step(false)
	}
	return deadBytes
}

func TestMeterFindsDeadValuesWhileCommandsArrive(t *testing.T) {
	overwrite := func(key int) []byte { return setLarge(key, 4, 2) }
	remove := func(key int) []byte { return AppendDel(nil, fmt.Appendf(nil, "key%06d", key)) }
	for name, c := range map[string]struct {
		valueBytes int
		command    func(key int) []byte
		restart    bool
	}{
		"overwritten in blob files":  {16 << 10, overwrite, false},
		"overwritten in tables":      {separatedBytesMin - 1, overwrite, false},
		"overwritten before a start": {16 << 10, overwrite, true},
		"deleted in blob files":      {16 << 10, remove, false},
		"deleted in tables":          {separatedBytesMin - 1, remove, false},
	} {
		t.Run(name, func(t *testing.T) {
			disk := vfs.NewMem()
			m, keys := compactedState(t, disk, c.valueBytes)
			for key := 0; key < keys; key += 2 {
				mustApply(t, m, c.command(key))
			}
			if c.restart {
				mustSucceed(t, m.Close())
				m = openOn(t, disk)
			}

			if share := float64(measureDead(t, m, true)) / meteredBytes; share < 0.45 || share > 0.55 {
				t.Errorf("the meter reports %.2f of the values as dead, want half", share)
			}

			_, err := m.Reclaim(t.Context(), unlimited)
			mustSucceed(t, err)
			if dead := measureDead(t, m, false); dead != 0 {
				t.Errorf("after Reclaim, the meter reports %d dead bytes, want none", dead)
			}
		})
	}
}

// The engine's own compactions keep up with these overwrites, so a Reclaim would only add writes.
func TestMeterReportsOverwritesOfEqualSizeOnlyIfIdleOrFull(t *testing.T) {
	m, keys := compactedState(t, vfs.NewMem(), 400)
	for _, key := range rand.New(rand.NewPCG(1, 2)).Perm(keys)[:keys/4] {
		mustApply(t, m, setLarge(key, 400, 2))
	}
	mustSucceed(t, m.flush())

	if dead := measureDead(t, m, true); dead != 0 {
		t.Errorf("busy: the meter reports %d dead bytes, want none", dead)
	}
	if dead := measureDead(t, m, false); dead < meteredBytes/5 {
		t.Errorf("idle: the meter reports %d dead bytes, want a quarter of %d", dead, meteredBytes)
	}

	meter := m.NewDeadMeter()
	poll.Until(t, "the meter reports the overwrites on a full disk", func() bool {
		m.backlog.noteCommand()
		return meter.Step(true) >= meteredBytes/5
	})
}

func TestIdleMeterScansAtFullSpeedOnlyAmongReplacedValues(t *testing.T) {
	const valueBytes = 200
	for name, c := range map[string]struct {
		replacedBytes     int // of every second value; 0 leaves them
		flushed, diskFull bool
		wantFullSpeed     bool
	}{
		"new keys":                {},
		"new keys on a full disk": {diskFull: true, wantFullSpeed: true},
		"shrunk in the cache":     {replacedBytes: 4, wantFullSpeed: true},
		"overwritten in a table":  {replacedBytes: valueBytes, flushed: true, wantFullSpeed: true},
	} {
		t.Run(name, func(t *testing.T) {
			m, keys := compactedState(t, vfs.NewMem(), valueBytes)
			for key := 0; key < keys && c.replacedBytes > 0; key += 2 {
				mustApply(t, m, setLarge(key, c.replacedBytes, 2))
			}
			if c.flushed {
				mustSucceed(t, m.flush())
			}

			meter := m.NewDeadMeter()
			meter.next = []byte{prefixData}
			mustSucceed(t, meter.scan(time.Hour, c.diskFull))
			if complete := meter.next == nil; complete != c.wantFullSpeed {
				t.Errorf("one step scanned all %d keys: got %v, want %v", keys, complete, c.wantFullSpeed)
			}
		})
	}
}

func TestMeterOmitsValuesThatAViewNeeds(t *testing.T) {
	m, keys := compactedState(t, vfs.NewMem(), 16<<10)
	view, err := m.Snapshot()
	mustSucceed(t, err)
	for key := range keys {
		mustApply(t, m, setLarge(key, 4, 2))
	}

	if dead := measureDead(t, m, false); dead != 0 {
		t.Errorf("with a view, the meter reports %d dead bytes, want none", dead)
	}
	mustSucceed(t, view.Close())
	if dead := measureDead(t, m, false); dead < meteredBytes*9/10 {
		t.Errorf("without the view, the meter reports %d dead bytes, want about %d", dead, meteredBytes)
	}
}

// slowRemovalFS delays the removal of blob files once slow is set.
type slowRemovalFS struct {
	vfs.FS
	slow atomic.Bool
}

func (fs *slowRemovalFS) Remove(name string) error {
	if fs.slow.Load() && isBlobFile(name) {
		time.Sleep(50 * time.Millisecond)
	}
	return fs.FS.Remove(name)
}

func TestReclaimReturnsAfterTheFilesAreDeleted(t *testing.T) {
	disk := &slowRemovalFS{FS: vfs.NewMem()}
	m, keys := compactedState(t, disk, 16<<10)
	for key := range keys {
		mustApply(t, m, setLarge(key, 4, 2))
	}

	disk.slow.Store(true)
	_, err := m.Reclaim(t.Context(), unlimited)
	if left := filesIn(t, disk, blobDir, blobSuffix); err != nil || len(left) > 0 {
		t.Errorf("Reclaim() = %v, and left %q; want no error and no blob file", err, left)
	}
}

func TestReclaimReturnsIfAReaderKeepsTheFiles(t *testing.T) {
	t.Parallel()
	m, _ := compactedState(t, vfs.NewMem(), 16<<10)
	view, err := m.Snapshot()
	mustSucceed(t, err)
	appliedIndex, _ := m.Applied()
	mustSucceed(t, m.Restore(appliedIndex, bytes.NewReader(snapshotBytes(t, m)))) // the view keeps the old files

	_, err = m.Reclaim(t.Context(), unlimited)
	mustSucceed(t, err)
	if unused, err := m.countUnusedFiles(); err != nil || unused == 0 {
		t.Errorf("got %d unused files and error %v, want the files of the view", unused, err)
	}
	mustSucceed(t, view.Close())
}

// A compaction during a backup moves both versions of a key to the last level, which the engine never compacts again
// without further writes.
func TestReclaimFreesValuesThatAClosedViewRetained(t *testing.T) {
	for _, valueBytes := range []int{separatedBytesMin - 1, 16 << 10} {
		disk := vfs.NewMem()
		m, keys := compactedState(t, disk, valueBytes)
		view, err := m.Snapshot()
		mustSucceed(t, err)
		for key := range keys {
			mustApply(t, m, setLarge(key, 4, 2))
		}
		_, err = m.Reclaim(t.Context(), unlimited)
		mustSucceed(t, err)
		mustSucceed(t, view.Close())

		_, want, _ := m.Hash()
		_, err = m.Reclaim(t.Context(), unlimited)
		if total := m.DiskUsage().Total; err != nil || total > meteredBytes/8 {
			t.Errorf("values of %d B: Reclaim() = %v, and left %d bytes; want only the small values", valueBytes, err, total)
		}

		mustSucceed(t, m.Close())
		if _, got, err := openOn(t, disk).Hash(); err != nil || got != want {
			t.Errorf("after a restart, Hash() = %v, %v; want %v", got, err, want)
		}
	}
}
