package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/exit"
)

// The budget is the time limit of a benchmark. If a comparison is inconclusive, bench suggests a longer run.
func TestOnlyInconclusiveResultSuggestsACommand(t *testing.T) {
	inconclusiveEstimate := result.Estimate{Outcome: "inconclusive"}
	conclusiveEstimate := result.Estimate{Outcome: "worse"}
	imprecise := result.Pair{Estimate: conclusiveEstimate, Imprecise: true}
	args := withoutFlags(strings.Fields("raftmark bench -o a --budget=5m -ob quick"), "--budget", "-o")

	for _, c := range []struct {
		summary result.Summary
		want    string
	}{
		{result.Summary{
			Effects: []result.Effect{{Metric: "response.p50", Estimate: conclusiveEstimate}},
			Best:    []result.Best{{Metric: "response.p50"}},
		}, ""},
		{result.Summary{Effects: []result.Effect{{Metric: "response.p50", Estimate: conclusiveEstimate}}}, // unconfirmed
			"some comparisons inconclusive; to measure until decided"},
		{result.Summary{Effects: []result.Effect{{Metric: "response.p50", Estimate: inconclusiveEstimate}}},
			"some comparisons inconclusive; to measure until decided"},
		{result.Summary{Sequential: &result.Sequential{Pairs: []result.Pair{{Estimate: conclusiveEstimate}}}}, ""},
		{result.Summary{Sequential: &result.Sequential{Pairs: []result.Pair{{Estimate: conclusiveEstimate},
			{Estimate: inconclusiveEstimate}}}},
			"1 of 2 comparisons inconclusive; to measure until decided"},
		{result.Summary{Sequential: &result.Sequential{Precision: 0.05, Pairs: []result.Pair{imprecise}}},
			"1 of 1 comparison decided, but short of the precision of ±5%; to measure until precise"},
		{result.Summary{Sequential: &result.Sequential{
			Precision: 0.05,
			Pairs: []result.Pair{imprecise,
				{Estimate: inconclusiveEstimate, Imprecise: true}},
		}},
			"1 of 2 comparisons inconclusive, and 1 decided, but short of the precision of ±5%; to measure until decided"},
	} {
		var out strings.Builder
		printUndecided(&out, c.summary, args)
		if c.want != "" {
			c.want += ": raftmark bench quick\n"
		}
		if strings.ReplaceAll(out.String(), "\n  ", " ") != c.want {
			t.Errorf("got %q, want %q", out.String(), c.want)
		}
	}
}

// An arm is one configuration under test. The scenario has two arms, which need one minute each.
func TestBudgetTooShortForOneRunPerArmPrintsNote(t *testing.T) {
	for budget, wantNotes := range map[time.Duration]int{20 * time.Second: 1, time.Hour: 0} {
		s, err := scenario.Parse("s.yaml", []byte("name: s\nsteady: 1m\naxes: {transport: [tcp, quic]}"))
		if err != nil {
			t.Fatal(err)
		}
		var f benchFlags
		s.Budget = scenario.Duration(budget)
		_, err = f.overrideBudget(&cobra.Command{}, "s.yaml", &s)
		if err != nil || len(f.notes) != wantNotes || s.Planned() < 2*time.Minute {
			t.Errorf("budget %v: got notes %q, planned duration %v, error %v; want %d notes and a duration of at least 2m",
				budget, f.notes, s.Planned(), err, wantNotes)
		}
	}
}

func TestAdviceToResumeAllowsFiveRounds(t *testing.T) {
	s, err := scenario.Parse("s.yaml", []byte("name: s\nsteady: 1m\nbudget: 1s\naxes: {transport: [tcp, quic]}"))
	if err != nil {
		t.Fatal(err)
	}
	o := bench.Outcome{Dir: t.TempDir()}
	if err := os.WriteFile(filepath.Join(o.Dir, result.CheckpointFile), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	advice := new(benchFlags).continuation(s, o)
	if got, _ := time.ParseDuration(advice[len(advice)-1]); got < 10*time.Minute || got > 15*time.Minute {
		t.Errorf("got %q, want a budget for five rounds of two minutes", advice)
	}
	restart := new(benchFlags).continuation(s, bench.Outcome{Dir: t.TempDir()})
	if got, want := restart[len(restart)-1], advice[len(advice)-1]; got != want {
		t.Errorf("without a checkpoint: got the budget %s, want %s", got, want)
	}
}

func TestAdviceResumesOnlyAResultWithACheckpoint(t *testing.T) {
	s := scenario.Scenario{Budget: scenario.Duration(5 * time.Minute)}
	o := bench.Outcome{Dir: t.TempDir()}
	advice := func() string { return strings.Join(new(benchFlags).continuation(s, o), " ") }
	if got := advice(); strings.Contains(got, "--resume") || !strings.HasSuffix(got, " --budget 15m0s") {
		t.Errorf("without a checkpoint: got %q, want the same command with a larger budget", got)
	}
	if err := os.WriteFile(filepath.Join(o.Dir, result.CheckpointFile), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if got, want := advice(), " bench --resume "+o.Dir+" --budget 10m0s"; !strings.HasSuffix(got, want) {
		t.Errorf("got %q, want the suffix %q", got, want)
	}
}

func TestResumeRejectsWhatWouldChangeTheScenario(t *testing.T) {
	for flags, want := range map[string]string{
		"--budget 1m quick":        "scenario quick: must be left out",
		"--budget 1m -L nodes=3,5": "--axis: must be left out",
		"--budget 1m -o x":         "--output: must be left out",
		"-q":                       "needs the time to add",
		"--budget 1m -q":           "manifest.json is missing",
	} {
		cmd := newBenchCommand()
		cmd.SilenceErrors = true
		cmd.SilenceUsage = true
		cmd.Args = cobra.ArbitraryArgs
		cmd.SetArgs(append(strings.Fields(flags), "--resume", t.TempDir()))
		if err := cmd.Execute(); exit.Of(err) != exit.UsageError || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want a usage error with %q", flags, err, want)
		}
	}
}
