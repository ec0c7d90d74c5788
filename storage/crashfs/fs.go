package crashfs

import (
	"sync"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// FS is a crashable in-memory file system that can be cloned concurrently with any operation. Pebble's MemFS (v2.1.7)
// deadlocks if it is cloned during Link, because Link acquires a read lock twice.
type FS struct {
	*vfs.MemFS
	links sync.RWMutex // held for reading in Link, and for writing while a clone is taken
}

// Link implements vfs.FS.
func (c *FS) Link(from, to string) error {
	c.links.RLock()
	defer c.links.RUnlock()
	return c.MemFS.Link(from, to)
}

// CrashClone returns the state that a crash at this moment would leave.
func (c *FS) CrashClone(cfg vfs.CrashCloneCfg) *vfs.MemFS {
	c.links.Lock()
	defer c.links.Unlock()
	return c.MemFS.CrashClone(cfg)
}
