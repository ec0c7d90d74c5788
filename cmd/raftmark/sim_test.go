package main

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/sim"
)

// runSim runs raftmark sim and returns its exit code and output.
func runSim(t *testing.T, args ...string) (int, string, string) {
	t.Helper()
	var stdout, stderr bytes.Buffer
	code := run(t.Context(), append([]string{"sim"}, args...), &stdout, &stderr)
	return code, stdout.String(), stderr.String()
}

func TestSimIsDeterministic(t *testing.T) {
	code, firstOutput, _ := runSim(t, "--seed", "3", "--seconds", "2")
	if code != 0 || !strings.Contains(firstOutput, "hash") ||
		!strings.Contains(firstOutput, "violations                                0\n") {
		t.Fatalf("got exit code %d and\n%s\nwant exit code 0, a run hash and no violations", code, firstOutput)
	}
	if _, secondOutput, _ := runSim(t, "--seed", "3", "--seconds", "2"); firstOutput != secondOutput {
		t.Errorf("two simulations with the same seed differ:\n%s\n%s", firstOutput, secondOutput)
	}
	_, traceOutput, _ := runSim(t, "--seed", "3", "--seconds", "2", "--trace")
	if !strings.Contains(traceOutput, "is leader in term") {
		t.Error("the 2-second trace shows no leader")
	}
}

// The simulations are too short to exercise every Raft rule. raftmark sim reports such coverage gaps as an error if it
// ran many simulations, and as a note if it ran only a few.
func TestSimReportsInsufficientCoverage(t *testing.T) {
	race.SkipSequential(t)
	code, _, stderr := runSim(t, "--seeds", "100", "--seconds", "0.1")
	if code != int(exit.Invalid) || !strings.Contains(stderr, "never exercised") {
		t.Errorf("got exit code %d and standard error %q, want exit code %d and an error about the coverage gaps", code,
			stderr, exit.Invalid)
	}
	code, _, stderr = runSim(t, "--seeds", "1", "--seconds", "0.2")
	if code != 0 || !strings.Contains(stderr, "note: 1 runs") || !strings.Contains(stderr, "never exercised") {
		t.Errorf("got exit code %d and standard error %q, want exit code 0 and a note about the coverage gaps", code, stderr)
	}
}

func TestSimRefusesBadFlags(t *testing.T) {
	for _, args := range [][]string{
		{"--seconds", "0"}, {"--seconds", "-1"}, {"--seeds", "-1"}, {"--without", "earthquake"}, {"--only", "x"}, {"extra"},
		{"--seeds", "0"}, {"--trace"}, {"--seed", "3", "--seeds", "5"}, {"--seed", "3", "--from", "5"},
	} {
		if code, _, stderr := runSim(t, args...); code != int(exit.UsageError) || stderr == "" {
			t.Errorf("%v: got exit code %d and standard error %q, want exit code %d and an error message", args, code, stderr,
				exit.UsageError)
		}
	}
}

// TestSimWritesRegressionFile reports a fabricated simulation failure. It then reads back the regression file, which
// stores the options that reproduce the failure.
func TestSimWritesRegressionFile(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "regressions")
	want := sim.Options{Seed: 9, Without: sim.Crash | sim.Torn}.WithDefaults()
	violation := &sim.Violation{Rule: "a rule", What: "what\nand a stack"}
	r := sim.Result{Options: want, Violation: violation, Tail: []string{"last"}}
	var out bytes.Buffer
	if err := printSimFailure(&out, &simFlags{out: dir}, r); exit.Of(err) != exit.Unsafe {
		t.Fatalf("got error %v, want an error with exit code %d", err, exit.Unsafe)
	}

	for _, substr := range []string{"last\n", "VIOLATION a rule: what", "--seed 9 ", "--without crash,torn"} {
		if !strings.Contains(out.String(), substr) {
			t.Errorf("%q is not in\n%s", substr, out.String())
		}
	}

	file, err := os.Open(filepath.Join(dir, "seed_9.txt"))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()

	got, err := sim.ReadOptions(file)
	if err != nil || got.Command() != want.Command() {
		t.Errorf("the regression file gives the command %v (error %v), want %v", got.Command(), err, want.Command())
	}
}
