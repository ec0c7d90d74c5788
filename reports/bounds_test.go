package reports_test

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/reports/resulttest"
)

// A summary may omit the caveat that explains a bound, so the number itself must have the mark.
func TestBoundKeepsItsMark(t *testing.T) {
	t.Parallel()
	busyLoop := reporttest.Matrix{Axes: []string{"transport=tcp"}, Runs: 1, Noise: 1e-9}
	busyLoop.Edit = func(a *result.Arm) { a.Closed[0].Disturbed = true }

	busyTrials := reporttest.Small()
	busyTrials.Arms = []string{"transport=tcp"}
	busyTrials.Amend = func(s *result.Summary, trials *[]result.Trial) {
		for i := range s.Arms[0].Faults {
			s.Arms[0].Faults[i].Disturbed = true
		}
		for i := range *trials {
			(*trials)[i].ReadOutageMs = 777
		}
	}

	sparseTrials := reporttest.Small()
	sparseTrials.Arms = []string{"transport=tcp"}
	sparseTrials.Amend = func(_ *result.Summary, trials *[]result.Trial) {
		for i, trial := range *trials {
			(*trials)[i].OutageIdleMs = trial.OutageMs / 2
		}
	}

	for name, c := range map[string]struct {
		write         func(string) error
		compact, full []string
	}{
		"closed loop on a busy host": {
			busyLoop.Write,
			[]string{"commits ≥ 2,520/s", "Throughput ≥ 2,520/s", "≤ 25.4 ms", "≥ marks a lower bound, because"},
			[]string{"≥ 2,520/s ≤ 12.7 ms ≤ 25.4 ms"},
		},
		"outage on a busy host": {
			func(dir string) error { return resulttest.Write(dir, busyTrials) },
			[]string{"outage is ≤ 257 ms", "3 trials ≤ "},
			[]string{"leader-kill 3 ≤ 257 ms ≤ ", "≤ 777 ms"},
		},
		"outage under a sparse load": {
			func(dir string) error { return resulttest.Write(dir, sparseTrials) },
			[]string{"outage is ≤ 257 ms", "3 trials ≤ ", "Time without a leader"},
			[]string{"leader-kill 3 ≤ 257 ms ≤ "},
		},
		"ratio to one overloaded run": {
			reporttest.Matrix{Axes: []string{"pipelining=on,off"}, Runs: 1, Offered: 2000}.Write,
			[]string{"on ≥ 2,000/s 12.7 ms", "1,761/s ≥ 5.00 s ≥ 5.00 s overloaded", "its latencies are lower bounds"},
			[]string{"≥ 1.14 [no interval]"},
		},
		"ratio of one overloaded run among others": {
			reporttest.Matrix{Axes: []string{"batching=on,off", "pipelining=on,off"}, Runs: 1, Offered: 2000}.Write,
			[]string{"≥ 5.00 s ≥ 5.00 s ≥ 395 overloaded"},
			[]string{"≥ 395 [no interval]"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := reporttest.Render(t, reporttest.Write(t, c.write))
			reporttest.Contains(t, strings.Join(strings.Fields(r.Compact), " "), c.compact...)
			reporttest.Contains(t, strings.Join(strings.Fields(r.Headline), " "), c.full...)
		})
	}
}
