package experiment

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/internal/scenario"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/clock"
)

// newBudgetedExperiment returns an experiment with arms a, b and c and the given time budget. inconclusiveUntil maps a
// comparison, such as "a b outage" (two arms and a metric), to the last round in which its outcome is inconclusive.
func newBudgetedExperiment(t *testing.T, budget time.Duration, inconclusiveUntil map[string]int) *Experiment {
	e := &Experiment{
		Dir: t.TempDir(), Scenario: scenario.Default(), Progress: StartProgress(nil, 0, 0), Clock: clock.New(),
	}
	t.Cleanup(e.Progress.Stop)
	for _, name := range []string{"a", "b", "c"} {
		e.AddArm(scenario.Arm{Name: name, Scenario: e.Scenario})
	}
	round := 0
	e.Deadline, e.Pairs = e.Clock.Now()+budget, func() (pairs []result.Pair) {
		round++
		for key, last := range inconclusiveUntil {
			if f := strings.Fields(key); round <= last {
				pairs = append(pairs, result.Pair{From: f[0], To: f[1], Metric: f[2]})
				pairs[len(pairs)-1].Outcome = "inconclusive"
			}
		}
		return pairs
	}
	return e
}

func TestLaterRoundsMeasureOnlyInconclusiveComparisons(t *testing.T) {
	for _, c := range []struct {
		budget      time.Duration
		runs, final string // the arms run in each round (uppercase: with fault trials), and Experiment.Final
	}{{time.Hour, "ABC cba cb BC", ""}, {0, "ABC", "abc"}} {
		e := newBudgetedExperiment(t, c.budget, map[string]int{"a b tail_mean": 1, "b c tail_mean": 2, "b c outage": 3})
		rounds := map[int]string{}
		for _, arm := range e.Arms {
			arm.Scenario.Faults = []scenario.FaultPlan{{}}
		}
		err := e.EachRun(t.Context(), func(_ context.Context, arm *Arm, number int, _ string) error {
			rounds[number] += map[bool]string{true: arm.Name, false: strings.ToUpper(arm.Name)}[arm.SteadyOnly]
			return nil
		})
		runs := strings.TrimSpace(fmt.Sprintln(rounds[1], rounds[2], rounds[3], rounds[4], rounds[5]))
		if final := strings.Join(e.Final, ""); err != nil || runs != c.runs || final != c.final {
			t.Errorf("budget %v: got runs %q, final arms %q and error %v; want runs %q and final arms %q", c.budget, runs,
				final, err, c.runs, c.final)
		}
	}
}

func TestExperimentStopsIfFirstRoundUsesHalfTheBudgetWithoutResult(t *testing.T) {
	for remaining, want := range map[time.Duration]int{59 * time.Minute: 3, 30 * time.Minute: 1} {
		e, rounds := newBudgetedExperiment(t, remaining, nil), 0
		e.Scenario.Budget, e.Scenario.Runs = scenario.Duration(time.Hour), 3
		err := e.EachRound(t.Context(), func(int, []*Arm) error { rounds++; return nil })
		if err != nil || rounds != want {
			t.Errorf("no valid comparison, %v of a 1 h budget remaining: got %d rounds and error %v, want %d rounds", remaining,
				rounds, err, want)
		}
	}
}

func TestRunsAreRepeatableExceptInAnOverlongFirstRound(t *testing.T) {
	for remaining, want := range map[time.Duration][]bool{59 * time.Minute: {true, true},
		30 * time.Minute: {false, true}} {
		e := newBudgetedExperiment(t, remaining, map[string]int{"a b tail_mean": 1})
		e.Scenario.Budget = scenario.Duration(time.Hour)
		repeatable := make([]bool, 2)
		err := e.EachRun(t.Context(), func(_ context.Context, _ *Arm, number int, _ string) error {
			repeatable[number-1] = e.Again > 0
			return nil
		})
		if err != nil || !slices.Equal(repeatable, want) {
			t.Errorf("%v of a 1 h budget remaining: got repeatable per round = %v and error %v, want %v", remaining, repeatable,
				err,
				want)
		}
	}
}
