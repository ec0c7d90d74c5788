//go:build campaign

package campaign

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/cmd/raftmark/internal/ab"
	"github.com/raftmark/raftmark/cmd/raftmark/internal/ab/report"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/sim/mutants"
)

var (
	outputDir      = flag.String("out", "", "directory for builds and results; complete runs in it are reused")
	mutantNames    = flag.String("plants", "", "comma-separated names of the injected regressions; default all")
	recordDuration = flag.Duration("record", 8*time.Minute,
		"duration of the run that is recorded for resampling; 0 skips resampling")
	runs = flag.Int("runs", 10,
		"real (not resampled) comparisons per injected regression")
	budget = flag.Duration("budget", ab.DefaultBudget,
		"time budget of a real or resampled comparison")
	resamples = flag.Int("resamples", 1000, "resampled comparisons per injected regression")
	timeLimit = flag.Duration("limit", 170*time.Minute, "time after which no further real run starts")
)

// mutantSeries holds the comparisons between the base build and one mutant, which is a build with an injected
// regression.
type mutantSeries struct {
	mutant     mutants.Mutant
	executable string
	limit      float64 // maximum tolerated regression, as a fraction
	reports    []report.Report
}

// TestCampaign measures how often the command "raftmark ab" detects each injected regression, and writes the detection
// rates to campaign.md. The rates come from real runs of the command, and from resampling the measurements of one long
// recorded run. The test does not check the rates, so it fails only if a build or a run fails.
func TestCampaign(t *testing.T) {
	if *outputDir == "" {
		t.Fatal("-out is required")
	}
	base := buildMutant(t, regressionMutants()[0])
	var allSeries []*mutantSeries
	for _, mutant := range regressionMutants() {
		if *mutantNames == "" || slices.Contains(strings.Split(*mutantNames, ","), mutant.Name) {
			s := &mutantSeries{mutant: mutant, executable: buildMutant(t, mutant), limit: ab.DefaultLimit}
			if mutant.Name == "slower-5" || mutant.Name == "slower-10" {
				s.limit = 0
			}
			allSeries = append(allSeries, s)
		}
	}

	began := time.Now()
	defer startNoisyNeighbor(t.Context())()
	text := fmt.Sprintf("%d CPUs, budget %v.\n\n## Resampled\n\n", runtime.NumCPU(), *budget) +
		"| new build | blocks | measured throughput | measured p50 " + rateColumns + "\n" +
		strings.Repeat("| --- ", 12) + "|\n"
	if *recordDuration == 0 {
		text, _, _ = strings.Cut(text, "\n## Resampled")
	}

	for _, s := range allSeries {
		if *recordDuration > 0 {
			text += s.resampledRows(t, base)
			saveRateTables(t, text)
		}
	}

	// Interleave the mutants, so that each has a similar number of runs if the time limit is reached.
	for run := 1; run <= *runs; run++ {
		for _, s := range allSeries {
			if time.Since(began) < *timeLimit {
				s.reports = append(s.reports, s.compare(t, base, fmt.Sprint(run), "--seed", fmt.Sprint(run), "--cpu-profile", "0s",
					"--budget", budget.String(), "--max-regression", fmt.Sprintf("%g%%", 100*s.limit)))
				saveRateTables(t, text+realRunsTable(allSeries))
			}
		}
	}
	fmt.Print(text + realRunsTable(allSeries))
}

func saveRateTables(t *testing.T, text string) {
	if err := os.WriteFile(filepath.Join(*outputDir, "campaign.md"), []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

// buildMutant builds raftmark with the mutant's source edits, and returns the path of the executable.
func buildMutant(t *testing.T, mutant mutants.Mutant) string {
	dir := filepath.Join(*outputDir, mutant.Name)
	changedFiles, err := mutant.Apply(repositoryRoot)
	errs := []error{err, os.MkdirAll(dir, 0o755)}
	replacements := map[string]string{}
	for file, text := range changedFiles {
		original, err := filepath.Abs(filepath.Join(repositoryRoot, file))
		replacements[original] = filepath.Join(dir, filepath.Base(file)+".txt")
		errs = append(errs, err, os.WriteFile(replacements[original], []byte(text), 0o644))
	}

	overlay := filepath.Join(dir, "overlay.json")
	executable := filepath.Join(dir, "raftmark")
	text, err := json.Marshal(map[string]any{"Replace": replacements})
	if err := errors.Join(append(errs, err, os.WriteFile(overlay, text, 0o644))...); err != nil {
		t.Fatal(err)
	}

	cmd := exec.Command("go", "build", "-trimpath", "-buildvcs=false", "-overlay", overlay, "-o", executable,
		"./cmd/raftmark")
	cmd.Dir = repositoryRoot
	if output, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("build %s: %v\n%s", mutant.Name, err, output)
	}
	return executable
}

// startNoisyNeighbor simulates a noisy neighbor. It alternates between idle periods and periods in which it loads a
// random number of CPUs. Each period lasts 0.2 to 8 seconds.
func startNoisyNeighbor(ctx context.Context) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var neighbor sync.WaitGroup
	neighbor.Go(func() {
		random := rand.New(rand.NewPCG(1, 1))
		for busy := false; ctx.Err() == nil; busy = !busy {
			period, cancelPeriod := context.WithTimeout(ctx, time.Duration(200+random.IntN(7800))*time.Millisecond)
			for n := 1 + random.IntN(runtime.NumCPU()); busy && n > 0; n-- {
				neighbor.Go(func() {
					for buffer := make([]byte, 1<<20); period.Err() == nil; {
						clear(buffer)
					}
				})
			}
			<-period.Done()
			cancelPeriod()
		}
	})
	return func() { cancel(); neighbor.Wait() }
}

// compare runs raftmark ab and returns the report. If an earlier run has completed, compare returns its stored report.
func (s *mutantSeries) compare(t *testing.T, base, name string, args ...string) report.Report {
	dir := filepath.Join(*outputDir, s.mutant.Name, name)
	readReport := func() (r report.Report, ok bool) {
		text, err := os.ReadFile(filepath.Join(dir, report.ReportFile))
		return r, err == nil && json.Unmarshal(text, &r) == nil && r.Error == ""
	}
	if r, ok := readReport(); ok {
		return r
	}
	if err := os.RemoveAll(dir); err != nil {
		t.Fatal(err)
	}

	args = append([]string{"ab", "--quiet", "--base", base, "--new", s.executable, "-o", dir}, args...)
	output, err := exec.CommandContext(t.Context(), base, args...).CombinedOutput()
	r, ok := readReport()
	if !ok {
		t.Errorf("%s %s: %v\n%s", s.mutant.Name, name, err, output)
		r.Outcome = "failed"
	}

	fmt.Printf("%s %s: %s after %.0f s\n", s.mutant.Name, name, r.Outcome, r.Seconds)
	return r
}

// resampledRows records one long comparison, resamples its blocks, and returns the table rows with the outcome rates. A
// block holds the measurements from one set of newly started clusters.
func (s *mutantSeries) resampledRows(t *testing.T, base string) string {
	duration := *recordDuration
	if s.mutant.Name == "extra-fsync" || s.mutant.Name == "apply-sleep" { // a few blocks suffice
		duration /= 3
	}

	recording := s.compare(t, base, "recording", "--full", "--budget", duration.String())
	blocks, err := report.ReadRounds(filepath.Join(*outputDir, s.mutant.Name, "recording"))
	if err != nil || len(blocks) == 0 {
		t.Fatalf("%s: no recorded blocks: %v", s.mutant.Name, err)
	}

	percentChange := func(name string) float64 {
		return 100 * (recording.Metrics[slices.Index(ab.MetricNames(), name)].Ratio - 1)
	}
	leadingCells := fmt.Sprintf("%d | %+.1f%% | %+.1f%%", len(blocks), percentChange(metric.Throughput),
		percentChange(metric.ServiceP50))
	limits := ab.Limits{All: s.limit}
	rows := fmt.Sprintf("| %s | %s %s\n", s.mutant.Name, leadingCells,
		formatRates(s.limit, resample(blocks, limits, false)))
	if strings.HasPrefix(s.mutant.Name, "slower-") {
		// Only the throughput changes by exactly the injected percentage. The other metrics change more, so their regressions
		// are easier to detect.
		limits.Ignored = slices.DeleteFunc(ab.MetricNames(), func(name string) bool { return name == metric.Throughput })
		rows += fmt.Sprintf("| %s, throughput only | %s %s\n", s.mutant.Name, leadingCells,
			formatRates(s.limit, resample(blocks, limits, false)))
	}
	if s.mutant.Name == "identical" {
		// In a finite recording, identical builds differ by chance, and resampling would treat that difference as real.
		// Shuffling the arms (base, control and new) removes it.
		for _, l := range []float64{s.limit, 0} {
			shuffledRates := formatRates(l, resample(blocks, ab.Limits{All: l}, true))
			rows += fmt.Sprintf("| identical, arms shuffled | %d | | %s\n", len(blocks), shuffledRates)
		}
	}
	return rows
}

// resample simulates comparisons. Each draws recorded blocks with replacement until the stopping rule of raftmark ab
// reaches a verdict.
func resample(recordedBlocks []ab.Block, limits ab.Limits, shuffle bool) (reports []report.Report) {
	random := rand.New(rand.NewPCG(2, 2))
	for range *resamples {
		var r report.Report
		var blocks []ab.Block
		for !r.Final() {
			b := recordedBlocks[random.IntN(len(recordedBlocks))]
			if shuffle {
				arms := random.Perm(3)
				b.Serial, b.Concurrent, b.Open = permuteArms(b.Serial, arms), permuteArms(b.Concurrent, arms),
					permuteArms(b.Open, arms)
			}
			blocks = append(blocks, b)
			decide := ab.Decide
			r.Seconds += b.Seconds
			if r.Seconds+b.Seconds*3/2 > budget.Seconds() {
				decide = ab.Conclude
			}
			r.Verdict = decide(blocks, limits)
		}

		r.Stages = ab.CompareStages(blocks)
		reports = append(reports, r)
	}
	return reports
}

// permuteArms returns a copy of p in which arm i has the measurements of arm arms[i].
func permuteArms(p ab.Phase, arms []int) ab.Phase {
	shuffled := ab.Phase{Rounds: slices.Clone(p.Rounds)}
	for to, from := range arms {
		shuffled.Totals[to] = p.Totals[from]
		for i := range p.Rounds {
			shuffled.Rounds[i].Turns[to] = p.Rounds[i].Turns[from]
		}
	}
	return shuffled
}

const rateColumns = "| limit | pass | regression | other | median time | maximum time | stage named | failed by |"

// formatRates formats the outcome counts and the durations of the reports as the table cells of rateColumns.
func formatRates(limit float64, reports []report.Report) string {
	outcomes := map[ab.Outcome]int{}
	stages := map[string]int{}
	metrics := map[string]int{}
	var seconds []float64
	for _, r := range reports {
		outcomes[r.Outcome]++
		seconds = append(seconds, r.Seconds)
		for _, m := range r.Metrics {
			if m.Outcome == ab.Regression || (r.Outcome != ab.Regression && m.Blocking()) {
				metrics[m.Name]++
			}
		}
		if r.Outcome == ab.Regression && len(r.Stages) > 0 && r.Stages[0].Significant && r.Stages[0].ChangeUs > 0 {
			stages[r.Stages[0].Name]++
		}
	}

	slices.Sort(seconds)
	pass := outcomes[ab.Pass]
	regression := outcomes[ab.Regression]
	return fmt.Sprintf("| %g%% | %d | %d | %d | %.0f s | %.0f s | %s | %s |", 100*limit, pass, regression,
		len(reports)-pass-regression, stats.Median(seconds), slices.Max(seconds), formatCounts(stages), formatCounts(metrics))
}

func formatCounts(counts map[string]int) string {
	var entries []string
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		entries = append(entries, fmt.Sprintf("%s %d", name, counts[name]))
	}
	return strings.Join(entries, ", ")
}

func realRunsTable(allSeries []*mutantSeries) string {
	text := "\n## Real runs\n\n| new build " + rateColumns + "\n" + strings.Repeat("| --- ", 9) + "|\n"
	for _, s := range allSeries {
		if len(s.reports) > 0 {
			text += fmt.Sprintf("| %s %s\n", s.mutant.Name, formatRates(s.limit, s.reports))
		}
	}
	return text
}
