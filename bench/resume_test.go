package bench

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/script"
)

// endless returns options for two arms that only an interruption stops. The executable runs nodes but no host monitor,
// so that other tests do not cause repeated runs.
func endless(t *testing.T, s Scenario) Options {
	nodesOnly := filepath.Join(t.TempDir(), "nodes-only")
	script.Write(t, nodesOnly, fmt.Sprintf(`test "$1" = node && exec %q "$@"`, executable(t)))
	s.Budget = scenario.Duration(time.Hour)
	s.Runs = 100
	return Options{
		Scenario:      s,
		Dir:           filepath.Join(t.TempDir(), "result"),
		Executable:    nodesOnly,
		CalibrateEach: 10 * ms,
	}
}

// interruptAfter runs o, and interrupts it at the first update of a run after the given number of rounds.
func interruptAfter(t *testing.T, o Options, rounds int) *result.Result {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	o.Report = func(u Update) {
		if u.Arm == "" && strings.HasPrefix(u.Note, "round ") {
			rounds--
		} else if rounds <= 0 && u.Arm != "" {
			cancel()
		}
	}
	if o.Resume {
		s, err := Resumable(o.Dir)
		if err != nil {
			t.Fatal(err)
		}
		o.Scenario = s
		o.Scenario.Budget += scenario.Duration(time.Hour)
	}
	if outcome, err := Run(ctx, o); err != nil || !outcome.Interrupted || outcome.DataDir != "" {
		t.Fatalf("got the error %v, the node data %q and the findings %v, want an interrupted result without node data",
			err, outcome.DataDir, outcome.Summary.Findings)
	}

	r, err := result.Open(o.Dir)
	if err != nil {
		t.Fatal(err)
	}

	for _, f := range r.Summary.Findings {
		if f.Code == finding.Interrupted || !r.Manifest.Interrupted {
			t.Fatalf("got %v and the manifest %+v, want a valid result that is marked as interrupted", f, r.Manifest)
		}
	}
	if unrepairable(r.Summary) && r.Summary.Verdict != result.VerdictUnsafe {
		t.Skipf("the host is too busy for a valid result: %v", r.Summary.Findings)
	}
	return r
}

func TestResumeAddsRoundsToAnInterruptedResult(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	s := toyScenario(t)
	s.Faults = nil
	s.AllOps = true
	s.Axes = map[string][]string{"batching": {"on", "off"}}
	s.Warmup, s.Load.LagTolerance = scenario.Duration(100*ms), scenario.Duration(time.Second)
	o := endless(t, s)
	first := interruptAfter(t, o, 1)
	o.Resume = true
	r := interruptAfter(t, o, 1)
	rounds := len(r.Summary.Arms[0].SteadyRuns)
	histories, err := historiesOf(o.Dir)
	if q := r.Summary.Sequential; err != nil || rounds < 2 || len(histories) != 2*rounds || q.Extensions != 1 {
		t.Fatalf("got %d rounds, the histories %v, %+v and the error %v", rounds, histories, q, err)
	}

	operations := map[string]int64{}
	ends := map[string]int64{}
	for _, bin := range r.Timeline {
		operations[bin.Arm], ends[bin.Arm] = operations[bin.Arm]+bin.Offered, bin.StartUs+bin.WidthUs
	}

	for i, err := range r.Intervals() {
		if err != nil {
			t.Fatal(err)
		}
		operations[i.Arm] -= i.Histogram.TotalCount()
	}

	sampled := map[string]int64{}
	rows := map[selection]int{}
	for row, err := range r.Ops() {
		if err != nil || row.IntendedUs < sampled[row.Arm] || row.IntendedUs >= ends[row.Arm] {
			t.Fatalf("got %+v and the error %v, want operations in order and within the timeline", row, err)
		}
		sampled[row.Arm] = row.IntendedUs
		rows[selection{row.Arm, row.Phase, row.Run, row.Step}]++
	}

	for i, arm := range r.Summary.Arms {
		was := first.Summary.Arms[i]
		n := 0
		for j, run := range arm.SteadyRuns {
			n += run.ResponseUs.N
			if run.Run != j+1 {
				t.Errorf("%s: got run %d in round %d", arm.Name, run.Run, j+1)
			}
			if got := rows[selection{arm.Name, result.PhaseSteady, run.Run, 0}]; got != run.ResponseUs.N {
				t.Errorf("%s: got %d steady rows of run %d, want %d", arm.Name, got, run.Run, run.ResponseUs.N)
			}
		}
		if len(arm.SteadyRuns) != rounds || n != arm.Steady.ResponseUs.N || n <= was.Steady.ResponseUs.N ||
			arm.Safety.Acked <= was.Safety.Acked || arm.Safety.Linearizable != result.SafetyOK || operations[arm.Name] != 0 {
			t.Errorf("got %v, and %d operations that are not in the intervals; want more than %v", arm,
				operations[arm.Name], was)
		}
	}
}

func TestResumeRefusesAndLeavesTheResultUntouched(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	s, err := scenario.Parse("s.yaml", []byte(`{name: s, placement: inproc, log: mem, machine: mem,
  axes: {batching: [on, off]}, closed: {proposers: [1], warmup: 10ms, duration: 300ms}}`))
	if err != nil {
		t.Fatal(err)
	}

	o := endless(t, s)
	first := interruptAfter(t, o, 1)
	o.Resume = true
	r := interruptAfter(t, o, 1)
	for i, arm := range r.Summary.Arms {
		if was := first.Summary.Arms[i].ClosedRuns; len(arm.ClosedRuns) != len(r.Summary.Arms[0].ClosedRuns) ||
			len(arm.ClosedRuns) <= len(was) || !reflect.DeepEqual(arm.ClosedRuns[:len(was)], was) {
			t.Errorf("got the runs %v, want whole rounds after %v", arm.ClosedRuns, was)
		}
	}

	before, _ := listed(o.Dir)
	o.Scenario.Budget *= 2
	for want, change := range map[string]func(*Options){
		"the scenario differs": func(o *Options) { o.Scenario.Seed++ },
		"the build differs":    func(o *Options) { o.Executable = "/bin/sh" },
		"must exceed":          func(o *Options) { o.Scenario.Budget = 1 },
	} {
		other := o
		change(&other)
		if _, err := Run(t.Context(), other); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}

	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	outcome, err := Run(ctx, o)
	if after, _ := listed(o.Dir); err != nil || !outcome.Interrupted || !maps.Equal(before, after) || !opens(o.Dir) {
		t.Errorf("interrupted before a round: got the error %v, or the result has changed", err)
	}

	e := &earlier{}
	if err := e.read(o.Dir); err != nil {
		t.Fatal(err)
	}
	if _, err := readCheckpoint(o.Dir, first.Manifest.Finished); err == nil {
		t.Error("got no error for the checkpoint of another result")
	}

	e.Host = "another"
	if e.checkIdentity("") == nil {
		t.Error("got no error for another host")
	}
	if err := os.WriteFile(filepath.Join(o.Dir, result.TrialsFile), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := Resumable(o.Dir); err == nil || !strings.Contains(err.Error(), result.ChecksumsFile) {
		t.Errorf("got %v, want a checksum error", err)
	}
}

func TestInterruptionKeepsARoundWithASafetyViolation(t *testing.T) {
	b := &bench{Experiment: &experiment.Experiment{Last: &experiment.Checkpoint{Rounds: 1}}}
	b.AddArm(scenario.Arm{Name: "a"})
	b.Arms[0].Report(finding.NotLinearizable, 2, nil)
	if b.rewind(); b.rewound || len(b.Arms[0].Findings) != 1 {
		t.Errorf("got the findings %v, want the violation", b.Arms[0].Findings)
	}
}
