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
	disk := mountTestDisk(b)
	record := make([]byte, 512)
	targets := []struct {
		unit, dir       string
		log             *os.File
		appendDurations []time.Duration
	}{{unit: "disk-us", dir: disk.options.Mount}, {unit: "folder-us", dir: filepath.Dir(disk.options.Mount)}}

	for i := range targets {
		f, err := os.Create(filepath.Join(targets[i].dir, "log"))
		disk.must(err)
		b.Cleanup(func() { _ = f.Close() })
		disk.must(syscall.Fallocate(int(f.Fd()), 0, 0, logBytes))
		targets[i].log = f
	}

	for offset := int64(0); b.Loop(); offset = (offset + int64(len(record))) % logBytes {
		for i := range targets {
			began := time.Now()
			_, err := targets[i].log.WriteAt(record, offset)
			disk.must(err)
			disk.must(syscall.Fdatasync(int(targets[i].log.Fd())))
			targets[i].appendDurations = append(targets[i].appendDurations, time.Since(began))
		}
	}

	for _, target := range targets {
		slices.Sort(target.appendDurations)
		b.ReportMetric(float64(target.appendDurations[len(target.appendDurations)/2].Nanoseconds())/1e3, target.unit)
	}
}
