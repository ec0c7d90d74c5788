package hostinfo

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Mount is a line of /proc/self/mountinfo; see proc(5).
//
//	36 35 98:0 /root /mnt rw,noatime shared:1 - ext3 /dev/sda1 rw,errors=continue
//	      (1)  (2)   (3)  (4)        (5)        (6)  (7)       (8)
//
// The fields are (1) the device number, (2) the root, (3) the mount point, (4) the mount options, (5) optional fields,
// terminated by a hyphen, (6) the filesystem type, (7) the mount source and (8) the superblock options.
type Mount struct {
	Device, Point, Kind, Source string
	Options                     []string // both mount options and superblock options
	root                        string   // the directory of the file system that is mounted at Point
}

// Option returns the value of the named mount option, or "" if it is not set.
func (m Mount) Option(name string) string {
	for _, o := range m.Options {
		if value, ok := strings.CutPrefix(o, name+"="); ok {
			return value
		}
	}
	return ""
}

// MountOf returns the mount that contains dir, or the zero Mount if it is unknown.
func MountOf(dir string) Mount {
	resolved, err := filepath.Abs(dir)
	if err != nil {
		return Mount{}
	}
	if real, err := filepath.EvalSymlinks(resolved); err == nil {
		resolved = real
	}
	table, _ := os.ReadFile("/proc/self/mountinfo") // exists only on Linux, and may be hidden
	return mountIn(string(table), resolved)
}

// mountIn returns the deepest mount that contains dir. Among equally deep mounts, the last one shadows the others.
func mountIn(table, dir string) (found Mount) {
	for _, m := range mountsIn(table) {
		inside := m.Point == "/" || dir == m.Point || strings.HasPrefix(dir, m.Point+"/")
		if inside && len(m.Point) >= len(found.Point) {
			found = m
		}
	}
	return found
}

// mountsIn parses a mount table. Unlike package procfs, it skips malformed lines and decodes escape sequences.
func mountsIn(table string) (mounts []Mount) {
	for line := range strings.Lines(table) {
		fields := strings.Fields(line)
		hyphen := slices.Index(fields, "-")
		if hyphen < 6 || len(fields) < hyphen+4 {
			continue
		}

		m := Mount{
			Device: fields[2],
			root:   unescape(fields[3]),
			Point:  unescape(fields[4]),
			Kind:   fields[hyphen+1],
			Source: unescape(fields[hyphen+2]),
		}

		for option := range strings.SplitSeq(fields[5]+","+fields[hyphen+3], ",") {
			m.Options = append(m.Options, unescape(option))
		}
		mounts = append(mounts, m)
	}

	return mounts
}

// unescape decodes the kernel's octal escapes in mountinfo fields.
func unescape(name string) string {
	if !strings.Contains(name, `\`) {
		return name
	}
	return strings.NewReplacer(`\040`, " ", `\011`, "\t", `\012`, "\n", `\054`, ",", `\134`, `\`).Replace(name)
}
