package bench

import (
	"context"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/host/hostinfo"
	"github.com/raftmark/raftmark/bench/internal/benchtest"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/validity"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/fakeroot"
	"github.com/raftmark/raftmark/internal/finding"
)

// noopKind is a stub for a kind of benchmark. It measures nothing.
type noopKind struct{}

func (noopKind) Measure(context.Context) error                                 { return nil }
func (noopKind) Summarise(arm *experiment.Arm, _ *result.Arm) []result.Finding { return arm.Findings }
func (noopKind) Write(*result.Writer) error                                    { return nil }

// verdictAndValidity summarizes one arm (benchmark configuration). It returns the verdict and the arm's validity
// messages, except for notes.
func verdictAndValidity(arm *experiment.Arm, changes hostinfo.Changes) (result.Verdict, []string) {
	b := &bench{Experiment: &experiment.Experiment{Arms: []*experiment.Arm{arm}}, kind: noopKind{}, changes: changes}
	summary := b.summary(false, nil)
	var lines []string
	for _, line := range summary.Arms[0].Validity {
		if !strings.HasPrefix(line, "note: ") {
			lines = append(lines, line)
		}
	}
	return summary.Verdict, lines
}

// Interference on the host, such as CPU steal or swapping, is reported but does not invalidate the result. The name and
// description of each case identify the row of testdata/gates.txt that has the expected verdict and message.
func TestHostInterferenceIsReported(t *testing.T) {
	const throttleCountFile = "sys/devices/system/cpu/cpu1/thermal_throttle/core_throttle_count"
	type files = fakeroot.Files
	for _, d := range []struct {
		name, description string
		before, after     files
	}{
		{"memory limit", "a limit of 512 MiB is reached twice", nil, files{
			"proc/self/mountinfo":         "30 23 0:26 / /sys/fs/cgroup rw - cgroup2 cgroup2 rw\n",
			"proc/self/cgroup":            "0::/\n",
			"sys/fs/cgroup/memory.max":    "536870912\n",
			"sys/fs/cgroup/memory.events": "max 2\n",
		}},
		{"steal", "the hypervisor takes 2% of the CPU time", nil, files{"proc/stat": "cpu 98 0 0 0 0 0 0 2 0 0\n"}},
		{"swap", "the host swaps 300 pages", files{"proc/vmstat": "pgfault 9\npswpin 100\npswpout 5\n"},
			files{"proc/vmstat": "pgfault 99\npswpin 300\npswpout 105\n"}},
		{"frequency", "a CPU is throttled twice", files{throttleCountFile: "5\n"}, files{throttleCountFile: "7\n"}},
	} {
		changes := hostinfo.Read(d.after.Root(t)).Since(hostinfo.Read(d.before.Root(t)))
		arm := experiment.NewArm(scenario.Arm{Name: "a", Scenario: scenario.Default()})
		verdict, lines := verdictAndValidity(arm, changes)
		benchtest.Documented(t, "testdata/gates.txt", d.name, d.description, verdict, lines)
	}
}

// Storage that is not durable causes a warning, or invalidates the result if the scenario requires stable storage. The
// storage verdict "honest" means that syncs appear to reach a disk.
func TestUnstableStorageFindings(t *testing.T) {
	for _, c := range []struct {
		verdict, sync             string
		requireStable             bool
		wantInvalid, wantWarnings int
	}{
		{"honest", "fsync", true, 0, 0}, {"honest", "none", false, 0, 1}, {"honest", "none", true, 1, 0},
		{"no stable storage: tmpfs", "fsync", false, 0, 1}, {"suspicious: too fast", "fsync", true, 1, 0},
		{"", "fsync", true, 0, 0},
	} {
		s := scenario.Default()
		s.Sync = c.sync
		s.RequireStable = c.requireStable
		b := &bench{calibration: result.Calibration{Storage: result.Storage{Verdict: c.verdict}}}
		got := validity.Judge(b.storage(s), validity.Conditions{Scenario: s})
		if benchtest.Count(got, result.SeverityInvalid) != c.wantInvalid ||
			benchtest.Count(got, result.SeverityWarning) != c.wantWarnings {
			t.Errorf("case %+v: got findings %q", c, benchtest.Lines(got))
		}
	}
}

func TestArmsWithDifferentRuntimesAreReported(t *testing.T) {
	arm := func(procs string) result.Arm {
		runtime := map[string]string{"GOMAXPROCS": procs}
		return result.Arm{Name: "nodes=1", NodeSettings: []result.NodeSettings{{Runtime: runtime}}}
	}
	b := &bench{Experiment: &experiment.Experiment{}}
	earlier := []result.Arm{{Name: "system=etcd"}, arm("2")}
	const want = "the nodes ran with GOMAXPROCS 1, but with 2 in nodes=1"
	if got := b.runtimeDifferences(earlier, arm("1")); len(got) != 1 || got[0].String() != want {
		t.Errorf("got %v, want %q", got, want)
	}
	if got := append(b.runtimeDifferences(earlier, arm("2")), b.runtimeDifferences(earlier, earlier[0])...); got != nil {
		t.Errorf("got %v for equal or unreported values, want none", got)
	}
}

func TestLimitOfTheLoadExplainsOnlyTheBoundsOfItsOwnLoop(t *testing.T) {
	arm := &result.Arm{Open: []result.OpenPoint{{Disturbed: true}}, Closed: []result.ClosedPoint{{Disturbed: true}}}
	for value, want := range map[string]string{finding.OpenRate: "throughput", "clients": "latency"} {
		got := bounds(arm, []result.Finding{result.NewFinding(finding.LoadLimited, 1, finding.Values{value: 64})})
		if len(got) != 1 || got[0].Values["what"] != want {
			t.Errorf("a limit with %s: got %v, want a busy host to bound only the %s", value, got, want)
		}
	}
}
