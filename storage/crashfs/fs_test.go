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

	var wg sync.WaitGroup
	for i := range 4 {
		wg.Go(func() {
			for n := range 2000 {
				if err := fs.Link("a", fmt.Sprintf("b%d-%d", i, n)); err != nil {
					t.Error(err)
				}
			}
		})
		wg.Go(func() {
			for range 20 {
				fs.CrashClone(vfs.CrashCloneCfg{})
			}
		})
	}
	wg.Wait()
}
