package kv

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/record"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/raft"
)

// TestTruncatedManifestIsRefused truncates Pebble's manifest at each record boundary, and runs the startup check
// CheckApplied. The check must not change any file. An accepted store must include every entry that was compacted from
// the Raft log. If the applied index of an accepted store is 0, the store must have no SSTables.
func TestTruncatedManifestIsRefused(t *testing.T) {
	checkManifestTruncations(t, 1)
	checkManifestTruncations(t, 1, 0) // filesAfter the second open, the new manifest already lists a table
	checkManifestTruncations(t, 1, 2)
}

// checkManifestTruncations opens the store once per element of tablesPerOpen, and flushes that many SSTables each time.
// It then runs CheckApplied on each truncation of the manifest.
func checkManifestTruncations(t *testing.T, tablesPerOpen ...int) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}

	var lastIndex raft.Index
	disk := vfs.NewCrashableMem()
	for _, tables := range tablesPerOpen {
		m, err := OpenPebble(Options{Dir: "/kv", FS: disk})
		must(err)
		for range tables {
			mustApply(t, m, AppendIncr(nil, []byte("n")))
			must(m.flush())
			lastIndex++
		}
		must(m.Close())
	}

	storeInfo, err := pebble.Peek("/kv", disk)
	must(err)
	file, err := disk.Open(storeInfo.ManifestFilename)
	must(err)
	records := record.NewReader(file, 0)
	boundaries := []int64{0}
	for r, err := records.Next(); err == nil; r, err = records.Next() {
		_, err = io.Copy(io.Discard, r)
		must(err)
		boundaries = append(boundaries, records.Offset())
	}
	if len(boundaries) < 3 {
		t.Fatalf("got the record boundaries %v, want at least 3 boundaries", boundaries)
	}

	for i, size := range boundaries {
		for _, compactedIndex := range []raft.Index{0, lastIndex} {
			o := Options{Dir: "/kv", FS: disk.CrashClone(vfs.CrashCloneCfg{})}
			truncatedManifest, err := o.FS.Create(storeInfo.ManifestFilename, vfs.WriteCategoryUnspecified)
			must(err)
			_, err = io.Copy(truncatedManifest, io.NewSectionReader(file, 0, size))
			must(errors.Join(err, truncatedManifest.Close()))
			listFiles := func() []string {
				names, err := o.FS.List(o.Dir)
				must(err)
				return slices.Sorted(slices.Values(slices.DeleteFunc(names, func(n string) bool { return n == "LOCK" })))
			}

			filesBefore := listFiles()
			name := fmt.Sprintf("tables per open %v, %d manifest records, log compacted to index %d",
				tablesPerOpen, i, compactedIndex)
			err = CheckApplied(o, compactedIndex)
			if filesAfter := listFiles(); !slices.Equal(filesBefore, filesAfter) {
				t.Errorf("%s: CheckApplied changed the files: got %q, want %q", name, filesAfter, filesBefore)
			}
			if err != nil && i < len(boundaries)-1 {
				continue
			}

			must(err)
			m, err := OpenPebble(o)
			must(err)
			applied, err := m.Applied()
			if err != nil || applied < compactedIndex || (applied == 0 && m.db.Metrics().Total().TablesCount > 0) {
				t.Errorf("%s: CheckApplied accepted an inconsistent store: Applied() = %d, %v", name, applied, err)
			}
			must(m.Close())
		}
	}
	must(file.Close())
}
