package sweep

import (
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/storage/storagetest"
)

// Disk adapts fs to a storagetest.Disk that supports crashes and failures.
func Disk(fs *vfs.MemFS, open func(fs vfs.FS) (storagetest.Log, error)) storagetest.Disk {
	var failing atomic.Pointer[Fault]
	return storagetest.Disk{
		Open: func() (storagetest.Log, error) {
			return open(NewFS(fs, func(op Op) *Fault {
				if !op.Kind.Changes() {
					return nil
				}
				return failing.Load()
			}))
		},
		Crash: func(percent int, seed uint64) storagetest.Disk { return Disk(cut{percent, seed}.clone(fs), open) },
		Fail:  func(err error) { failing.Store(&Fault{Name: "failing", Err: err}) },
	}
}
