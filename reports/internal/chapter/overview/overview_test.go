package overview_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/resulttest"
	"github.com/raftmark/raftmark/reports/site"
)

// wantLinkTargetsExist checks that every file to which a page links exists.
func wantLinkTargetsExist(t *testing.T, page string) {
	t.Helper()
	for _, link := range regexp.MustCompile(`href="([^"#:]+)[#"]`).FindAllStringSubmatch(reporttest.Read(t, page), -1) {
		if _, err := os.Stat(filepath.Join(filepath.Dir(page), link[1])); err != nil {
			t.Error(err)
		}
	}
}

// An overview combines six benchmark results, called its parts, into one page. Publishing must not change that page,
// except to add a link to the index.
func TestOverviewIsCompleteAndUnchangedByPublishing(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	dir := reporttest.Write(t, reporttest.Overview{}.Write)
	r := reporttest.Render(t, dir)
	html := reporttest.Read(t, r.Page)
	reporttest.Contains(t, unwrapped(r), "Through the client port", "not through the client port",
		"median recovery time", "!INVALID", "Throughput with 32 clients in a closed loop", "QUIC ÷ TLS", "scattered new keys",
		"a run wrote at most 13 MB")
	if n := strings.Count(r.Headline, "≥"); n != 1 || !strings.Contains(r.Headline, "≥ 16.0 ms") {
		t.Errorf("got %d lower bounds, want only the latency without batching and pipelining:\n%s", n, r.Headline)
	}
	reporttest.Contains(t, html, `"fig-sustained-rate"`, `"fig-rates"`, `"fig-kill-latency"`)
	reporttest.Contains(t, reporttest.Read(t, r.Markdown), "## What does a leader failure cost?", "figures/rates.svg")
	reporttest.Accessible(t, html)
	wantLinkTargetsExist(t, r.Page)
	if r.Stamp != "" {
		t.Errorf("got warning stamp %s, want none", r.Stamp)
	}

	out := t.TempDir()
	published, err := site.Publish(t.Context(), out, []string{filepath.Join(dir, "..", "a-standard"), dir}, site.Options{})
	if err != nil || published.Results != 6 {
		t.Fatalf("got %+v, %v; want 6 published results, one per part", published, err)
	}

	page := filepath.Join(out, "fixture", "report", "index.html")
	const indexLink = `<p class="back"><a href="../../index.html">← All results</a></p>` + "\n"
	if before, after, ok := strings.Cut(reporttest.Read(t, page), indexLink); !ok || before+after != html {
		t.Error("the published page differs from the original by more than a link to the index")
	}

	reporttest.Contains(t, reporttest.Read(t, filepath.Join(out, "a-standard", "report", "index.html")), indexLink)
	wantLinkTargetsExist(t, page)
	reporttest.Contains(t, reporttest.Read(t, published.Page), `href="fixture/report/index.html"`)
}

func TestLowerBoundAndFailedRecoveryKeepOverviewValid(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	r := reporttest.Render(t, reporttest.Write(t, reporttest.Overview{
		Search: resulttest.SaturationOptions{LateGenerator: true},
		Loaded: func(_ *result.Summary, trials *[]result.Trial) {
			for i := range *trials {
				(*trials)[i].RecoverUs = -1
			}
		},
	}.Write))
	reporttest.Contains(t, unwrapped(r), "≥ 5,2", "is a lower bound, because",
		"The cluster did not recover in 3 of 3 trials", "!median recovery time", "!Inf")
	if r.Stamp != "" {
		t.Errorf("got warning stamp %s, want none", r.Stamp)
	}
}

func TestOverviewReportsRepeatedAndSkippedMeasurements(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	dir := reporttest.Write(t, reporttest.Overview{Loaded: func(s *result.Summary, _ *[]result.Trial) {
		remeasuredFinding := result.NewFinding(finding.MeasuredAgain, 0, nil)
		skippedFinding := result.NewFinding(finding.NotSettled, 1, finding.Values{"done": 3, "trials": 6})
		remeasuredFinding.Arm, skippedFinding.Arm, skippedFinding.Severity = s.Arms[0].Name, s.Arms[0].Name,
			result.SeverityWarning
		s.Findings = []result.Finding{remeasuredFinding, remeasuredFinding, skippedFinding}
	}}.Write)

	// The overview takes its description from its first part, so copy the result with the warning over that part.
	firstDir := filepath.Join(dir, "..", "a-latency")
	if err := os.RemoveAll(firstDir); err != nil {
		t.Fatal(err)
	}
	if err := os.CopyFS(firstDir, os.DirFS(filepath.Join(dir, "..", "a-failover-loaded"))); err != nil {
		t.Fatal(err)
	}

	r := reporttest.Render(t, dir)
	reporttest.Contains(t, unwrapped(r), "replaced 4 measurements", "did not settle")
	reporttest.Contains(t, r.Document.Lead, "!warning")
}

func TestOverviewShowsValidResultsDespiteFailedOnes(t *testing.T) {
	t.Parallel()
	dir := reporttest.Write(t, reporttest.Overview{Standard: result.VerdictInvalid}.Write)
	if err := os.RemoveAll(filepath.Join(dir, "..", "a-failover-loaded")); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "..", "a-throughput", result.SummaryFile), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	r := reporttest.Render(t, dir)
	for _, text := range []string{unwrapped(r), reporttest.Read(t, r.Page), reporttest.Read(t, r.Markdown)} {
		reporttest.Contains(t, text, "INVALID", "!leader-kill outage", "!fig-outages", "did not run", "cannot be read",
			"At the Raft core", "no valid result for standard, throughput and failover-loaded", "!"+filepath.Dir(dir))
	}
	wantLinkTargetsExist(t, r.Page)
	if r.Stamp != page.StampInvalid {
		t.Errorf("got warning stamp %q, want INVALID", r.Stamp)
	}
}

func TestBriefRecoveryIsDistinguishedFromNoRecovery(t *testing.T) {
	t.Parallel()
	r := reporttest.Render(t, reporttest.Write(t, reporttest.Overview{
		Loaded: func(s *result.Summary, trials *[]result.Trial) {
			firstFaultTrial := (*trials)[slices.IndexFunc(*trials,
				func(t result.Trial) bool { return t.Kind != faultkind.NoOp })]
			f := result.NewFinding(finding.NotRecovered, 1,
				finding.Values{finding.Fault: firstFaultTrial.Kind, finding.Trial: firstFaultTrial.Trial})
			f.Arm = firstFaultTrial.Arm
			f.Severity = result.SeverityWarning
			s.FillFindings()
			s.Findings = append(s.Findings, f)
		},
	}.Write))
	reporttest.Contains(t, unwrapped(r), "recovered only briefly in 1 of 3 trials", "!did not recover")
}

func TestInvalidPartReportsHighCPUSteal(t *testing.T) {
	t.Parallel()
	r := reporttest.Render(t, reporttest.Write(t, reporttest.Overview{Loaded: func(s *result.Summary, _ *[]result.Trial) {
		invalidFinding := result.NewFinding(finding.NothingMeasured, 0, nil)
		stealFinding := result.NewFinding(finding.CPUSteal, 0, finding.Values{"percent": 26.0})
		invalidFinding.Arm, stealFinding.Arm = s.Arms[0].Name, s.Arms[0].Name
		s.Verdict = result.VerdictInvalid
		s.Findings = []result.Finding{invalidFinding, stealFinding}
	}}.Write))
	reporttest.Contains(t, unwrapped(r), "no valid result for failover-loaded", "took 26% of the CPU time")
}

func TestComparingOverviewDividesEachSettingByTheFirst(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	for quic, want := range map[float64]string{
		1.25: "TCP beats QUIC, whose p50 commit latency is 1.25 times as high",
		0.8:  "QUIC beats TCP, with 0.80 times the p50 commit latency",
		1:    "TCP and QUIC are equal within 10% in p50 commit latency",
	} {
		dir := reporttest.Write(t, reporttest.Overview{Compared: true, QUIC: quic}.Write)
		r := reporttest.Render(t, dir)
		reporttest.Contains(t, r.Document.Title, want)
		reporttest.Contains(t, unwrapped(r), "TLS ÷ TCP", "QUIC ÷ TCP", "!÷ TLS", "throughput over 2 s",
			"p99 commit latency", "The part standard is left out.", "The part throughput is left out.", "!NO RESULT")
		reporttest.Accessible(t, reporttest.Read(t, r.Page))
		_, err := site.Publish(t.Context(), t.TempDir(), []string{dir}, site.Options{Thin: true})
		if err != nil || r.Stamp != "" {
			t.Errorf("got the stamp %q, and publishing gave %v", r.Stamp, err)
		}
	}
}
