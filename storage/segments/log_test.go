package segments

import (
	"fmt"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/storagetest"
	"github.com/raftmark/raftmark/storage/sweep"
)

func TestConformanceOnDisk(t *testing.T) {
	need.FullSuite(t)
	for _, syncMode := range []storage.Sync{storage.SyncFsync, storage.SyncNone} {
		t.Run(string(syncMode), func(t *testing.T) {
			storagetest.Run(t, func(t *testing.T) storagetest.Disk {
				o := testOptions(t.TempDir())
				o.Sync = syncMode
				return storagetest.Disk{Open: func() (storagetest.Log, error) { return Open(o) }}
			})
		})
	}
}

func TestConformanceOnCrashableMemory(t *testing.T) {
	race.SkipSequential(t)
	storagetest.Run(t, func(*testing.T) storagetest.Disk { return sweep.Disk(vfs.NewCrashableMem(), newOpenFunc(0)) })
}

// TestConformanceWithPrefilledSegments runs the suite with prefilled and recycled segments.
func TestConformanceWithPrefilledSegments(t *testing.T) {
	storagetest.Run(t, func(*testing.T) storagetest.Disk { return sweep.Disk(vfs.NewCrashableMem(), newOpenFunc(64<<10)) })
}

// testOptions returns options with small sizes, so that opening a log is fast.
func testOptions(dir string) storage.Options {
	return storage.Options{
		Dir:           dir,
		Cluster:       "test",
		Node:          1,
		WALPrimeBytes: storage.WALPrimeOff,
		MemTableBytes: storage.MemTableBytesMin,
	}
}

// newOpenFunc returns a function that opens a log on a file system. If primeBytes is positive, the log prefills its
// segment files with that many bytes.
func newOpenFunc(primeBytes int) func(fs vfs.FS) (storagetest.Log, error) {
	o := testOptions("/node")
	if primeBytes > 0 {
		o.WALPrimeBytes = primeBytes
	}
	return func(fs vfs.FS) (storagetest.Log, error) { return OpenFS(o, fs) }
}

func openTestLog(t *testing.T, fs vfs.FS) *Log {
	t.Helper()
	l, err := OpenFS(testOptions("/node"), fs)
	if err == nil {
		_, err = l.Load()
	}
	if err != nil {
		t.Fatal(err)
	}
	return l
}

func mustAppend(t *testing.T, l *Log, hs *raft.HardState, spans ...raft.Span) {
	t.Helper()
	wait, err := l.Append(hs, spans)
	if err == nil {
		err = wait()
	}
	if err != nil {
		t.Fatal(err)
	}
}

// testSpan returns n entries of the given term after prev, each padded to size bytes.
func testSpan(prev raft.EntryID, term raft.Term, n, size int) raft.Span {
	s := raft.Span{Prev: prev}
	for i := range n {
		data := fmt.Appendf(nil, "entry %d of term %d ", int(prev.Index)+1+i, term)
		data = append(data, strings.Repeat("x", max(0, size-len(data)))...)
		s.Entries = append(s.Entries, raft.Entry{Term: term, Kind: raft.EntryCommand, Data: data})
	}
	return s
}

func mustClose(t *testing.T, l *Log) {
	t.Helper()
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
}

// TestSweepLogCrash crashes a log before each disk mutation. (A sweep is an exhaustive crash or fault injection test.)
func TestSweepLogCrash(t *testing.T) {
	s := sweep.Start(t, "segment log: crash at every disk mutation")
	s.Each(s.Pick(2, 6), func(i int) error {
		return sweep.Log(newOpenFunc(i%2*(64<<10)), s.Pick(5, 60), true).EveryPoint(s, uint64(i), s.Pick(1, 5))
	})
}

// TestSweepLogRepeatedCrashes restarts a log five times on the same disk, and crashes it at a random point each time.
func TestSweepLogRepeatedCrashes(t *testing.T) {
	s := sweep.Start(t, "segment log: repeated crashes")
	s.Each(s.Pick(race.Pick(16, 4), 300), func(i int) error {
		return sweep.Log(newOpenFunc(i%2*(64<<10)), 60, true).Incarnations(s, uint64(i), 5)
	})
}

// TestSweepLogUnsynced repeatedly crashes a log with SyncNone, which syncs compactions but not appends. The recovered
// state may lack recent appends, but must be consistent.
func TestSweepLogUnsynced(t *testing.T) {
	s := sweep.Start(t, "segment log without syncs: repeated crashes")
	o := testOptions("/node")
	o.Sync = storage.SyncNone
	open := func(fs vfs.FS) (storagetest.Log, error) { return OpenFS(o, fs) }
	s.Each(s.Pick(race.Pick(8, 2), 100), func(i int) error {
		return sweep.Log(open, 60, false).Incarnations(s,
			uint64(i), 5)
	})
}

// TestSweepLogFaults fails each disk operation of a log, one at a time.
func TestSweepLogFaults(t *testing.T) {
	need.FullSuite(t)
	s := sweep.Start(t, "segment log: every operation fails")
	s.EachFault(1, s.Pick(race.Pick(24, 96), 1), sweep.Log(newOpenFunc(0), 40, true))
	s.EachFault(1, s.Pick(race.Pick(64, 256), 1), sweep.Log(newOpenFunc(64<<10), 40, true))
}

// TestSweepNoFalseAlarm crashes a log many times without corrupting it. The watermark (a file that records how far the
// log is durable) must never cause the log to report lost entries.
func TestSweepNoFalseAlarm(t *testing.T) {
	need.FullSuite(t)
	s := sweep.Start(t, "segment log: no false alarms from the watermark")
	falseAlarmCheck := sweep.Alarm{
		Open:    func(o storage.Options, fs vfs.FS) (storagetest.Log, error) { return OpenFS(o, fs) },
		Options: testOptions("/node"),
	}
	s.Each(s.Pick(race.Pick(15, 4), 200), func(i int) error { return falseAlarmCheck.Run(s, i) })
}
