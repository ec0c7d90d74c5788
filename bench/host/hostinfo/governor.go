package hostinfo

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/internal/cpuset"
)

// governor returns the distinct cpufreq governors of the allowed CPUs, from the Linux files below root.
func governor(root string) string {
	var names []string
	for _, cpu := range cpuset.Allowed(root) {
		file := fmt.Sprintf("sys/devices/system/cpu/cpu%d/cpufreq/scaling_governor", cpu)
		text, _ := os.ReadFile(filepath.Join(root, file)) // most virtual machines have none
		names = append(names, strings.Fields(string(text))...)
	}

	slices.Sort(names)
	return strings.Join(slices.Compact(names), ", ")
}
