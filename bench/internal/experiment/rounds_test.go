package experiment

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/clock"
)

// newBudgetedExperiment returns an experiment with arms a, b and c and the given time budget. inconclusiveUntil maps a
// comparison, such as "a b outage" (two arms and a metric), to the last round in which its outcome is inconclusive.
func newBudgetedExperiment(t *testing.T, budget time.Duration, inconclusiveUntil map[string]int) *Experiment {
	e := &Experiment{
		Dir:      t.TempDir(),
		Scenario: scenario.Default(),
		Progress: StartProgress(nil, 0, 0),
		Clock:    clock.New(),
	}
	t.Cleanup(e.Progress.Stop)

	e.Scenario.Interleave = scenario.InterleaveRuns
	for _, name := range []string{"a", "b", "c"} {
		e.AddArm(scenario.Arm{Name: name, Scenario: e.Scenario})
	}

	round := 0
	e.Deadline, e.Pairs = e.Clock.Now()+budget, func() (pairs []result.Pair) {
		round++
		for key, lastRound := range inconclusiveUntil {
			if fields := strings.Fields(key); round <= lastRound {
				pairs = append(pairs, result.Pair{From: fields[0], To: fields[1], Metric: fields[2]})
				pairs[len(pairs)-1].Outcome = "inconclusive"
			}
		}
		return pairs
	}
	return e
}

// In the cases below, runs lists the arms that each round measures, with an uppercase letter for a run that includes
// fault trials. finalArms lists the arms that were still being measured when the time budget ran out.
func TestLaterRoundsMeasureOnlyInconclusiveComparisons(t *testing.T) {
	for _, c := range []struct {
		budget          time.Duration
		runs, finalArms string
	}{{time.Hour, "ABC cba cb BC", ""}, {0, "ABC", "abc"}} {
		e := newBudgetedExperiment(t, c.budget, map[string]int{"a b tail_mean": 1, "b c tail_mean": 2, "b c outage": 3})
		armsByRound := map[int]string{}
		for _, arm := range e.Arms {
			arm.Scenario.Faults = []scenario.FaultPlan{{}}
		}
		err := e.EachRun(t.Context(), func(_ context.Context, arm *Arm, round int, _ string) error {
			armsByRound[round] += map[bool]string{true: arm.Name, false: strings.ToUpper(arm.Name)}[arm.SteadyOnly]
			return nil
		})
		runs := strings.TrimSpace(fmt.Sprintln(armsByRound[1], armsByRound[2], armsByRound[3], armsByRound[4],
			armsByRound[5]))
		if finalArms := strings.Join(e.Final, ""); err != nil || runs != c.runs || finalArms != c.finalArms {
			t.Errorf("budget %v: got runs %q, final arms %q and error %v, want runs %q and final arms %q", c.budget, runs,
				finalArms, err, c.runs, c.finalArms)
		}
	}
}

func TestPairedWholeRunsWithTheSameLoadAreAdjacent(t *testing.T) {
	var arms []*Arm
	for _, name := range []string{
		"log=pebble,rate=100", "log=pebble,rate=200", "log=segments,rate=100", "log=segments,rate=200",
	} {
		arm := &Arm{}
		arm.Name = name
		arms = append(arms, arm)
	}

	for interleave, want := range map[string][]string{
		scenario.InterleaveRounds: {"log=pebble,rate=100", "log=segments,rate=100"},
		scenario.InterleaveRuns:   names(arms),
	} {
		e := &Experiment{Arms: arms, Scenario: scenario.Scenario{Interleave: interleave}}
		if got := names(e.groups(arms)[0]); !slices.Equal(got, want) {
			t.Errorf("%s: got the first group %q, want %q", interleave, got, want)
		}
	}
}

func TestImpreciseLatenciesDoNotStarveFaultTrials(t *testing.T) {
	latency := result.Pair{
		From: "a", To: "b", Metric: "tail_mean", Imprecise: true,
		Outcome: "worse",
	}
	for _, outageOpen := range []bool{true, false} {
		e := newBudgetedExperiment(t, time.Hour, nil)
		outage := latency
		outage.Metric = "outage"
		outage.Imprecise = outageOpen
		e.Pairs = func() []result.Pair { return []result.Pair{latency, outage} }
		e.Arms[0].Scenario.Faults = []scenario.FaultPlan{{}}
		if arms := e.next(1, e.Arms); len(arms) != 2 || arms[0].SteadyOnly == outageOpen {
			t.Errorf("outage open = %t: got arms %q with SteadyOnly = %t, want a and b, with trials only for an open outage",
				outageOpen, names(arms), e.Arms[0].SteadyOnly)
		}
	}
}

func TestExperimentStopsIfFirstRoundUsesHalfTheBudgetWithoutResult(t *testing.T) {
	for remainingBudget, want := range map[time.Duration]int{59 * time.Minute: 3, 30 * time.Minute: 1} {
		e := newBudgetedExperiment(t, remainingBudget, nil)
		rounds := 0
		e.Scenario.Budget = scenario.Duration(time.Hour)
		e.Scenario.Runs = 3
		err := e.EachRound(t.Context(), func(int, []*Arm) error { rounds++; return nil })
		if err != nil || rounds != want {
			t.Errorf("no valid comparison, %v of a 1 h budget remaining: got %d rounds and error %v, want %d rounds",
				remainingBudget, rounds, err, want)
		}
	}
}

func TestRunsAreNotRepeatedIfFirstRoundUsesHalfTheBudget(t *testing.T) {
	for remainingBudget, want := range map[time.Duration][]bool{
		59 * time.Minute: {true, true},
		30 * time.Minute: {false, true},
	} {
		e := newBudgetedExperiment(t, remainingBudget, map[string]int{"a b tail_mean": 1})
		e.Scenario.Budget = scenario.Duration(time.Hour)
		repeatableByRound := make([]bool, 2)
		err := e.EachRun(t.Context(), func(_ context.Context, _ *Arm, round int, _ string) error {
			repeatableByRound[round-1] = e.RepeatsLeft > 0
			return nil
		})
		if err != nil || !slices.Equal(repeatableByRound, want) {
			t.Errorf("%v of a 1 h budget remaining: got repeats allowed per round = %v and error %v, want %v", remainingBudget,
				repeatableByRound, err, want)
		}
	}
}
