package watermark

import (
	"log/slog"
	"math/rand/v2"
	"testing"
	"testing/synctest"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
)

// blockingFS blocks file syncs while its gate channel is full.
type blockingFS struct {
	vfs.FS
	gate chan struct{}
}

type blockingFile struct {
	vfs.File
	fs *blockingFS
}

func (fs *blockingFS) OpenReadWrite(
	name string, category vfs.DiskWriteCategory, opts ...vfs.OpenOption,
) (vfs.File, error) {
	f, err := fs.FS.OpenReadWrite(name, category, opts...)
	return &blockingFile{f, fs}, err
}

func (f *blockingFile) SyncData() error {
	f.fs.gate <- struct{}{}
	defer func() { <-f.fs.gate }()
	return f.File.SyncData()
}

// The watermark file has three slots, each holding a mark that records how far the log is durable. The test writes
// several marks while a sync is blocked. The slot with the last synced mark must always stay intact.
func TestSyncedAndSyncingSlotsAreNotOverwritten(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fs := vfs.NewCrashableMem()
		blockingDisk := &blockingFS{FS: fs, gate: make(chan struct{}, 1)}
		w := openTestWatermark(t, blockingDisk)
		seq := uint64(0)

		for round := range 20 {
			synctest.Wait()
			durableSeq := seq
			blockingDisk.gate <- struct{}{}
			for range 5 {
				seq++
				if err := w.Note(testMark(seq), false); err != nil {
					t.Fatal(err)
				}
				synctest.Wait() // the sync of the first mark is now in progress
			}

			if w.writing == w.synced || w.writing == w.syncing || w.synced == w.syncing {
				t.Errorf("round %d: got synced slot %d, syncing slot %d and write slot %d; want three different slots", round,
					w.synced, w.syncing, w.writing)
			}

			// After a power loss, the slot that is being written may contain anything.
			crashedDisk := fs.CrashClone(vfs.CrashCloneCfg{
				UnsyncedDataPercent: 50,
				RNG:                 rand.New(rand.NewPCG(uint64(round), 0)),
			})
			if m, err := Newest(crashedDisk, "/"); err != nil || m.Seq < durableSeq {
				t.Errorf("round %d: after a power loss, the newest mark has sequence number %d (error %v), want at least %d",
					round, m.Seq, err, durableSeq)
			}
			<-blockingDisk.gate
		}

		finalMark := testMark(seq + 1)
		if err := w.Close(&finalMark); err != nil {
			t.Fatal(err)
		}
		if m, err := Newest(fs, "/"); err != nil || m != finalMark {
			t.Errorf("newest mark after Close = %+v, %v, want %+v", m, err, finalMark)
		}
	})
}

// openTestWatermark opens the watermark of a new log. The watermark starts a sync whenever it has an unsynced mark.
func openTestWatermark(t *testing.T, fs vfs.FS) *Watermark {
	t.Helper()
	logOptions := storage.Options{Dir: "/", Sync: storage.SyncFsync, WatermarkSyncInterval: storage.WatermarkSyncAlways}
	logOptions.Logger = slog.New(slog.DiscardHandler)
	w, err := Open(Options{Log: logOptions, FS: fs, Failure: storage.NewFailure("log", logOptions.Logger)}, End{},
		raft.HardState{})
	if err != nil {
		t.Fatal(err)
	}
	return w
}
