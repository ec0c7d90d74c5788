package hostinfo

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/prometheus/procfs"
)

func cpuModel() string {
	text, _ := os.ReadFile("/proc/cpuinfo") // on error, the name is unknown
	return processorOf(string(text))
}

func memoryBytes() uint64 {
	if proc, err := procfs.NewDefaultFS(); err == nil {
		if memory, err := proc.Meminfo(); err == nil && memory.MemTotalBytes != nil {
			return *memory.MemTotalBytes
		}
	}
	return 0
}

func filesystem(dir string) string { return MountOf(dir).Kind }

// virtualization returns the hypervisor and container type, if they can be detected.
func virtualization() string {
	var found []string
	if text, err := os.ReadFile("/sys/class/dmi/id/sys_vendor"); err == nil {
		found = append(found, strings.TrimSpace(string(text)))
	}
	if info, _ := os.ReadFile("/proc/cpuinfo"); slices.Contains(strings.Fields(string(info)), "hypervisor") { // a CPU flag
		found = append(found, "hypervisor")
	}
	for _, mark := range []struct{ file, name string }{{"/.dockerenv", "docker"}, {"/run/.containerenv", "container"}} {
		if _, err := os.Stat(mark.file); err == nil {
			found = append(found, mark.name)
		}
	}
	return strings.Join(found, ", ")
}

// smt returns whether simultaneous multithreading is "on" or "off", or "" if that is unknown.
func smt(root string) string {
	active, _ := os.ReadFile(filepath.Join(root, "sys/devices/system/cpu/smt/active"))
	return map[string]string{"0": "off", "1": "on"}[strings.TrimSpace(string(active))]
}
