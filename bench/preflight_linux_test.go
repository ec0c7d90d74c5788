package bench

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/need"
)

// The first arm of each axis is possible, and the second is not.
func TestImpossibleArmIsRefusedBeforeResultIsCreated(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	for _, c := range []struct {
		axis, want string
		remote     bool
	}{
		{"congestion=reno,qubic", `arm congestion=qubic: congestion: "qubic", want `, false},
		{"congestion=reno,qubic", `arm congestion=qubic: host local: congestion: "qubic", want `, true},
		{"heartbeat=20ms,1ms", "heartbeat: 1ms, want at least tick_interval", false},
		{"node.log_bytes_max=1GiB,1MiB", "LogBytesMax: 1048576; want at least", false},
		{"node.disk_reserve=1MiB,900000GiB", "arm node.disk_reserve=900000GiB: not enough free disk space", false},
	} {
		o := Options{Scenario: scenario.Default(), Dir: filepath.Join(t.TempDir(), "result")}
		if err := o.Scenario.Axis(c.axis); err != nil {
			t.Fatal(err)
		}
		if c.remote {
			o.Scenario.Placement = scenario.PlacementRemote
			o.Scenario.Nodes = 2
			o.Scenario.Faults = nil
			o.Hosts, o.Executable = []string{"local:" + t.TempDir(), "local:" + t.TempDir()}, executable(t)
		}
		if _, err := CheckSystems(t.Context(), o); (err == nil) != c.remote {
			t.Errorf("%s, remote %v: CheckSystems got %v, want an error only for local nodes", c.axis, c.remote, err)
		}

		_, err := Run(t.Context(), o)
		if err == nil || !strings.Contains(err.Error(), c.want) || strings.Contains(err.Error(), "\n") {
			t.Errorf("%s: got %v, want one line with %q", c.axis, err, c.want)
		}
		if _, err := os.Stat(o.Dir); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("%s: got %v for the result directory, want none", c.axis, err)
		}
	}
}

func TestPreflightWantsNoDiskSpaceForAnArmInMemory(t *testing.T) {
	s, err := scenario.Parse("s.yaml", []byte(`{name: s, placement: inproc, log: mem, machine: mem,
  closed: {proposers: [1], warmup: 10ms, duration: 300ms}}`))
	if err != nil {
		t.Fatal(err)
	}
	// procfs has no free space.
	if _, err := CheckSystems(t.Context(), Options{Scenario: s, Dir: "/proc/result"}); err != nil {
		t.Error(err)
	}
}
