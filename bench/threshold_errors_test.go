package bench

import (
	"errors"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/finding"
)

func mustParse(t *testing.T, texts ...string) []Threshold {
	t.Helper()
	all, err := ParseThresholds(texts)
	if err != nil {
		t.Fatal(err)
	}
	return all
}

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
		want Held
		says string
	}{
		{"errors<1%", steady(result.Steady{OK: 991, Failed: 2, Unknown: 3, Shed: 4}), HeldYes, "0.9% (9 of 1000"},
		{"errors<0.009", steady(result.Steady{OK: 991, Failed: 2, Unknown: 3, Shed: 4}), HeldNo, "0.9%"},
		{"errors<1%", steady(result.Steady{Failed: 10}), HeldNo, "100%"},
		{"errors<0.1%", steady(result.Steady{OK: 3000}), HeldYes, "0% (0 of 3000"},
		{"errors<0.1%", steady(result.Steady{OK: 2999}), HeldUnknown, "needs 3000"},
		{"errors<1%", steady(result.Steady{}), HeldUnknown, "is not measured"},
		{"errors<1%", busy(result.ErrorCounts{Operations: 800}), HeldUnknown, "undisturbed"},
		{"errors<1%", busy(result.ErrorCounts{}), HeldUnknown, "only a bound"},
		{"errors<1%", busy(result.ErrorCounts{Errors: 8, Operations: 800}), HeldNo, "10%"},
		{"errors<3%", closed, HeldYes, "2% (20 of 1000"},
		{"errors<1%", closed, HeldNo, "proposers=8"},
		{"errors[proposers=1]<1%", closed, HeldUnknown, "needs 300"},
		{"errors<1%", result.Arm{Closed: []result.ClosedPoint{{N: 9000}}}, HeldUnknown, "is not measured"},
		{"errors<1%", faults, HeldYes, "0 of 1000"},
		{"errors[leader-kill]<1%", faults, HeldNo, "5% (50 of 1000"},
		{"errors[power-loss]<1%", faults, HeldUnknown, "is not measured"},
	} {
		r := &result.Result{Summary: result.Summary{Arms: []result.Arm{c.arm}}, Trials: trials}
		held, lines, _ := mustParse(t, c.text)[0].CheckResult(r)
		if held[0] != c.want || !strings.Contains(lines[0], c.says) {
			t.Errorf("got %q, want %s and %q", lines[0], c.want.word(), c.says)
		}
	}
}

func TestErrorRateTakesOnlyAnUpperShare(t *testing.T) {
	for _, text := range []string{
		"errors<0", "errors<1", "errors<100%", "errors<5ms", "errors>1%", "errors.p99<1%", "errors[knee]<1%", "errors<NaN",
		"errors<=1%",
	} {
		if _, err := ParseThreshold(text); err == nil {
			t.Errorf("%s was accepted", text)
		}
	}
}

func TestErrorRateNeedsAScenarioThatCountsErrors(t *testing.T) {
	for name, possible := range map[string]bool{
		"quick": true, "capacity": true, "saturation": false,
		"batching-pipelining": false,
	} {
		s, err := LoadScenario(name)
		if err != nil {
			t.Fatal(err)
		}
		if err := mustParse(t, "errors<1%")[0].Possible(s); errors.Is(err, ErrNotMeasured) == possible {
			t.Errorf("%s: got %v, want possible = %v", name, err, possible)
		}
	}
}

func TestErrorRateNeedsItsLevel(t *testing.T) {
	s := scenario.Default()
	s.Capacity = &scenario.Capacity{Clients: []int{64}}
	for text, possible := range map[string]bool{"errors[proposers=64]<1%": true, "errors[proposers=8]<1%": false} {
		if err := mustParse(t, text)[0].Possible(s); errors.Is(err, ErrNotMeasured) == possible {
			t.Errorf("%s: got %v, want possible = %v", text, err, possible)
		}
	}
}

func TestErrorsAreToleratedOnlyWithinEveryLimit(t *testing.T) {
	arm := &result.Arm{Steady: &result.Steady{OK: 980, Failed: 20}}
	for texts, want := range map[string]int64{
		"errors<5%":               20,
		"errors<2%":               0,
		"errors<5% errors<1%":     0,
		"response.p50<1s":         0,
		"errors[leader-kill]<50%": 0,
	} {
		if got := ToleratedErrors(mustParse(t, strings.Fields(texts)...), arm); got != want {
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
	r := &result.Result{Summary: result.Summary{Arms: []result.Arm{{Name: "a", Steady: steady}}, Findings: findings}}
	r.Summary.FillFindings()

	for text, want := range map[string]Held{
		"response.p50<1s":   HeldYes,
		"response.p99<1s":   HeldUnknown,
		"response.max<1s":   HeldUnknown,
		"response.p99<50us": HeldNo,
	} {
		if held, lines, _ := mustParse(t, text)[0].CheckResult(r); held[0] != want {
			t.Errorf("got %q, want %s", lines[0], want.word())
		}
	}
}

func TestFewErrorsReachTheLatencyOfARareKindAndTheServiceTime(t *testing.T) {
	findings := []result.Finding{
		result.NewFinding(finding.NotAcknowledged, 1, finding.Values{"operations": 50, "offered": 10_000}),
	}
	result.TolerateErrors(findings, 50)
	findings[0].Arm = "a"
	steady := &result.Steady{
		ResponseUs:      result.Quantiles{N: 10_000},
		ReadResponseUs:  result.Quantiles{N: 9500},
		WriteResponseUs: result.Quantiles{N: 500},
	}
	s := result.Summary{Arms: []result.Arm{{Name: "a", Steady: steady}}, Findings: findings}
	s.FillFindings()

	for name, want := range map[string]bool{
		"response.p99": false, "read_response.p99": false, "write_response.p99": true,
		"service.p50": false, "service.p99": true,
	} {
		if got := s.Arms[0].Censored(name); got != want {
			t.Errorf("%s is a lower bound: got %v, want %v", name, got, want)
		}
	}
}

func TestInvalidResultPassesNoGate(t *testing.T) {
	arms := []result.Arm{{Steady: &result.Steady{OK: 1000}}}
	r := &result.Result{Summary: result.Summary{Verdict: result.VerdictInvalid, Arms: arms}}
	if gate, err := CheckThresholds(mustParse(t, "errors<1%"), r); err != nil || gate.Held != HeldUnknown {
		t.Errorf("got %+v and error %v, want an inconclusive gate", gate, err)
	}
}

func TestThresholdsAreNoSettingOfAnArm(t *testing.T) {
	s := scenario.Default()
	s.Thresholds = []string{"errors<1%"}
	if listed, ok := config(s)["thresholds"]; ok {
		t.Errorf("the arm's settings have the thresholds %v, which would split its trend", listed)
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
		first, err := ParseThreshold(text)
		if err != nil {
			return
		}
		if again, err := ParseThreshold(first.Text); err != nil || again != first || !(first.limit > 0) {
			t.Errorf("%q: parsed as %+v, and then as %+v with error %v", text, first, again, err)
		}
	})
}
