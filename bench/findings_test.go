package bench

import (
	"cmp"
	"errors"
	"slices"
	"testing"

	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/finding"
)

// decisions holds every decision that depends on the findings (the errors, warnings and notes) of a result.
type decisions struct {
	verdict              result.Verdict
	invalidReasonCount   int
	invalidOnlyFromNoise bool
	overloaded           bool
}

// decisionsFor summarizes two arms (benchmark configurations), of which the first has findings with the given codes. It
// writes the summary, reads it back, and returns the resulting decisions.
func decisionsFor(t *testing.T, codes ...result.FindingCode) decisions {
	t.Helper()
	arms := []*experiment.Arm{
		experiment.NewArm(scenario.Arm{Name: "a", Scenario: scenario.Default()}),
		experiment.NewArm(scenario.Arm{Name: "b", Scenario: scenario.Default()}),
	}
	for _, code := range codes {
		arms[0].Report(code, 1, finding.Values{"code": "late-sends", "severity": "invalid"})
	}

	b := &bench{Experiment: &experiment.Experiment{Arms: arms}, kind: noopKind{}}
	w, err := result.Create(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(w.WriteManifest(result.Manifest{}), w.WriteSummary(b.summary(false, nil))); err != nil {
		t.Fatal(err)
	}

	r, err := result.Open(w.Dir())
	if err != nil {
		t.Fatal(err)
	}

	s := r.Summary
	if got := s.Arms[1].Reasons(); len(got) > 0 {
		t.Errorf("findings %s: the second arm is invalid for the reasons %q, want it unaffected", codes, got)
	}
	return decisions{s.Verdict, len(s.Arms[0].Reasons()), noisy(s), s.Has("a", result.SeverityOverload)}
}

// Decisions must depend on the codes of findings, not on their messages. The test cannot run in parallel, because it
// modifies the global catalog of findings.
func TestVerdictIsIndependentOfMessageWording(t *testing.T) {
	type codes = []result.FindingCode
	const invalid = result.VerdictInvalid
	originalCatalog := slices.Clone(finding.Catalog())
	t.Cleanup(func() { copy(finding.Catalog(), originalCatalog) })

	for _, wording := range []string{"", "the generator was late: the machine was too busy", "all is well"} {
		for i := range finding.Catalog() {
			finding.Catalog()[i].Message = cmp.Or(wording, originalCatalog[i].Message)
		}
		for _, c := range []struct {
			codes codes
			want  decisions
		}{
			{codes{finding.CPUSteal, finding.MeasuredAgain}, decisions{verdict: result.VerdictOK}},
			{codes{finding.GeneratorLate, finding.LateSends, finding.CPUSteal}, decisions{invalid, 2, true, false}},
			{codes{finding.LatencyDrift}, decisions{invalid, 1, false, false}},
			{codes{finding.LatencyDrift, finding.SharedHost, finding.TailCliff}, decisions{invalid, 1, false, false}},
			{codes{finding.LatencyDrift, finding.DiskStalled}, decisions{invalid, 1, false, false}},
			{codes{finding.LatencyDrift, finding.HostPaused}, decisions{invalid, 1, false, false}},
			{codes{finding.LatencyDrift, finding.HostBusy}, decisions{invalid, 1, false, false}},
			{codes{finding.LatencyDrift, finding.CPUSteal}, decisions{invalid, 1, false, false}},
			{codes{finding.RateNotAchieved}, decisions{invalid, 1, false, true}},
			{codes{finding.RateNotAchieved, finding.DiskStalled}, decisions{invalid, 1, false, true}},
			{codes{finding.NotAcknowledged, finding.DiskStalled}, decisions{invalid, 1, false, false}},
			{codes{finding.LatencyDrift, finding.NoFailover, finding.DiskStalled}, decisions{invalid, 2, false, false}},
			{codes{finding.GeneratorLate, finding.ClockStep}, decisions{invalid, 2, true, false}},
			{codes{finding.GeneratorLate, finding.ServerDown}, decisions{invalid, 2, false, false}},
			{codes{finding.RateNotAchieved, finding.LateSends, finding.NotSettled}, decisions{invalid, 2, false, true}},
			{codes{finding.GeneratorLate, finding.WritesLost}, decisions{verdict: result.VerdictUnsafe, invalidReasonCount: 2}},
		} {
			if got := decisionsFor(t, c.codes...); got != c.want {
				t.Errorf("findings %s with the message %q: got decisions %+v, want %+v", c.codes, wording, got, c.want)
			}
		}
	}
}
