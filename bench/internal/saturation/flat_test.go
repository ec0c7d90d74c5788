package saturation

import (
	"testing"

	"github.com/raftmark/raftmark/bench/result"
)

func TestFlatCurveEndsAtItsHighestNearMiss(t *testing.T) {
	const knee, limitUs = 50_000, 50_000
	for name, c := range map[string]struct {
		edit func(*result.SaturationRow)
		want float64
	}{
		"near miss far above the knee": {func(*result.SaturationRow) {}, 90_000},
		"close to the knee":            {func(r *result.SaturationRow) { r.RatePerS = 60_000 }, 0},
		"far above the limit":          {func(r *result.SaturationRow) { r.P99Us = 101_000 }, 0},
		"overloaded":                   {func(r *result.SaturationRow) { r.AchievedPerS = 88_000 }, 0},
		"failed operations":            {func(r *result.SaturationRow) { r.OK-- }, 0},
		"one stall":                    {func(r *result.SaturationRow) { r.ToUs = 100_000 }, 0},
		"burst":                        {func(r *result.SaturationRow) { r.ConfirmS = 0 }, 0},
		"invalid":                      {func(r *result.SaturationRow) { r.Outcome = result.OutcomeInvalid }, 0},
	} {
		row := result.SaturationRow{
			Phase: result.SaturationSearch, Outcome: result.OutcomeMissed, ConfirmS: 30, ToUs: 4_800_000,
			RatePerS: 90_000, OfferedPerS: 90_000, AchievedPerS: 89_900, N: 432_000, OK: 432_000, P99Us: 70_000,
		}
		c.edit(&row)
		if got := flatTo([]result.SaturationRow{row}, knee, limitUs, true); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
