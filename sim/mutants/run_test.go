//go:build mutants

package mutants

import (
	"bytes"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/raftmark/raftmark/sim"
)

var (
	mutantsFlag = flag.String("mutants", "", "comma-separated names of the mutants to run; default all")
	seeds       = flag.Uint64("seeds", 500, "maximum number of simulated runs per mutant")
	seconds     = flag.Float64("seconds", 60, "virtual seconds per simulated run")
	outFlag     = flag.String("out", "", "output file for the Markdown table of results")
	workersFlag = flag.Int("workers", 2, "number of mutants to test concurrently")
)

// verdict is the outcome of testing one mutant. A mutant is a deliberate bug, and is "killed" if a test or the
// simulator detects it.
type verdict struct {
	mutant      Mutant
	runsToKill  uint64 // simulated runs until the first violation; 0 if there was none
	runLimit    uint64 // maximum number of simulated runs
	violation   string // the violation that the simulator reported
	failedTests []string
	err         error
	duration    time.Duration
}

func (v *verdict) killed() bool { return v.runsToKill > 0 || len(v.failedTests) > 0 }

// passes reports whether the mutant was killed in the required way. Only the simulator counts for a mutant that breaks
// safety, unless Mutant.Scripted is set.
func (v *verdict) passes() bool {
	if v.mutant.Class == Safety && !v.mutant.Scripted {
		return v.runsToKill > 0
	}
	return v.killed()
}

// TestMutants applies each mutant, and requires that a test or the simulator detects it.
func TestMutants(t *testing.T) {
	all, err := All()
	if err != nil {
		t.Fatal(err)
	}

	var mutants []Mutant
	for _, m := range all {
		if *mutantsFlag == "" || slices.Contains(strings.Split(*mutantsFlag, ","), m.Name) {
			mutants = append(mutants, m)
		}
	}

	verdicts := make([]verdict, len(mutants))
	slots := make(chan struct{}, *workersFlag)
	var wg sync.WaitGroup
	for i := range mutants {
		wg.Go(func() {
			slots <- struct{}{}
			defer func() { <-slots }()
			begin := time.Now()
			verdicts[i] = testMutant(t, mutants[i])
			verdicts[i].duration = time.Since(begin)
			fmt.Fprintln(os.Stderr, tableRow(&verdicts[i]))
		})
	}

	wg.Wait()
	table := tableHeader
	for i := range verdicts {
		v := &verdicts[i]
		table += tableRow(v) + "\n"
		if v.err != nil {
			t.Errorf("%s: %v", v.mutant.Name, v.err)
		} else if !v.passes() {
			t.Errorf("mutant %s was not detected; it breaks the rule: %s", v.mutant.Name, v.mutant.Rule)
		}
	}

	if *outFlag != "" {
		if err := os.WriteFile(*outFlag, []byte(table), 0o644); err != nil {
			t.Error(err)
		}
	}
}

// messageLengthMax limits the length of the simulator's message in a table row.
const messageLengthMax = 120

const tableHeader = "| Mutant | Class | Broken rule | Simulated runs until detection | Reported violation | Tests " +
	"that fail |\n" +
	"|---|---|---|---|---|---|\n"

func tableRow(v *verdict) string {
	message := v.violation
	n := "–"
	if v.runsToKill > 0 {
		n = fmt.Sprint(v.runsToKill)
	} else if len(v.mutant.Tests) == 0 && v.violation == "" {
		n = fmt.Sprintf("> %d", v.runLimit)
	}

	tests := fmt.Sprintf("%d, such as %s", len(v.failedTests),
		strings.Join(v.failedTests[:min(2, len(v.failedTests))], ", "))
	if len(v.failedTests) == 0 {
		tests = "none"
	}
	if !v.passes() {
		message = "SURVIVES"
	}
	if prefix, _, found := strings.Cut(message, ": "); found && len(message) > messageLengthMax {
		message = prefix + ": " + message[len(prefix)+2:messageLengthMax] + " …"
	}
	return fmt.Sprintf("| %s | %v | %s | %s | %s | %s |", v.mutant.Name, v.mutant.Class, v.mutant.Rule, n, message, tests)
}

// testMutant runs the tests and the simulator against a mutant.
func testMutant(t *testing.T, m Mutant) (v verdict) {
	v.mutant = m
	overlay, err := writeOverlay(t.TempDir(), m)
	if err != nil {
		v.err = err
		return v
	}
	if v.failedTests, v.err = runTests(t.Context(), overlay, m); v.err != nil {
		return v
	}
	if len(m.Tests) == 0 {
		timeout := simulationTimeout
		v.runLimit = *seeds
		if v.passes() { // already killed, so simulate only briefly
			v.runLimit = (v.runLimit + briefRunDivisor - 1) / briefRunDivisor
			timeout = timeout / briefRunDivisor
		}
		v.runsToKill, v.violation, v.err = simulate(t.Context(), t.TempDir(), overlay, v.runLimit, timeout)
	}
	return v
}

// writeOverlay writes the mutated files and a file for the compiler's -overlay flag, and returns the overlay file's
// path.
func writeOverlay(dir string, m Mutant) (string, error) {
	mutatedFiles, err := m.Apply(root)
	if err != nil {
		return "", err
	}

	abs, err := filepath.Abs(root)
	if err != nil {
		return "", err
	}

	replacements := map[string]string{}
	for file, text := range mutatedFiles {
		name := filepath.Join(dir, strings.ReplaceAll(file, "/", "_"))
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			return "", err
		}
		replacements[filepath.Join(abs, filepath.FromSlash(file))] = name
	}

	data, err := json.Marshal(map[string]any{"Replace": replacements})
	if err != nil {
		return "", err
	}

	overlay := filepath.Join(dir, "overlay.json")
	return overlay, os.WriteFile(overlay, data, 0o600)
}

// failedTestPattern matches the names of failed tests in the output of go test.
var failedTestPattern = regexp.MustCompile(`(?m)^\s*--- FAIL: (\S+)`)

// runTests runs the tests of the Raft core, or the tests that the mutant names, and returns the names of those that
// fail.
func runTests(ctx context.Context, overlay string, m Mutant) ([]string, error) {
	packages := m.Tests
	if len(packages) == 0 {
		packages = []string{"./raft", "./raft/progress", "./raft/internal/quorum"}
	}

	ctx, cancel := context.WithTimeout(ctx, 15*time.Minute)
	defer cancel()
	args := []string{"test", "-overlay", overlay, "-tags", "invariants", "-vet=off", "-timeout", "60s"}
	// Tests that are selected by name run in full, because the quick tier could skip them.
	if !slices.ContainsFunc(packages, func(arg string) bool { return strings.HasPrefix(arg, "-run") }) {
		args = append(args, "-short")
	}

	cmd := exec.CommandContext(ctx, "go", append(args, packages...)...)
	cmd.Dir = root
	output, err := cmd.CombinedOutput()
	if err == nil {
		return nil, nil
	}
	if ctx.Err() != nil { // a test that hangs times out much earlier, so this must not count as a detection
		return nil, fmt.Errorf("build the tests: %w", ctx.Err())
	}
	if bytes.Contains(output, []byte("[build failed]")) || bytes.Contains(output, []byte("[setup failed]")) {
		return nil, fmt.Errorf("does not compile:\n%s", output)
	}

	var tests []string
	for _, match := range failedTestPattern.FindAllStringSubmatch(string(output), -1) {
		tests = append(tests, match[1])
	}
	if len(tests) == 0 {
		tests = []string{"a test that hangs or panics"}
	}
	return tests, nil
}

// simulate builds the simulator with the mutant, and runs one simulation per seed until one reports a violation.
func simulate(
	ctx context.Context, dir, overlay string, limit uint64, timeout time.Duration,
) (n uint64, violation string, err error) {
	binary := filepath.Join(dir, "probe")
	build := exec.CommandContext(ctx, "go", "test", "-c", "-overlay", overlay, "-tags", "mutants", "-vet=off",
		"-o", binary, "./sim/mutants")
	build.Dir = root
	if output, err := build.CombinedOutput(); err != nil {
		return 0, "", fmt.Errorf("build: %w\n%s", err, output)
	}

	timeoutCtx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	cmd := exec.CommandContext(timeoutCtx, binary, "-probe",
		fmt.Sprintf("-seeds=%d", limit), fmt.Sprintf("-seconds=%g", *seconds))
	output, err := cmd.CombinedOutput()
	if timeoutCtx.Err() != nil && ctx.Err() == nil {
		return 0, "timed out", nil // some mutants cause a message storm
	}
	if err != nil {
		return 0, "", fmt.Errorf("simulate: %w\n%s", err, output)
	}
	if match := violationPattern.FindSubmatch(output); match != nil {
		_, err = fmt.Sscan(string(match[1]), &n)
		return n, string(match[2]), err
	}
	return 0, "", nil
}

// simulationTimeout is the wall-clock time limit for the simulation of one mutant.
const simulationTimeout = 10 * time.Minute

// briefRunDivisor divides the simulation's run limit and time limit if the tests have already killed the mutant.
const briefRunDivisor = 20

// violationPattern matches the output of the probe process (see TestMain) if it found a violation.
var violationPattern = regexp.MustCompile(`(?m)^noticed after (\d+) seeds: (.*)$`)

var probe = flag.Bool("probe", false, "run simulations until one reports a violation, instead of running the tests")

// TestMain runs the probe instead of the tests if -probe is set. The probe is a mutated test binary, started by
// TestMutants, that runs simulations until one reports a violation.
func TestMain(m *testing.M) {
	flag.Parse()
	if !*probe {
		os.Exit(m.Run())
	}
	if err := runProbe(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func runProbe() error {
	for n := range *seeds {
		o := sim.Options{Seed: n + 1, Duration: time.Duration(*seconds * float64(time.Second))}
		result, err := sim.Run(o)
		if err != nil {
			return err
		}
		if result.Violation != nil {
			fmt.Printf("noticed after %d seeds: %s\n", n+1, strings.SplitN(result.Violation.Error(), "\n", 2)[0])
			return nil
		}
	}
	return nil
}
