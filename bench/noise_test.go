package bench

import (
	"testing"

	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/result"
)

func TestNoisyOnlyIfNoiseIsTheOnlyReason(t *testing.T) {
	for _, c := range []struct {
		validity []string
		noise    int
		want     bool
	}{
		{[]string{"late", "note: x"}, 1, true},
		{[]string{"late", "node 1 is down at the end"}, 1, false},
		{[]string{"the generator was late"}, 0, false}, // the wording does not decide
	} {
		b := &bench{Experiment: &experiment.Experiment{Arms: []*experiment.Arm{{Noise: c.noise}}}}
		s := result.Summary{Verdict: result.VerdictInvalid, Arms: []result.Arm{{Validity: c.validity}}}
		if got := b.noisy(s); got != c.want {
			t.Errorf("%q, %d of them noise: got %v", c.validity, c.noise, got)
		}
	}
}
