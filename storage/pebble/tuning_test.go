package pebble

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/storage/storagetest"
	"github.com/raftmark/raftmark/storage/sweep"
)

// TestConformanceWithoutApplyNoSyncWait runs the conformance suite with the sync strategies that use only stable Pebble
// APIs. These strategies are the fallback if the experimental ApplyNoSyncWait changes; see
// docs/adr/0012-batches-without-waiting.md.
func TestConformanceWithoutApplyNoSyncWait(t *testing.T) {
	need.FullSuite(t)
	for name, tune := range map[string]func() (tuning, func()){
		"sync on a separate goroutine":  logDataSync,
		"sync on the waiting goroutine": waiterSync,
	} {
		t.Run(name, func(t *testing.T) {
			storagetest.Run(t, func(t *testing.T) storagetest.Disk { return tunedDisk(t, vfs.NewCrashableMem(), tune) })
		})
	}
}

// tunedDisk returns a crashable in-memory disk whose log uses the sync strategy that tune returns.
func tunedDisk(t *testing.T, fs *vfs.MemFS, tune func() (tuning, func())) storagetest.Disk {
	o := testOptions("/node").WithDefaults()
	return sweep.Disk(fs, func(fs vfs.FS) (storagetest.Log, error) {
		tn, cleanup := tune()
		t.Cleanup(cleanup)
		l, err := open(o, fs, tn, nil)
		if err != nil {
			return nil, err
		}
		return &drainingLog{l, cleanup}, nil
	})
}

// drainingLog is a log whose Close first completes the pending syncs of the sync strategy, because Pebble does not wait
// for them.
type drainingLog struct {
	*Log
	drain func()
}

func (l *drainingLog) Close() error {
	l.drain()
	return l.Log.Close()
}
