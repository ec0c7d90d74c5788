package layout

import (
	"fmt"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/reports/internal/model"
)

func TestIncompleteSafetyCheckAddsCautionInsteadOfPass(t *testing.T) {
	for code, wantIncomplete := range map[result.FindingCode]bool{
		finding.KeysUnread:    true,
		finding.TraceFull:     true,
		finding.GeneratorLate: false,
	} {
		r := &result.Result{}
		r.Summary.Arms = []result.Arm{{Name: "a", Safety: result.Safety{Acked: 4, Linearizable: result.SafetyOK}}}
		r.Summary.Findings = []result.Finding{{Code: code, Arm: "a", Severity: result.SeverityOverload}}
		s := model.New(r)
		passText := safetyChecks(s) + safetyPassed(s)
		cautions := safetyCautions(s)
		rows := safetyTable(s).Rows
		if (passText == "") != wantIncomplete || (len(cautions) == 1) != wantIncomplete ||
			strings.Contains(fmt.Sprint(rows), "incomplete") != wantIncomplete {
			t.Errorf("%s: got pass text %q, cautions %q and table rows %v; want incomplete = %v", code, passText, cautions, rows,
				wantIncomplete)
		}
	}
}

func TestHighCPUStealAddsCaution(t *testing.T) {
	for percent, want := range map[float64]int{3: 0, 28: 1} {
		r := &result.Result{}
		r.Summary.Findings = []result.Finding{result.NewFinding(finding.CPUSteal, 0, finding.Values{"percent": percent})}
		if got := HostCaveats(model.New(r)).Texts(); len(got) != want || (want > 0 && !strings.Contains(got[0], "28%")) {
			t.Errorf("%v%% CPU steal: got cautions %q, want %d cautions", percent, got, want)
		}
	}
}

func TestSlicesAddCautionAboutIdleClusters(t *testing.T) {
	r := &result.Result{}
	r.Summary.Findings = []result.Finding{result.NewFinding(finding.InSlices, 0, nil)}
	if got := HostCaveats(model.New(r)).Texts(); len(got) != 1 || !strings.Contains(got[0], "--interleave runs") {
		t.Errorf("got cautions %q, want one that names --interleave runs", got)
	}

	r.Summary.Findings = []result.Finding{result.NewFinding(finding.InSlices, 0, finding.Values{finding.Paused: true})}
	if got := HostCaveats(model.New(r)).Texts(); len(got) != 0 {
		t.Errorf("with paused clusters: got cautions %q, want none", got)
	}
}

func TestSafetySaysIfKeysWereSampled(t *testing.T) {
	oneIn := func(n float64) map[string]any { return map[string]any{"capacity": map[string]any{"check_one_in": n}} }
	for name, c := range map[string]struct {
		arm     result.Arm
		sampled bool
	}{
		"all keys":         {result.Arm{Config: oneIn(1)}, false},
		"one in 16":        {result.Arm{Config: oneIn(16)}, true},
		"search":           {result.Arm{Saturation: &result.Saturation{}}, false},
		"confirmed search": {result.Arm{Saturation: &result.Saturation{ConfirmS: 30}}, true},
	} {
		c.arm.Safety = result.Safety{Acked: 32, Checkable: 2, Linearizable: result.SafetyOK}
		r := &result.Result{}
		r.Summary.Arms = []result.Arm{c.arm}

		s := model.New(r)
		for _, got := range []string{safetyPassed(s), safetyChecks(s)} {
			if !strings.Contains(got, "linearizable") || strings.Contains(got, "sampled keys") != c.sampled {
				t.Errorf("%s: got %q, want sampled = %v", name, got, c.sampled)
			}
		}
	}
}

func TestRepeatedWarningAppearsOnce(t *testing.T) {
	r := &result.Result{}
	for run := 1; run <= 11; run++ {
		r.Summary.Findings = append(r.Summary.Findings,
			result.NewFinding(finding.CPUSteal, run, finding.Values{"percent": float64(10 + run)}))
	}

	got := findings(model.New(r), result.SeverityWarning)
	if len(got) != 1 || !strings.Contains(got[0], "10 more") {
		t.Errorf("got %q, want one line that counts 10 more", got)
	}
}
