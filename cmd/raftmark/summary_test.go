package main

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/reports"
	"github.com/raftmark/raftmark/reports/resulttest"
)

// compactSummaryOf returns what bench prints for a result before the two paths.
func compactSummaryOf(t *testing.T, dir string) string {
	t.Helper()
	rendered, err := reports.RenderVectors(dir)
	if err != nil {
		t.Fatal(err)
	}
	stored, err := result.Open(dir)
	if err != nil {
		t.Fatal(err)
	}

	var out strings.Builder
	benchSummary{
		rendered:     rendered,
		summary:      stored.Summary,
		status:       stored.Status(),
		continuation: []string{"raftmark"},
	}.printCompact(&out)
	return out.String()
}

// wantOneScreen checks the size of a summary to which the two paths will be added.
func wantOneScreen(t *testing.T, text string, linesMax int) {
	t.Helper()
	if n := strings.Count(text, "\n") + 2; n > linesMax {
		t.Errorf("got %d lines with the paths, want at most %d:\n%s", n, linesMax, text)
	}
	for line := range strings.SplitSeq(text, "\n") {
		if utf8.RuneCountInString(line) > 80 {
			t.Errorf("got a line of over 80 columns: %s", line)
		}
	}
}

func TestCompactSummaryKeepsWhatChangesTheReading(t *testing.T) {
	race.SkipSequential(t)
	paused := func(percent float64) result.Finding {
		return result.NewFinding(finding.HostPaused, 0, finding.Values{"percent": percent, "median_ms": 4.0, "max_ms": 9.0})
	}
	missed := result.NewFinding(finding.ReadsMissed, 0, finding.Values{"misses": 8, "reads": 9})

	for want, f := range map[string]result.Finding{
		"! Tail latencies include host pauses": paused(2),
		"9.0 ms (30.0% of the time).":          paused(30),
		"8 of 9 reads found no value":          missed,
		"[nothing-measured]":                   result.NewFinding(finding.NothingMeasured, 0, nil),
	} {
		o := resulttest.Options{Arms: []string{"transport=tcp"}, Runs: 1, Trials: 3, Noops: 1, RatePS: 50}
		o.Amend = func(s *result.Summary, _ *[]result.Trial) {
			f.Arm = s.Arms[0].Name
			s.Findings = []result.Finding{f}
			if f.Severity.Fails() {
				s.Verdict = result.VerdictInvalid
			}
		}
		dir := filepath.Join(t.TempDir(), "result")
		if err := resulttest.Write(dir, o); err != nil {
			t.Fatal(err)
		}

		got := compactSummaryOf(t, dir)
		if !strings.Contains(got, want) || strings.Contains(got, "the outage is") == f.Severity.Fails() {
			t.Errorf("got\n%swant %q, and the answer only if the result is valid", got, want)
		}
		wantOneScreen(t, got, 12)
	}
}

func TestCompactSummaryHasGatesAndThenTheStatus(t *testing.T) {
	summary := result.Summary{
		Verdict: result.VerdictInvalid,
		Arms:    []result.Arm{{Name: "slow", Validity: []string{"run 1: achieved 25.0/s of 1000.0/s offered: below 99 %"}}},
	}
	summary.FillFindings()

	var out strings.Builder
	benchSummary{
		rendered: reports.Rendered{Compact: "table\n"},
		summary:  summary,
		status:   statusOf(summary),
		gates:    "gates\n",
	}.printCompact(&out)
	if want := "table\ngates\nverdict: overloaded\n"; out.String() != want {
		t.Errorf("got\n%swant\n%s", &out, want)
	}
}

func TestSummaryFlagIsChecked(t *testing.T) {
	for _, command := range []string{"bench quick", "bench overview", "bench elections", "report missing"} {
		wantRun(t, 2, `--summary "short": must be compact or full`, strings.Fields(command+" --summary short")...)
	}
}

func TestOnlyCompactSummaryOmitsRoutineNotes(t *testing.T) {
	for args, want := range map[string]bool{
		"":                 false,
		"--summary full":   true,
		"--progress plain": true,
		"--progress json":  true,
	} {
		var f benchFlags
		var out bytes.Buffer
		cmd := &cobra.Command{}
		cmd.SetOut(&out)
		cmd.SetErr(&out)
		f.bind(cmd)
		if err := cmd.ParseFlags(strings.Fields(args)); err != nil {
			t.Fatal(err)
		}

		progress := f.newProgress(cmd)
		progress.update(bench.Update{Note: "routine"})
		progress.update(bench.Update{Note: "no checkpoint", Warning: true})
		if got := out.String(); strings.Contains(got, "routine") != want || !strings.Contains(got, "no checkpoint") {
			t.Errorf("%q: got %q, want the warning, and the routine note: %v", args, got, want)
		}
	}
}

func TestProgressBarIncludesLaterParts(t *testing.T) {
	bar := progressBar{started: time.Now(), part: "3/6 standard", later: 2 * time.Minute}
	got := bar.advance(bench.Update{LeftS: 30, Run: 1, Runs: 4, Phase: "leader-kill", Trial: 2, Trials: 6})
	if want := "2m30s left  3/6 standard  run 1/4  leader-kill 2/6"; !strings.HasSuffix(got, want) {
		t.Errorf("got %q, want it to end with %q", got, want)
	}
}

// The parts of a stored overview take the place of measurements.
func TestOverviewAnswersEarlyAndEndsOnOneScreen(t *testing.T) {
	need.FullSuite(t)
	need.Checkout(t, repoRoot)
	race.SkipSequential(t)
	partPrefix := filepath.Join(repoRoot, "reports", "testdata", "releases", "20270104T024743Z-")

	var out, progress bytes.Buffer
	dirs := map[string]string{}
	cmd := newOverviewCommand(func(_ context.Context, o bench.Options) (bench.Outcome, error) {
		if n := strings.Count(progress.String(), "/6 "); n != len(dirs) {
			t.Errorf("got %d answers after %d parts:\n%s", n, len(dirs), &progress)
		}

		dirs[o.Scenario.Name] = o.Dir
		part := strings.Replace(o.Scenario.Name, overview.Sustained, overview.Capacity, 1) // also a closed loop
		if err := os.CopyFS(o.Dir, os.DirFS(partPrefix+part)); err != nil {
			return bench.Outcome{}, err
		}
		stored, err := result.Open(o.Dir)
		if err != nil {
			return bench.Outcome{}, err
		}
		return bench.Outcome{Dir: o.Dir, Summary: stored.Summary}, nil
	})

	cmd.SetArgs([]string{"-o", t.TempDir()})
	cmd.SetOut(&out)
	cmd.SetErr(&progress)
	if err := cmd.ExecuteContext(t.Context()); err != nil {
		t.Fatal(err)
	}

	if want := "p50 commit latency"; !strings.Contains(progress.String(), want) {
		t.Errorf("got the progress\n%swant %q in it", &progress, want)
	}
	summary, _, _ := strings.Cut(out.String(), "report: ")
	wantOneScreen(t, strings.TrimPrefix(summary, "\n"), 33) // an empty line separates it from the progress
	wantOneScreen(t, compactSummaryOf(t, dirs["latency"]), 20)
}

func TestReportPrintsEachThresholdOnceAndQualifiesTheVerdict(t *testing.T) {
	for outcome, verdict := range map[result.GateOutcome]string{
		result.GatePassed:       "verdict: ok\n",
		result.GateInconclusive: "verdict: ok (for the measurement only; thresholds INCONCLUSIVE)\n",
		result.GateFailed:       "verdict: ok (for the measurement only; thresholds FAILED)\n",
	} {
		check := result.Check{Threshold: "outage<1s", Arm: "a\x1b", Outcome: outcome}
		r := reports.Rendered{Gate: &result.Gate{Outcome: outcome, Checks: slices.Repeat([]result.Check{check}, 100)}}
		line := "threshold: a : outage<1s: " + string(outcome) + "\n"

		var bench strings.Builder
		benchSummary{rendered: r, status: result.StatusOK, gates: line}.printCompact(&bench)
		for got, lines := range map[string]int{
			bench.String(): 1,
			summaryCompact.text(r, summaryCompact.gateLines(r.Gate)): 6,
			summaryFull.text(r, summaryFull.gateLines(r.Gate)):       100,
		} {
			if strings.Count(got, line) != lines || !strings.Contains(got, "\n"+verdict) {
				t.Errorf("got\n%swant %d lines %q, and %q", got, lines, line, verdict)
			}
		}
	}
}
