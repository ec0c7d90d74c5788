package gate_test

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/analysis/gate"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
)

func TestErrorRateThreshold(t *testing.T) {
	steady := func(s result.Steady) result.Arm { return result.Arm{Steady: &s} }
	busy := func(undisturbed result.ErrorCounts) result.Arm {
		return steady(result.Steady{OK: 900, Unknown: 100, DisturbedS: 1, UndisturbedErrors: undisturbed})
	}
	closed := result.Arm{ClosedRuns: [][]result.ClosedPoint{
		{{Proposers: 1, Offered: 10}, {Proposers: 8, Offered: 500, Failed: 20}},
		{{Proposers: 1, Offered: 10}, {Proposers: 8, Offered: 500}},
	}}
	faults := result.Arm{Steady: &result.Steady{OK: 1000}, Faults: []result.FaultSummary{{Kind: "leader-kill"}}}
	trials := []result.Trial{
		{Kind: "leader-kill", OK: 450, Unknown: 50},
		{Kind: "leader-kill", OK: 500},
		{Kind: "leader-kill", Arm: "other", Failed: 500},
	}

	for _, c := range []struct {
		text string
		arm  result.Arm
		want result.GateOutcome
		says string
	}{
		{"errors<1%", steady(result.Steady{OK: 991, Failed: 2, Unknown: 3, Shed: 4}), result.GatePassed, "0.9% (9 of 1000"},
		{"errors<0.009", steady(result.Steady{OK: 991, Failed: 2, Unknown: 3, Shed: 4}), result.GateFailed, "0.9%"},
		{"errors<1%", steady(result.Steady{Failed: 10}), result.GateFailed, "100%"},
		{"errors<0.1%", steady(result.Steady{OK: 3000}), result.GatePassed, "0% (0 of 3000"},
		{"errors<0.1%", steady(result.Steady{OK: 2999}), result.GateInconclusive, "needs 3000"},
		{"errors<1%", steady(result.Steady{}), result.GateInconclusive, "is not measured"},
		{"errors<1%", busy(result.ErrorCounts{Operations: 800}), result.GateInconclusive, "undisturbed"},
		{"errors<1%", busy(result.ErrorCounts{}), result.GateInconclusive, "only a bound"},
		{"errors<1%", busy(result.ErrorCounts{Errors: 8, Operations: 800}), result.GateFailed, "10%"},
		{"errors<3%", closed, result.GatePassed, "2% (20 of 1000"},
		{"errors<1%", closed, result.GateFailed, "proposers=8"},
		{"errors[proposers=1]<1%", closed, result.GateInconclusive, "needs 300"},
		{"errors<1%", result.Arm{Closed: []result.ClosedPoint{{N: 9000}}}, result.GateInconclusive, "is not measured"},
		{"errors<1%", faults, result.GatePassed, "0 of 1000"},
		{"errors[leader-kill]<1%", faults, result.GateFailed, "5% (50 of 1000"},
		{"errors[power-loss]<1%", faults, result.GateInconclusive, "is not measured"},
	} {
		r := &result.Result{Summary: result.Summary{Verdict: result.VerdictOK, Arms: []result.Arm{c.arm}}, Trials: trials}
		held, lines := checkResult(mustParse(t, c.text)[0], r)
		if held != c.want || !strings.Contains(lines, c.says) {
			t.Errorf("got %q, want %s and %q", lines, c.want, c.says)
		}
	}
}

func TestErrorRateTakesOnlyAnUpperShare(t *testing.T) {
	for _, text := range []string{
		"errors<0", "errors<1", "errors<100%", "errors<5ms", "errors>1%", "errors.p99<1%", "errors[knee]<1%", "errors<NaN",
		"errors<=1%",
	} {
		if _, err := gate.ParseThreshold(text); err == nil {
			t.Errorf("%s was accepted", text)
		}
	}
}

func TestErrorsAreToleratedOnlyWithinEveryLimit(t *testing.T) {
	series := analysis.Samples(&result.Result{}, &result.Arm{Steady: &result.Steady{OK: 980, Failed: 20}})
	for texts, want := range map[string]int64{
		"errors<5%":               20,
		"errors<2%":               0,
		"errors<5% errors<1%":     0,
		"response.p50<1s":         0,
		"errors[leader-kill]<50%": 0,
	} {
		if got := gate.ToleratedErrors(mustParse(t, strings.Fields(texts)...), series); got != want {
			t.Errorf("%s tolerates %d errors, want %d", texts, got, want)
		}
	}
}

func TestLatencyThatErrorsReachPassesNoThreshold(t *testing.T) {
	us := new(100.0)
	steady := &result.Steady{OK: 9800, Unknown: 200, ResponseUs: result.Quantiles{N: 10_000, P50: us, P99: us, Max: us}}
	findings := []result.Finding{
		result.NewFinding(finding.NotAcknowledged, 1, finding.Values{"operations": 200, "offered": 10_000}),
	}
	result.TolerateErrors(findings, 200)
	findings[0].Arm = "a"
	r := resultOf(result.Arm{Name: "a", Steady: steady})
	r.Summary.Findings = findings
	r.Summary.FillFindings()

	for text, want := range map[string]result.GateOutcome{
		"response.p50<1s":   result.GatePassed,
		"response.p99<1s":   result.GateInconclusive,
		"response.max<1s":   result.GateInconclusive,
		"response.p99<50us": result.GateFailed,
	} {
		if held, lines := checkResult(mustParse(t, text)[0], r); held != want {
			t.Errorf("got %q, want %s", lines, want)
		}
	}
}

func TestFewErrorsReachTheLatencyOfARareKindAndTheServiceTime(t *testing.T) {
	findings := []result.Finding{
		result.NewFinding(finding.NotAcknowledged, 1, finding.Values{"operations": 50, "offered": 10_000}),
	}
	result.TolerateErrors(findings, 50)
	findings[0].Arm = "a"
	of := func(n int) result.Quantiles { return result.Quantiles{N: n, P50: new(1.0), P99: new(2.0)} }
	steady := &result.Steady{
		ResponseUs:      of(10_000),
		ServiceUs:       of(9950),
		ReadResponseUs:  of(9500),
		WriteResponseUs: of(500),
	}
	r := resultOf(result.Arm{Name: "a", Steady: steady})
	r.Summary.Findings = findings

	for name, want := range map[string]bool{
		"response.p99": false, "read_response.p99": false, "write_response.p99": true,
		"service.p50": false, "service.p99": true,
	} {
		if v, _ := analysis.Tabulate(r).Arms[0].Value(name, ""); (v.Bound == result.AtLeast) != want {
			t.Errorf("%s: got the bound %q, want a lower bound: %v", name, v.Bound, want)
		}
	}
}

func TestWarningWithholdsThePassOfTheMetricsThatItFlatters(t *testing.T) {
	q := result.Quantiles{N: 1000, P50: new(1.0), P99: new(2.0)}
	steady := result.Arm{Steady: &result.Steady{AchievedPerS: 100, ResponseUs: q, PeakMemoryBytes: 1}}
	closed := result.Arm{Closed: []result.ClosedPoint{{Proposers: 8, N: 9, PerS: 100, P50Us: 1, CPUUsPerOp: 1}}}
	for _, c := range []struct {
		code             result.FindingCode
		arm              result.Arm
		withheld, passes string
	}{
		{finding.StallDiscarded, steady, "response.p99<1s", "response.p50<1s"},
		{finding.LeaderVaried, steady, "response.p50<1s", "throughput>1/s"},
		{finding.ProcessesUnknown, steady, "peak_memory<1GiB", "response.p50<1s"},
		{finding.WorkUnfinished, closed, "throughput>1/s", "service.p50<1s"},
		{finding.WorkUnfinished, closed, "cpu<1s", "service.p50<1s"},
		{finding.GeneratorLimit, closed, "service.p50<1s", "throughput>1/s"},
	} {
		r := resultOf(c.arm)
		r.Summary.Findings = []result.Finding{result.NewFinding(c.code, 0, nil)}
		withheld, _ := checkResult(mustParse(t, c.withheld)[0], r)
		passes, _ := checkResult(mustParse(t, c.passes)[0], r)
		if withheld != result.GateInconclusive || passes != result.GatePassed {
			t.Errorf("%s: %s is %s, and %s is %s", c.code, c.withheld, withheld, c.passes, passes)
		}
	}
}

func TestOnlyAValidAndVerifiedResultPasses(t *testing.T) {
	skipped := result.NewFinding(finding.KeysSkipped, 0, nil)
	for _, c := range []struct {
		verdict  result.Verdict
		findings []result.Finding
		text     string
		want     result.GateOutcome
	}{
		{result.VerdictOK, nil, "throughput>1/s", result.GatePassed},
		{result.VerdictOK, []result.Finding{skipped}, "throughput>1/s", result.GateInconclusive},
		{result.VerdictInvalid, nil, "throughput>1/s", result.GateInconclusive},
		{result.VerdictInvalid, nil, "throughput>1000/s", result.GateInconclusive},
		{result.VerdictUnsafe, nil, "throughput>1/s", result.GateInconclusive},
		{result.VerdictInvalid, nil, "errors<5%", result.GateInconclusive},
		{result.VerdictInvalid, nil, "errors<1%", result.GateFailed},
	} {
		r := resultOf(result.Arm{Steady: &result.Steady{OK: 980, Failed: 20, AchievedPerS: 25}})
		r.Summary.Verdict = c.verdict
		r.Summary.Findings = c.findings
		if got, lines := checkResult(mustParse(t, c.text)[0], r); got != c.want {
			t.Errorf("%s with %v: got %q, want %s", c.verdict, c.findings, lines, c.want)
		}
	}
}

// FuzzParseThreshold checks that the stored text of a threshold means the same as the given one.
func FuzzParseThreshold(f *testing.F) {
	for _, text := range []string{
		"errors<0.1%", "Errors[leader-kill] < 0.5", "outage.p95<1s", "throughput[proposers=8]>1/s",
	} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		first, err := gate.ParseThreshold(text)
		if err != nil {
			return
		}
		if again, err := gate.ParseThreshold(first.Text); err != nil || again != first || !(first.Limit > 0) {
			t.Errorf("%q: parsed as %+v, and then as %+v with error %v", text, first, again, err)
		}
	})
}
