package result

import (
	"testing"

	"github.com/raftmark/raftmark/internal/finding"
)

func TestOnlyAllowedErrorsAndTheirMissedRateAreTolerated(t *testing.T) {
	errorsIn := func(run int) Finding {
		return NewFinding(finding.NotAcknowledged, run, finding.Values{"operations": 50, "offered": 1000})
	}
	rate := func(run int, achieved float64) Finding {
		return NewFinding(finding.RateNotAchieved, run,
			finding.Values{"achieved_per_s": achieved, "offered_per_s": 1000, "min_percent": 99})
	}

	shed := NewFinding(finding.NotAcknowledged, 1, finding.Values{"operations": 50, "offered": 1000, "shed": 1})

	for name, c := range map[string]struct {
		findings []Finding
		allowed  int64
		failing  int
	}{
		"allowed":             {[]Finding{errorsIn(1), rate(1, 950)}, 50, 0},
		"none allowed":        {[]Finding{errorsIn(1), rate(1, 950)}, 0, 2},
		"more than allowed":   {[]Finding{errorsIn(1), errorsIn(2)}, 99, 2},
		"a backlog too":       {[]Finding{errorsIn(1), rate(1, 900)}, 50, 1},
		"rate of another run": {[]Finding{errorsIn(1), rate(2, 950)}, 50, 1},
		"shed":                {[]Finding{shed, rate(1, 950)}, 50, 2},
		"another finding":     {[]Finding{errorsIn(1), NewFinding(finding.LatencyDrift, 1, nil)}, 50, 1},
	} {
		TolerateErrors(c.findings, c.allowed)
		failing := 0
		for _, f := range c.findings {
			if f.Severity.Fails() {
				failing++
			}
		}
		if failing != c.failing {
			t.Errorf("%s: %d findings fail, want %d", name, failing, c.failing)
		}
	}
}
