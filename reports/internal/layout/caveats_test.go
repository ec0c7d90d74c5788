package layout

import (
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
)

func TestFirstScreenHasTheMostSeriousCaveats(t *testing.T) {
	five := slices.Concat(CaveatsOf(RankScope, "Scope."), CaveatsOf(RankTail, "Tail."),
		CaveatsOf(RankBound, "Bound. Advice."), CaveatsOf(RankSkew, "Skew.", "Skew."), CaveatsOf(RankFailure, "Failure."))
	safety := CaveatsOf(RankSafety, "A.", "B.", "C.", "D.")

	for name, c := range map[string]struct {
		caveats    Caveats
		warnings   []string
		want, more string
	}{
		"none":        {nil, nil, "", ""},
		"three":       {five[:3], nil, "Bound. Tail. Scope.", ""},
		"five":        {five, nil, "Failure. Bound. Skew.", "2 more caveats"},
		"not durable": {five[:3], []string{"No fsync."}, "NOT DURABLE: No fsync. Bound. Tail.", "1 more caveat"},
		"safety":      {slices.Concat(five, safety), nil, "A. B. C. D.", "5 more caveats"},
	} {
		d := page.Document{Warnings: c.warnings}
		c.caveats.Show(&d)
		if got := strings.Join(ShownCaveats(d), " "); got != c.want || d.MoreCautions.Text != c.more {
			t.Errorf("%s: got %q and %q, want %q and %q", name, got, d.MoreCautions.Text, c.want, c.more)
		}
		if c.more == "" {
			continue
		}

		// The page and the terminal lead to the complete list.
		d.Sections = []page.Section{c.caveats.Section()}
		html := page.HTML(d)
		for _, want := range []string{`<a href="#caveats">` + c.more, `id="caveats"`, "<li>Scope.", "<li>Bound. Advice."} {
			if !strings.Contains(html, want) {
				t.Errorf("%s: the page lacks %q", name, want)
			}
		}
		if got := CaveatLines(d); !strings.HasSuffix(got, "The report has "+c.more+", under “Caveats”.\n") {
			t.Errorf("%s: got\n%swant the count of the others, and their place", name, got)
		}
	}
}

// A warning that the catalog gains must not go unmentioned, and each caveat must be one sentence.
func TestEveryWarningBecomesOneSentence(t *testing.T) {
	elsewhere := []result.FindingCode{ // in the notice about durability, or in the caveats of the trials
		finding.DurabilityNone, finding.DurabilityMem, finding.StorageUnstable, finding.OutageCorrected,
		finding.OutageCorrectedBound,
	}
	values := finding.Values{"what": "latency", "quantile": "p99"}
	for name := range strings.FieldsSeq("percent max_ms median_ms added_us busy_s observed_s wanted_bytes clients") {
		values[name] = 20
	}

	for _, kind := range finding.Catalog() {
		f := result.NewFinding(result.FindingCode(kind.Code), 0, values)
		if f.Severity != result.SeverityWarning || slices.Contains(elsewhere, f.Code) {
			continue
		}

		f.Arm = "a"
		r := &result.Result{}
		r.Summary.Verdict = result.VerdictOK
		r.Summary.Arms = []result.Arm{{Name: f.Arm}}
		r.Summary.Findings = []result.Finding{f}

		got := New(model.New(r), Chapter{}).Cautions
		if len(got) != 1 || strings.Contains(got[0], ". ") || !strings.HasSuffix(got[0], ".") {
			t.Errorf("%s: got %q, want one sentence", f.Code, got)
		}
	}
}

func TestLeaderCaveatNamesTheCause(t *testing.T) {
	for leader, want := range map[float64]string{0: "varied on unequal links", 2: "away from the requested node 2"} {
		f := result.NewFinding(finding.LeaderVaried, 0, nil)
		f.Arm = "a"
		r := &result.Result{}
		r.Summary.Arms = []result.Arm{{Name: f.Arm, Config: map[string]any{"leader": leader}}}
		r.Summary.Findings = []result.Finding{f}

		if got := HostCaveats(model.New(r)); len(got) != 1 || !strings.Contains(got[0].Text, want) {
			t.Errorf("leader %g: got %q, want %q", leader, got, want)
		}
	}
}

func TestLostWritesSayHowManyWereChecked(t *testing.T) {
	for checked, want := range map[int64]string{
		0:         "",
		406_967:   "*0* of 406,967 checked (6,511,920 acknowledged)",
		6_511_920: "*0* of 6,511,920, all checked",
	} {
		r := &result.Result{}
		r.Summary.Arms = []result.Arm{{Name: "a", Safety: result.Safety{Acked: 6_511_920, Checkable: checked}}}
		if got := LostWrites(model.New(r)).Value; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestPeriodInLabelDoesNotEndCaveat(t *testing.T) {
	const first = "The p99 of “v1. new” varies."
	if got := CaveatsOf(RankTail, first+" Repeat it.")[0]; got.Text != first || got.Detail != "Repeat it." {
		t.Errorf("got %q and %q, want the cut after the first sentence", got.Text, got.Detail)
	}

	const reason = "UNSAFE: v1. new: 1 acknowledged write is lost."
	if got := Sentences(RankSafety, reason)[0].Text; got != reason {
		t.Errorf("got %q, want %q", got, reason)
	}
}

func TestCaveatsNameTheirHost(t *testing.T) {
	for _, c := range []struct {
		code       result.FindingCode
		host, want string
	}{
		{finding.HostPaused, "me@vm2", "pauses of up to 20 ms on host vm2"},
		{finding.HostPaused, "me@vm2", "Host vm2 paused all processes"},
		{finding.DiskStalled, "vm3", "disk stalls of up to 20 ms on host vm3"},
		{finding.HostBusy, "local", "kept the local host busy"},
	} {
		values := finding.Values{finding.Host: c.host, "percent": 5, "max_ms": 20, "busy_s": 1}
		r := &result.Result{}
		r.Summary.Findings = []result.Finding{result.NewFinding(c.code, 0, values)}

		got := HostCaveats(&model.Study{Result: r})
		if len(got) != 1 || !strings.Contains(got[0].Text+got[0].Detail, c.want) {
			t.Errorf("%s: got %v, want %q", c.code, got, c.want)
		}
	}
}
