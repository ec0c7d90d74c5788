package crashfs

import (
	"fmt"
	"sync"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

func TestCrashCloneConcurrentWithLink(t *testing.T) {
	fs := &FS{MemFS: vfs.NewCrashableMem()}
	file, err := fs.Create("a", vfs.WriteCategoryUnspecified)
	if err != nil {
		t.Fatal(err)
	}
	if err := file.Close(); err != nil {
		t.Fatal(err)
	}
	var work sync.WaitGroup
	for i := range 4 {
		work.Go(func() {
			for n := range 2000 {
				if err := fs.Link("a", fmt.Sprintf("b%d-%d", i, n)); err != nil {
					t.Error(err)
				}
			}
		})
		work.Go(func() {
			for range 20 {
				fs.CrashClone(vfs.CrashCloneCfg{})
			}
		})
	}
	work.Wait()
}
