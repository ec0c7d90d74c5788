package layout

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/model"
)

// Each run counts its stalls with its own limit and for its own time, so no arm may get the numbers of another.
func TestStallCountsKeepTheirOwnLimitAndDuration(t *testing.T) {
	const rounds = 12
	arm := func(name string, limitUs, durationS float64, perRound int) result.Arm {
		a := result.Arm{Name: "build=" + name}
		a.Steady = &result.Steady{DurationS: durationS, StallUs: limitUs, Stalls: rounds * perRound}
		for range rounds {
			a.SteadyRuns = append(a.SteadyRuns, result.SteadyRun{Stalls: perRound})
		}
		return a
	}

	for name, c := range map[string]struct {
		other result.Arm
		want  string
	}{
		"same terms": {
			arm("elm", 50e3, 24, 0),
			"Stalls of 50 ms or more, in 24 s per setting: 12 with “ash” and 0 with “elm”. " +
				"“ash” stalls more often than “elm”. A",
		},
		"higher limit": {
			arm("elm", 835e3, 24, 0),
			"Stalls of 50 ms or more, and of at least 10 times their run's median, in 24 s per setting: " +
				"12 with “ash” and 0 with “elm”. A",
		},
		"shorter time": {
			arm("elm", 50e3, 12, 1), "Stalls of 50 ms or more: 12 in 24 s with “ash” and 12 in 12 s with “elm”. A",
		},
	} {
		r := &result.Result{Summary: result.Summary{Arms: []result.Arm{arm("ash", 50e3, 24, 1), c.other}}}
		if got, _ := stalls(model.New(r)); !strings.HasPrefix(got, c.want) {
			t.Errorf("%s: got %q, want it to begin with %q", name, got, c.want)
		}
	}
}
