package gate_test

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/analysis/gate"
	"github.com/raftmark/raftmark/bench/result"
)

func mustParse(t *testing.T, texts ...string) []gate.Threshold {
	t.Helper()
	all, err := gate.ParseThresholds(texts)
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// checkResult returns the outcome of a threshold, and the lines of its checks.
func checkResult(threshold gate.Threshold, r *result.Result) (result.GateOutcome, string) {
	g := gate.Check(analysis.TabulateValues(r), []gate.Threshold{threshold})
	var lines []string
	for _, c := range g.Checks {
		lines = append(lines, c.String())
	}
	return g.Outcome, strings.Join(lines, "\n")
}

// check is like checkResult for one valid arm without its trials.
func check(threshold gate.Threshold, arm result.Arm) (result.GateOutcome, string) {
	return checkResult(threshold, resultOf(arm))
}

func resultOf(arms ...result.Arm) *result.Result {
	return &result.Result{Summary: result.Summary{Verdict: result.VerdictOK, Arms: arms}}
}
