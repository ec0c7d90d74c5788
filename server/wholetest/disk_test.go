package wholetest

import (
	"math/rand/v2"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/raftmark/raftmark/storage/crashfs"
)

// disk is the crashable file system that all nodes share until the next power loss. A single clone of the file system
// therefore captures the state of all nodes at the same instant.
type disk struct {
	mem *crashfs.FS
	fs  vfs.FS // mem, with every operation counted

	ops           atomic.Int64 // number of write operations so far
	powerLossAtOp atomic.Int64 // the operation at which the power fails, or 0
	// powerLossTrigger, if not nil, cuts the power at the first operation for which it returns true. It is called
	// concurrently.
	powerLossTrigger func(op errorfs.Op) bool
	keptPercent      int // percentage of the unsynced data that survives a power loss
	seed             uint64
	// syncDelayMax is the maximum duration of a log sync, in virtual time. Slow syncs expose early acknowledgments.
	syncDelayMax time.Duration
	rngMu        sync.Mutex
	rng          *rand.Rand

	once       sync.Once
	powerLost  atomic.Bool   // set at the power loss; writes acknowledged later may be lost
	cloneReady chan struct{} // closed after the power loss, once clone is set
	clone      *vfs.MemFS
}

// newDisk returns a disk backed by mem.
func newDisk(mem *vfs.MemFS, keptPercent int, seed uint64) *disk {
	d := &disk{
		mem:         &crashfs.FS{MemFS: mem},
		keptPercent: keptPercent,
		seed:        seed,
		cloneReady:  make(chan struct{}),
		rng:         rand.New(rand.NewPCG(seed, 0x5d)),
	}
	d.fs = errorfs.Wrap(d.mem, errorfs.InjectorFunc(d.beforeOp))
	return d
}

// schedulePowerLoss schedules a power loss after the given number of write operations.
func (d *disk) schedulePowerLoss(operations int) {
	d.powerLossAtOp.Store(d.ops.Load() + int64(operations))
}

// beforeOp runs before each file system operation. It counts writes, delays syncs, and triggers the power loss.
func (d *disk) beforeOp(op errorfs.Op) error {
	if op.Kind.ReadOrWrite() != errorfs.OpIsWrite {
		return nil
	}
	d.delaySync(op)
	if d.ops.Add(1) == d.powerLossAtOp.Load() || (d.powerLossTrigger != nil && d.powerLossTrigger(op)) {
		d.powerLoss()
	}
	return nil
}

// delaySync delays the sync of a log's group commit. Other syncs are not delayed: Pebble holds mutexes during them, and
// virtual time does not advance while a goroutine waits for a mutex.
func (d *disk) delaySync(op errorfs.Op) {
	switch op.Kind {
	case errorfs.OpFileSync, errorfs.OpFileSyncData, errorfs.OpFileSyncTo:
	default:
		return
	}
	isLogSync := (strings.HasSuffix(op.Path, ".log") && inFlushLoop()) || strings.HasSuffix(op.Path, ".segment")
	if d.syncDelayMax == 0 || d.powerLost.Load() || !isLogSync {
		return
	}
	d.rngMu.Lock()
	delay := time.Duration(d.rng.Int64N(int64(d.syncDelayMax)))
	d.rngMu.Unlock()
	time.Sleep(delay)
}

// inFlushLoop reports whether the caller is Pebble's WAL flush goroutine, which holds no mutex while it syncs.
func inFlushLoop() bool {
	var callers [32]uintptr
	frames := runtime.CallersFrames(callers[:runtime.Callers(2, callers[:])])
	for {
		frame, more := frames.Next()
		if strings.HasSuffix(frame.Function, ".flushLoop") {
			return true
		}
		if !more {
			return false
		}
	}
}

// powerLoss simulates a power loss by cloning the file system. The cluster restarts from the clone, so later writes to
// this disk are discarded. powerLost is set first, so that the clone contains every write that counts as acknowledged.
func (d *disk) powerLoss() {
	d.once.Do(func() {
		d.powerLost.Store(true)
		d.clone = d.mem.CrashClone(vfs.CrashCloneCfg{
			UnsyncedDataPercent: d.keptPercent,
			RNG:                 rand.New(rand.NewPCG(d.seed, 0xc1)),
		})
		close(d.cloneReady)
	})
}
