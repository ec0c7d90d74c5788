//go:build linux

package volume

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/raftmark/raftmark/internal/quantity"
)

// keptBytesMax limits the undo data in memory. If it is exceeded, all data is treated as written back, as Linux does
// above vm.dirty_background_bytes.
const keptBytesMax = 256 << 20

// trashName is the subdirectory of the backing directory for removed files that a power loss could restore.
const trashName = ".raftmark-disk"

// Options configure a volume.
type Options struct {
	Folder string
	// Commit is the interval of journal commits. Writeback is the age at which unsynced data becomes durable.
	Commit, Writeback time.Duration
}

// Volume is the file system.
type Volume struct {
	options Options
	gate    *gate
	kept    atomic.Int64
	ended   chan struct{}
	work    sync.WaitGroup

	mu         sync.RWMutex // shared for file writes; exclusive for directory operations, sync completion and Cut
	cut        bool
	journal    []change // changes that are not durable yet
	durable    int      // number of changes committed and removed from the journal
	files      map[uint64]*file
	trashLinks map[uint64]uint32 // number of links in the trash, by inode
	removed    []trashEntry      // trash entries whose removal is durable
	trashCount int
}

// change is an entry of the journal.
type change struct {
	undo  func() error // nil if there is nothing to undo
	file  *file        // if not nil, its writes up to the marker seal become durable with this change
	seal  int
	trash trashEntry
}

// trashEntry is a removed file in the trash.
type trashEntry struct {
	path  string // empty if the change removed nothing
	inode uint64
}

// New opens a volume on a backing directory.
func New(o Options) (*Volume, error) {
	v := &Volume{
		options:    o,
		gate:       newGate(),
		ended:      make(chan struct{}),
		files:      map[uint64]*file{},
		trashLinks: map[uint64]uint32{},
	}
	trash := filepath.Join(o.Folder, trashName)
	if err := errors.Join(os.RemoveAll(trash), os.Mkdir(trash, 0o700)); err != nil {
		return nil, fmt.Errorf("create the trash directory: %w", err)
	}
	v.work.Go(v.commits)
	return v, nil
}

// Stall blocks all syncs until Heal.
func (v *Volume) Stall() { v.gate.set(func(g *gate) { g.stalled = true }) }

// Slow makes each sync take longer by d.
func (v *Volume) Slow(d quantity.Spread) {
	v.gate.set(func(g *gate) { g.slow = d.Draws(v.options.Folder) })
}

// Heal undoes Stall and Slow.
func (v *Volume) Heal() {
	v.gate.set(func(g *gate) {
		g.stalled = false
		g.slow = nil
	})
}

// Counts returns the operation counters.
func (v *Volume) Counts() Counts {
	v.gate.mu.Lock()
	defer v.gate.mu.Unlock()
	return v.gate.counts
}

// WriteBack makes all earlier writes durable.
func (v *Volume) WriteBack() error {
	v.gate.mu.Lock()
	stalled := v.gate.stalled
	v.gate.mu.Unlock()
	if stalled {
		return errors.New("write back: the disk is stalled")
	}
	v.writeBack(time.Now())
	return v.power()
}

// Cut simulates a power loss: it reverts the backing directory to the durable state, and later operations fail.
func (v *Volume) Cut() error {
	v.gate.set(func(g *gate) { g.shut = true })
	v.mu.Lock()
	defer v.mu.Unlock()

	if v.cut {
		return nil
	}

	v.cut = true
	var errs []error
	for _, v0 := range slices.Backward(v.journal) {
		if undo := v0.undo; undo != nil {
			errs = append(errs, undo())
		}
	}

	for _, f := range v.files {
		errs = append(errs, f.restore())
	}
	return errors.Join(errs...)
}

// power returns EIO after a Cut.
func (v *Volume) power() error {
	v.mu.RLock()
	defer v.mu.RUnlock()
	if v.cut {
		return syscall.EIO
	}
	return nil
}

// Close stops the volume, which must be unmounted. Without a Cut, all written data is kept.
func (v *Volume) Close() error {
	v.gate.set(func(g *gate) { g.shut = true })
	close(v.ended)
	v.work.Wait()
	return os.RemoveAll(filepath.Join(v.options.Folder, trashName))
}

// change performs a metadata operation, and appends it to the journal.
func (v *Volume) change(do func() (change, error)) error {
	if err := v.gate.write(); err != nil {
		return err
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.cut {
		return syscall.EIO
	}
	c, err := do()
	if err == nil {
		v.journal = append(v.journal, c)
	}
	return err
}

// sync calls flush to sync the backing file. It then marks the journal and f, which may be nil, as durable.
func (v *Volume) sync(f *file, flush func() error) error {
	if err := v.gate.sync(); err != nil {
		return err
	}

	v.mu.RLock()
	mark, seal, err := v.durable+len(v.journal), 0, error(nil)
	if f != nil {
		seal, err = f.seal()
	}
	v.mu.RUnlock()
	if err != nil {
		return err
	}
	if err := flush(); err != nil {
		return err
	}

	v.mu.Lock()
	defer v.mu.Unlock()

	if v.cut {
		return syscall.EIO
	}

	v.commit(mark)
	if f != nil {
		v.settle(f, seal)
	}
	return nil
}

// commit marks journal entries as durable until v.durable reaches mark.
func (v *Volume) commit(mark int) {
	for v.durable < mark {
		c := v.journal[0]
		v.journal = v.journal[1:]
		v.durable++
		if c.file != nil {
			v.settle(c.file, c.seal)
		}
		if c.trash.path != "" {
			v.removed = append(v.removed, c.trash)
		}
	}
}

// settle marks a file's writes as durable, up to a marker returned by file.seal.
func (v *Volume) settle(f *file, seal int) {
	v.kept.Add(-f.settle(seal))
	v.forget(f)
}

// forget closes a file that has no open handles and no undo data.
func (v *Volume) forget(f *file) {
	if f.opens == 0 && f.clean() && v.files[f.inode] == f {
		delete(v.files, f.inode)
		_ = f.backing.Close()
	}
}

// commits emulates the periodic journal commit and writeback of Linux, until the volume is closed.
func (v *Volume) commits() {
	ticker := time.NewTicker(v.options.Commit)
	defer ticker.Stop()
	for {
		select {
		case <-v.ended:
			return
		case <-ticker.C:
		}
		if v.gate.commit() == nil {
			v.writeBack(time.Now().Add(-v.options.Writeback))
			v.emptyTrash()
		}
	}
}

// writeBack commits the journal, and marks a file as durable if it has unsynced changes from before olderThan.
func (v *Volume) writeBack(olderThan time.Time) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.cut {
		return
	}
	v.commit(v.durable + len(v.journal))
	for _, f := range v.files {
		if !f.changedBefore(olderThan) {
			continue
		}
		if seal, err := f.seal(); err == nil {
			v.settle(f, seal)
		}
	}
}

// emptyTrash deletes the files whose removal is durable.
func (v *Volume) emptyTrash() {
	v.mu.Lock()
	removed := v.removed
	v.removed = nil
	for _, r := range removed {
		v.trashLinks[r.inode]--
		if v.trashLinks[r.inode] == 0 {
			delete(v.trashLinks, r.inode)
		}
	}
	v.mu.Unlock()
	for _, r := range removed { // without the lock, because deleting a large file is slow
		_ = os.Remove(r.path) // Close removes any leftovers
	}
}
