package exchange

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// timeOfOthers sums the CPU time of all processes and their reaped children. It excludes the given PIDs and ksoftirqd.
// It must parse process names that contain parentheses, and skip malformed stat files.
func TestCPUTimeOfOtherProcessesExcludesGivenPIDs(t *testing.T) {
	const statFields = " S 1 7 7 0 -1 4 1 2 3 4 5 6 7 8 20 0 1 0 99"
	dir := t.TempDir()
	zeroFields := strings.Repeat(" 0", 30)
	for name, text := range map[string]string{
		"7":   "7 (a) b) (c)" + statFields + zeroFields,
		"8":   "8 (b)" + statFields + zeroFields,
		"9":   "",
		"10":  "10 (cut) S 1 7",
		"11":  "11 (ksoftirqd/1)" + statFields + zeroFields,
		"net": "no process",
	} {
		if err := os.MkdirAll(filepath.Join(dir, name), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, name, "stat"), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	const cpuTimePerProcess = 260 * time.Millisecond
	for _, c := range []struct {
		excludedPIDs []int
		want         time.Duration
	}{{nil, 2 * cpuTimePerProcess}, {[]int{8}, cpuTimePerProcess}, {[]int{7, 8}, 0}} {
		if got := timeOfOthers(dir, c.excludedPIDs); got != c.want {
			t.Errorf("excluding PIDs %v: got CPU time %v, want %v", c.excludedPIDs, got, c.want)
		}
	}
}

func TestHostCountersAreReadFromKernel(t *testing.T) {
	m := readMachine()
	if m.busy <= 0 || m.total <= m.busy || m.others <= 0 || m.loBytes < 0 || m.loPackets < 0 {
		t.Errorf("got host counters %+v, want positive CPU times and loopback counters that are not negative", m)
	}
}
