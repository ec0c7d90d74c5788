package study

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/analysis/stacks"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
)

// A study measures a list of cells. A cell is one combination of network conditions and load.
func TestEachCellHasValidScenario(t *testing.T) {
	for name, c := range map[string]struct {
		plan        Plan
		cells       int
		maxDuration time.Duration
	}{"quick": {Quick().Plan(), 12, 30 * time.Minute}, "full": {Full().Plan(), 30, 2 * time.Hour}} {
		names := map[string]bool{}
		plannedDuration := time.Duration(0)
		for _, cell := range c.plan.Cells {
			s, err := c.plan.scenario(cell)
			if err != nil {
				t.Fatalf("%s: %v", cell.Name(), err)
			}
			if err := s.Validate(); err != nil {
				t.Errorf("%s: %v", cell.Name(), err)
			}
			if len(s.Axes["stack"]) != len(cell.Stacks) || (s.Runs != c.plan.Runs && cell.Load != stacks.Capacity()) {
				t.Errorf("%s: got %d runs of the transport stacks %v, want %d runs of %v", cell.Name(), s.Runs, s.Axes["stack"],
					c.plan.Runs, cell.Stacks)
			}
			if s.Link.Bandwidth != cell.Bandwidth {
				t.Errorf("%s: got the bandwidth %v", cell.Name(), s.Link.Bandwidth)
			}
			plannedDuration += s.Planned()
			names[cell.Name()] = true
		}

		if len(names) != c.cells || plannedDuration > c.maxDuration || plannedDuration < c.maxDuration/2 {
			t.Errorf("%s: got %d cells with a planned duration of %v, "+
				"want %d cells with a planned duration of at most %v, and at least half as long", name, len(names),
				plannedDuration, c.cells, c.maxDuration)
		}
	}
}

// portablePlan returns the quick plan without TLS. Outside the network lab, a user other than root may not be allowed
// to choose TCP's congestion control.
func portablePlan() Plan {
	plan := Quick().Plan()
	for i := range plan.Cells {
		plan.Cells[i].Stacks = []string{stacks.QUIC, stacks.FEC}
	}
	return plan
}

func TestFinishedCellsAreNotMeasuredAgain(t *testing.T) {
	dir := t.TempDir()
	plan := portablePlan()
	plan.Cells = plan.Cells[:4]
	for _, c := range plan.Cells[:3] {
		writeCell(t, dir, plan, c, "{}")
	}

	errStop := errors.New("stopped by the test")
	ctx, cancel := context.WithCancelCause(t.Context())
	var startedCells []string
	err := Run(ctx, Options{
		Dir:  dir,
		Plan: plan,
		Begin: func(c Cell, finishedCount, cells int) {
			startedCells = append(startedCells, c.Name())
			if finishedCount != 3 || cells != 4 {
				t.Errorf("%d of %d cells are finished, want 3 of 4", finishedCount, cells)
			}
			cancel(errStop)
		},
	})
	if err == nil || len(startedCells) != 1 || startedCells[0] != plan.Cells[3].Name() {
		t.Errorf("got started cells %v and error %v, want only the last cell and an error", startedCells, err)
	}
}

// writeCell writes the scenario and summary files of a cell, as if the cell had been measured.
func writeCell(t *testing.T, dir string, plan Plan, c Cell, summary string) {
	t.Helper()
	s, err := plan.scenario(c)
	if err != nil {
		t.Fatal(err)
	}
	text, err := scenario.Marshal(s)
	if err != nil {
		t.Fatal(err)
	}
	cellDir := filepath.Join(dir, CellsDir, c.Name())
	err = errors.Join(os.MkdirAll(cellDir, 0o755), os.WriteFile(filepath.Join(cellDir, result.ScenarioFile), text, 0o600),
		os.WriteFile(filepath.Join(cellDir, result.SummaryFile), []byte(summary), 0o600))
	if err != nil {
		t.Fatal(err)
	}
}

func TestCellFromBusyHostIsMeasuredAgain(t *testing.T) {
	dir := t.TempDir()
	plan := portablePlan()
	plan.Cells = plan.Cells[:1]
	writeCell(t, dir, plan, plan.Cells[0],
		`{"arms": [{"validity": ["run 1: the wire was late: the machine was too busy"]}]}`)
	remeasured := false
	ctx, cancel := context.WithCancel(t.Context())
	_ = Run(ctx, Options{
		Dir:   dir,
		Plan:  plan,
		Begin: func(Cell, int, int) { remeasured = true; cancel() },
	}) // canceled early
	if !remeasured {
		t.Error("a cell that was invalid because of a busy host was not measured again")
	}
}

// Notes and warnings do not invalidate a cell. A cell that lost writes is kept, even if the host was busy.
func TestCellWithWarningsOrLostWritesIsNotMeasuredAgain(t *testing.T) {
	for _, summary := range []string{
		`{"arms": [{"validity": ["note: measured again: run 1: the generator was late",
			"warning: host-loss trial 1: the generator was late"]}]}`,
		`{"arms": [{"validity": ["run 1: the generator was late"], "safety": {"lost": 3}}]}`,
	} {
		dir := t.TempDir()
		plan := portablePlan()
		plan.Cells = plan.Cells[:1]
		writeCell(t, dir, plan, plan.Cells[0], summary)
		err := Run(t.Context(), Options{
			Dir:  dir,
			Plan: plan,
			Begin: func(Cell, int, int) {
				t.Errorf("the cell was measured again: %s", summary)
			},
		})
		if err != nil {
			t.Error(err)
		}
	}
}

func TestCellsFromDifferentPlanAreRejected(t *testing.T) {
	dir := t.TempDir()
	plan := portablePlan()
	writeCell(t, dir, plan, plan.Cells[0], "{}")
	plan.Runs--
	if err := Run(t.Context(), Options{Dir: dir, Plan: plan}); err == nil || !strings.Contains(err.Error(), "--output") {
		t.Errorf("got %v, want a hint to use another directory", err)
	}
}

func TestBudgetAppliesToLoadsButNotToCapacity(t *testing.T) {
	plan := Quick().Plan().WithBudget(time.Hour)
	for _, c := range plan.Cells {
		want := scenario.Duration(5 * time.Minute)
		if c.Load == stacks.Capacity() {
			want = 0
		}
		s, err := plan.scenario(c)
		if err = errors.Join(err, s.Validate()); err != nil || s.Budget != want {
			t.Errorf("%s: got a budget of %v and error %v, want %v", c.Name(), s.Budget, err, want)
		}
	}
}

func TestHeavyLoadSkipsStacksWithFarTooLittleCapacity(t *testing.T) {
	for _, c := range []struct {
		capacities []float64
		want       []string
	}{
		{[]float64{1700, 7000, 1500, 7000}, []string{stacks.Cubic, stacks.BBR, stacks.FEC}},
		{[]float64{100, 100, 100, 7000}, []string{stacks.BBR, stacks.FEC}},
	} {
		var summary result.Summary
		for i, stack := range stacks.All() {
			name := stacks.ArmPrefix + stack
			summary.Arms = append(summary.Arms, result.Arm{
				Name:     name,
				Steady:   &result.Steady{OfferedPerS: 8000, AchievedPerS: c.capacities[i]},
				Validity: []string{"run 1: achieved 120.0/s of 200.0/s offered: below 99 %"},
			})
		}

		text, err := json.Marshal(summary)
		if err != nil {
			t.Fatal(err)
		}

		dir := t.TempDir()
		plan := Quick().Plan()
		writeCell(t, dir, plan, plan.Cells[0], string(text))
		got, err := Folder{Path: dir}.withoutSlowStacks(plan.Cells[1])
		if err != nil || !slices.Equal(got.Stacks, c.want) {
			t.Errorf("capacities %v: got stacks %v and error %v, want %v", c.capacities, got.Stacks, err, c.want)
		}

		// A finished cell keeps its stacks if the capacity is measured again.
		writeCell(t, dir, plan, plan.Cells[1], `{"arms": [{"name": "stack=quic"}]}`)
		if got, err := (Folder{Path: dir}).withoutSlowStacks(plan.Cells[1]); !slices.Equal(got.Stacks, []string{"quic"}) {
			t.Errorf("finished cell: got stacks %v and error %v, want only quic", got.Stacks, err)
		}
	}
}

func TestCellIsFinishedIfMeasuredWithAtLeastRequestedBudget(t *testing.T) {
	dir := t.TempDir()
	storedPlan := Quick().Plan().WithBudget(time.Hour)
	c := storedPlan.Cells[1]
	writeCell(t, dir, storedPlan, c, "{}")
	for budget, want := range map[time.Duration]bool{time.Minute: true, time.Hour: true, 2 * time.Hour: false} {
		s, err := Quick().Plan().WithBudget(budget).scenario(c)
		if err != nil {
			t.Fatal(err)
		}
		if got, err := (Folder{Path: dir}).Finished(c.Name(), s); got != want || (err == nil) != want {
			t.Errorf("budget %v: got finished = %v and error %v, want finished = %v", budget, got, err, want)
		}
	}
}

func TestDecidedCellIsFinishedWithALargerBudget(t *testing.T) {
	storedPlan := Quick().Plan().WithBudget(time.Hour)
	c := storedPlan.Cells[1]
	s, err := Quick().Plan().WithBudget(2 * time.Hour).scenario(c)
	if err != nil {
		t.Fatal(err)
	}
	for outcome, want := range map[string]bool{"worse": true, "inconclusive": false} {
		dir := t.TempDir()
		writeCell(t, dir, storedPlan, c, `{"sequential": {"pairs": [{"outcome": "`+outcome+`"}]}}`)
		if got, err := (Folder{Path: dir}).Finished(c.Name(), s); got != want || (err == nil) != want {
			t.Errorf("%s, without a checkpoint: got finished = %v and error %v, want finished = %v", outcome, got, err, want)
		}
	}
}
