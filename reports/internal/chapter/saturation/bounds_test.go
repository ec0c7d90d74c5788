package saturation

import (
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/reports/internal/model"
)

func TestCautionNamesTheOneCauseOfABound(t *testing.T) {
	words := []string{"load generator", "host", "link", "maximum rate", "disk", "out of time", "invalid"}
	for _, c := range []struct {
		bound, cause string
		finding      result.FindingCode
		want         string
	}{
		{bound: result.BoundSystem},
		{bound: result.BoundGenerator, cause: result.CauseGenerator, want: "load generator"},
		{bound: result.BoundGenerator, cause: result.CauseHost, want: "host"},
		{bound: result.BoundGenerator, cause: result.CauseLoad, want: "link"},
		{bound: result.BoundRange, cause: result.CauseRate, want: "maximum rate"},
		{bound: result.BoundRange, cause: result.CauseDisk, want: "disk"},
		{bound: result.BoundRange, cause: result.CauseTime, want: "out of time"},

		// Earlier releases stored no cause.
		{bound: result.BoundGenerator, want: "invalid"},
		{bound: result.BoundRange, finding: finding.SearchRangeLimit, want: "maximum rate"},
		{bound: result.BoundRange, finding: finding.SearchDiskLimit, want: "disk"},
	} {
		run := result.SaturationRun{Run: 1, KneePerS: new(1000.0), Bound: c.bound, Cause: c.cause}
		arm := &model.Arm{Name: "a", Saturation: &result.Saturation{Runs: []result.SaturationRun{run, run}}}
		s := &model.Study{Result: &result.Result{}}
		s.Summary.Findings = []result.Finding{{Code: c.finding, Arm: "a", Run: 1}}

		got := boundCautions(s, []search{{Arm: arm}})
		text := strings.Join(got, " ")
		named := slices.DeleteFunc(slices.Clone(words), func(w string) bool { return !strings.Contains(text, w) })
		if len(got) > 1 || strings.Join(named, ", ") != c.want {
			t.Errorf("%+v: got %q, want at most one sentence, which names only %q", c, got, c.want)
		}
	}
}

func TestTableOfADescentKeepsTheLastMissAndTheWindow(t *testing.T) {
	row := func(run int, outcome string) result.SaturationRow {
		return result.SaturationRow{Run: run, Outcome: outcome, ConfirmS: 30}
	}
	rows := []result.SaturationRow{
		row(1, "invalid"), row(1, "missed"), row(1, "held"), row(1, "missed"), row(2, "missed"), row(2, "missed"),
	}
	for i, want := range []bool{true, false, false, false, true, false} {
		if got := fellFurther(rows[i:]); got != want {
			t.Errorf("row %d: got omitted = %t, want %t", i, got, want)
		}
	}
}

func TestTitleDoesNotCallAnUnstableKneeSustained(t *testing.T) {
	arm := &model.Arm{Saturation: &result.Saturation{SLOP99Us: 50_000}}
	s := &model.Study{Result: &result.Result{}}
	for failed, want := range map[float64]string{
		0:    "the cluster sustains 5,000/s with p99 within 50 ms",
		4000: "the cluster reaches 5,000/s with p99 within 50 ms, but also missed that limit at 4,000/s",
	} {
		x := search{Arm: arm, knee: result.Value{Value: 5000, Unit: metric.PerSecond}, failed: failed}
		if got := opening(s, x).Title; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
