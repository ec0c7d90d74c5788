package faultfs

import (
	"path/filepath"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// nopFile is a file that discards writes, so that the benchmark measures only the overhead of this package.
type nopFile struct{ vfs.File }

func (nopFile) Write(p []byte) (int, error) { return len(p), nil }

type nopFS struct{ vfs.FS }

func (nopFS) Create(string, vfs.DiskWriteCategory) (vfs.File, error) { return nopFile{}, nil }

// BenchmarkWrite measures one write to a no-op file in three setups: the base file system alone, an FS without fault
// rules, and an FS with a rule that does not match the file.
func BenchmarkWrite(b *testing.B) {
	base := nopFS{vfs.NewMem()}
	withRule := New(base, "")
	if err := withRule.Add(Rule{Op: Write, Path: "kv/", Action: Stall}); err != nil {
		b.Fatal(err)
	}

	for _, c := range []struct {
		name string
		fs   vfs.FS
	}{{"base", base}, {"no-rules", New(base, "")}, {"other-rule", withRule}} {
		b.Run(c.name, func(b *testing.B) {
			file, err := c.fs.Create(filepath.Join("log", "000001.log"), vfs.WriteCategoryUnspecified)
			if err != nil {
				b.Fatal(err)
			}
			data := make([]byte, 4096)
			b.ReportAllocs()
			for b.Loop() {
				if _, err := file.Write(data); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

func TestWritesDoNotAllocate(t *testing.T) {
	f := New(nopFS{vfs.NewMem()}, "")
	file, err := f.Create("log/1", vfs.WriteCategoryUnspecified)
	if err != nil {
		t.Fatal(err)
	}
	data := make([]byte, 4096)
	if n := testing.AllocsPerRun(100, func() { _, _ = file.Write(data) }); n != 0 {
		t.Errorf("%v allocations per write, want 0", n)
	}
}
