package main

import (
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/result"
)

// The budget is the time limit of a benchmark. If a comparison is inconclusive, bench suggests a longer run.
func TestInconclusiveResultSuggestsLargerBudget(t *testing.T) {
	inconclusiveEstimate, conclusiveEstimate := result.Estimate{Outcome: "inconclusive"}, result.Estimate{Outcome: "worse"}
	args := strings.Fields("raftmark bench -o a --budget=5m -ob quick")
	for _, c := range []struct {
		summary result.Summary
		want    string
	}{
		{result.Summary{Effects: []result.Effect{{Metric: "response.p50", Estimate: conclusiveEstimate}}}, ""},
		{result.Summary{Effects: []result.Effect{{Metric: "response.p50", Estimate: inconclusiveEstimate}}},
			"some comparisons"},
		{result.Summary{Sequential: &result.Sequential{Pairs: []result.Pair{{Estimate: conclusiveEstimate}}}}, ""},
		{result.Summary{Sequential: &result.Sequential{Pairs: []result.Pair{{Estimate: conclusiveEstimate},
			{Estimate: inconclusiveEstimate}}}},
			"1 of 2 comparisons"},
	} {
		var out strings.Builder
		printUndecided(&out, bench.Scenario{Budget: bench.Duration(5 * time.Minute)}, c.summary, args)
		if c.want != "" {
			c.want += " inconclusive; to measure until decided: raftmark bench quick --budget 15m0s\n"
		}
		if out.String() != c.want {
			t.Errorf("got %q, want %q", out.String(), c.want)
		}
	}
}

// An arm is one configuration under test. The scenario has two arms, which need one minute each.
func TestBudgetTooShortForOneRunPerArmPrintsNote(t *testing.T) {
	for budget, wantNotes := range map[time.Duration]int{20 * time.Second: 1, time.Hour: 0} {
		s, err := bench.ParseScenario("s.yaml", []byte("name: s\nsteady: 1m\naxes: {transport: [tcp, quic]}"))
		if err != nil {
			t.Fatal(err)
		}
		var f benchFlags
		s.Budget = bench.Duration(budget)
		err = f.overrideBudget(&cobra.Command{}, "s.yaml", &s)
		if err != nil || len(f.notes) != wantNotes || s.Planned() < 2*time.Minute {
			t.Errorf("budget %v: got notes %q, planned duration %v, error %v; want %d notes and a duration of at least 2m",
				budget, f.notes, s.Planned(), err, wantNotes)
		}
	}
}
