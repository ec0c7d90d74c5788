package pebble

import (
	"errors"
	"io"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/internal/watermark"
)

const watermarkPath = "/node/" + storage.WatermarkName

func textLogger(w io.Writer) *slog.Logger { return slog.New(slog.NewTextHandler(w, nil)) }

// watermarkDisk counts the syncs of the watermark file, which records how far the log is durable. It can also block or
// fail those syncs.
type watermarkDisk struct {
	vfs.FS
	syncs       atomic.Int64
	syncStarted chan struct{} // signaled when a sync begins
	mu          sync.RWMutex  // syncs block while it is write-locked
	blocked     bool
	failing     atomic.Bool
}

func newWatermarkDisk(base vfs.FS) *watermarkDisk {
	return &watermarkDisk{FS: base, syncStarted: make(chan struct{}, 100)}
}

// blockSyncs blocks syncs until unblockSyncs is called. Tests also defer unblockSyncs, so that Close cannot hang.
func (d *watermarkDisk) blockSyncs() {
	d.mu.Lock()
	d.blocked = true
}

func (d *watermarkDisk) unblockSyncs() {
	if d.blocked {
		d.blocked = false
		d.mu.Unlock()
	}
}

func (d *watermarkDisk) OpenReadWrite(
	name string, category vfs.DiskWriteCategory, opts ...vfs.OpenOption,
) (vfs.File, error) {
	f, err := d.FS.OpenReadWrite(name, category, opts...)
	if err == nil && strings.HasSuffix(name, storage.WatermarkName) {
		return &watermarkDiskFile{f, d}, nil
	}
	return f, err
}

// drainSignals discards the signals of earlier syncs.
func (d *watermarkDisk) drainSignals() {
	for len(d.syncStarted) > 0 {
		<-d.syncStarted
	}
}

// waitForSyncStart waits for a sync to begin.
func (d *watermarkDisk) waitForSyncStart(t *testing.T) {
	t.Helper()
	select {
	case <-d.syncStarted:
	case <-time.After(time.Minute):
		t.Fatal("timed out waiting for a sync of the watermark")
	}
}

type watermarkDiskFile struct {
	vfs.File
	disk *watermarkDisk
}

func (f *watermarkDiskFile) SyncData() error {
	f.disk.syncs.Add(1)
	select {
	case f.disk.syncStarted <- struct{}{}:
	default:
	}
	f.disk.mu.RLock()
	defer f.disk.mu.RUnlock()
	if f.disk.failing.Load() {
		return syscall.EIO
	}
	return f.File.SyncData()
}

// openLogOnWatermarkDisk opens a log on a watermarkDisk, and appends 4 entries and a vote.
func openLogOnWatermarkDisk(t *testing.T, base vfs.FS, interval time.Duration) (*Log, *watermarkDisk) {
	t.Helper()
	disk := newWatermarkDisk(base)
	o := testOptions("/node")
	o.WatermarkSyncInterval = interval
	l, _ := openLogWithRuns(t, o, disk, 1)
	return l, disk
}

// While the watermark's syncs are blocked, appends of entries and compactions still complete. An append that changes
// the term, the vote or HardState.Recover (which marks lost entries) waits for the sync.
func TestOnlyTermVoteAndRecoverChangesWaitForWatermarkSync(t *testing.T) {
	fs := vfs.NewCrashableMem()
	l, disk := openLogOnWatermarkDisk(t, fs, storage.WatermarkSyncAlways)
	defer l.Close()
	defer disk.unblockSyncs()

	waitForDurableWatermark(t, l)
	disk.drainSignals()
	disk.blockSyncs()
	last := raft.EntryID{Term: 1, Index: 4}
	for range 50 {
		s := testSpan(last, 1, 1)
		mustAppend(t, l, &raft.HardState{Term: 1, Vote: 1, Commit: last.Index}, s)
		last = s.Last()
	}
	if err := l.Compact(snapshotAt(1, 20)); err != nil {
		t.Fatal(err)
	}

	disk.waitForSyncStart(t) // a background sync has begun, but none of the calls above waited for it
	for _, hs := range []raft.HardState{{Term: 2}, {Term: 2, Vote: 3}, {Term: 2, Vote: 3, Recover: last}} {
		wait, err := l.Append(&hs, nil)
		if err != nil {
			t.Fatal(err)
		}

		done := make(chan error, 1)
		go func() { done <- wait() }()
		select {
		case err := <-done:
			t.Fatalf("the append of %+v completed (error %v) before the watermark was synced", hs, err)
		case <-time.After(20 * time.Millisecond):
		}

		disk.unblockSyncs()
		if err := <-done; err != nil {
			t.Fatal(err)
		}

		disk.blockSyncs()
		if m, err := watermark.Newest(crashClone(fs, 0, 1), "/node"); err != nil || m.HardState() != hs {
			t.Errorf("after the append of %+v completed: got durable watermark %+v (error %v), want the same hard state", hs, m,
				err)
		}
	}
	disk.unblockSyncs()
}

// A failed sync of the watermark stops the log, whether the sync runs in the background or the append of a vote waits
// for it.
func TestFailedWatermarkSyncStopsLog(t *testing.T) {
	for _, changesVote := range []bool{false, true} {
		l, disk := openLogOnWatermarkDisk(t, vfs.NewMem(), storage.WatermarkSyncAlways)
		waitForDurableWatermark(t, l)
		disk.failing.Store(true)
		hs := raft.HardState{Term: 1, Vote: 1, Commit: 4}
		if changesVote {
			hs = raft.HardState{Term: 9, Vote: 2}
		}

		wait, err := l.Append(&hs, nil)
		if err != nil {
			t.Fatal(err)
		}
		if err = wait(); changesVote && !errors.Is(err, syscall.EIO) {
			t.Errorf("waiting for the append of a vote returned %v, want EIO", err)
		}

		waitForFailure(t, l)
		syncsAtFailure := disk.syncs.Load()
		nextSpan := testSpan(raft.EntryID{Term: 1, Index: 4}, 1, 1)
		if _, err := l.Append(nil, []raft.Span{nextSpan}); !errors.Is(err, syscall.EIO) {
			t.Errorf("Append after the failure = %v, want EIO", err)
		}
		if err := l.Compact(snapshotAt(1, 2)); !errors.Is(err, syscall.EIO) {
			t.Errorf("Compact after the failure = %v, want EIO", err)
		}

		_ = l.Close()
		if extraSyncs := disk.syncs.Load() - syncsAtFailure; extraSyncs > 0 {
			t.Errorf("the watermark was synced %d more times after the failed sync, want 0", extraSyncs)
		}
	}
}

// With the maximum sync interval (one minute), many appends cause at most one sync of the watermark, and Close causes
// one more.
func TestWatermarkSyncsAreRateLimited(t *testing.T) {
	l, disk := openLogOnWatermarkDisk(t, vfs.NewMem(), storage.WatermarkSyncIntervalMax)
	last := raft.EntryID{Term: 1, Index: 4}
	syncsBefore := disk.syncs.Load()
	for range 200 {
		s := testSpan(last, 1, 1)
		mustAppend(t, l, &raft.HardState{Term: 1, Vote: 1, Commit: last.Index}, s)
		last = s.Last()
	}
	if n := disk.syncs.Load() - syncsBefore; n > 1 {
		t.Errorf("200 appends caused %d watermark syncs, want at most 1", n)
	}
	syncsBefore = disk.syncs.Load()
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	if n := disk.syncs.Load() - syncsBefore; n != 1 {
		t.Errorf("Close caused %d watermark syncs, want 1", n)
	}
}

// TestCloseCompletesPendingAppends closes the log while several appends still wait for a sync of the watermark. All of
// them must succeed.
func TestCloseCompletesPendingAppends(t *testing.T) {
	l, disk := openLogOnWatermarkDisk(t, vfs.NewMem(), storage.WatermarkSyncAlways)
	defer disk.unblockSyncs()
	waitForDurableWatermark(t, l)
	disk.drainSignals()
	disk.blockSyncs()
	var waits []func() error
	for term := raft.Term(2); term < 5; term++ {
		wait, err := l.Append(&raft.HardState{Term: term}, nil)
		if err != nil {
			t.Fatal(err)
		}
		waits = append(waits, wait)
	}

	results := make(chan error, len(waits)+1)
	go func() { results <- waits[0]() }()
	disk.waitForSyncStart(t)
	go func() { results <- l.Close() }()
	disk.unblockSyncs()
	for range 2 {
		if err := <-results; err != nil {
			t.Error(err)
		}
	}

	for _, wait := range waits[1:] {
		if err := wait(); err != nil {
			t.Errorf("waiting for an append after Close returned %v, want nil, because Close completes pending writes", err)
		}
	}
}

// waitForFailure waits until the log has stopped.
func waitForFailure(t *testing.T, l *Log) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); l.failure.Get() == nil; time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatal("the log did not stop")
		}
	}
}

// waitForDurableWatermark waits until the durable watermark covers all acknowledged batches.
func waitForDurableWatermark(t *testing.T, l *Log) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(time.Millisecond) {
		durableSeq := l.watermark.Durable()
		if durableSeq == l.end.Seq {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("timed out: the durable watermark covers %d batches, want %d", durableSeq, l.end.Seq)
		}
	}
}

// If the watermark of a non-empty log is missing or corrupt, Load fails with an error that names the file.
func TestWatermarkIsRequired(t *testing.T) {
	for name, corrupt := range map[string]func(t *testing.T, fs vfs.FS){
		"deleted": func(t *testing.T, fs vfs.FS) {
			if err := fs.Remove(watermarkPath); err != nil {
				t.Fatal(err)
			}
		},
		"all slots corrupt": func(t *testing.T, fs vfs.FS) {
			for slot := range 3 {
				flipBit(t, fs, watermarkPath, slot<<12+20)
			}
		},
		"emptied": func(t *testing.T, fs vfs.FS) { writeFile(t, fs, watermarkPath, nil) },
	} {
		t.Run(name, func(t *testing.T) {
			fs := vfs.NewMem()
			l := openTestLog(t, fs)
			mustLoad(t, l)
			appendRuns(t, l, 3)
			if err := l.Close(); err != nil {
				t.Fatal(err)
			}
			corrupt(t, fs)
			l = openTestLog(t, fs)
			defer l.Close()
			state, err := l.Load()
			if !errors.Is(err, storage.ErrCorrupt) || !strings.Contains(err.Error(), watermarkPath) {
				t.Errorf("Load() = %+v, %v, want ErrCorrupt that names %s", state, err, watermarkPath)
			}
		})
	}
}
