package bench

import (
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/finding"
)

// With a time budget, the benchmark measures the arms (configurations) in rounds and drops those that are clearly
// worse. A budget of 1 ms allows only one round, which must not drop any arm.
func TestExhaustedTimeBudgetStopsAfterOneRound(t *testing.T) {
	t.Parallel()
	s := toyScenario(t)
	s.Faults, s.Budget, s.Axes = nil, scenario.Duration(ms), map[string][]string{"transport": {"tcp", "quic"}}
	outcome, err := Run(t.Context(), Options{
		Scenario:      s,
		Dir:           filepath.Join(t.TempDir(), "result"),
		Executable:    executable(t),
		CalibrateEach: 10 * ms,
	})
	if err != nil {
		t.Fatal(err)
	}

	r, err := result.Open(outcome.Dir)
	if err != nil || r.Summary.Sequential == nil {
		t.Fatalf("got error %v or a summary without the round-by-round comparison (Summary.Sequential), want neither", err)
	}

	for _, arm := range r.Summary.Arms {
		if arm.Safety.Violated() || arm.Safety.Acked == 0 || len(arm.SteadyRuns) > 0 {
			t.Errorf("arm %s: got safety report %+v and %d per-run statistics, want writes without violations and 0 statistics",
				arm.Name,
				arm.Safety, len(arm.SteadyRuns))
		}
		// A busy host can cause a backlog, after which the round is repeated in whole runs.
		codes := map[result.FindingCode]bool{}
		for _, f := range r.Summary.FindingsOf(arm.Name) {
			codes[f.Code] = true
		}
		if codes[finding.InSlices] == codes[finding.WholeRuns] || arm.Steady.DurationS < time.Duration(s.Steady).Seconds() {
			t.Errorf("arm %s: got findings %v and a steady phase of %v s, want slices or the reason for whole runs, and %v",
				arm.Name, codes, arm.Steady.DurationS, s.Steady)
		}
		if r.Summary.Verdict == result.VerdictOK && !slices.Contains(r.Summary.Sequential.Final, arm.Name) {
			t.Errorf("arm %s was dropped from the comparison after only one round: %+v", arm.Name, r.Summary.Sequential)
		}
	}
}
