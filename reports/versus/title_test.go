package versus_test

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/versus"
)

func TestComparisonTitleAndLeadParagraph(t *testing.T) {
	gen := newResultGenerator(t)
	r := gen.result(1, 12, 1)
	r.Summary.Arms[1].SteadyRuns = gen.result(2, 12, 2).Summary.Arms[1].SteadyRuns
	c, err := versus.CompareArms(r, versus.Options{})
	if err != nil {
		t.Fatal(err)
	}
	const want = "QUIC compared with TCP: worse in 2 and inconclusive in 4 of 6 metrics"
	if d, _ := c.Document(); d.Title != want {
		t.Errorf("got %q, want %q", d.Title, want)
	}
	r.Manifest.Commit = strings.Repeat("c0ffee1", 5)
	r.Manifest.Environment.GOMAXPROCS = 7
	d, _ := compare(t, versus.Options{Anyway: true}, gen.result(3, 12, 1), r).Document()
	if !strings.Contains(d.Lead, "commit c0ffee1") || !strings.Contains(d.Cautions[0], "conditions: GOMAXPROCS 7") {
		t.Errorf("got %q and %q, want the differing commit and GOMAXPROCS", d.Lead, d.Cautions)
	}
}

func TestPageUsesTheStatusOfTheResult(t *testing.T) {
	gen := newResultGenerator(t)
	for severity, want := range map[result.Severity]result.Status{
		result.SeverityOverload: result.StatusOverloaded,
		result.SeverityInvalid:  result.StatusInvalid,
	} {
		r := gen.result(2, 6, 1)
		r.Summary.Verdict = result.VerdictInvalid
		r.Summary.Findings = []result.Finding{{Arm: "transport=quic", Severity: severity}}

		c := compare(t, versus.Options{}, gen.result(1, 6, 1), r)
		d, _ := c.Document()
		reporttest.Contains(t, page.Markdown(d), "seed2 compared with seed1", "seed2 is "+string(want), "!INVALID")
		if quoted := findRow(t, c, "transport=quic", "response.p50").Ratio > 0; quoted != want.Quotable() {
			t.Errorf("%s: got a ratio = %v", want, quoted)
		}
		if outcome, _ := checkGate(t, c, "outage", 9); outcome != result.GateInconclusive {
			t.Errorf("%s: got gate %v, want GateUnknown", want, outcome)
		}
	}
}
