package kv

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/storage"
)

// TestMisplacedTablesAreRefused swaps each pair of SSTables that have the same size, which Pebble itself does not
// detect. The test also copies the older table of each pair over the newer table. OpenPebble must report corruption in
// each case.
//
// Each flush writes one data table, and one table that holds the applied index. Two flushes write the same key with
// values of equal length, so some pairs of tables also have the same key range.
func TestMisplacedTablesAreRefused(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}

	disk := vfs.NewCrashableMem()
	m, err := OpenPebble(Options{Dir: "/kv", FS: disk})
	must(err)
	for i, key := range []string{"a", "a", "b"} {
		mustApply(t, m, AppendSet(nil, []byte(key), fmt.Appendf(nil, "a longer value than an index: %d", i), 0))
		must(m.flush())
	}

	must(m.Close())
	listFiles := func(fs vfs.FS) []string {
		names, err := fs.List("/kv")
		must(err)
		return slices.DeleteFunc(slices.Sorted(slices.Values(names)), func(name string) bool { return name == "LOCK" })
	}

	tables := slices.DeleteFunc(listFiles(disk), func(name string) bool { return !strings.HasSuffix(name, ".sst") })
	fileSize := func(name string) int64 {
		file, err := disk.Open("/kv/" + name)
		must(err)
		n, err := io.Copy(io.Discard, file)
		must(errors.Join(err, file.Close()))
		return n
	}

	wantRefused := func(name string, fs vfs.FS) {
		filesBefore := listFiles(fs)
		m, err := OpenPebble(Options{Dir: "/kv", FS: fs})
		if err == nil {
			must(m.Close())
		}
		if filesAfter := listFiles(fs); !errors.Is(err, storage.ErrCorrupt) || !slices.Equal(filesAfter, filesBefore) {
			t.Errorf("%s: got error %v and the files %q from OpenPebble, want ErrCorrupt and the unchanged files %q", name, err,
				filesAfter, filesBefore)
		}
	}

	pairCount := 0
	for i, a := range tables {
		for _, b := range tables[i+1:] {
			if fileSize(a) != fileSize(b) {
				continue
			}
			pairCount++
			fs := disk.CrashClone(vfs.CrashCloneCfg{})
			must(errors.Join(fs.Rename("/kv/"+a, "/x"), fs.Rename("/kv/"+b, "/kv/"+a), fs.Rename("/x", "/kv/"+b)))
			wantRefused("swap "+a+" and "+b, fs)
			fs = disk.CrashClone(vfs.CrashCloneCfg{})
			must(vfs.Copy(fs, "/kv/"+a, "/kv/"+b))
			wantRefused("copy "+a+" over "+b, fs)
		}
	}

	otherDisk := vfs.NewMem() // the disk of another replica, which flushed at a different index
	m, err = OpenPebble(Options{Dir: "/kv", FS: otherDisk})
	must(err)
	for range 2 {
		mustApply(t, m, AppendIncr(nil, []byte("n")))
	}

	must(m.Close())
	must(vfs.CopyAcrossFS(disk, "/kv/"+tables[0], otherDisk, "/kv/"+tables[0]))
	wantRefused("applied-index table copied from another node", otherDisk)
	if pairCount != 6 {
		t.Errorf(
			"got %d equal-size pairs among the tables %q, want 6: 3 pairs of applied-index tables and 3 pairs of data tables",
			pairCount, tables)
	}
}
