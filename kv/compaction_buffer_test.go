package kv

import (
	"bytes"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

func TestCompactionOutputIsBufferedUntilSynced(t *testing.T) {
	const size = compactionBufferBytes + 100
	syncTo := func(length int64) func(vfs.File) error {
		return func(f vfs.File) error {
			_, err := f.SyncTo(length)
			return err
		}
	}
	for name, c := range map[string]struct {
		call func(vfs.File) error
		want int64
	}{
		"SyncTo written bytes":  {syncTo(compactionBufferBytes), compactionBufferBytes},
		"SyncTo buffered bytes": {syncTo(compactionBufferBytes + 1), size},
		"Sync":                  {vfs.File.Sync, size},
		"SyncData":              {vfs.File.SyncData, size},
		"Close":                 {vfs.File.Close, size},
	} {
		disk := vfs.NewMem()
		file, err := compactionBufferFS{disk}.Create("1.sst", compactionCategory)
		if err != nil {
			t.Fatal(err)
		}
		for _, n := range []int{200, size - 200} {
			if _, err := file.Write(bytes.Repeat([]byte{1}, n)); err != nil {
				t.Fatal(err)
			}
		}
		if err := c.call(file); err != nil {
			t.Fatal(err)
		}
		info, err := disk.Stat("1.sst")
		if err != nil {
			t.Fatal(err)
		}
		if info.Size() != c.want {
			t.Errorf("%s: got %d bytes in the file, want %d", name, info.Size(), c.want)
		}
	}
}
