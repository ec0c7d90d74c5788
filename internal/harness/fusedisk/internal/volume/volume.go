//go:build linux

package volume

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

// keptBytesMax bounds the earlier content that is kept in memory. Past it all data is taken for written back, as Linux
// does it past vm.dirty_background_bytes.
const keptBytesMax = 256 << 20

// binName is the folder, in the backing folder, of what was removed and might come back.
const trashName = ".raftmark-disk"

// Options say what a volume is made of.
type Options struct {
	Folder string
	// Commit is how often names become durable by themselves, Writeback the age at which data does.
	Commit, Writeback time.Duration
}

// Volume is the file system.
type Volume struct {
	options Options
	gate    *gate
	kept    atomic.Int64
	ended   chan struct{}
	work    sync.WaitGroup

	mu         sync.RWMutex // shared by writes to files; exclusive for names, ends of syncs and a cut
	cut        bool
	journal    []change // what is not durable yet
	durable    int      // changes that were in the journal before
	files      map[uint64]*file
	trashLinks map[uint64]uint32 // links in the bin, by inode
	removed    []trashEntry      // those that nothing brings back any more
	trashCount int
}

// change is an entry of the journal.
type change struct {
	undo  func() error // nil when there is nothing to take back
	file  *file        // whose data up to a seal becomes durable with it, or nil
	seal  int
	trash trashEntry
}

// inBin is something that was removed.
type trashEntry struct {
	path  string // empty when there is nothing
	inode uint64
}

// New opens a volume on a folder.
func New(o Options) (*Volume, error) {
	v := &Volume{
		options: o, gate: newGate(), ended: make(chan struct{}),
		files: map[uint64]*file{}, trashLinks: map[uint64]uint32{},
	}
	trash := filepath.Join(o.Folder, trashName)
	if err := errors.Join(os.RemoveAll(trash), os.Mkdir(trash, 0o700)); err != nil {
		return nil, fmt.Errorf("create the trash directory: %w", err)
	}
	v.work.Go(v.commits)
	return v, nil
}

// Stall makes the disk hang.
func (v *Volume) Stall() { v.gate.set(func(g *gate) { g.stalled = true }) }

// Slow makes each sync take longer by d.
func (v *Volume) Slow(d time.Duration) { v.gate.set(func(g *gate) { g.slow = d }) }

// Heal ends Stall and Slow.
func (v *Volume) Heal() { v.gate.set(func(g *gate) { g.stalled, g.slow = false, 0 }) }

// Counts returns what came so far.
func (v *Volume) Counts() Counts {
	v.gate.mu.Lock()
	defer v.gate.mu.Unlock()
	return v.gate.counts
}

// WriteBack makes durable what was written so far.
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

// Cut takes the power away: operations fail, and the backing folder has what was durable.
func (v *Volume) Cut() error {
	v.gate.set(func(g *gate) { g.shut = true })
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.cut {
		return nil
	}
	v.cut = true
	var errs []error
	for i := len(v.journal) - 1; i >= 0; i-- {
		if undo := v.journal[i].undo; undo != nil {
			errs = append(errs, undo())
		}
	}
	for _, f := range v.files {
		errs = append(errs, f.restore())
	}
	return errors.Join(errs...)
}

// power is the error of a volume that has none.
func (v *Volume) power() error {
	v.mu.RLock()
	defer v.mu.RUnlock()
	if v.cut {
		return syscall.EIO
	}
	return nil
}

// Close ends the volume when it is no longer mounted. What was written stays, but after a cut.
func (v *Volume) Close() error {
	v.gate.set(func(g *gate) { g.shut = true })
	close(v.ended)
	v.work.Wait()
	return os.RemoveAll(filepath.Join(v.options.Folder, trashName))
}

// change changes names, and enters that in the journal.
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

// sync makes a file durable (none when it is nil) and all names so far, when flush has flushed what is below.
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

// commit makes the journal durable up to a mark.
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

// settle makes the data of a file durable up to a seal.
func (v *Volume) settle(f *file, seal int) {
	v.kept.Add(-f.settle(seal))
	v.forget(f)
}

// forget closes a file that nobody has open and that has nothing to take back.
func (v *Volume) forget(f *file) {
	if f.opens == 0 && f.clean() && v.files[f.inode] == f {
		delete(v.files, f.inode)
		_ = f.backing.Close()
	}
}

// commits makes durable what Linux writes back by itself, until the volume ends.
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

// writeBack makes names durable, and the files that have something older than an instant.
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

// emptyBin removes what nothing brings back any more.
func (v *Volume) emptyTrash() {
	v.mu.Lock()
	removed := v.removed
	v.removed = nil
	for _, r := range removed {
		if v.trashLinks[r.inode]--; v.trashLinks[r.inode] == 0 {
			delete(v.trashLinks, r.inode)
		}
	}
	v.mu.Unlock()
	for _, r := range removed { // unlocked: a large file takes its time
		_ = os.Remove(r.path) // the end of the volume removes what is left
	}
}
