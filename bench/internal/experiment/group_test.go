package experiment

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/finding"
)

const ms = time.Millisecond

// sliceScript runs an experiment in slices, without clusters. Its log has an arm's name for each slice, and the name in
// uppercase for each recorded run.
type sliceScript struct {
	*Experiment
	log       string
	latency   time.Duration
	slice     func(arm string, length time.Duration) (time.Duration, error)
	disturbed func(arm string) bool
	startErr  map[string]error
}

func newSliceScript(t *testing.T) *sliceScript {
	s := &sliceScript{
		Experiment: newBudgetedExperiment(t, 0, nil),
		disturbed:  func(string) bool { return false },
		slice:      func(_ string, length time.Duration) (time.Duration, error) { return length, nil },
	}
	s.Pairs = nil
	s.Scenario.Interleave = scenario.InterleaveSlices
	for _, arm := range s.Arms {
		arm.Scenario.Nodes = 1
	}
	return s
}

func (s *sliceScript) run(_ context.Context, arm *Arm, number int, _ string) error {
	if err := s.startErr[arm.Name]; err != nil {
		return err
	}
	if arm.Participant != nil {
		_, err := arm.Participant.TakeTurns(Load{
			Length: 480 * ms,
			WarmUp: func() (time.Duration, error) { return s.latency, nil },
			Slice: func(_, length time.Duration) (time.Duration, error) {
				s.log += arm.Name
				return s.slice(arm.Name, length)
			},
		})
		if err != nil {
			return err
		}
	}

	var why []result.Finding
	if s.disturbed(arm.Name) {
		why = append(why, result.NewFinding(finding.ClockStep, 0, nil))
	}
	if s.Replace(arm, number, why, "", finding.Values{}) {
		return ErrAgain
	}

	s.log += strings.ToUpper(arm.Name)
	return nil
}

func (s *sliceScript) allHave(code result.FindingCode) bool {
	return !slices.ContainsFunc(s.Arms, func(a *Arm) bool { return !has(code)(a) })
}

func TestArmsTakeTurnsInSlicesThatAreLongComparedWithLatency(t *testing.T) {
	for latency, cycles := range map[time.Duration]int{ms: 4, 2 * ms: 2, 50 * ms: 1} {
		s := newSliceScript(t)
		s.latency = latency
		if err := s.EachRun(t.Context(), s.run); err != nil || len(s.log) != 3*cycles+3 || !s.allHave(finding.InSlices) {
			t.Fatalf("latency %v: got %q and error %v, want %d cycles, and a note for each arm", latency, s.log, err, cycles)
		}
		for cycle := range slices.Chunk([]byte(s.log), 3) {
			if sorted := string(slices.Sorted(slices.Values(cycle))); sorted != "abc" && string(cycle) != "ABC" {
				t.Errorf("latency %v: got %q, want one turn per arm in each cycle, and then the records in order", latency, s.log)
			}
		}
	}
}

func TestExtendedSliceShortensLaterOnes(t *testing.T) {
	s := newSliceScript(t)
	measured := map[string]time.Duration{}
	s.slice = func(arm string, length time.Duration) (time.Duration, error) {
		if arm == "b" && measured[arm] == 0 {
			length += 200 * ms
		}
		measured[arm] += length
		return length, nil
	}
	err := s.EachRun(t.Context(), s.run)
	if err != nil || measured["a"] != 480*ms || measured["b"] != 480*ms || strings.Count(s.log, "b") != 3 {
		t.Errorf("got %q, times %v and error %v, want 480 ms per arm, and three turns for b", s.log, measured, err)
	}
}

// failSlices makes the slices mislead for which fails returns true. It counts them from 1.
func (s *sliceScript) failSlices(fails func(n int) bool) {
	n := 0
	s.latency = 50 * ms // one slice per arm
	s.slice = func(_ string, length time.Duration) (time.Duration, error) {
		n++
		if fails(n) {
			return 0, &MisleadingError{Why: "a backlog", Stalled: true}
		}
		return length, nil
	}
}

// shape returns the log with a dot for each slice, and a plus for each recorded run.
func (s *sliceScript) shape() string {
	return strings.NewReplacer("a", ".", "b", ".", "c", ".", "A", "+", "B", "+", "C", "+").Replace(s.log)
}

func TestMisleadingSlicesAreRetriedAndThenReplacedForAWhile(t *testing.T) {
	for name, c := range map[string]struct {
		fails     func(n int) bool
		want      string
		discarded int
		whole     bool
	}{
		"once":   {func(n int) bool { return n == 1 }, ". ...+++ ...+++ ...+++ ...+++", 1, false},
		"twice":  {func(n int) bool { return n <= 2 }, ". . +++ ...+++ ...+++ ...+++", 2, true},
		"always": {func(int) bool { return true }, ". . +++ . . +++ +++ . . +++", 6, true},
	} {
		s := newSliceScript(t)
		s.Scenario.Runs = 4
		s.failSlices(c.fails)
		err := s.EachRun(t.Context(), s.run)
		if err != nil || s.shape() != strings.ReplaceAll(c.want, " ", "") || s.allHave(finding.WholeRuns) != c.whole {
			t.Errorf("%s: got %q and error %v, want %q, and a note about whole runs: %v", name, s.shape(), err, c.want, c.whole)
		}
		discarded := 0
		for _, arm := range s.Arms {
			for _, f := range arm.Findings {
				if f.Code == finding.StallDiscarded {
					discarded++
				}
			}
		}
		if discarded != c.discarded || !has(finding.StallDiscarded)(s.Arms[s.log[0]-'a']) {
			t.Errorf("%s: got %d warnings, want one for each of the %d discarded rounds", name, discarded, c.discarded)
		}
	}
}

func TestTrendNeedsManyAgreeingSlices(t *testing.T) {
	for name, c := range map[string]struct {
		rounds  [][]float64
		failsIn int
	}{
		"two agreeing slices":       {[][]float64{{2, 2}, {1, 0.9, 1.1, 1, 0.9, 1}}, 0},
		"two slices in every round": {slices.Repeat([][]float64{{2, 2}}, 4), 4},
		"growing queue":             {[][]float64{slices.Repeat([]float64{1.5}, 8)}, 1},
		"slow start":                {[][]float64{slices.Repeat([]float64{0.7}, 8)}, 1},
		"half of the slices":        {[][]float64{slices.Repeat([]float64{0.99, 9}, 4)}, 0},
		"one round among many":      {[][]float64{slices.Repeat([]float64{1}, 32), slices.Repeat([]float64{2}, 16)}, 0},
	} {
		failsIn := 0
		history := &sliceHistory{}
		for i, trends := range c.rounds {
			l := Load{history: history, Review: func() (time.Duration, []float64) { return ms, trends }}
			if l.review() != nil {
				failsIn = cmp.Or(failsIn, i+1)
			}
		}
		if failsIn != c.failsIn {
			t.Errorf("%s: got a trend in round %d, want %d", name, failsIn, c.failsIn)
		}
	}
}

func TestSlicesAreSizedFromWarmLatency(t *testing.T) {
	history := &sliceHistory{}
	for _, want := range []time.Duration{480 * ms, 120 * ms} {
		got, _, err := takeTurns(rand.New(rand.NewPCG(1, 1)), []Load{{
			Length:  480 * ms,
			history: history,
			WarmUp:  func() (time.Duration, error) { return 20 * ms, nil },
			Slice:   func(_, length time.Duration) (time.Duration, error) { return length, nil },
			Review:  func() (time.Duration, []float64) { return ms, nil },
		}})
		if err != nil || got.slice != want {
			t.Errorf("got slices of %v and error %v, want %v", got.slice, err, want)
		}
	}
}

func TestUnsuitableScenarioIsMeasuredInWholeRuns(t *testing.T) {
	for name, change := range map[string]func(*scenario.Scenario){
		"faults with a lease": func(s *scenario.Scenario) {
			s.Faults = []scenario.FaultPlan{{}}
			s.Node = map[string]string{"reads": "lease"}
		},
		"ramp":    func(s *scenario.Scenario) { s.Load.Schedule = "ramp" },
		"remote":  func(s *scenario.Scenario) { s.Placement = scenario.PlacementRemote },
		"too big": func(s *scenario.Scenario) { s.Nodes = 1 << 20 },
	} {
		s := newSliceScript(t)
		change(&s.Arms[1].Scenario)
		if err := s.EachRun(t.Context(), s.run); err != nil || s.log != "ABC" || !s.allHave(finding.WholeRuns) {
			t.Errorf("%s: got %q and error %v, want whole runs, and a note about those", name, s.log, err)
		}
	}
}

func TestBrokenRoundIsRepeatedForAllArms(t *testing.T) {
	s := newSliceScript(t)
	s.RepeatsLeft = 1
	s.latency = 50 * ms
	s.disturbed = func(arm string) bool { return arm == "b" }
	err := s.EachRun(t.Context(), s.run)
	if err != nil || len(s.log) != 9 || !strings.HasSuffix(s.log, "ABC") || !s.allHave(finding.MeasuredAgain) {
		t.Errorf("got %q and error %v, want two cycles, of which the second is recorded, and a note for each arm", s.log, err)
	}
}

func TestFailureOfOneArmEndsRoundWithoutRecordingOthers(t *testing.T) {
	failure := errors.New("failure")
	atStart := newSliceScript(t)
	inSlice := newSliceScript(t)
	atStart.startErr = map[string]error{"b": failure}
	inSlice.slice = func(arm string, length time.Duration) (time.Duration, error) {
		return length, map[string]error{"b": failure}[arm]
	}
	for _, s := range []*sliceScript{atStart, inSlice} {
		err := s.EachRun(t.Context(), s.run)
		if !errors.Is(err, failure) || !strings.Contains(fmt.Sprint(err), "of b") || s.log != strings.ToLower(s.log) {
			t.Errorf("got %q and error %v, want the failure of b, and no recorded run", s.log, err)
		}
	}
}

func TestRoundIsLongIfPairNeedsItAndBudgetAllows(t *testing.T) {
	for budget, want := range map[time.Duration]bool{time.Hour: true, time.Minute: false} {
		e := newBudgetedExperiment(t, budget, nil)
		for _, arm := range e.Arms {
			arm.Scenario.Load.Rate = 100
		}
		pair := result.Pair{
			From: "a", To: "b",
			NeedsLongRun: true,
		}
		e.lengthen(e.Arms, []result.Pair{pair})
		operations := 100 * time.Duration(e.Arms[0].ScenarioOfRun().Steady).Seconds()
		if long := operations > analysis.LongRunOperations; long != want {
			t.Errorf("budget %v: got a run of %.0f operations, want a long one: %v", budget, operations, want)
		}
	}
}

func TestResumedRoundIsShortIfALongOneDoesNotFit(t *testing.T) {
	for budget, want := range map[time.Duration]bool{24 * time.Hour: true, 0: false} {
		e := newBudgetedExperiment(t, budget, nil)
		e.Last = &Checkpoint{Rounds: 2, Next: names(e.Arms), Took: time.Hour} // that round was long too
		for _, arm := range e.Arms {
			arm.Scenario.Load.Rate, arm.Long, arm.Took = 100, true, time.Minute
		}
		e.FitNextRound()
		if err := e.Afford(3, expected(e.Arms)); err != nil || e.Arms[0].Long != want {
			t.Errorf("budget %v: got the error %v, want a round that fits, and is long: %v", budget, err, want)
		}
		if left := e.Deadline - e.Clock.Now(); left > max(budget, 5*time.Minute) {
			t.Errorf("budget %v: got %v, want no more than one short round needs", budget, left)
		}
	}
}

func TestUnknownProcessesOfOneArmConcernAllArmsInSlices(t *testing.T) {
	s := newSliceScript(t)
	s.Arms[1].ReportOnce(finding.ProcessesUnknown, nil)

	err := s.EachRun(t.Context(), s.run)
	if err != nil || !s.allHave(finding.ProcessesUnknown) {
		t.Errorf("got error %v and findings %v, want the warning for each arm", err, s.Arms[0].Findings)
	}
}

func TestEachArmLearnsHowFarItIsBehindTheFastest(t *testing.T) {
	s := newSliceScript(t)
	done := map[string]int64{"a": 80, "b": 100, "c": 95}
	got := map[string]int64{}
	err := s.EachRun(t.Context(), func(_ context.Context, arm *Arm, _ int, _ string) error {
		_, err := arm.Participant.CatchUp(nil, done[arm.Name], func(missing int64) error {
			got[arm.Name] = missing
			return nil
		})
		return err
	})
	if want := map[string]int64{"a": 20, "b": 0, "c": 5}; err != nil || !maps.Equal(got, want) {
		t.Errorf("got %v and the error %v, want %v", got, err, want)
	}
}
