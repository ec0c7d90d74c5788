package hostinfo

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/sys/unix"
)

// layersMax is the maximum depth of stacked file systems to inspect.
const layersMax = 4

// PlaceOf queries the kernel for the storage under dir. Unknown fields stay empty.
func PlaceOf(dir string) Place { return placeBelow(dir, layersMax) }

func placeBelow(dir string, layers int) Place {
	m := MountOf(dir)
	p := memoryOf(Place{Filesystem: m.Kind}, dir)
	if p.Unstable != "" || layers == 0 || m.Kind == "" {
		return p
	}

	for _, option := range []string{"nobarrier", "barrier=0"} {
		if slices.Contains(m.Options, option) {
			p.Suspicious = fmt.Sprintf("%s is mounted with %s", m.Kind, option)
		}
	}

	if m.Kind == "overlay" {
		if slices.Contains(m.Options, "volatile") {
			p.Unstable = "overlay that is mounted with volatile"
		}
		upper := m.Option("upperdir")
		if _, err := os.Stat(upper); err != nil || upper == "" {
			return p // upperdir is a host path, which usually does not exist in a container
		}
		return p.on(placeBelow(upper, layers-1))
	}

	return onDevice(p, m, layers)
}

// memoryOf detects in-memory file systems by their statfs magic number.
func memoryOf(p Place, dir string) Place {
	var s unix.Statfs_t
	if err := unix.Statfs(dir, &s); err != nil {
		return p
	}
	switch uint32(s.Type) { //nolint:gosec // the numbers have 32 bits; the field's type depends on the machine
	case unix.TMPFS_MAGIC:
		p.Filesystem = "tmpfs"
		p.Unstable = "tmpfs"
	case unix.RAMFS_MAGIC:
		p.Filesystem = "ramfs"
		p.Unstable = "ramfs"
	}
	return p
}

// onDevice inspects the block device under a file system.
func onDevice(p Place, m Mount, layers int) Place {
	number := m.Device
	if major, _, _ := strings.Cut(number, ":"); major == "0" { // anonymous device, as used by Btrfs
		number = numberOf(m.Source)
	}
	if number == "" {
		return p
	}

	link, err := filepath.EvalSymlinks("/sys/dev/block/" + number)
	if err != nil {
		return p
	}
	p.Device = filepath.Base(link)

	for _, queue := range []string{filepath.Join(link, "queue"), filepath.Join(filepath.Dir(link), "queue")} {
		if mode, err := os.ReadFile(filepath.Join(queue, "write_cache")); err == nil { // partitions use the parent's queue
			p.WriteCache = strings.TrimSpace(string(mode))
			break
		}
	}

	if name := strings.TrimRight(p.Device, "0123456789"); name == "ram" || name == "zram" || name == "brd" {
		p.Unstable = "RAM disk " + p.Device
	}

	backing, err := os.ReadFile(filepath.Join(link, "loop", "backing_file"))
	if errors.Is(err, fs.ErrNotExist) || len(backing) == 0 {
		return p
	}

	below := placeBelow(filepath.Dir(strings.TrimSpace(string(backing))), layers-1)
	return Place{Filesystem: p.Filesystem + " on " + p.Device}.on(below)
}

// numberOf returns the "major:minor" number of a block device file, or "".
func numberOf(file string) string {
	var s unix.Stat_t
	if err := unix.Stat(file, &s); err != nil || s.Mode&unix.S_IFMT != unix.S_IFBLK {
		return ""
	}
	return fmt.Sprintf("%d:%d", unix.Major(s.Rdev), unix.Minor(s.Rdev))
}
