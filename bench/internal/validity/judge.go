package validity

import (
	"slices"

	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
)

// Conditions describes how an arm was measured.
type Conditions struct {
	Scenario scenario.Scenario
	Rounds   int                   // the number of steady phases
	Faults   []result.FaultSummary // the outcome of the trials
	// HostLostIn is the run that failed after a host was lost, or 0.
	HostLostIn int
	// ToleratedErrors is the number of unacknowledged operations that the thresholds on the error rate allow.
	ToleratedErrors int64
}

// RoundsMin replaces a lower Conditions.Rounds while more rounds can follow, so that one unsteady round does not end an
// experiment.
const RoundsMin = 2

// trials reports whether the experiment is a steady phase with optional fault trials.
func (c Conditions) trials() bool { return scenario.KindOf(c.Scenario).Section == "" }

// Rule is an exception to the default severities.
type Rule struct {
	Name string
	Text string // for the manual
	// apply may change the findings in place.
	apply func([]result.Finding, Conditions) []result.Finding
}

// Judge returns the findings with their final severities. It does not modify its arguments.
func Judge(findings []result.Finding, c Conditions) []result.Finding {
	findings = observe.Copies(findings)
	for _, rule := range Rules() {
		findings = rule.apply(findings, c)
	}
	return findings
}

// Broken returns the findings by which interference makes a single run invalid. Repeating the run can avoid them.
func Broken(findings []result.Finding, s scenario.Scenario) []result.Finding {
	findings = Judge(findings, Conditions{Scenario: s, Rounds: RoundsMin})
	return slices.DeleteFunc(findings, func(f result.Finding) bool { return !f.Noise() })
}

// set returns a rule that gives a severity to the findings for which applies returns true.
func set(
	severity result.Severity, applies func(result.Finding, Conditions) bool,
) func([]result.Finding, Conditions) []result.Finding {
	return func(findings []result.Finding, c Conditions) []result.Finding {
		for i, f := range findings {
			if applies(f, c) {
				findings[i].Severity = severity
			}
		}
		return findings
	}
}

func is(f result.Finding, codes ...result.FindingCode) bool { return slices.Contains(codes, f.Code) }
