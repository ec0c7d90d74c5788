package bench

import (
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/raftmark/raftmark/bench/fault"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/raft/sim/mutants"
)

// mutantNode builds a node with the named mutant (ADR 0010).
func mutantNode(t *testing.T, name string) string {
	if testing.Short() {
		t.Skip("builds a program and starts processes")
	}
	all, err := mutants.All()
	if err != nil {
		t.Fatal(err)
	}
	changed, err := all[slices.IndexFunc(all, func(m mutants.Mutant) bool { return m.Name == name })].Apply("..")
	dir, replace := t.TempDir(), map[string]string{}
	for file, text := range changed {
		copied := filepath.Join(dir, filepath.Base(file))
		replace[filepath.Join("..", file)], err = copied, errors.Join(err, os.WriteFile(copied, []byte(text), 0o600))
	}
	overlay, path := filepath.Join(dir, "overlay.json"), filepath.Join(dir, "node")
	data, jsonErr := json.Marshal(map[string]any{"Replace": replace})
	if err := errors.Join(err, jsonErr, os.WriteFile(overlay, data, 0o600)); err != nil {
		t.Fatal(err)
	}
	build := exec.Command("go", "build", "-overlay", overlay, "-ldflags=-s", "-o", path, "./testdata/node")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build: %v\n%s", err, out)
	}
	return path
}

// firstStep runs the first step of the safety scenario, with shorter holds.
func firstStep(t *testing.T, program string) result.Summary {
	s, err := LoadScenario("safety")
	if err != nil {
		t.Fatal(err)
	}
	s.Node, s.Election, s.Safety.Duration = smallPrefill(), toyElection, 1
	s.Trial.Settle, s.Trial.Watch = 0, Duration(400*ms)
	outcome, err := Run(t.Context(), Options{
		Scenario: s, Dir: filepath.Join(t.TempDir(), "result"), Executable: program, evenly: true,
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%+v %q", outcome.Summary.Arms[0].Coverage, outcome.Summary.Arms[0].Validity)
	return outcome.Summary
}

// M28 serves reads without confirming leadership.
func TestSafetyCatchesStaleReadsOfADeposedLeader(t *testing.T) {
	t.Parallel()
	program := mutantNode(t, "M28")
	for range 3 { // on a stalled host, the leader may step down between its partition and its pause
		if s := firstStep(t, program); s.Verdict == result.VerdictUnsafe {
			if got := s.Arms[0].Safety.Linearizable; got != result.SafetyViolation {
				t.Errorf("got linearizable %q, want a violation", got)
			}
			return
		}
	}
	t.Error("the mutant survived")
}

// The control of the test above. Its verdict must be ok on a busy host too.
func TestSafetyPassesACorrectCluster(t *testing.T) {
	t.Parallel()
	s := firstStep(t, executable(t))
	if c := s.Arms[0].Coverage[0]; s.Verdict != result.VerdictOK || c.Injected != 1 || c.Failovers != 1 {
		t.Errorf("got verdict %s and %+v, want ok after one failover", s.Verdict, c)
	}
	if got := s.Arms[0].Safety; got.Checkable <= 8 {
		t.Errorf("got %+v, want more checkable writes than contended keys", got)
	}
}

func TestSafetyOmitsUnsupportedFaults(t *testing.T) {
	s, err := LoadScenario("safety")
	if err != nil {
		t.Fatal(err)
	}
	s.Nodes = 1
	o := Options{Scenario: s}
	omitted, err := o.fitSafety(t.Context(), nil)
	if got := o.Scenario.Faults; err != nil || len(got) != 1 || got[0].Kind != fault.PowerLoss {
		t.Errorf("got faults %v, %v; want only a power loss with one node", got, err)
	}
	if len(omitted) != len(s.Faults)-1 || omitted[0].Code != finding.LeftOut {
		t.Errorf("got %v, want a finding for each other fault", omitted)
	}
	o.Scenario.Log, o.Scenario.Machine = "mem", "mem"
	if _, err := o.fitSafety(t.Context(), nil); err == nil {
		t.Error("got no error although no fault remains")
	}
}
