package reports_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
)

func checkOf(threshold string, outcome result.GateOutcome, us float64) result.Check {
	return result.Check{
		Threshold: threshold, Arm: "transport=quic", Metric: metric.ResponseP99, Outcome: outcome,
		Limit: 5000, Unit: metric.Micros, Value: &us,
	}
}

// renderGate returns the first screens of a valid result with some checks, in HTML and Markdown, and the whole page.
func renderGate(t *testing.T, checks ...result.Check) (html, markdown, whole string) {
	t.Helper()
	gate := &result.Gate{Outcome: result.GatePassed, Checks: checks}
	for _, c := range checks {
		gate.Outcome = gate.Outcome.Worst(c.Outcome)
	}

	m := reporttest.Matrix{Axes: []string{"transport=tcp,quic"}, Runs: 3, Amend: func(s *result.Summary) { s.Gate = gate }}
	r := reporttest.Render(t, reporttest.Write(t, m.Write))
	whole = reporttest.Read(t, r.Page)
	markdown, _, _ = strings.Cut(reporttest.Read(t, r.Markdown), "\nConditions:")
	return capture(`<main(.*?)<nav`, whole), markdown, whole
}

func TestVerdictIsGreenOnlyIfAllThresholdsPassed(t *testing.T) {
	t.Parallel()
	for _, outcome := range []result.GateOutcome{result.GatePassed, result.GateInconclusive, result.GateFailed} {
		html, markdown, _ := renderGate(t, checkOf("response.p99<5ms", outcome, 6000))
		label := strings.ToUpper(string(outcome))
		reporttest.Contains(t, withoutTags(html), "Thresholds: "+label, "response.p99<5ms", "6.00")
		reporttest.Contains(t, markdown, "Thresholds: **"+label+"**", "6.00 ms", "QUIC")

		green := strings.Contains(html, "Verdict: <b>OK</b>")
		alone := strings.Contains(markdown, "Verdict: **OK**\n")
		if want := outcome == result.GatePassed; green != want || alone != want {
			t.Errorf("%s: got a green verdict %v and one without a remark %v, want %v", outcome, green, alone, want)
		}
	}
}

func TestFirstScreenHasTheWorstCheckOfEachThreshold(t *testing.T) {
	t.Parallel()
	checks := []result.Check{checkOf("passes<5ms", result.GatePassed, 1000)}
	for i := range 3000 {
		checks = append(checks, checkOf("fails<5ms", result.GateFailed, 6001+float64(i)))
		checks[len(checks)-1].At = fmt.Sprint("level ", i)
	}

	html, _, whole := renderGate(t, checks...)
	gate := capture(`<section class="gate(.*?)<div class="arms">`, html)
	if rows := strings.Count(gate, "<tr") - 1; rows != 6 {
		t.Errorf("got %d checks on the first screen, want 6", rows)
	}
	reporttest.Contains(t, withoutTags(gate), "3,001 checks: 3,000 failed and 1 passed", "passes<5ms", "level 2999",
		"80% above the limit", "2,995 more checks")
	reporttest.Contains(t, whole, `id="thresholds"`, "level 0<")
}
