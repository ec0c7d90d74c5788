package bench

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/internal/benchtest"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
)

const ms = time.Millisecond

// programEnv names the directory that holds the raftmark binary for the tests of this package.
const programEnv = "RAFTMARK_TEST_PROGRAM"

// TestMain creates the directory for the raftmark binary. The helper executable builds the binary on first use.
func TestMain(m *testing.M) {
	need.TempOnDisk()
	dir, err := os.MkdirTemp("", "raftmark-test-")
	if err == nil {
		err = os.Setenv(programEnv, dir)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	code := m.Run()
	_ = os.RemoveAll(dir)
	os.Exit(code)
}

// buildMu is locked while a test builds the raftmark binary.
var buildMu sync.Mutex

// executable returns the path of the raftmark binary that the nodes run, once the host has capacity for them. The first
// caller builds it.
func executable(t *testing.T) string {
	t.Helper()
	need.FullSuite(t)
	defer need.Cluster(t) // after the build
	buildMu.Lock()
	defer buildMu.Unlock()
	path := filepath.Join(os.Getenv(programEnv), "raftmark")
	if _, err := os.Stat(path); err == nil {
		return path
	}
	if err := os.Rename(benchtest.Program(t, t.TempDir()), path); err != nil {
		t.Fatal(err)
	}
	return path
}

// toyElection holds election timeouts that keep the leader stable while other experiments and tests load the host.
var toyElection = scenario.Election{Min: scenario.Duration(400 * ms), Max: scenario.Duration(800 * ms)}

// slowElection holds longer election timeouts, for tests that a spurious election would fail. With them, the leader
// survives a one-second host stall.
var slowElection = scenario.Election{Min: scenario.Duration(1200 * ms), Max: scenario.Duration(2000 * ms)}

// smallPrefill returns node settings that preallocate only a small write-ahead log, so that nodes start quickly.
func smallPrefill() map[string]string {
	return map[string]string{"wal_prime_bytes": fmt.Sprint(race.WALPrimeBytesSmall)}
}

// toyScenario returns the standard scenario scaled down for tests: a low rate, one trial of each fault and one run.
func toyScenario(t *testing.T) scenario.Scenario {
	t.Helper()
	s, err := LoadScenario(DefaultScenarioName)
	if err != nil {
		t.Fatal(err)
	}
	const second = scenario.Duration(time.Second)
	s.Name, s.Runs, s.Axes, s.Node = "toy", 1, nil, smallPrefill()
	s.Load.Rate = 200
	s.Election = toyElection
	s.Warmup = second / 2
	s.Steady = second
	s.Trial = scenario.TrialLimits{Settle: second / 10, Watch: second / 5, Recover: 60 * second}
	s.Trial.RecoveredP99 = second // other tests can slow the host down after the steady phase
	for i := range s.Faults {
		s.Faults[i].Trials = 1
	}
	return s
}

// processesIn returns the processes whose command line contains dir.
func processesIn(t *testing.T, dir string) []string {
	t.Helper()
	var commandLines []string
	cmdlineFiles, err := filepath.Glob("/proc/[0-9]*/cmdline")
	if err != nil {
		t.Fatal(err)
	}
	for _, cmdlineFile := range cmdlineFiles {
		if text, err := os.ReadFile(cmdlineFile); err == nil && strings.Contains(string(text), dir) {
			commandLines = append(commandLines, strings.ReplaceAll(string(text), "\x00", " "))
		}
	}
	return commandLines
}

// TestEndToEndExperimentWithLeaderKill runs a scaled-down ("toy") experiment: three processes on Pebble, with a leader
// kill under load.
func TestEndToEndExperimentWithLeaderKill(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "result")
	s := toyScenario(t)
	s.Node = nil // use the default write-ahead log preallocation
	s.Election = slowElection
	s.Raft.DisconnectHints = new(false) // so that the outage has a known minimum
	outcome, err := Run(t.Context(), Options{
		Scenario:      s,
		Dir:           dir,
		Executable:    executable(t),
		CalibrateEach: 200 * ms,
		Report:        func(u Update) { t.Log(u) },
	})
	if err != nil {
		t.Fatal(err)
	}

	// A busy host may invalidate the measurement, but safety must hold regardless.
	arm := outcome.Summary.Arms[0]
	t.Logf("verdict %s: %q", outcome.Summary.Verdict, arm.Validity)
	if outcome.Summary.Verdict == result.VerdictUnsafe || arm.Safety.Lost != 0 || arm.Safety.Linearizable != "ok" {
		t.Errorf("got verdict %s and safety report %+v, want a linearizable history without lost writes",
			outcome.Summary.Verdict, arm.Safety)
	}
	if arm.Safety.Acked < 200 {
		t.Errorf("got %d acknowledged writes, want at least 200", arm.Safety.Acked)
	}
	if arm.Safety.Checkable != arm.Safety.Acked {
		t.Errorf("the final reads verified %d of %d acknowledged writes, want all", arm.Safety.Checkable, arm.Safety.Acked)
	}
	if outcome.DataDir != "" || len(processesIn(t, dir)) > 0 {
		t.Errorf("got leftover data directory %q and leftover processes %q, want neither", outcome.DataDir,
			processesIn(t, dir))
	}

	checkToyResult(t, dir)
	checkMinimumLatency(t, dir)
}

// checkToyResult checks the trials, operations and scenario that TestEndToEndExperimentWithLeaderKill stored in dir.
func checkToyResult(t *testing.T, dir string) {
	t.Helper()
	r, err := result.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	if len(r.Trials) != 2 || len(r.Events) == 0 || len(r.Timeline) < 100 {
		t.Fatalf("got %d trials, %d events and %d timeline bins; want 2, at least 1 and at least 100", len(r.Trials),
			len(r.Events), len(r.Timeline))
	}

	for _, trial := range r.Trials {
		if trial.Kind == "noop" {
			if trial.Node != 0 || trial.CommitUs != -1 {
				t.Errorf("got no-op trial %+v, want no affected node and no failover", trial)
			}
			continue
		}

		stepTimesUs := []int64{
			trial.CommandUs, trial.InjectUs, trial.DetectUs, trial.ElectUs, trial.CommitUs, trial.FirstAckUs,
			trial.HealUs, trial.CaughtUpUs,
		}
		for i := 1; i < len(stepTimesUs); i++ {
			if stepTimesUs[i] < stepTimesUs[i-1] {
				t.Errorf("failover step %d at %d us precedes step %d at %d us in trial %+v", i, stepTimesUs[i], i-1,
					stepTimesUs[i-1], trial)
			}
		}
		if trial.RecoverUs >= 0 && trial.RecoverUs < trial.FirstAckUs {
			t.Errorf("the recovery time precedes the first acknowledgement in trial %+v", trial)
		}
		if trial.OutageMs < 100 || trial.LeaderlessMs > trial.OutageMs+50 || trial.Terms < 1 {
			t.Errorf("got trial %+v, want a new term and an outage of at least 100 ms that covers the leaderless time", trial)
		}
	}

	rows := 0
	for _, err := range r.Ops() {
		if err != nil {
			t.Fatal(err)
		}
		rows++
	}
	if rows < 200 {
		t.Errorf("got %d stored operations, want at least 200", rows)
	}
	if _, err := scenario.Parse("scenario.yaml", r.Scenario); err != nil {
		t.Errorf("the scenario that was written cannot be read: %v", err)
	}
}

// TestInterruptedExperimentKeepsPartialResult interrupts an experiment in its steady phase.
func TestInterruptedExperimentKeepsPartialResult(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "result")
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()

	s := toyScenario(t)
	s.Steady = scenario.Duration(time.Minute)
	s.Runs = 50
	outcome, err := Run(ctx, Options{
		Scenario:      s,
		Dir:           dir,
		Executable:    executable(t),
		CalibrateEach: 20 * ms,
		Report: func(u Update) {
			if u.Phase == observe.PhaseSteady {
				interrupt()
			}
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	if !outcome.Interrupted || outcome.Summary.Verdict != result.VerdictInvalid {
		t.Errorf("got interrupted %v, verdict %s; want an invalid, interrupted result",
			outcome.Interrupted, outcome.Summary.Verdict)
	}
	if leftover := processesIn(t, dir); len(leftover) > 0 {
		t.Errorf("got leftover processes %q, want none", leftover)
	}
	if outcome.DataDir == "" {
		t.Error("the data of the nodes was deleted, want it kept")
	}

	r, err := result.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	if got := r.Summary.Arms[0].Config["runs"]; got != 1.0 {
		t.Errorf("got %v runs in the summary, want the one that began", got)
	}
	if !r.Manifest.Interrupted || r.Summary.Arms[0].Steady == nil || r.Summary.Arms[0].Steady.OK == 0 {
		t.Errorf("got manifest.interrupted %v and steady-phase statistics %+v; want true and partial statistics",
			r.Manifest.Interrupted,
			r.Summary.Arms[0].Steady)
	}
}

// TestNodesThatCannotStartAreAnError uses false(1) as the node binary.
func TestNodesThatCannotStartAreAnError(t *testing.T) {
	program, err := exec.LookPath("false")
	if err != nil {
		t.Fatalf("the test needs false(1): %v", err)
	}

	dir := filepath.Join(t.TempDir(), "result")
	outcome, err := Run(t.Context(), Options{
		Scenario:      toyScenario(t),
		Dir:           dir,
		Executable:    program,
		CalibrateEach: 10 * ms,
	})
	if err == nil || !strings.Contains(err.Error(), "start the cluster") {
		t.Errorf("got %v, want an error about starting the cluster", err)
	}
	if outcome.Summary.Verdict != result.VerdictInvalid {
		t.Errorf("got verdict %s, want invalid", outcome.Summary.Verdict)
	}
	if _, err := result.Open(dir); err != nil {
		t.Errorf("the result cannot be read: %v", err)
	}
}
