package overview

import (
	"errors"
	"testing"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/exit"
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

func TestOverloadAtTheChosenRateFailsOnlyAGatedPart(t *testing.T) {
	level := []result.ClosedPoint{{Proposers: 8, PerS: 1000, N: 1000}}
	measure := func(i int, _ bench.Options) (result.Summary, error) {
		if i == 0 {
			return result.Summary{Arms: []result.Arm{{Closed: level, ClosedRuns: [][]result.ClosedPoint{level}}}}, nil
		}
		return result.Summary{Findings: []result.Finding{{Severity: result.SeverityOverload}}}, exit.Error{Code: exit.Invalid}
	}

	for _, thresholds := range [][]string{nil, {"outage<1s"}} {
		parts := []bench.Options{
			{Scenario: bench.Scenario{Name: overview.Sustained}},
			{Scenario: bench.Scenario{Name: overview.Loaded, Thresholds: thresholds}},
		}
		if errs := Run(t.Context(), parts, measure); len(errs) != len(thresholds) {
			t.Errorf("with the thresholds %q, got the errors %v", thresholds, errs)
		}
	}
}
