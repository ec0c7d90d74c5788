package versus_test

import (
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/analysis/gate"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/versus"
)

// checkGate evaluates the regression gate with a limit on one metric, and returns the outcome and its explanation.
// GateHeld means that the gate passed, and GateUnknown means that the comparison is inconclusive.
func checkGate(t *testing.T, c *versus.Comparison, metric string, limit float64) (result.GateOutcome, string) {
	t.Helper()
	outcome, lines, err := checkLimits(c, []gate.Limit{{Metric: metric, Most: limit}})
	if err != nil {
		t.Fatal(err)
	}
	return outcome, strings.Join(lines, "\n")
}

// suggestedValue returns the largest number that follows prefix in text.
func suggestedValue(t *testing.T, text, prefix string) (value int) {
	t.Helper()
	for _, m := range regexp.MustCompile(prefix+` (\d+)`).FindAllStringSubmatch(text, -1) {
		n, _ := strconv.Atoi(m[1])
		value = max(value, n)
	}
	if value == 0 {
		t.Fatalf("no number follows %q in\n%s", prefix, text)
	}
	return value
}

func TestHugeDifferenceIsConclusiveWithSingleRun(t *testing.T) {
	gen := newResultGenerator(t)
	for _, c := range []struct {
		factor  float64
		want    stats.Outcome
		outcome result.GateOutcome
	}{
		{383, stats.Worse, result.GateFailed}, {1.0 / 383, stats.Better, result.GatePassed},
		{8, stats.Inconclusive, result.GateInconclusive},
	} {
		got := compare(t, versus.Options{}, gen.result(1, 1, 1), gen.result(2, 1, c.factor))
		p50 := findRow(t, got, "transport=tcp", "response.p50")
		p99 := findRow(t, got, "transport=tcp", "response.p99")
		outcome, lines := checkGate(t, got, "response.p50", .1)
		if p50.Outcome != c.want || p99.Outcome != stats.Inconclusive || outcome != c.outcome {
			t.Errorf("latency factor %v: got verdicts %s for p50 and %s for p99, and gate %v: %s", c.factor, p50.Outcome,
				p99.Outcome, outcome, lines)
		}
	}

	// The latency of an overloaded result is only a lower bound, so its verdict can be Worse, but never Better.
	for factor, want := range map[float64]stats.Outcome{383: stats.Worse, 1.0 / 383: stats.Inconclusive} {
		candidate := gen.result(2, 1, factor)
		candidate.Summary.Findings = []result.Finding{{Arm: "transport=tcp", Severity: result.SeverityOverload}}
		c := compare(t, versus.Options{}, gen.result(1, 1, 1), candidate)
		if got := findRow(t, c, "transport=tcp", "response.p50").Outcome; got != want {
			t.Errorf("overloaded, latency factor %v: got verdict %s, want %s", factor, got, want)
		}
	}
}

func TestSuggestedFlagsMakeComparisonConclusive(t *testing.T) {
	gen := newResultGenerator(t)
	c := compare(t, versus.Options{}, gen.result(1, 3, 1), gen.result(2, 3, 1))
	outcome, lines := checkGate(t, c, "response.p50", .02)
	if runs := suggestedValue(t, lines, "--runs"); outcome != result.GateInconclusive || runs <= 3 {
		t.Errorf("got gate %v, want GateUnknown and a suggestion of more than 3 runs in\n%s", outcome, lines)
	}

	limit := float64(suggestedValue(t, lines, "a limit of"))
	if outcome, lines := checkGate(t, c, "response.p50", limit/100); outcome != result.GatePassed {
		t.Errorf("the gate does not pass with the suggested limit: %s", lines)
	}
	if outcome, _ := checkGate(t, c, "response.p50", (limit-1)/100); outcome == result.GatePassed {
		t.Errorf("the gate also passes with a limit below the suggested %v%%", limit)
	}

	for i, row := range c.Table().Rows { // --trials is the number of trials per run
		if r := c.Rows[i]; r.Arm == "transport=tcp" && r.Key.String() == "outage[leader-kill]" {
			if trials := suggestedValue(t, row[5].Text, "--trials"); 3*trials < r.Needed() || 3*(trials-1) >= r.Needed() {
				t.Errorf("got advice %q, want the minimum --trials that gives %d trials in 3 runs", row[5].Text, r.Needed())
			}
		}
	}

	// If a difference lies between the equivalence margin and the noise floor, more runs cannot make the comparison
	// conclusive. The advice is then a wider margin.
	o := versus.Options{Floor: gen.result(1, 8, 1.02)}
	c = compare(t, o, gen.result(1, 8, 1), gen.result(2, 8, 1.2))
	o.Threshold = float64(suggestedValue(t, c.Text(), "--equivalence-margin")) / 100
	c = compare(t, o, gen.result(1, 8, 1), gen.result(2, 8, 1.2))
	if got := findRow(t, c, "transport=tcp", "response.p50").Outcome; got != stats.Equivalent {
		t.Errorf("with the suggested equivalence margin of %v: got verdict %s, want Same", o.Threshold, got)
	}
}

// checkLimits returns the outcome of regression limits, and a line for each check that did not pass.
func checkLimits(c *versus.Comparison, limits []gate.Limit) (outcome result.GateOutcome, lines []string, err error) {
	if err := c.Check(limits, nil); err != nil {
		return "", nil, err
	}
	for _, check := range c.Gate.Checks {
		if check.Outcome != result.GatePassed {
			lines = append(lines, check.String())
		}
	}
	return c.Gate.Outcome, lines, nil
}
