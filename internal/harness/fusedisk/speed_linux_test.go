package fusedisk_test

import (
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"testing"
	"time"
)

// BenchmarkAppend measures a log append: a write to a preallocated file, then fdatasync. It alternates between the FUSE
// disk and a plain directory, so that host noise affects both equally, and reports both medians.
func BenchmarkAppend(b *testing.B) {
	const logBytes = 64 << 20
	l := newLab(b)
	record := make([]byte, 512)
	ways := []struct {
		unit, dir string
		log       *os.File
		took      []time.Duration
	}{{unit: "disk-us", dir: l.options.Mount}, {unit: "folder-us", dir: filepath.Dir(l.options.Mount)}}
	for i := range ways {
		f, err := os.Create(filepath.Join(ways[i].dir, "log"))
		l.must(err)
		b.Cleanup(func() { _ = f.Close() })
		l.must(syscall.Fallocate(int(f.Fd()), 0, 0, logBytes))
		ways[i].log = f
	}
	for at := int64(0); b.Loop(); at = (at + int64(len(record))) % logBytes {
		for i := range ways {
			begun := time.Now()
			_, err := ways[i].log.WriteAt(record, at)
			l.must(err)
			l.must(syscall.Fdatasync(int(ways[i].log.Fd())))
			ways[i].took = append(ways[i].took, time.Since(begun))
		}
	}
	for _, w := range ways {
		slices.Sort(w.took)
		b.ReportMetric(float64(w.took[len(w.took)/2].Nanoseconds())/1e3, w.unit)
	}
}
