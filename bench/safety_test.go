package bench

import (
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/sim/mutants"
)

// buildMutantNode builds a node binary with the named mutant, a deliberately injected bug, and returns its path. See
// docs/adr/0010-mutants-by-overlay.md.
func buildMutantNode(t *testing.T, name string) string {
	need.FullSuite(t)
	allMutants, err := mutants.All()
	if err != nil {
		t.Fatal(err)
	}

	mutatedFiles, err := allMutants[slices.IndexFunc(allMutants,
		func(m mutants.Mutant) bool { return m.Name == name })].Apply("..")
	dir := t.TempDir()
	replacements := map[string]string{}
	for file, text := range mutatedFiles {
		copyPath := filepath.Join(dir, filepath.Base(file))
		replacements[filepath.Join("..", file)], err = copyPath, errors.Join(err, os.WriteFile(copyPath, []byte(text), 0o600))
	}

	overlay := filepath.Join(dir, "overlay.json")
	path := filepath.Join(dir, "node")
	data, jsonErr := json.Marshal(map[string]any{"Replace": replacements})
	if err := errors.Join(err, jsonErr, os.WriteFile(overlay, data, 0o600)); err != nil {
		t.Fatal(err)
	}

	build := exec.Command("go", "build", "-overlay", overlay, "-ldflags=-s", "-o", path, "./testdata/node")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build: %v\n%s", err, out)
	}
	return path
}

// runFirstSafetyFault runs only the first fault of the safety scenario, with shortened waits, using program as the node
// binary.
func runFirstSafetyFault(t *testing.T, program string) result.Summary {
	s, err := LoadScenario("safety")
	if err != nil {
		t.Fatal(err)
	}

	need.Cluster(t)
	s.Node = smallPrefill()
	s.Safety.Duration = 1
	s.Election = slowElection // the partitioned leader must not step down before the fault pauses it
	s.Trial.Settle, s.Trial.Watch = 0, scenario.Duration(400*ms)
	outcome, err := Run(t.Context(), Options{
		Scenario:   s,
		Dir:        filepath.Join(t.TempDir(), "result"),
		Executable: program,
	})
	if err != nil {
		t.Fatal(err)
	}

	t.Logf("%+v %q", outcome.Summary.Arms[0].Coverage, outcome.Summary.Arms[0].Validity)
	return outcome.Summary
}

// The mutant M28 serves reads without confirming leadership.
func TestSafetyScenarioDetectsStaleReadsFromDeposedLeader(t *testing.T) {
	race.SkipSequential(t) // the next test runs the same code
	need.FullSuite(t)
	t.Parallel()
	program := buildMutantNode(t, "M28")
	s := runFirstSafetyFault(t, program)
	if got := s.Arms[0].Safety.Linearizable; s.Verdict != result.VerdictUnsafe || got != result.SafetyViolation {
		t.Errorf("got verdict %s and linearizability %q, want a violation", s.Verdict, got)
	}
}

// Without the mutant, the same scenario must have the verdict ok, even on a busy host.
func TestSafetyScenarioPassesOnCorrectCluster(t *testing.T) {
	t.Parallel()
	s := runFirstSafetyFault(t, executable(t))
	if c := s.Arms[0].Coverage[0]; s.Verdict != result.VerdictOK || c.Injected != 1 || c.Failovers != 1 {
		t.Errorf("got verdict %s and fault coverage %+v, want ok after one injection and one failover", s.Verdict, c)
	}
	if got := s.Arms[0].Safety; got.Checkable <= 8 {
		t.Errorf("got safety report %+v, want more than 8 verified writes (the number of contended keys)", got)
	}
}

func TestSafetyScenarioOmitsUnsupportedFaults(t *testing.T) {
	s, err := LoadScenario("safety")
	if err != nil {
		t.Fatal(err)
	}
	s.Nodes = 1
	o := Options{Scenario: s}
	findings, err := o.fitSafety(t.Context(), nil)
	if got := o.Scenario.Faults; err != nil || len(got) != 1 || got[0].Kind != faultkind.PowerLoss {
		t.Errorf("with one node: got faults %v and error %v, want only a power loss", got, err)
	}
	if len(findings) != len(s.Faults)-1 || findings[0].Code != finding.LeftOut {
		t.Errorf("got findings %v, want one for each omitted fault", findings)
	}
	o.Scenario.Log = "mem"
	o.Scenario.Machine = "mem"
	if _, err := o.fitSafety(t.Context(), nil); err == nil {
		t.Error("got no error for an in-memory single node, which supports none of the faults")
	}
}

func TestSafetySearchThatWouldLoseItsPartitionsIsRefused(t *testing.T) {
	s, err := LoadScenario("safety")
	if err != nil {
		t.Fatal(err)
	}
	s, _ = scenario.OnTestbed(s, "etcd")
	o := Options{Scenario: scenario.OnHosts(s)}
	if _, err := o.fitSafety(t.Context(), nil); err == nil {
		t.Errorf("on remote hosts: got no error, and the faults %v", o.Scenario.Faults)
	}

	o.Scenario.Faults = []scenario.FaultPlan{{Kind: faultkind.LeaderKill, Trials: 1}}
	if _, err := o.fitSafety(t.Context(), nil); err != nil {
		t.Errorf("got %v for a scenario that asks for no partition", err)
	}
}
