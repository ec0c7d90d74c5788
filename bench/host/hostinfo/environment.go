package hostinfo

import (
	"runtime"
	"runtime/debug"
	"slices"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/version"
)

// Environment describes this host. Values that the OS does not report stay empty.
func Environment(dataDir, placement string) result.Environment {
	build, _ := debug.ReadBuildInfo()
	e := result.Environment{
		OS:          runtime.GOOS,
		Arch:        runtime.GOARCH,
		CPUs:        runtime.NumCPU(),
		GOMAXPROCS:  runtime.GOMAXPROCS(0),
		GoVersion:   runtime.Version(),
		Cgo:         version.Cgo(build),
		Placement:   placement,
		CPUModel:    cpuModel(),
		SMT:         smt("/"),
		Governor:    governor("/"),
		MemoryBytes: memoryBytes(),
		Filesystem:  filesystem(dataDir),
		Virtual:     virtualization(),
	}

	limits := ReadLimits("/")
	e.CPUQuota = float64(e.CPUs)
	e.MemoryLimitBytes = limits.memory
	if limits.processors > 0 {
		e.CPUQuota = limits.processors
	}

	var name unix.Utsname
	if err := unix.Uname(&name); err == nil {
		e.Kernel = unix.ByteSliceToString(name.Release[:])
	}
	return e
}

// processorOf extracts the processor name from the text of /proc/cpuinfo. On arm64, Linux reports only implementer and
// part numbers, and a host may have several types of core.
func processorOf(cpuinfo string) string {
	var kinds []string
	maker := ""
	for line := range strings.Lines(cpuinfo) {
		field, value, _ := strings.Cut(line, ":")
		switch value = strings.TrimSpace(value); strings.TrimSpace(field) {
		case "model name":
			return value
		case "CPU implementer":
			maker = value
		case "CPU part":
			if name := armCore(maker, value); !slices.Contains(kinds, name) {
				kinds = append(kinds, name)
			}
		}
	}

	return strings.Join(kinds, " + ")
}

// armCore returns the name of an ARM core. It knows the cores that are common in servers, single-board clusters and
// virtual machines on a Mac. Other cores are identified by their numbers.
func armCore(maker, part string) string {
	switch maker + " " + part {
	case "0x41 0xd03":
		return "Cortex-A53"
	case "0x41 0xd05":
		return "Cortex-A55"
	case "0x41 0xd08":
		return "Cortex-A72"
	case "0x41 0xd0b":
		return "Cortex-A76"
	case "0x41 0xd0c":
		return "Neoverse-N1"
	case "0x41 0xd40":
		return "Neoverse-V1"
	case "0x41 0xd49":
		return "Neoverse-N2"
	case "0x41 0xd4f":
		return "Neoverse-V2"
	case "0x41 0xd84":
		return "Neoverse-V3"
	case "0x41 0xd8e":
		return "Neoverse-N3"
	case "0x6d 0xd49":
		return "Azure-Cobalt-100"
	case "0xc0 0xac3":
		return "Ampere-1"
	case "0xc0 0xac4":
		return "Ampere-1a"
	case "0x61 0x000":
		return "Apple"
	}

	return "arm64 core " + maker + ":" + part
}
