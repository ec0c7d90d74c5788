package site_test

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/reports/resulttest"
	"github.com/raftmark/raftmark/reports/site"
)

// makeResult writes a result, and applies change to its manifest if change is not nil.
func makeResult(t *testing.T, dir, name string, o resulttest.Options, change func(*result.Manifest)) string {
	t.Helper()
	path := filepath.Join(dir, name)
	o.Trials = 6
	o.Noops = 1
	o.RatePS = 40
	o.SteadyS = 2
	if err := resulttest.Write(path, o); err != nil {
		t.Fatal(err)
	}
	if change != nil {
		changeManifest(t, path, change)
	}
	return path
}

func changeManifest(t *testing.T, path string, change func(*result.Manifest)) {
	t.Helper()
	manifest := filepath.Join(path, result.ManifestFile)
	data, err := os.ReadFile(manifest)
	if err != nil {
		t.Fatal(err)
	}
	var m result.Manifest
	if err := json.Unmarshal(data, &m); err != nil {
		t.Fatal(err)
	}
	change(&m)
	if data, err = json.Marshal(m); err == nil {
		err = errors.Join(os.WriteFile(manifest, data, 0o644), os.Remove(filepath.Join(path, result.ChecksumsFile)))
	}
	if err != nil {
		t.Fatal(err)
	}
}

func publish(t *testing.T, siteDir string, o site.Options, dirs ...string) *site.Published {
	t.Helper()
	p, err := site.Publish(t.Context(), siteDir, dirs, o)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func read(t *testing.T, parts ...string) string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(parts...))
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

// withNthCommit returns a manifest change that gives the n-th result of a scenario its own commit and time.
func withNthCommit(n int) func(*result.Manifest) {
	return func(m *result.Manifest) {
		m.Version, m.Commit = "(devel)", strings.Repeat(string(rune('a'+n)), 40)
		m.Started = m.Started.Add(time.Duration(n) * time.Hour)
		m.Finished = m.Finished.Add(time.Duration(n) * time.Hour)
	}
}

func TestSiteIsIndependentOfPublishOrder(t *testing.T) {
	need.FullSuite(t)
	race.SkipSequential(t)
	baseDir := t.TempDir()
	a := makeResult(t, baseDir, "a", resulttest.Options{}, withNthCommit(0))
	b := makeResult(t, baseDir, "b", resulttest.Options{Seed: 2}, withNthCommit(1))
	singleCallSite := filepath.Join(baseDir, "once")
	incrementalSite := filepath.Join(baseDir, "twice")
	compare := site.Options{Compare: [][2]string{{"a", "b"}}}
	publish(t, singleCallSite, compare, a, b)
	if p := publish(t, incrementalSite, site.Options{}, b); p.Results != 1 || len(p.Added) != 1 {
		t.Errorf("got %+v, want one result", p)
	}

	publish(t, incrementalSite, compare, a, b)
	if p := publish(t, incrementalSite, site.Options{}, b); p.Results != 2 || len(p.Added) != 0 {
		t.Errorf("republished: got %+v, want the two existing results and none added", p)
	}

	sums := read(t, singleCallSite, result.ChecksumsFile)
	if sums != read(t, incrementalSite, result.ChecksumsFile) {
		t.Error("publishing the same results in a different order produced a different site")
	}

	for _, name := range []string{
		"index.html", "README.md", "a/report/index.html", "trends/index.html", "compare/a..b/index.html",
	} {
		if !strings.Contains(sums, "  "+name+"\n") {
			t.Errorf("%s is not in the site", name)
		}
	}

	if problems, err := site.Check(singleCallSite); err != nil || len(problems) > 0 {
		t.Errorf("site.Check: got problems %q, %v; want none", problems, err)
	}
}

var linkPattern = regexp.MustCompile(`(?:href|src)="([^"#]+)"`)

func TestLinksResolveWithinSite(t *testing.T) {
	race.SkipSequential(t)
	baseDir := t.TempDir()
	siteDir := filepath.Join(baseDir, "site")
	publish(t, siteDir, site.Options{Compare: [][2]string{{"a", "b"}}},
		makeResult(t, baseDir, "a", resulttest.Options{}, withNthCommit(0)),
		makeResult(t, baseDir, "b", resulttest.Options{Seed: 2}, withNthCommit(1)))
	pages := 0
	err := filepath.WalkDir(siteDir, func(path string, entry os.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".html" {
			return err
		}
		pages++
		pathToRoot := strings.Repeat("../", strings.Count(path[len(siteDir)+1:], string(filepath.Separator)))
		if pathToRoot != "" && !strings.Contains(read(t, path), `href="`+pathToRoot+`index.html"`) {
			t.Errorf("%s has no link to the index", path)
		}
		for _, m := range linkPattern.FindAllStringSubmatch(read(t, path), -1) {
			if m[1] == "data:," {
				continue
			}
			target := filepath.Join(filepath.Dir(path), m[1])
			if _, err := os.Stat(target); err != nil || !strings.HasPrefix(target, siteDir) {
				t.Errorf("%s has the broken or external link %s: %v", path, m[1], err)
			}
		}
		return nil
	})
	if err != nil || pages != 5 {
		t.Errorf("got %d pages, %v, want the index, two reports, trends and a comparison", pages, err)
	}
}

func TestCheckFindsEachChange(t *testing.T) {
	need.FullSuite(t)
	race.SkipSequential(t)
	baseDir := t.TempDir()
	a := makeResult(t, baseDir, "a", resulttest.Options{}, nil)

	for name, c := range map[string]struct {
		modify   func(siteDir string) error
		wantText string
	}{
		"truncated data file": {
			func(siteDir string) error { return os.Truncate(filepath.Join(siteDir, "a/trials.csv"), 99) },
			"a/trials.csv: changed",
		},
		"truncated report": {
			func(siteDir string) error { return os.Truncate(filepath.Join(siteDir, "a/report/report.md"), 0) },
			"report.md: changed",
		},
		"missing file": {func(siteDir string) error { return os.Remove(filepath.Join(siteDir, "README.md")) },
			"README.md: missing"},
		"extra file": {func(siteDir string) error { return os.WriteFile(filepath.Join(siteDir, "a/x"), nil, 0o644) },
			"a/x: not listed"},
	} {
		siteDir := filepath.Join(t.TempDir(), "site")
		publish(t, siteDir, site.Options{}, a)
		if err := c.modify(siteDir); err != nil {
			t.Fatal(err)
		}
		problems, err := site.Check(siteDir)
		if err != nil || !strings.Contains(strings.Join(problems, "\n"), c.wantText) {
			t.Errorf("%s: got %q, %v, want %q", name, problems, err, c.wantText)
		}
	}
}

func TestIndexShowsCardForEveryResult(t *testing.T) {
	race.SkipSequential(t)
	baseDir := t.TempDir()
	siteDir := filepath.Join(baseDir, "site")
	saturationDir := filepath.Join(baseDir, "saturation")
	if err := resulttest.WriteSaturation(saturationDir, resulttest.SaturationOptions{}); err != nil {
		t.Fatal(err)
	}

	publish(t, siteDir, site.Options{}, saturationDir,
		makeResult(t, baseDir, "old", resulttest.Options{}, withNthCommit(1)),
		makeResult(t, baseDir, "mem", resulttest.Options{Durability: result.DurabilityMem}, withNthCommit(2)),
		makeResult(t, baseDir, "invalid", resulttest.Options{Arms: []string{"transport=tcp"}, Verdict: result.VerdictInvalid},
			withNthCommit(3)))

	_, index, _ := strings.Cut(read(t, siteDir, "index.html"), `<ul class="cards">`)
	list, rows, _ := strings.Cut(index, `id="results"`)
	cards := strings.Split(list, `<p class="kicker">`)[1:]
	if len(cards) != 4 {
		t.Fatalf("got %d cards, want 4", len(cards))
	}

	for i, want := range []struct{ name, text string }{
		{"invalid", ">INVALID</a>"}, {"mem", "NOT DURABLE"}, {"old", "outage"}, {"saturation", "ops/s"},
	} {
		href := `<a href="` + want.name + `/report/index.html">`
		for _, text := range []string{href, want.text} {
			if !strings.Contains(cards[i], text) {
				t.Errorf("card %d does not contain %q", i, text)
			}
		}
		if hasChart := strings.Contains(cards[i], "<figure>"); hasChart == (want.name == "invalid") {
			t.Errorf("%s: got hasChart = %v, want a chart on the card of every valid result and on no other card", want.name,
				hasChart)
		}
		if !strings.Contains(rows, href) {
			t.Errorf("%s is not in the table", want.name)
		}
	}

	if !strings.Contains(read(t, siteDir, "old/report/report.md"), "(../../README.md)") {
		t.Error("the Markdown report has no link to the index")
	}
}

// The index labels a result with its scenario name. If two results have the same scenario, the index uses their
// directory names instead.
func TestIndexLabelsResultsByScenario(t *testing.T) {
	need.FullSuite(t)
	race.SkipSequential(t)
	baseDir := t.TempDir()
	siteDir := filepath.Join(baseDir, "site")
	withScenarioName := func(name string) func(*result.Manifest) { return func(m *result.Manifest) { m.Name = name } }
	publish(t, siteDir, site.Options{},
		makeResult(t, baseDir, "1-alone", resulttest.Options{}, withScenarioName("alone")),
		makeResult(t, baseDir, "2-twice", resulttest.Options{Seed: 2}, withScenarioName("twice")),
		makeResult(t, baseDir, "3-twice", resulttest.Options{Seed: 3}, withScenarioName("twice")))
	index := read(t, siteDir, "index.html")
	for _, name := range []string{"alone", "2-twice", "3-twice"} {
		if !strings.Contains(index, `/report/index.html">`+name+`</a></th>`) {
			t.Errorf("no result is labeled %s", name)
		}
	}
}

func TestTrendIncludesOnlyComparableResults(t *testing.T) {
	need.FullSuite(t)
	race.SkipSequential(t)
	baseDir := t.TempDir()
	siteDir := filepath.Join(baseDir, "site")
	withCommitAndChange := func(n int, change func(*result.Manifest)) func(*result.Manifest) {
		return func(m *result.Manifest) { withNthCommit(n)(m); change(m) }
	}
	publish(t, siteDir, site.Options{},
		makeResult(t, baseDir, "a", resulttest.Options{}, withNthCommit(0)),
		makeResult(t, baseDir, "invalid", resulttest.Options{Seed: 2, Verdict: result.VerdictInvalid}, withNthCommit(1)),
		makeResult(t, baseDir, "mem", resulttest.Options{Seed: 3, Durability: result.DurabilityMem}, withNthCommit(2)),
		makeResult(t, baseDir, "elsewhere", resulttest.Options{Seed: 4},
			withCommitAndChange(3, func(m *result.Manifest) { m.Environment.CPUModel = "another" })),
		makeResult(t, baseDir, "b", resulttest.Options{Seed: 5}, withNthCommit(4)),
	)

	data := read(t, siteDir, "trends", "figures", "trend-1-1.csv")
	var rows []string
	for line := range strings.Lines(data) {
		if strings.Contains(line, "transport=tcp") {
			rows = append(rows, line)
		}
	}
	if len(rows) != 3 || !strings.Contains(rows[0], "raftmark aaaaaaa,\"transport=tcp, fsync\"") ||
		!strings.Contains(rows[1], "raftmark eeeeeee,\"transport=tcp, fsync\"") ||
		!strings.Contains(rows[2], "transport=tcp, mem") {
		t.Errorf("got rows %q, want two rows with durability fsync, one with durability mem, and none for the invalid result",
			rows)
	}

	page := read(t, siteDir, "trends", "index.html")
	if strings.Contains(page, "transport=tcp") || !strings.Contains(page, ">TCP, fsync<") {
		t.Error("the page shows a full arm name, want the short label")
	}
	if strings.Contains(page, "another") || !strings.Contains(page, ">invalid<") {
		t.Error("the trend includes a result from another host, or the page does not list the excluded result")
	}
}

func TestPublishRejectsInvalidInput(t *testing.T) {
	race.SkipSequential(t)
	baseDir := t.TempDir()
	a := makeResult(t, baseDir, "a", resulttest.Options{}, nil)
	userDir := filepath.Join(baseDir, "mine")
	err := os.Mkdir(userDir, 0o755)
	if err := errors.Join(err, os.WriteFile(filepath.Join(userDir, "index.html"), []byte("hello"), 0o644)); err != nil {
		t.Fatal(err)
	}

	existingSite := filepath.Join(baseDir, "full")
	publish(t, existingSite, site.Options{}, a)
	sameNameResult := makeResult(t, t.TempDir(), "a", resulttest.Options{Seed: 9}, nil)
	for name, c := range map[string]struct {
		siteDir  string
		dirs     []string
		o        site.Options
		wantText string
	}{
		"no arguments": {filepath.Join(baseDir, "n1"), nil, site.Options{}, "no result"},
		"not a result": {filepath.Join(baseDir, "n2"), []string{t.TempDir()}, site.Options{},
			"manifest.json is missing"},
		"index.html belongs to the user": {userDir, []string{a}, site.Options{}, "raftmark did not write"},
		"output directory is a result":   {a, []string{a}, site.Options{}, "is a result"},
		"name in use": {existingSite, []string{sameNameResult}, site.Options{},
			"a different result named a"},
		"duplicate name": {filepath.Join(baseDir, "n3"), []string{a, sameNameResult}, site.Options{},
			"has the same name as"},
		"invalid name": {
			filepath.Join(baseDir, "n4"), []string{makeResult(t, baseDir, "x y", resulttest.Options{}, nil)}, site.Options{},
			"letters",
		},
		"reserved name": {
			filepath.Join(baseDir, "n5"), []string{makeResult(t, baseDir, "trends", resulttest.Options{}, nil)}, site.Options{},
			"is reserved",
		},
		"comparison with an unknown result": {existingSite, nil, site.Options{Compare: [][2]string{{"a", "z"}}},
			"no result named z"},
	} {
		_, err := site.Publish(t.Context(), c.siteDir, c.dirs, c.o)
		if !errors.Is(err, site.ErrSource) || !strings.Contains(err.Error(), c.wantText) {
			t.Errorf("%s: got %v, want %q", name, err, c.wantText)
		}
	}

	if problems, err := site.Check(existingSite); err != nil || len(problems) > 0 {
		t.Errorf("a rejected publish changed the site: %q, %v", problems, err)
	}
}

// A thin copy of a result omits the per-operation records but keeps the report page. If the full result is published
// later, the site treats both as the same result. Operation histories are copied only if Options.Histories is set.
func TestThinCopyKeepsReportPage(t *testing.T) {
	race.SkipSequential(t)
	baseDir := t.TempDir()
	a := makeResult(t, baseDir, "a", resulttest.Options{}, nil)
	if err := errors.Join(os.Mkdir(filepath.Join(a, "history"), 0o755),
		os.WriteFile(filepath.Join(a, "history", "logs.csv"), []byte("arm,run\n"), 0o644)); err != nil {
		t.Fatal(err)
	}

	fullSite := filepath.Join(baseDir, "whole")
	thinSite := filepath.Join(baseDir, "thin")
	publish(t, fullSite, site.Options{}, a)
	publish(t, thinSite, site.Options{Thin: true, Histories: true}, a)
	if p := publish(t, thinSite, site.Options{}, a); len(p.Added) != 0 || p.Results != 1 {
		t.Errorf("the full result was added next to its thin copy: %+v", p)
	}

	for name, want := range map[string]bool{
		"timeline.csv":     false,
		"timeline.csv.gz":  true,
		"ops.csv.gz":       false,
		"trials.csv":       true,
		"history/logs.csv": true,
	} {
		if _, err := os.Stat(filepath.Join(thinSite, "a", name)); (err == nil) != want {
			t.Errorf("%s exists in the thin copy: got %v, want %v", name, err == nil, want)
		}
		if _, err := os.Stat(filepath.Join(fullSite, "a", "history")); err == nil {
			t.Error("histories were published without Options.Histories")
		}
	}

	figure := "fig-slowest"
	if !strings.Contains(read(t, fullSite, "a/report/index.html"), figure) ||
		!strings.Contains(read(t, thinSite, "a/report/index.html"), figure) {
		t.Error("the timeline chart is missing from the full or the thin copy")
	}
	if err := os.WriteFile(filepath.Join(thinSite, "go.mod"), []byte("module results\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	if problems, err := site.Check(thinSite); err != nil || len(problems) > 0 {
		t.Errorf("site.Check: got problems %q, %v; want none", problems, err)
	}
}

func TestPublishSkipsFilesThatAreNotPartOfResult(t *testing.T) {
	race.SkipSequential(t)
	baseDir := t.TempDir()
	a := makeResult(t, baseDir, "a", resulttest.Options{}, nil)
	if err := os.WriteFile(filepath.Join(a, "notes.txt"), []byte("secret"), 0o644); err != nil {
		t.Fatal(err)
	}
	siteDir := filepath.Join(baseDir, "site")
	publish(t, siteDir, site.Options{}, a)
	if _, err := os.Stat(filepath.Join(siteDir, "a", "notes.txt")); err == nil {
		t.Error("a file that does not belong to the result was published")
	}
	if strings.Contains(read(t, siteDir, "a/report/index.html"), ".png\"") {
		t.Error("the report links to PNG files that were not published")
	}
}

func TestPublishOmitsTheCheckpoint(t *testing.T) {
	need.FullSuite(t)
	race.SkipSequential(t)
	baseDir := t.TempDir()
	a := makeResult(t, baseDir, "a", resulttest.Options{}, nil)
	sums := read(t, a, result.ChecksumsFile) + fmt.Sprintf("%x  %s\n", sha256.Sum256(nil), result.CheckpointFile)
	if err := errors.Join(os.WriteFile(filepath.Join(a, result.CheckpointFile), nil, 0o644),
		os.WriteFile(filepath.Join(a, result.ChecksumsFile), []byte(sums), 0o644)); err != nil {
		t.Fatal(err)
	}

	siteDir := filepath.Join(baseDir, "site")
	publish(t, siteDir, site.Options{}, a)
	if p := publish(t, siteDir, site.Options{}, a); len(p.Added) != 0 || p.Results != 1 {
		t.Errorf("publishing again: got %+v, want the same readable result", p)
	}

	for name, want := range map[string]bool{result.CheckpointFile: false, result.TimelineFile: true} {
		if _, err := os.Stat(filepath.Join(siteDir, "a", name)); (err == nil) != want {
			t.Errorf("%s exists in the copy: got %v, want %v", name, err == nil, want)
		}
	}
}

// The index flags diverged logs as prominently as a non-linearizable history. It also shows undecided checks.
func TestIndexShowsSafetyCheckOutcomes(t *testing.T) {
	need.FullSuite(t)
	race.SkipSequential(t)
	for _, c := range []struct{ oldText, newText, want string }{
		{`"logs": "ok"`, `"logs": "violation"`, ">LOGS DIFFER<"},
		{`"linearizable": "ok"`, `"linearizable": "violation"`, ">NOT LINEARIZABLE<"},
		{`"logs": "ok"`, `"logs": "unknown"`, " checked, logs not decided<"},
		{`"linearizable": "ok"`, `"linearizable": "unknown"`, " checked, linearizability not decided<"},
	} {
		baseDir := t.TempDir()
		dir := makeResult(t, baseDir, "a", resulttest.Options{}, nil)
		summary := filepath.Join(dir, result.SummaryFile)
		editedSummary := strings.Replace(read(t, summary), c.oldText, c.newText, 1)
		if err := errors.Join(os.WriteFile(summary, []byte(editedSummary), 0o644),
			os.Remove(filepath.Join(dir, result.ChecksumsFile))); err != nil {
			t.Fatal(err)
		}
		publish(t, filepath.Join(baseDir, "site"), site.Options{}, dir)
		if page := read(t, baseDir, "site", "index.html"); !strings.Contains(page, c.want) {
			t.Errorf("%s: the index does not contain %q", c.newText, c.want)
		}
	}
}

// Like the report, the index shows the number of lost writes with the numbers of checked and acknowledged writes.
func TestIndexCountsCheckedWrites(t *testing.T) {
	race.SkipSequential(t)
	baseDir := t.TempDir()
	dir := makeResult(t, baseDir, "a", resulttest.Options{Amend: func(s *result.Summary, _ *[]result.Trial) {
		s.Arms[0].Safety.Checkable, s.Arms[1].Safety.Checkable = 30, 12
	}}, nil)
	publish(t, filepath.Join(baseDir, "site"), site.Options{}, dir)
	if page := read(t, baseDir, "site", "index.html"); !strings.Contains(page, ">0 lost of 42 checked (") {
		t.Error("the index does not report 42 checked writes")
	}
}
