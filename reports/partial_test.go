package reports_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
)

// If only one of two arms (benchmarked configurations) has a median latency, the table has it in the row of that arm.
func TestOnlyArmWithAValueKeepsIt(t *testing.T) {
	t.Parallel()
	o := reporttest.Small()
	o.Trials = 6
	o.Amend = func(s *result.Summary, _ *[]result.Trial) { s.Arms[1].Steady.ResponseUs.P50 = nil }
	cells := parseTerminal(reporttest.Render(t, reporttest.WriteTrials(t, o)).Compact, "").cells
	i := slices.Index(cells[0], "p50 latency")
	if i < 0 || !strings.HasSuffix(cells[1][i], " ms") || cells[2][i] != "n/a" {
		t.Errorf("got the table %q, want a p50 latency only for TCP", cells)
	}
}

// The verdict must not claim safety for writes that were not checked.
func TestVerdictClaimsOnlyCheckedSafety(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name             string
		amend            func(*result.Summary)
		want             string
		safetyComesFirst bool
	}{
		{"some writes overwritten", func(s *result.Summary) { s.Arms[0].Safety.Checkable -= 100 },
			"could be checked individually, and none was lost", false},
		{"all writes overwritten", func(s *result.Summary) { s.Arms[0].Safety.Checkable, s.Arms[1].Safety.Checkable = 0, 0 },
			"no acknowledged write could be checked individually", false},
		{"stored verdict is unsafe", func(s *result.Summary) { s.Verdict = result.VerdictUnsafe }, "UNSAFE", true},
	} {
		o := reporttest.Small()
		o.Amend = func(s *result.Summary, _ *[]result.Trial) { c.amend(s) }
		verdict := reporttest.Render(t, reporttest.WriteTrials(t, o)).Document.Verdict
		safety := verdict[len(verdict)-1]
		if c.safetyComesFirst {
			safety = verdict[0]
		}
		if !strings.Contains(safety, c.want) || strings.Contains(safety, "no acknowledged write was lost") {
			t.Errorf("%s: got the wrong safety statement: %q", c.name, safety)
		}
	}
}

// If the table has the outages of several fault kinds, its caption states the smallest number of trials among them.
func TestOverviewReportsSmallestSample(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	o := manyArmsAndFaults()
	o.Amend = func(s *result.Summary, trials *[]result.Trial) {
		*trials = slices.DeleteFunc(*trials, func(t result.Trial) bool {
			return (t.Kind == faultkind.LeaderPause && t.Trial > 2) || t.Kind == faultkind.Flapping && t.Arm == s.Arms[0].Name
		})
		for i := range s.Arms {
			arm := &s.Arms[i]
			for faultIndex := range arm.Faults {
				arm.Faults[faultIndex].Trials = 0
				for _, t := range *trials {
					if t.Arm == arm.Name && t.Kind == arm.Faults[faultIndex].Kind {
						arm.Faults[faultIndex].Trials++
					}
				}
			}
			arm.Faults = slices.DeleteFunc(arm.Faults, func(f result.FaultSummary) bool { return f.Trials == 0 })
		}
	}

	rendered := reporttest.Render(t, reporttest.WriteTrials(t, o))
	reporttest.Contains(t, rendered.Compact, "leader-pause", "2 to 6 trials")
}

func TestOverviewOfSingleArmHasNoComparison(t *testing.T) {
	t.Parallel()
	o := manyArmsAndFaults()
	o.Arms = o.Arms[:1]
	text := reporttest.Read(t, reporttest.Render(t, reporttest.WriteTrials(t, o)).Markdown)
	reporttest.Contains(t, text, "\n| fault ", "!## Ratios", "!inconclusive")
}
