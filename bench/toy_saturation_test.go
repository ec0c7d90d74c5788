package bench

import (
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
)

// TestSaturationSearchEndToEnd runs a short search for the maximum sustainable rate on three real processes. It passes
// whether or not the cluster sustains the offered rates.
func TestSaturationSearchEndToEnd(t *testing.T) {
	t.Parallel()
	s := toyScenario(t)
	search := scenario.DefaultSaturation()
	const second = scenario.Duration(time.Second)
	search.From = 400
	search.To = 800
	search.Growth = 2
	search.Refine = 0
	search.SLOP99 = 5 * second
	search.Warmup = second / 10
	search.Hold = second
	search.Shares = []float64{0.5}
	search.ShareHold = 2 * second
	s.Faults = nil
	s.Saturation = &search
	dir := filepath.Join(t.TempDir(), "result")
	outcome, err := Run(t.Context(), Options{
		Scenario:      s,
		Dir:           dir,
		Executable:    executable(t),
		CalibrateEach: 20 * ms,
		Report:        func(u Update) { t.Log(u) },
	})
	if err != nil {
		t.Fatal(err)
	}

	arm := outcome.Summary.Arms[0]
	t.Logf("verdict %s: %q", outcome.Summary.Verdict, arm.Validity)
	if outcome.Summary.Verdict == result.VerdictUnsafe || arm.Safety.Lost != 0 || arm.Safety.Linearizable != "ok" ||
		arm.Safety.Checkable != arm.Safety.Acked || arm.Safety.Acked < 300 {
		t.Errorf("got verdict %s and safety report %+v, want a linearizable history with at least 300 writes, all verified",
			outcome.Summary.Verdict, arm.Safety)
	}

	r, err := result.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	if arm.Saturation == nil || arm.Steady != nil || len(r.Saturation) == 0 || r.Saturation[0].RatePerS != 400 {
		t.Fatalf("got saturation summary %+v and attempts %+v, want a search that starts at 400/s and no steady phase",
			arm.Saturation, r.Saturation)
	}

	for i, row := range r.Saturation {
		if row.OfferedPerS < row.RatePerS*0.7 || row.OfferedPerS > row.RatePerS*1.4 || row.N == 0 ||
			(i > 0 && row.FromUs < r.Saturation[i-1].ToUs) {
			t.Errorf("got attempt %+v, want samples at about the configured rate, and no overlap with the previous attempt", row)
		}
	}

	for _, phase := range []string{result.SaturationSearch, observe.PhaseSettle} {
		if !slices.ContainsFunc(r.Timeline, func(b result.TimelineBin) bool { return b.Phase == phase }) {
			t.Errorf("the timeline has no phase %q", phase)
		}
	}
}

// The search finds the maximum sustainable rate in short attempts, each at one offered rate. A longer attempt must then
// confirm that rate, and no attempt may lose a write.
func TestSaturationSearchConfirmsMaximumRate(t *testing.T) {
	t.Parallel()
	s := toyScenario(t)
	search := scenario.DefaultSaturation()
	const second = scenario.Duration(time.Second)
	search.From = 400
	search.To = 800
	search.Growth = 2
	search.Refine = 0
	search.SLOP99 = 5 * second
	search.Warmup = second / 10
	search.Hold = second
	search.Confirm = 2 * second
	search.Shares = nil
	s.Faults = nil
	s.Saturation = &search
	dir := filepath.Join(t.TempDir(), "result")
	outcome, err := Run(t.Context(), Options{
		Scenario:      s,
		Dir:           dir,
		Executable:    executable(t),
		CalibrateEach: 20 * ms,
	})
	if err != nil {
		t.Fatal(err)
	}

	arm := outcome.Summary.Arms[0]
	if outcome.Summary.Verdict == result.VerdictUnsafe || arm.Safety.Lost != 0 || arm.Safety.Acked == 0 {
		t.Errorf("got verdict %s and safety report %+v, want acknowledged writes and none lost", outcome.Summary.Verdict,
			arm.Safety)
	}

	r, err := result.Open(dir)
	if err != nil {
		t.Fatal(err)
	}

	// A busy host can invalidate every short attempt, which leaves no rate to confirm.
	foundRate := arm.Saturation.Runs[0].BurstPerS != nil
	confirmed := slices.ContainsFunc(r.Saturation, func(row result.SaturationRow) bool {
		return row.ToUs-row.FromUs >= 2e6 && row.OK > 0
	})
	if foundRate != confirmed || arm.Saturation.ConfirmS != 2 || arm.Saturation.Method != result.MethodDescent {
		t.Errorf("got saturation summary %+v and attempts %+v, want a 2 s confirmation if and only if a rate was found",
			arm.Saturation, r.Saturation)
	}
}

func TestSaturationAttemptsShareOnePreload(t *testing.T) {
	t.Parallel()
	const second = scenario.Duration(time.Second)
	search := scenario.DefaultSaturation()
	search.From = 400
	search.To = 800
	search.Refine = 0
	search.SLOP99 = 5 * second
	search.Hold = second
	search.Shares = nil

	s := toyScenario(t)
	s.Faults = nil
	s.Saturation = &search
	s.Load.KeyDist = "uniform"
	s.Load.Keys = 100
	s.Load.ReadShare = 0.5

	outcome, err := Run(t.Context(), Options{
		Scenario:      s,
		Dir:           filepath.Join(t.TempDir(), "result"),
		Executable:    executable(t),
		CalibrateEach: 20 * ms,
	})
	if err != nil {
		t.Fatal(err)
	}

	arm := outcome.Summary.Arms[0]
	if arm.Reads.Hits == 0 || arm.Reads.Misses > 0 || arm.Safety.Linearizable != "ok" || arm.Safety.Checkable > 100 {
		t.Errorf("got %+v and %+v, want only hits, and a linearizable history of 100 keys", arm.Reads, arm.Safety)
	}
}
