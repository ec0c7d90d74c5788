package steady

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
)

// The chart over time must not show a peak that the table of the steady state lacks.
func TestMaximumOverTimeAgreesWithTheTable(t *testing.T) {
	r := &result.Result{Timeline: []result.TimelineBin{
		{Arm: "a", StartUs: 0, WidthUs: 1e6, Phase: "warmup", P50Us: 900, MaxUs: 77_000},
		{Arm: "a", StartUs: 1e6, WidthUs: 1e6, Phase: "steady", P50Us: 900, MaxUs: 5540},
		{Arm: "a", StartUs: 2e6, WidthUs: 1e6, Phase: "steady", P50Us: 900, MaxUs: 12_500},
	}}

	r.Summary.Arms = []result.Arm{{
		Name: "a",
		Steady: &result.Steady{
			ResponseUs: result.Quantiles{Max: new(5540.0)},
			Whole:      &result.RunLatencies{ResponseUs: result.Quantiles{Max: new(12_500.0)}},
		},
	}}

	s := model.New(r)

	chart := string(MaximumTimeline(s).(page.Figure).CSV())
	if strings.Contains(chart, "77000") || !strings.Contains(chart, "12500") {
		t.Errorf("got %q, want the disturbed peak and not that of the warm-up", chart)
	}
	if got, want := Headline(s).Markdown(), "12.5 ms"; !strings.Contains(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestUndisturbedLatencyHasOneLabeledRow(t *testing.T) {
	for wholeUs, want := range map[float64]int{505: 0, 800: 1} {
		r := &result.Result{}
		r.Summary.Arms = []result.Arm{{
			Name: "a",
			Steady: &result.Steady{
				DurationS:  10,
				DisturbedS: 1,
				ResponseUs: result.Quantiles{N: 900, P50: new(500.0)},
				Whole:      &result.RunLatencies{ResponseUs: result.Quantiles{N: 1000, P50: &wholeUs}},
			},
		}}

		s := model.New(r)
		got := Headline(s).Markdown()
		if strings.Count(got, "a, undisturbed") != want || strings.Count(got, "500 µs") != want {
			t.Errorf("got %q, want %d rows with the undisturbed value", got, want)
		}
		if finding := Finding(s, s.Arms[0]); !strings.Contains(finding, format.Duration(wholeUs)) {
			t.Errorf("got %q, want the value of all of the time, %g µs", finding, wholeUs)
		}
	}
}
