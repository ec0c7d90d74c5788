package usage

import (
	"crypto/rand"
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestMappedFilesArePartOfTheMemory(t *testing.T) {
	if got := Of([]int{os.Getpid()}, t.TempDir()); got.MappedBytes <= 0 || got.MappedBytes >= got.MemoryBytes {
		t.Errorf("got usage %+v, want some, but not all, of the memory to map files", got)
	}
}

func TestDiskUsageExcludesSparseFileHoles(t *testing.T) {
	dir := t.TempDir()
	data := make([]byte, 1<<20)
	_, _ = rand.Read(data)
	file := filepath.Join(dir, "sparse")
	if err := errors.Join(os.WriteFile(file, data, 0o600), os.Truncate(file, 1<<30)); err != nil {
		t.Fatal(err)
	}
	if got := Of([]int{os.Getpid()}, dir); got.DiskBytes < 1<<20 || got.DiskBytes > 2<<20 || got.PeakMemoryBytes < 1<<20 {
		t.Errorf("got usage %+v, want 1 to 2 MiB on disk and at least 1 MiB of peak memory", got)
	}
	if got := Of([]int{0}, filepath.Join(dir, "absent")); got != (Node{}) {
		t.Errorf("node that is down: got usage %+v, want zero", got)
	}
}
