package ab

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/raftmark/raftmark/bench/result/metric"
)

func TestMemoryExcludesMappedFiles(t *testing.T) {
	const size = 128 << 20
	file, err := os.Create(filepath.Join(t.TempDir(), "mapped"))
	if err != nil {
		t.Fatal(err)
	}
	err = file.Truncate(size)
	mapping, mapErr := syscall.Mmap(int(file.Fd()), 0, size, syscall.PROT_READ, syscall.MAP_SHARED)
	if err := errors.Join(err, mapErr, file.Close()); err != nil {
		t.Fatal(err)
	}
	defer func() { _ = syscall.Munmap(mapping) }()
	before := peakMemory([]int{os.Getpid()})[metric.Memory]
	if bytes.IndexByte(mapping, 1) >= 0 { // reads every page
		t.Fatal("the mapped file contains a nonzero byte")
	}
	if after := peakMemory([]int{os.Getpid()})[metric.Memory]; after > before+64 {
		t.Errorf("reading a mapped file of 128 MiB raised the reported peak memory from %.0f to %.0f MiB", before, after)
	}
}
