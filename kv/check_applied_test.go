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

// TestTruncatedManifestIsRefused truncates Pebble's manifest at each record boundary. CheckApplied must not change any
// file. If it accepts the store, the store must include every entry that was compacted from the log, and must have no
// tables if its applied index is 0.
func TestTruncatedManifestIsRefused(t *testing.T) {
	checkManifestTruncations(t, 1)
	checkManifestTruncations(t, 1, 0) // after the second open, the new manifest already lists a table
	checkManifestTruncations(t, 1, 2)
}

// checkManifestTruncations opens the store once per element of starts, and flushes that many tables each time. It then
// runs CheckApplied on each truncation of the manifest.
func checkManifestTruncations(t *testing.T, starts ...int) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	var last raft.Index
	disk := vfs.NewCrashableMem()
	for _, tables := range starts {
		m, err := OpenPebble(Options{Dir: "/kv", FS: disk})
		must(err)
		for range tables {
			mustApply(t, m, AppendIncr(nil, []byte("n")))
			must(m.flush())
			last++
		}
		must(m.Close())
	}
	found, err := pebble.Peek("/kv", disk)
	must(err)
	file, err := disk.Open(found.ManifestFilename)
	must(err)
	records, cuts := record.NewReader(file, 0), []int64{0}
	for r, err := records.Next(); err == nil; r, err = records.Next() {
		_, err = io.Copy(io.Discard, r)
		must(err)
		cuts = append(cuts, records.Offset())
	}
	if len(cuts) < 3 {
		t.Fatalf("got the record boundaries %v, want at least 3 boundaries", cuts)
	}
	for i, size := range cuts {
		for _, compacted := range []raft.Index{0, last} {
			o := Options{Dir: "/kv", FS: disk.CrashClone(vfs.CrashCloneCfg{})}
			cut, err := o.FS.Create(found.ManifestFilename, vfs.WriteCategoryUnspecified)
			must(err)
			_, err = io.Copy(cut, io.NewSectionReader(file, 0, size))
			must(errors.Join(err, cut.Close()))
			files := func() []string {
				names, err := o.FS.List(o.Dir)
				must(err)
				return slices.Sorted(slices.Values(slices.DeleteFunc(names, func(n string) bool { return n == "LOCK" })))
			}
			before, name := files(), fmt.Sprintf("tables per open %v, %d manifest records, log compacted up to index %d",
				starts, i, compacted)
			err = CheckApplied(o, compacted)
			if after := files(); !slices.Equal(before, after) {
				t.Errorf("%s: CheckApplied changed the files: got %q, want %q", name, after, before)
			}
			if err != nil && i < len(cuts)-1 {
				continue
			}
			must(err)
			m, err := OpenPebble(o)
			must(err)
			applied, err := m.Applied()
			if err != nil || applied < compacted || applied == 0 && m.db.Metrics().Total().TablesCount > 0 {
				t.Errorf("%s: CheckApplied accepted an inconsistent store: Applied() = %d, %v", name, applied, err)
			}
			must(m.Close())
		}
	}
	must(file.Close())
}
