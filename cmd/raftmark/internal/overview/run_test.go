package overview

import (
	"errors"
	"testing"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/result"
)

func TestPartThatCannotStartOnItsHostsIsTheLast(t *testing.T) {
	failed := errors.New("host vm1: no answer")
	for name, c := range map[string]struct {
		part bench.Options
		arms []result.Arm
		want int
	}{
		"no start on hosts":      {part: bench.Options{Hosts: []string{"vm1"}}, want: 1},
		"no start on load host":  {part: bench.Options{LoadHost: "vm1"}, want: 1},
		"a failed run on hosts":  {part: bench.Options{Hosts: []string{"vm1"}}, arms: []result.Arm{{}}, want: 3},
		"no start without hosts": {want: 3},
	} {
		tried := 0
		errs := Run(t.Context(), []bench.Options{c.part, c.part, c.part}, func(int, bench.Options) (result.Summary, error) {
			tried++
			return result.Summary{Arms: c.arms}, failed
		})
		if tried != c.want || len(errs) != c.want || !errors.Is(errs[0], failed) {
			t.Errorf("%s: tried %d parts and got the errors %v, want %d failed parts", name, tried, errs, c.want)
		}
	}
}
