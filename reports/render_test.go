package reports_test

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/reports"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/resulttest"
)

// report is a generated result with its rendered report. Tests that use equal options share one report, and must not
// modify it.
type report struct {
	reports.Rendered
	dir string
	err error
}

var (
	sharedDir     string   // parent directory of all shared reports
	sharedReports sync.Map // maps formatted options to a func() report
)

func TestMain(m *testing.M) {
	dir, err := os.MkdirTemp("", "raftmark-reports-")
	if err != nil {
		panic(err)
	}
	sharedDir = dir
	code := m.Run()
	os.RemoveAll(dir)
	os.Exit(code)
}

// cachedReport returns the shared report for the options, and renders it on first use. o.Amend must be nil.
func cachedReport(t *testing.T, o resulttest.Options) report {
	t.Helper()
	if o.Amend != nil {
		t.Fatal("options with Amend cannot be cached: use reporttest.WriteTrials and reporttest.Render")
	}

	renderOnce, _ := sharedReports.LoadOrStore(fmt.Sprintf("%+v", o), sync.OnceValue(func() report {
		r := report{}
		if r.dir, r.err = os.MkdirTemp(sharedDir, ""); r.err != nil {
			return r
		}
		r.dir = filepath.Join(r.dir, "fixture")
		if r.err = resulttest.Write(r.dir, o); r.err == nil {
			r.Rendered, r.err = reports.RenderVectors(r.dir)
		}
		return r
	}))

	r := renderOnce.(func() report)()
	if r.err != nil {
		t.Fatal(r.err)
	}
	return r
}

// reportFiles maps the name of each file in a report to its contents.
func reportFiles(t *testing.T, dir string) map[string]string {
	t.Helper()
	contents := map[string]string{}
	err := filepath.WalkDir(filepath.Join(dir, result.ReportDir), func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		data, err := os.ReadFile(path)
		contents[filepath.Base(path)] = string(data)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return contents
}

func TestRenderIsDeterministic(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	transportResultDir := reporttest.Write(t, func(dir string) error {
		return resulttest.WriteExchange(dir, resulttest.ExchangeOptions{})
	})

	for _, c := range []struct {
		dir    string
		render func(t *testing.T, dir string) reports.Rendered
	}{
		{reporttest.WriteTrials(t, reporttest.Small()), reporttest.Render},
		{transportResultDir, reporttest.RenderAll},
		// includes PNG files, which are slow to draw, so use a result with few charts
	} {
		c.render(t, c.dir)
		first := reportFiles(t, c.dir)
		c.render(t, c.dir)
		second := reportFiles(t, c.dir)
		if len(first) < 10 || len(first) != len(second) {
			t.Fatalf("got %d files from the first rendering and %d from the second, want equal counts of at least 10",
				len(first), len(second))
		}
		for name, data := range first {
			if second[name] != data {
				t.Errorf("%s differs when rendered again", name)
			}
		}
	}
}

func TestPageContent(t *testing.T) {
	smallReport := cachedReport(t, reporttest.Small())
	html := reporttest.Read(t, smallReport.Page)
	for _, phrase := range []string{"Verdict: <b>OK</b>", "seed 1", "commit <code>", "Acknowledged writes lost",
		`<nav aria-label="Contents">`} {
		if !strings.Contains(html, phrase) {
			t.Errorf("the page does not contain %q", phrase)
		}
	}
	t.Run("self-contained", func(t *testing.T) { reporttest.SelfContained(t, smallReport.dir, html) })
	t.Run("accessible", func(t *testing.T) { reporttest.Accessible(t, html) })
}

func TestInvalidAndUnsafeResultsAreStamped(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		verdict result.Verdict
		stamp   string
		reason  string
	}{
		{result.VerdictInvalid, page.StampInvalid, "generator"},
		{result.VerdictUnsafe, page.StampUnsafe, "2 acknowledged writes are lost"},
	} {
		o := reporttest.Small()
		o.Verdict = c.verdict
		o.Arms = []string{"transport=tcp"} // a second arm would be valid
		dir := reporttest.WriteTrials(t, o)
		rendered := reporttest.Render(t, dir)
		if rendered.Stamp != c.stamp {
			t.Errorf("got warning stamp %q, want %q", rendered.Stamp, c.stamp)
		}

		for _, path := range []string{rendered.Page, rendered.Markdown} {
			text := reporttest.Read(t, path)
			stamp := strings.Index(text, c.stamp)
			conditionsOffset := strings.Index(strings.ToLower(text), "conditions")
			if stamp < 0 || (conditionsOffset >= 0 && stamp > conditionsOffset) || !strings.Contains(text, c.reason) {
				t.Errorf("%s: want the stamp %s before the measurement conditions, and the reason %q", path, c.stamp, c.reason)
			}
			for _, unwanted := range []string{"<b>OK</b>", "**OK**", "and the outage is", "Outages in "} {
				if strings.Contains(text, unwanted) {
					t.Errorf("%s: the report of an invalid or unsafe result contains %q", path, unwanted)
				}
			}
		}
	}
}

func TestLostWriteOverridesStoredVerdict(t *testing.T) {
	o := reporttest.Small()
	o.Verdict = result.VerdictUnsafe
	dir := reporttest.WriteTrials(t, o)
	path := filepath.Join(dir, result.SummaryFile)
	data := bytes.Replace([]byte(reporttest.Read(t, path)), []byte(`"unsafe"`), []byte(`"ok"`), 1)
	if err := errors.Join(os.WriteFile(path, data, 0o644), os.Remove(filepath.Join(dir,
		result.ChecksumsFile))); err != nil {
		t.Fatal(err)
	}
	if got := reporttest.Render(t, dir).Stamp; got != page.StampUnsafe {
		t.Errorf("got %q, want %q", got, page.StampUnsafe)
	}
}

// A safety check is not reported as passed if it is incomplete or if another check contradicts it.
func TestIncompleteSafetyCheckIsNotReportedAsPassed(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	for _, c := range []struct {
		oldText, newText string
		want             []string
	}{
		{`"linearizable": "ok"`, `"linearizable": "unknown"`, []string{"> NOT DECIDED: whether the history is linearizable"}},
		{`"verdict": "ok"`, `"verdict": "unsafe"`, []string{"> **UNSAFE**"}},
		{`"logs": "ok"`, `"logs": "unknown"`, []string{
			"> NOT DECIDED: whether all nodes hold the same log",
		}},
		{`"logs": "ok"`, `"logs": "violation"`, []string{
			"> **UNSAFE**\n>\n> - TCP: the nodes do not hold the same log",
			"| **VIOLATION** |",
		}},
	} {
		dir := reporttest.WriteTrials(t, reporttest.Small())
		path := filepath.Join(dir, result.SummaryFile)
		before := reporttest.Read(t, path)
		after := strings.Replace(before, c.oldText, c.newText, 1)
		if after == before {
			t.Fatalf("%s is not in the fixture", c.oldText)
		}
		if err := errors.Join(os.WriteFile(path, []byte(after), 0o644),
			os.Remove(filepath.Join(dir, result.ChecksumsFile))); err != nil {
			t.Fatal(err)
		}
		text := reporttest.Read(t, reporttest.Render(t, dir).Markdown)
		for _, want := range c.want {
			if !strings.Contains(text, want) || strings.Contains(text, "none was lost") {
				t.Errorf("summary with %s: want a report that contains %q and does not claim that the checks passed", c.newText,
					want)
			}
		}
	}
}

// With few trials, the report shows the values and the sample size, but no winner and no p95.
func TestFewTrialsDecideNothing(t *testing.T) {
	rendered := cachedReport(t, reporttest.Small())
	reporttest.Contains(t, rendered.Document.Title, "More trials are needed")
	reporttest.Contains(t, rendered.Headline, "257 ms", "of 3 trials", "inconclusive, about", "!too few", "!ms [")
	reporttest.Contains(t, reporttest.Read(t, rendered.Markdown), "!outage p95")
}

func TestRenderRejectsTruncatedResult(t *testing.T) {
	t.Parallel()
	for _, name := range []string{result.TrialsFile, result.OpsFile, result.SummaryFile, result.TimelineFile} {
		dir := reporttest.WriteTrials(t, reporttest.Small())
		path := filepath.Join(dir, name)
		data := reporttest.Read(t, path)
		err := errors.Join(os.WriteFile(path, []byte(data[:len(data)-len(data)/3]), 0o644),
			os.Remove(filepath.Join(dir, result.ChecksumsFile)))
		if err != nil {
			t.Fatal(err)
		}
		if _, err := reports.Render(dir); !errors.Is(err, reports.ErrResult) || !strings.Contains(err.Error(), name) {
			t.Errorf("%s truncated: got %v, want ErrResult that names the file", name, err)
		}
		if _, err := os.Stat(filepath.Join(dir, result.ReportDir)); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("%s truncated: a report was written", name)
		}
	}
}

// Rendering also validates the records that the page does not use.
func TestRenderRejectsCorruptUnusedRecords(t *testing.T) {
	t.Parallel()
	for _, name := range []string{result.OpsFile, result.IntervalsFile} {
		dir := reporttest.Write(t, func(dir string) error {
			return resulttest.WriteExchange(dir, resulttest.ExchangeOptions{})
		})
		err := errors.Join(os.WriteFile(filepath.Join(dir, name), []byte("no such records"), 0o644),
			os.RemoveAll(filepath.Join(dir, result.ChecksumsFile)))
		if err != nil {
			t.Fatal(err)
		}
		if _, err := reports.Render(dir); !errors.Is(err, reports.ErrResult) || !strings.Contains(err.Error(), name) {
			t.Errorf("%s corrupted: got %v, want ErrResult that names the file", name, err)
		}
	}
}

func TestReportNotesMissingFiles(t *testing.T) {
	t.Parallel()
	dir := reporttest.WriteTrials(t, reporttest.Small())
	for _, name := range []string{result.ChecksumsFile, result.OpsFile, result.EventsFile, result.TimelineFile} {
		if err := os.Remove(filepath.Join(dir, name)); err != nil {
			t.Fatal(err)
		}
	}
	text := reporttest.Read(t, reporttest.Render(t, dir).Markdown)
	for _, want := range []string{"The result has no `ops.csv.gz`", "The result has no `timeline.csv`"} {
		if !strings.Contains(text, want) {
			t.Errorf("the report does not contain %q", want)
		}
	}
	if strings.Contains(text, "figures/overlay") {
		t.Error("the report has an overlay chart although the operations file was removed")
	}
}

func TestRenderKeepsUserFilesInReportDirectory(t *testing.T) {
	t.Parallel()
	dir := reporttest.WriteTrials(t, reporttest.Small())
	reporttest.Render(t, dir)
	names := []string{"notes.txt", "figures/sketch.svg", "figures/extra.csv"}
	for _, name := range names {
		if err := os.WriteFile(filepath.Join(dir, result.ReportDir, name), []byte("mine"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	reporttest.Render(t, dir)
	for _, name := range names {
		if got := reporttest.Read(t, dir, result.ReportDir, name); got != "mine" {
			t.Errorf("%s: got %q, want the user's text", name, got)
		}
	}
}

func TestEmptySummaryIsInvalid(t *testing.T) {
	dir := t.TempDir()
	w, err := result.Create(dir)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(w.WriteManifest(result.Manifest{Name: "none"}),
		w.WriteSummary(result.Summary{Verdict: result.VerdictInvalid}), w.Close()); err != nil {
		t.Fatal(err)
	}
	if got := reporttest.Render(t, dir).Stamp; got != page.StampInvalid {
		t.Errorf("got warning stamp %q, want INVALID", got)
	}
}

func TestHundredTrialsRenderWithinCPUBudget(t *testing.T) {
	need.FullSuite(t)
	if race.Enabled {
		t.Skip("measures the time to render a large result")
	}
	dir := reporttest.WriteTrials(t, resulttest.Options{Trials: 100, Noops: 10, RatePS: 500})
	start := cpuTime(t)
	rendered := reporttest.RenderAll(t, dir)
	renderCPUTime := cpuTime(t) - start
	info, err := os.Stat(rendered.Page)
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("rendered in %v, page of %d KiB", renderCPUTime.Round(time.Millisecond), info.Size()/1024)
	if renderCPUTime > 10*time.Second {
		t.Errorf("rendering took %v of CPU time, want at most 10 s", renderCPUTime)
	}
}

// cpuTime returns the CPU time of this process. Unlike wall-clock time, it does not depend on other processes.
func cpuTime(t *testing.T) time.Duration {
	t.Helper()
	var usage unix.Rusage
	if err := unix.Getrusage(unix.RUSAGE_SELF, &usage); err != nil {
		t.Fatal(err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
