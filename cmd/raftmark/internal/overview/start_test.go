package overview

import (
	"testing"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
)

func TestSearchStartsBelowTheLowestPeak(t *testing.T) {
	arm := func(perS ...float64) (a result.Arm) {
		for _, x := range perS {
			a.Closed = append(a.Closed, result.ClosedPoint{PerS: x})
		}
		return a
	}

	for name, c := range map[string]struct {
		arms        []result.Arm
		given, want scenario.Rate
	}{
		"two transports":  {arms: []result.Arm{arm(90_000, 250_000), arm(200_000, 80_000)}, want: 50_000},
		"no closed loop":  {},
		"an arm failed":   {arms: []result.Arm{arm(250_000), arm()}},
		"above the range": {arms: []result.Arm{arm(1e7)}, want: 512_000},
		"set by the user": {arms: []result.Arm{arm(250_000)}, given: 2000, want: 2000},
	} {
		search := &scenario.Saturation{To: 512_000, Start: c.given, TimeMax: 1}
		parts := []bench.Options{
			{Scenario: scenario.Scenario{Name: overview.Capacity}},
			{Scenario: scenario.Scenario{Name: overview.Throughput, Saturation: search}},
		}

		got := scenario.Rate(-1)
		Run(t.Context(), parts, func(_ int, part bench.Options) (result.Summary, error) {
			if s := part.Scenario.Saturation; s != nil {
				got = s.Start
			}
			return result.Summary{Arms: c.arms}, nil
		})
		if got != c.want || search.Start != c.given {
			t.Errorf("%s: got the start %v, and %v in the caller's scenario, want %v and %v", name, got, search.Start,
				c.want, c.given)
		}
	}
}
