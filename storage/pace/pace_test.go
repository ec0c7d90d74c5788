package pace

import (
	"errors"
	"runtime"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/internal/procs"
)

// slowRemoveFS is a file system whose Remove takes a fixed time.
type slowRemoveFS struct {
	vfs.FS
	delay time.Duration
}

func (fs slowRemoveFS) Remove(name string) error {
	<-time.After(fs.delay)
	return fs.FS.Remove(name)
}

// The paced file system sleeps after each step, in proportion to the step's duration. A step is a write of StepBytes to
// an SSTable, or the removal of one. The WAL is not paced, nor is an SSTable that the Urgent callback selects.
func TestPausesAfterSSTableWritesAndRemovals(t *testing.T) {
	const ms = time.Millisecond
	for _, c := range []struct {
		name                             string
		isUrgent                         bool
		stepDuration                     time.Duration
		wantWritePause, wantRemovalPause time.Duration // the expected pauses after a write step and after a removal
	}{
		{"1.sst", false, ms, 4 * ms, 4 * ms},
		{"1.blob", false, ms, 4 * ms, 4 * ms},
		{"stalled.sst", false, time.Second, pauseMax, pauseMax},
		{"urgent.sst", true, ms, 0, 0},
		{"wal.log", false, ms, 0, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			fs := &FS{
				FS:     slowRemoveFS{vfs.NewMem(), c.stepDuration},
				Urgent: func(vfs.DiskWriteCategory) bool { return c.isUrgent },
			}
			file, err := fs.Create(c.name, vfs.WriteCategoryUnspecified)
			if err != nil {
				t.Fatal(err)
			}

			start := time.Now()
			for range 3 {
				_, _ = file.Write(make([]byte, StepBytes/2))
				_, _ = file.Write(make([]byte, StepBytes/2))
				<-time.After(c.stepDuration)
			}
			if got := time.Since(start) - 3*c.stepDuration; got != 2*c.wantWritePause {
				t.Errorf("%s: paused for a total of %v during three write steps, want %v", c.name, got, 2*c.wantWritePause)
			}

			start = time.Now()
			if err := errors.Join(file.Close(), fs.Remove(c.name)); err != nil {
				t.Fatal(err)
			}
			if got := time.Since(start) - c.stepDuration; got != c.wantRemovalPause {
				t.Errorf("%s: paused for %v after the removal, want %v", c.name, got, c.wantRemovalPause)
			}
		})
	}
}

func TestSmallTableOfCompactionCountsAsStep(t *testing.T) {
	for name, c := range map[string]struct {
		category vfs.DiskWriteCategory
		isUrgent bool
		want     time.Duration
	}{
		"compaction":        {CompactionCategory, false, pauseFactor * time.Millisecond},
		"urgent compaction": {CompactionCategory, true, 0},
		"flush":             {"pebble-memtable-flush", false, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			fs := &FS{FS: vfs.NewMem(), Urgent: func(vfs.DiskWriteCategory) bool { return c.isUrgent }}
			file, err := fs.Create("1.sst", c.category)
			if err != nil {
				t.Fatal(err)
			}
			_, _ = file.Write(make([]byte, 1000))
			<-time.After(time.Millisecond)

			start := time.Now()
			if err := file.Close(); err != nil || time.Since(start) != c.want {
				t.Errorf("%s: Close paused for %v (error: %v), want %v", name, time.Since(start), err, c.want)
			}
		})
	}
}

func TestUrgentSSTableRaisesGOMAXPROCSUntilClosed(t *testing.T) {
	t.Setenv("GOMAXPROCS", "")
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(2))
	fs := &FS{FS: vfs.NewMem(), Urgent: func(vfs.DiskWriteCategory) bool { return true }, Procs: procs.New(3)}
	fs.Procs.Return()
	file, err := fs.Create("1.sst", vfs.WriteCategoryUnspecified)
	if err != nil {
		t.Fatal(err)
	}
	for range 3 {
		_, _ = file.Write(make([]byte, StepBytes))
	}
	procsWhileWriting := runtime.GOMAXPROCS(0)
	if err := file.Close(); err != nil || procsWhileWriting != 2 || runtime.GOMAXPROCS(0) != 1 {
		t.Errorf("got GOMAXPROCS %d while writing and %d after Close (error: %v), want 2 and 1", procsWhileWriting,
			runtime.GOMAXPROCS(0), err)
	}
}
