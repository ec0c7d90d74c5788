package reports_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/reports"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/resulttest"
	"github.com/raftmark/raftmark/reports/site"
)

// editSummary changes the stored summary of a result.
func editSummary(t *testing.T, dir string, edit func(*result.Summary)) {
	t.Helper()
	var s result.Summary
	if err := json.Unmarshal([]byte(reporttest.Read(t, dir, result.SummaryFile)), &s); err != nil {
		t.Fatal(err)
	}

	edit(&s)
	s.FillFindings()

	data, err := json.Marshal(s)
	if err == nil {
		err = errors.Join(os.WriteFile(filepath.Join(dir, result.SummaryFile), data, 0o600),
			os.RemoveAll(filepath.Join(dir, result.ChecksumsFile)))
	}
	if err != nil {
		t.Fatal(err)
	}
}

// withFinding returns an edit that gives a finding to the named arms, and fails the verdict if the finding does.
func withFinding(f result.Finding, arms ...string) func(*result.Summary) {
	return func(s *result.Summary) {
		for _, f.Arm = range arms {
			s.Findings = append(s.Findings, f)
		}
		if f.Severity.Fails() {
			s.Verdict = result.VerdictInvalid
		}
	}
}

func drift() result.Finding {
	return result.NewFinding(finding.LatencyDrift, 1, finding.Values{"first_ms": 6, "second_ms": 60})
}

// findingsOf returns the text of everything that a report states as a finding, apart from its title and caveats.
func findingsOf(r reports.Rendered) string {
	d := r.Document
	text := fmt.Sprintln(d.Lead, d.Numbers, d.Diagnosis)

	blocks := slices.Clone(d.First)
	for _, section := range d.Sections {
		if section.ID == "headline" || section.ID == "ratios" {
			blocks = append(blocks, section.Blocks...)
		}
	}

	for _, block := range blocks {
		switch b := block.(type) {
		case page.Table:
			text += b.Text()
		case page.Figure:
			text += b.Finding + string(b.CSV())
		}
	}
	return text
}

func TestInvalidArmDoesNotHideTheOthers(t *testing.T) {
	t.Parallel()
	transports := []string{"transport=quic,tcp,tls"}
	search := func(a *result.Arm) {
		a.Closed = nil
		a.ClosedRuns = nil
		a.Coverage = []result.FaultCoverage{{Fault: faultkind.LeaderKill, Injected: 4}}
		a.Safety = result.Safety{Acked: 10, Checkable: 10, CheckedOps: 500, Linearizable: result.SafetyOK}
	}

	course := func(dir string) error {
		err := resulttest.WriteCourse(dir, resulttest.CourseOptions{})
		editSummary(t, dir, func(s *result.Summary) {
			s.Arms = append(s.Arms, s.Arms[0])
			s.Arms[1].Name = "transport=quic"
			s.Arms[1].Validity = nil
		})
		return err
	}

	for kind, c := range map[string]struct {
		write func(string) error
		want  []string // in the compact summary
	}{
		"trials": {
			func(dir string) error { return resulttest.Write(dir, reporttest.Small()) },
			[]string{"TCP: Kill the leader, and the outage is 257 ms", "Longest outage in 3 trials (TCP)"},
		},
		"steady": {
			reporttest.Matrix{Axes: transports, Runs: 3, Offered: 1000}.Write,
			[]string{"TCP 12.9 ms 25.8 ms 1.03 [", "TLS 12.5 ms", "QUIC (invalid) n/a n/a invalid"},
		},
		"closed loop": {
			reporttest.Matrix{Axes: transports, Runs: 3}.Write,
			[]string{"TCP 2,482/s", "TLS 2,550/s", "1.03 [", "QUIC (invalid) n/a n/a n/a invalid"},
		},
		"saturation": {
			func(dir string) error { return resulttest.WriteSaturation(dir, resulttest.SaturationOptions{}) },
			[]string{"TCP: The cluster sustains 8,"},
		},
		"transports": {
			func(dir string) error { return resulttest.WriteExchange(dir, resulttest.ExchangeOptions{}) },
			[]string{"TCP beats TLS", "1.41 [", "QUIC (invalid) n/a n/a n/a invalid"},
		},
		"operational": {course, []string{"TCP: The longest outage during membership changes is"}},
		"safety": {
			reporttest.Matrix{Axes: transports, Runs: 1, Edit: search}.Write,
			[]string{"no violation was found in 1,000 operations and 8 faults", "0 of 30, all checked"},
		},
	} {
		t.Run(kind, func(t *testing.T) {
			dir := reporttest.Write(t, c.write)
			editSummary(t, dir, withFinding(drift(), "transport=quic"))
			r := reporttest.Render(t, dir)

			clause := "; QUIC is invalid (latency not steady)"
			if !page.FitsTitle(strings.TrimSuffix(r.Document.Title, clause)+clause) && r.Document.Arms != nil {
				clause = "" // the table of arms says so
			}
			const reason = "INVALID: “QUIC”, run 1: latency was not steady: the median response time went from 6ms"
			if r.Stamp != page.StampInvalid || r.Document.Stamp != "" {
				t.Errorf("got the stamp %q, and %q on the page; want an invalid result with a title", r.Stamp, r.Document.Stamp)
			}

			reporttest.Contains(t, oneLine(r.Compact), append(c.want, clause, reason)...)
			reporttest.Contains(t, r.Headline, clause, reason)
			reporttest.Contains(t, strings.Join(r.Reasons, " "), "Do not quote the numbers of QUIC.", "!from this report")
			reporttest.Contains(t, strings.ToLower(findingsOf(r)), "!quic")

			// The details have the invalid arm, with its mark.
			html := reporttest.Read(t, r.Page)
			reporttest.Contains(t, html, clause+"</h1>", "INVALID: QUIC</b>", "QUIC (invalid)", "!<b>OK</b>",
				"!QUIC ÷", "!÷ QUIC")
			if kind == "trials" {
				reporttest.Accessible(t, html)
				reporttest.SelfContained(t, dir, html)
			}
		})
	}
}

func TestResultWithoutTrustworthyArmStatesNoFinding(t *testing.T) {
	t.Parallel()
	in := func(code result.FindingCode) func(*result.Summary) {
		return withFinding(result.NewFinding(code, 0, finding.Values{"server": "a"}), "transport=quic")
	}

	for name, c := range map[string]struct {
		edit func(*result.Summary)
		want string
	}{
		"all arms":    {withFinding(drift(), "transport=tcp", "transport=quic"), page.StampInvalid},
		"interrupted": {in(finding.Interrupted), page.StampInvalid},
		"unfinished":  {in(finding.Unfinished), page.StampInvalid},
		"ended early": {in(finding.EndedEarly), page.StampInvalid},
		"server down": {in(finding.ServerDown), page.StampInvalid},
		"no reason":   {func(s *result.Summary) { s.Verdict = result.VerdictInvalid }, page.StampInvalid},
		"lost write in the invalid arm": {func(s *result.Summary) {
			withFinding(drift(), "transport=quic")(s)
			s.Arms[1].Safety.Lost = 1
		}, page.StampUnsafe},
	} {
		dir := reporttest.Write(t, reporttest.Matrix{Axes: []string{"transport=tcp,quic"}, Runs: 3}.Write)
		editSummary(t, dir, c.edit)

		r := reporttest.Render(t, dir)
		if r.Stamp != c.want || r.Document.Stamp != c.want || strings.Contains(r.Compact, "/s") {
			t.Errorf("%s: got the stamp %q and the summary\n%swant %s and no number", name, r.Document.Stamp, r.Compact, c.want)
		}
	}
}

func TestOverloadedArmKeepsItsBoundsNextToInvalidArm(t *testing.T) {
	t.Parallel()
	m := reporttest.Matrix{Axes: []string{"batching=on,off", "pipelining=on,off"}, Runs: 3, Offered: 1000}
	dir := reporttest.Write(t, m.Write)
	editSummary(t, dir, withFinding(drift(), "batching=off,pipelining=on"))

	r := reporttest.Render(t, dir)
	reporttest.Contains(t, r.Compact, "batching off, pipelining on is invalid", "≥ 5.00 s", "12.7 ms",
		"OVERLOADED: “batching off, pipelining off” did not keep up")
	if r.Stamp != page.StampInvalid {
		t.Errorf("got the stamp %q, want INVALID", r.Stamp)
	}
}

func TestOverloadedArmDoesNotHideTheLatencyOfTheOther(t *testing.T) {
	t.Parallel()
	m := reporttest.Matrix{Axes: []string{"pipelining=on,off"}, Runs: 1, Offered: 2000}
	m.Edit = func(a *result.Arm) { a.Name = strings.TrimPrefix(a.Name, "pipelining=") } // no axis, so no effect

	r := reporttest.Render(t, reporttest.Write(t, m.Write))
	reporttest.Contains(t, oneLine(r.Compact), "off did not carry the load", "on ≥ 2,000/s 12.7 ms",
		"off 1,761/s ≥ 5.00 s", "the 2,000 ops/s offered")
}

func TestIncompleteSafetyCheckOfInvalidArmIsShown(t *testing.T) {
	t.Parallel()
	dir := reporttest.Write(t, reporttest.Matrix{Axes: []string{"transport=tcp,quic"}, Runs: 3}.Write)
	unread := result.NewFinding(finding.KeysUnread, 1, finding.Values{"unread": 2, "keys": 9})
	editSummary(t, dir, withFinding(unread, "transport=quic"))

	reporttest.Contains(t, reporttest.Render(t, dir).Document.Cautions[0], "SAFETY CHECK INCOMPLETE")
}

func TestInvalidSystemGetsNoRatioToTheBaseline(t *testing.T) {
	t.Parallel()
	dir := reporttest.Write(t, func(dir string) error { return resulttest.WriteClosed(dir, resulttest.ClosedOptions{}) })
	editSummary(t, dir, withFinding(drift(), "system=raftmark"))

	markdown := reporttest.Read(t, reporttest.Render(t, dir).Markdown)
	ratios := capture(`divided by that of the baseline.*?\n\n(.*?)\n\n`, markdown)
	reporttest.Contains(t, ratios, "| etcd", "!raftmark")
}

func TestCardOfPartlyInvalidResultHasTheValidNumbers(t *testing.T) {
	t.Parallel()
	dir := reporttest.Write(t, reporttest.Matrix{Axes: []string{"transport=tls,quic"}, Runs: 3, Offered: 1000}.Write)
	editSummary(t, dir, withFinding(drift(), "transport=quic"))

	published := t.TempDir()
	if _, err := site.Publish(t.Context(), published, []string{dir}, site.Options{Thin: true}); err != nil {
		t.Fatal(err)
	}

	_, card, _ := strings.Cut(reporttest.Read(t, published, "index.html"), `<ul class="cards">`)
	reporttest.Contains(t, card, "· INVALID", "TLS: With a 10\u00a0ms round trip, p50 latency is 12.7\u00a0ms",
		"QUIC is invalid", "p99 latency (TLS)", "latency was not steady")
}

// Whichever arm of a part is invalid, the overview quotes the others, and names that arm.
func TestOverviewQuotesTheValidArmsOfEachPart(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	for _, position := range []int{0, 1} {
		for _, compared := range []bool{false, true} {
			dir := reporttest.Write(t, reporttest.Overview{Compared: compared}.Write)
			parts, _ := filepath.Glob(filepath.Join(dir, "..", "a-*"))
			for _, part := range parts {
				editSummary(t, part, func(s *result.Summary) {
					if len(s.Arms) > 1 {
						withFinding(drift(), s.Arms[position].Name)(s)
					}
				})
			}

			r := reporttest.Render(t, dir)
			invalid := []string{"TCP", "TLS"}[position]
			reporttest.Contains(t, r.Compact, overview.Latency+": INVALID: “"+invalid+"”")
			reporttest.Contains(t, r.Document.Lead, "no valid result for", "latency ("+invalid+")")
			reporttest.Contains(t, oneLine(r.Compact),
				"p50 commit latency "+[]string{"invalid 820 µs", "820 µs invalid"}[position]+" 1.02 ms")
			if r.Stamp != page.StampInvalid {
				t.Errorf("got the stamp %q, want INVALID", r.Stamp)
			}
		}
	}
}
