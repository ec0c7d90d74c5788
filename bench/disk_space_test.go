package bench

import (
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/scenario"
)

func TestLongRunNeedsOnlyDiskSpace(t *testing.T) {
	s := scenario.Default()
	s.Name, s.Load.Rate, s.Warmup, s.Steady, s.Runs = "long", 50_000, 0, scenario.Duration(10*time.Hour), 1
	arms, err := scenario.Arms(s)
	if err != nil {
		t.Fatal(err)
	}
	if err := checkDiskSpace(arms, "out", 1e12); err != nil {
		t.Errorf("1 TB free: got %v, want no error", err)
	}
	err = checkDiskSpace(arms, "out", 1e9)
	if err == nil || !strings.Contains(err.Error(), "1800.0 million operations") ||
		!strings.Contains(err.Error(), "out has 1000 MB free") {
		t.Errorf("1 GB free: got %v, want an error with the operations and the free space", err)
	}
}

// Each arm has 100 million operations: 3 GB in the result, and 8 GB in its temporary file.
func TestArmsInSlicesNeedTheirTemporaryFilesAtOnce(t *testing.T) {
	for interleave, fits := range map[string]bool{scenario.InterleaveRuns: true, scenario.InterleaveSlices: false} {
		s := scenario.Default()
		s.Load.Rate, s.Warmup, s.Steady, s.Runs = 100_000, 0, scenario.Duration(1000*time.Second), 1
		s.Faults = nil
		s.Interleave = interleave
		arms := []scenario.Arm{{Name: "tcp", Scenario: s}, {Name: "quic", Scenario: s}}
		if err := checkDiskSpace(arms, "out", 18e9); (err == nil) != fits {
			t.Errorf("interleave %s: got %v, want fits = %v", interleave, err, fits)
		}
	}
}

// The 10 million operations take 300 MB in the result, and 766 MB in the temporary file.
func TestAllOpsCountsInTheDiskSpace(t *testing.T) {
	s := scenario.Default()
	s.Load.Rate, s.Warmup, s.Steady = 10_000, 0, scenario.Duration(1000*time.Second)
	for _, s.AllOps = range []bool{false, true} {
		if err := checkDiskSpace([]scenario.Arm{{Scenario: s}}, "out", 1.1e9); (err != nil) != s.AllOps {
			t.Errorf("all_ops %t with 1.1 GB free: got %v, want an error only with all_ops", s.AllOps, err)
		}
	}
}
