package machine

import (
	"bytes"
	"os"
	"strconv"
	"strings"
)

// procField returns the value of the first "field: value" line of a file.
func procField(file, field string) string {
	text, err := os.ReadFile(file)
	if err != nil {
		return ""
	}
	for line := range bytes.Lines(text) {
		name, value, ok := strings.Cut(string(line), ":")
		if ok && strings.TrimSpace(name) == field {
			return strings.TrimSpace(value)
		}
	}
	return ""
}

func cpuModel() string {
	text, _ := os.ReadFile("/proc/cpuinfo") // on error, the name is unknown
	return processorOf(string(text))
}

func memoryBytes() uint64 {
	kilobytes, _, _ := strings.Cut(procField("/proc/meminfo", "MemTotal"), " ")
	n, err := strconv.ParseUint(kilobytes, 10, 64)
	if err != nil {
		return 0
	}
	return n << 10
}

func filesystem(dir string) string { return MountOf(dir).Kind }

// virtualization returns the hypervisor and container type, if they can be detected.
func virtualization() string {
	var found []string
	if text, err := os.ReadFile("/sys/class/dmi/id/sys_vendor"); err == nil {
		found = append(found, strings.TrimSpace(string(text)))
	}
	if strings.Contains(" "+procField("/proc/cpuinfo", "flags")+" ", " hypervisor ") {
		found = append(found, "hypervisor")
	}
	for _, mark := range []struct{ file, name string }{{"/.dockerenv", "docker"}, {"/run/.containerenv", "container"}} {
		if _, err := os.Stat(mark.file); err == nil {
			found = append(found, mark.name)
		}
	}
	return strings.Join(found, ", ")
}
