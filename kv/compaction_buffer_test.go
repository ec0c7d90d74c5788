package kv

import (
	"bufio"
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

// fullSyncFile is a file on a file system without sync_file_range.
type fullSyncFile struct {
	vfs.File
	syncs int
}

func (f *fullSyncFile) SyncTo(int64) (bool, error) {
	f.syncs++
	return true, nil
}

func TestBufferAddsAtMostOneFullSync(t *testing.T) {
	syncs := func(buffered bool) int {
		file, err := vfs.NewMem().Create("1.sst", compactionCategory)
		if err != nil {
			t.Fatal(err)
		}
		counted := &fullSyncFile{File: file}
		file = counted
		if buffered {
			file = &bufferedTable{File: counted, buffer: bufio.NewWriterSize(counted, compactionBufferBytes)}
		}
		file = vfs.NewSyncingFile(withDescriptor{file}, vfs.SyncingFileOptions{BytesPerSync: compactionBufferBytes})
		for range 1000 {
			if _, err := file.Write(make([]byte, 10_000)); err != nil {
				t.Fatal(err)
			}
		}
		return counted.syncs
	}
	if got, want := syncs(true), syncs(false); want == 0 || got > want+1 {
		t.Errorf("got %d full syncs with the buffer and %d without, want at most one more", got, want)
	}
}

// withDescriptor makes Pebble treat a file in memory like one on a disk.
type withDescriptor struct{ vfs.File }

func (withDescriptor) Fd() uintptr { return 3 }
