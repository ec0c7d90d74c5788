package layout

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/reports/internal/model"
)

func TestOnlyValidResultHasValidRatios(t *testing.T) {
	for _, verdict := range []result.Verdict{result.VerdictOK, result.VerdictInvalid, result.VerdictUnsafe} {
		r := &result.Result{}
		r.Summary.Verdict = verdict
		r.Summary.Arms = []result.Arm{{Name: "a"}, {Name: "b"}}
		r.Summary.Findings = []result.Finding{result.NewFinding(finding.OnlyBounds, 0, finding.Values{"what": "latency"})}

		got := strings.Join(HostCaveats(model.New(r)).Texts(), " ")
		if want := verdict == result.VerdictOK; strings.Contains(got, "can still be compared") != want {
			t.Errorf("%s: got %q, want valid ratios = %v", verdict, got, want)
		}
	}
}

func TestRatioWithoutIntervalIsNotCalledValid(t *testing.T) {
	for want, e := range map[bool]result.Estimate{true: {Ratio: 1, Low: new(.9), High: new(1.1)}, false: {Ratio: 1}} {
		r := &result.Result{}
		r.Summary.Verdict = result.VerdictOK
		r.Summary.Arms = []result.Arm{{Name: "a"}, {Name: "b"}}
		r.Summary.Findings = []result.Finding{result.NewFinding(finding.OnlyBounds, 0, finding.Values{"what": "latency"})}
		s := model.New(r)
		s.Results.Ratios = []result.Ratio{{Estimate: e}}

		if got := strings.Join(HostCaveats(s).Texts(), " "); strings.Contains(got, "can still be compared") != want {
			t.Errorf("got %q, want valid ratios = %v", got, want)
		}
	}
}
