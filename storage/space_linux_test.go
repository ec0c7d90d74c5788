package storage

import (
	"testing"

	"golang.org/x/sys/unix"
)

// The cases are statfs results for macOS directories shared by Docker Desktop and Colima, and for native Linux disks.
func TestDiskSpaceIsComputedFromFragmentSize(t *testing.T) {
	for _, c := range []struct {
		name string
		s    unix.Statfs_t
		want Space
	}{
		{
			"Docker Desktop, 461 GiB", unix.Statfs_t{Bsize: 1 << 20, Frsize: 4096, Blocks: 120_699_413, Bavail: 30_932_992},
			Space{FreeBytes: 118 << 30, TotalBytes: 494_384_795_648},
		},
		{
			"Colima, 466 GiB", unix.Statfs_t{Bsize: 1 << 20, Frsize: 4096, Blocks: 122_045_436, Bavail: 112_183_139},
			Space{FreeBytes: 459_502_137_344, TotalBytes: 499_898_105_856},
		},
		{
			"ext4", unix.Statfs_t{Bsize: 4096, Frsize: 4096, Blocks: 1 << 20, Bavail: 1 << 10},
			Space{FreeBytes: 4 << 20, TotalBytes: 4 << 30},
		},
		{
			"fragment size not reported", unix.Statfs_t{Bsize: 512, Blocks: 1 << 20, Bavail: 1 << 10},
			Space{FreeBytes: 512 << 10, TotalBytes: 512 << 20},
		},
	} {
		if got := spaceOf(&c.s); got != c.want {
			t.Errorf("%s: got %+v, want %+v", c.name, got, c.want)
		}
	}
}
