package cpuset

import (
	"math/big"
	"os"
	"path/filepath"
	"strings"
)

// Allowed returns the numbers of the CPUs in the affinity mask, from the Linux /proc below root. It returns nil if the
// mask is unknown.
//
// Note: the mask can name CPUs that /proc/stat lacks, because they are offline or because a container renumbers them.
// A reader of that file must then use the total of all CPUs.
func Allowed(root string) (cpus []int) {
	status, _ := os.ReadFile(filepath.Join(root, "proc/self/status")) // exists only on Linux
	_, rest, _ := strings.Cut(string(status), "Cpus_allowed:")
	hex, _, _ := strings.Cut(rest, "\n")
	mask, ok := new(big.Int).SetString(strings.ReplaceAll(strings.TrimSpace(hex), ",", ""), 16)
	for cpu := 0; ok && cpu < mask.BitLen(); cpu++ {
		if mask.Bit(cpu) == 1 {
			cpus = append(cpus, cpu)
		}
	}
	return cpus
}
