package validity

import (
	"slices"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/finding"
)

func TestSaturatedLoadIsNoOverloadOfTheSystem(t *testing.T) {
	for run, want := range map[int]result.Finding{
		1: {Code: finding.LoadLimited, Severity: result.SeverityInvalid},
		2: {Code: finding.RateNotAchieved, Severity: result.SeverityOverload},
	} {
		found := append(one(finding.LoadLimited, nil), result.NewFinding(finding.RateNotAchieved, run, nil))
		failing := slices.DeleteFunc(Judge(found, Conditions{Scenario: scenario.Default()}),
			func(f result.Finding) bool { return !f.Severity.Fails() })
		if len(failing) != 1 || failing[0].Code != want.Code || failing[0].Severity != want.Severity {
			t.Errorf("a missed rate in run %d: got %v, want only %s as %s", run, failing, want.Code, want.Severity)
		}
	}
}

func TestSaturatedLoadIsInvalidIfItsAnswersFallBehind(t *testing.T) {
	for answered, want := range map[float64]result.Severity{0.55: result.SeverityInvalid, 0.99: result.SeverityWarning} {
		got := Judge(one(finding.LoadLimited, finding.Values{finding.Answered: answered}),
			Conditions{Scenario: scenario.Default()})
		if got[0].Severity != want {
			t.Errorf("%v answered: got %s, want %s", answered, got[0].Severity, want)
		}
	}
}

func TestSaturatedLoadExplainsNoSymptomOfAnotherRate(t *testing.T) {
	for at, want := range map[string]bool{"at 2000/s": true, "at 50% of the knee": false} {
		got := loadLimit([]result.Finding{
			result.NewFinding(finding.LoadLimited, 1, finding.Values{finding.At: "at 2000/s"}),
			result.NewFinding(finding.RateNotAchieved, 1, finding.Values{finding.At: at}),
		}, Conditions{})
		if got[0].Severity.Fails() != want || got[1].Severity.Fails() == want {
			t.Errorf("a missed rate %s: got %v, want the load to be its cause: %t", at, got, want)
		}
	}
}
