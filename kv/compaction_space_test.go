package kv

import (
	"errors"
	"fmt"
	"testing"
	"testing/synctest"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/storage"
)

// sizedFS is a disk of a fixed size, with all files in its root directory.
type sizedFS struct {
	vfs.FS
	size uint64
}

func (fs sizedFS) GetDiskUsage(string) (vfs.DiskUsage, error) {
	usage := vfs.DiskUsage{AvailBytes: fs.size}
	names, err := fs.List("/")
	for _, name := range names {
		info, err := fs.Stat(name)
		if err != nil {
			return usage, err
		}
		usage.AvailBytes -= uint64(info.Size())
	}
	return usage, err
}

func TestConcurrentCompactionsLeaveKeepFreeBytes(t *testing.T) {
	const keep = 4 << 20
	synctest.Test(t, func(t *testing.T) {
		disk := sizedFS{vfs.NewMem(), 2 * keep}
		fs := &compactionSpaceFS{FS: compactionBufferFS{disk}, disk: disk, keep: keep}
		var outputs []vfs.File
		for i := range compactionsMax {
			file, err := fs.Create(fmt.Sprint(i), compactionCategory)
			if err != nil {
				t.Fatal(err)
			}
			outputs = append(outputs, file)
		}

		for len(outputs) > 0 { // the compactions take turns until all are aborted
			file := outputs[0]
			outputs = outputs[1:]
			if _, err := file.Write(make([]byte, blockBytes)); err == nil {
				outputs = append(outputs, file)
			} else if closeErr := file.Close(); closeErr != nil || !errors.Is(err, errCompactionSpace) {
				t.Fatal(err, closeErr)
			}
		}

		if usage, err := disk.GetDiskUsage(""); err != nil || usage.AvailBytes < keep {
			t.Errorf("got %d free bytes (error %v), want at least %d", usage.AvailBytes, err, keep)
		}
	})
}

func TestCompactionsLeaveInodesForFlushes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fs := &compactionSpaceFS{FS: vfs.NewMem(), keep: 1}
		fs.measure = func(string) (storage.Space, error) { return storage.Space{FreeInodes: 9, TotalInodes: 1e6}, nil }

		if _, err := fs.Create("compacted", compactionCategory); !errors.Is(err, errCompactionSpace) {
			t.Errorf("compaction: got %v, want it aborted", err)
		}
		if _, err := fs.Create("flushed", vfs.WriteCategoryUnspecified); err != nil {
			t.Errorf("flush: %v", err)
		}
	})
}
