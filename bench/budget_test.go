package bench

import (
	"path/filepath"
	"slices"
	"testing"

	"github.com/raftmark/raftmark/bench/internal/scenario"
	"github.com/raftmark/raftmark/bench/result"
)

// The budget is spent at once, so the experiment has one round.
func TestToyBudget(t *testing.T) {
	t.Parallel()
	s := toy(t)
	s.Faults, s.Budget, s.Axes = nil, scenario.Duration(ms), map[string][]string{"transport": {"tcp", "quic"}}
	outcome, err := Run(t.Context(), Options{
		Scenario: s, Dir: filepath.Join(t.TempDir(), "result"), Executable: executable(t), evenly: true,
		CalibrateEach: 10 * ms,
	})
	if err != nil {
		t.Fatal(err)
	}
	r, err := result.Open(outcome.Dir)
	if err != nil || r.Summary.Sequential == nil {
		t.Fatalf("got %v, or no sequential result", err)
	}
	for _, arm := range r.Summary.Arms {
		if arm.Safety.Violated() || arm.Safety.Acked == 0 || len(arm.SteadyRuns) > 0 {
			t.Errorf("%s: safety %+v and %d runs, want one safe run", arm.Name, arm.Safety, len(arm.SteadyRuns))
		}
		if r.Summary.Verdict == result.VerdictOK && !slices.Contains(r.Summary.Sequential.Final, arm.Name) {
			t.Errorf("%s is no longer a candidate after one round: %+v", arm.Name, r.Summary.Sequential)
		}
	}
}
