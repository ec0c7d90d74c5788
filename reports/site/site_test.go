package site_test

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/resulttest"
	"github.com/raftmark/raftmark/reports/site"
)

// makeResult writes a result, and applies change to its manifest if change is not nil.
func makeResult(t *testing.T, dir, name string, o resulttest.Options, change func(*result.Manifest)) string {
	t.Helper()
	path := filepath.Join(dir, name)
	o.Trials, o.Noops, o.RatePS, o.SteadyS = 6, 1, 40, 2
	if err := resulttest.Write(path, o); err != nil {
		t.Fatal(err)
	}
	if change == nil {
		return path
	}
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
	return path
}

func publish(t *testing.T, out string, o site.Options, dirs ...string) *site.Published {
	t.Helper()
	p, err := site.Publish(out, dirs, o)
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
		m.Commit = strings.Repeat(string(rune('a'+n)), 40)
		m.Started = m.Started.Add(time.Duration(n) * time.Hour)
		m.Finished = m.Finished.Add(time.Duration(n) * time.Hour)
	}
}

func TestSiteIsIndependentOfPublishOrder(t *testing.T) {
	home := t.TempDir()
	a := makeResult(t, home, "a", resulttest.Options{}, withNthCommit(0))
	b := makeResult(t, home, "b", resulttest.Options{Seed: 2}, withNthCommit(1))
	singleCall, incremental := filepath.Join(home, "once"), filepath.Join(home, "twice")
	compare := site.Options{Compare: [][2]string{{"a", "b"}}}
	publish(t, singleCall, compare, a, b)
	if p := publish(t, incremental, site.Options{}, b); p.Results != 1 || len(p.Added) != 1 {
		t.Errorf("got %+v, want one result", p)
	}
	publish(t, incremental, compare, a, b)
	if p := publish(t, incremental, site.Options{}, b); p.Results != 2 || len(p.Added) != 0 {
		t.Errorf("republished: got %+v, want the two existing results and none added", p)
	}
	sums := read(t, singleCall, result.ChecksumsFile)
	if sums != read(t, incremental, result.ChecksumsFile) {
		t.Error("publishing the same results in a different order produced a different site")
	}
	for _, name := range []string{
		"index.html", "README.md", "a/report/index.html", "trends/index.html", "compare/a..b/index.html",
	} {
		if !strings.Contains(sums, "  "+name+"\n") {
			t.Errorf("%s is not in the site", name)
		}
	}
	if problems, err := site.Check(singleCall); err != nil || len(problems) > 0 {
		t.Errorf("site.Check: got problems %q, %v; want none", problems, err)
	}
}

var link = regexp.MustCompile(`(?:href|src)="([^"#]+)"`)

func TestLinksResolveWithinSite(t *testing.T) {
	home := t.TempDir()
	out := filepath.Join(home, "site")
	publish(t, out, site.Options{Compare: [][2]string{{"a", "b"}}},
		makeResult(t, home, "a", resulttest.Options{}, withNthCommit(0)),
		makeResult(t, home, "b", resulttest.Options{Seed: 2}, withNthCommit(1)))
	pages := 0
	err := filepath.WalkDir(out, func(path string, entry os.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".html" {
			return err
		}
		pages++
		pathToRoot := strings.Repeat("../", strings.Count(path[len(out)+1:], string(filepath.Separator)))
		if pathToRoot != "" && !strings.Contains(read(t, path), `href="`+pathToRoot+`index.html"`) {
			t.Errorf("%s has no link to the index", path)
		}
		for _, m := range link.FindAllStringSubmatch(read(t, path), -1) {
			if m[1] == "data:," {
				continue
			}
			to := filepath.Join(filepath.Dir(path), m[1])
			if _, err := os.Stat(to); err != nil || !strings.HasPrefix(to, out) {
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
	home := t.TempDir()
	a := makeResult(t, home, "a", resulttest.Options{}, nil)
	for name, c := range map[string]struct {
		modify   func(out string) error
		wantText string
	}{
		"data": {
			func(out string) error { return os.Truncate(filepath.Join(out, "a/trials.csv"), 99) },
			"a/trials.csv: changed",
		},
		"report": {
			func(out string) error { return os.Truncate(filepath.Join(out, "a/report/report.md"), 0) },
			"report.md: changed",
		},
		"missing": {func(out string) error { return os.Remove(filepath.Join(out, "README.md")) }, "README.md: missing"},
		"extra":   {func(out string) error { return os.WriteFile(filepath.Join(out, "a/x"), nil, 0o644) }, "a/x: not listed"},
	} {
		out := filepath.Join(t.TempDir(), "site")
		publish(t, out, site.Options{}, a)
		if err := c.modify(out); err != nil {
			t.Fatal(err)
		}
		problems, err := site.Check(out)
		if err != nil || !strings.Contains(strings.Join(problems, "\n"), c.wantText) {
			t.Errorf("%s: got %q, %v, want %q", name, problems, err, c.wantText)
		}
	}
}

func TestIndexMarksCorruptResult(t *testing.T) {
	home := t.TempDir()
	out := filepath.Join(home, "site")
	publish(t, out, site.Options{Compare: [][2]string{{"a", "b"}}}, makeResult(t, home, "a", resulttest.Options{}, nil),
		makeResult(t, home, "b", resulttest.Options{Seed: 2}, nil))
	if err := os.Truncate(filepath.Join(out, "a", result.SummaryFile), 999); err != nil {
		t.Fatal(err)
	}
	p := publish(t, out, site.Options{})
	if p.Results != 1 || len(p.Damaged) != 1 || !strings.Contains(p.Damaged[0], "a: summary.json") {
		t.Errorf("got %+v, want one valid and one corrupt result", p)
	}
	index := read(t, out, "index.html")
	for _, wantText := range []string{"CORRUPT", "cannot be read: summary.json", "Cannot compare b with a"} {
		if !strings.Contains(index, wantText) {
			t.Errorf("the index does not contain %q", wantText)
		}
	}
	if strings.Contains(index, `href="a/`) || strings.Contains(index, `href="compare/`) || strings.Contains(index, out) {
		t.Error("the index links to the corrupt result, or contains its local path")
	}
	if problems, err := site.Check(out); err != nil || len(problems) == 0 {
		t.Errorf("site.Check: got problems %q, %v; want the corruption to be reported", problems, err)
	}
}

func TestIndexShowsCardForEveryResult(t *testing.T) {
	home := t.TempDir()
	out, saturated := filepath.Join(home, "site"), filepath.Join(home, "saturation")
	if err := resulttest.WriteSaturation(saturated, resulttest.SaturationOptions{}); err != nil {
		t.Fatal(err)
	}
	publish(t, out, site.Options{}, saturated, makeResult(t, home, "old", resulttest.Options{}, withNthCommit(1)),
		makeResult(t, home, "mem", resulttest.Options{Durability: result.DurabilityMem}, withNthCommit(2)),
		makeResult(t, home, "invalid", resulttest.Options{Verdict: result.VerdictInvalid}, withNthCommit(3)))
	_, index, _ := strings.Cut(read(t, out, "index.html"), `<ul class="cards">`)
	list, rows, _ := strings.Cut(index, `id="results"`)
	cards := strings.Split(list, `<p class="kicker">`)[1:]
	if len(cards) != 4 {
		t.Fatalf("got %d cards, want 4", len(cards))
	}
	for i, want := range []struct{ name, text string }{
		{"invalid", ">INVALID</a>"}, {"mem", "NOT DURABLE"}, {"old", "outage"}, {"saturation", "Durability: fsync"},
	} {
		href := `<a href="` + want.name + `/report/index.html">`
		for _, text := range []string{href, want.text, "Placement: "} {
			if !strings.Contains(cards[i], text) {
				t.Errorf("card %d does not contain %q", i, text)
			}
		}
		if chart := strings.Contains(cards[i], "<figure>"); chart == (want.name == "invalid") {
			t.Errorf("%s: the card has a chart: got %v, want a chart on every card except the invalid result's", want.name,
				chart)
		}
		if !strings.Contains(rows, href) {
			t.Errorf("%s is not in the table", want.name)
		}
	}
	if !strings.Contains(read(t, out, "old/report/report.md"), "(../../README.md)") {
		t.Error("the Markdown report has no link to the index")
	}
}

// The index labels a result with its scenario name, or with its directory name if another result has the same scenario.
func TestIndexLabelsResultsByScenario(t *testing.T) {
	home := t.TempDir()
	out := filepath.Join(home, "site")
	named := func(name string) func(*result.Manifest) { return func(m *result.Manifest) { m.Name = name } }
	publish(t, out, site.Options{},
		makeResult(t, home, "1-alone", resulttest.Options{}, named("alone")),
		makeResult(t, home, "2-twice", resulttest.Options{Seed: 2}, named("twice")),
		makeResult(t, home, "3-twice", resulttest.Options{Seed: 3}, named("twice")))
	index := read(t, out, "index.html")
	for _, name := range []string{"alone", "2-twice", "3-twice"} {
		if !strings.Contains(index, `/report/index.html">`+name+`</a></th>`) {
			t.Errorf("no result is labeled %s", name)
		}
	}
}

func TestTrendIncludesOnlyComparableResults(t *testing.T) {
	home := t.TempDir()
	out := filepath.Join(home, "site")
	other := func(n int, change func(*result.Manifest)) func(*result.Manifest) {
		return func(m *result.Manifest) { withNthCommit(n)(m); change(m) }
	}
	publish(t, out, site.Options{},
		makeResult(t, home, "a", resulttest.Options{}, withNthCommit(0)),
		makeResult(t, home, "invalid", resulttest.Options{Seed: 2, Verdict: result.VerdictInvalid}, withNthCommit(1)),
		makeResult(t, home, "mem", resulttest.Options{Seed: 3, Durability: result.DurabilityMem}, withNthCommit(2)),
		makeResult(t, home, "elsewhere", resulttest.Options{Seed: 4},
			other(3, func(m *result.Manifest) { m.Environment.CPUModel = "another" })),
		makeResult(t, home, "b", resulttest.Options{Seed: 5}, withNthCommit(4)),
	)
	data := read(t, out, "trends", "figures", "trend-1-1.csv")
	var rows []string
	for line := range strings.Lines(data) {
		if strings.Contains(line, "transport=tcp") {
			rows = append(rows, line)
		}
	}
	if len(rows) != 3 || !strings.HasPrefix(rows[0], "aaaaaaa,\"transport=tcp, fsync\"") ||
		!strings.HasPrefix(rows[1], "eeeeeee,\"transport=tcp, fsync\"") || !strings.Contains(rows[2], "transport=tcp, mem") {
		t.Errorf("got rows %q, want a series with both fsync results, a series with the mem result, and no invalid result",
			rows)
	}
	page := read(t, out, "trends", "index.html")
	if strings.Contains(page, "transport=tcp") || !strings.Contains(page, ">TCP, fsync<") {
		t.Error("the page shows a full arm name, want the short label")
	}
	if strings.Contains(page, "another") || !strings.Contains(page, ">INVALID<") {
		t.Error("the trend includes a result from another host, or the page does not list the excluded result")
	}
}

func TestPublishRejectsInvalidInput(t *testing.T) {
	home := t.TempDir()
	a := makeResult(t, home, "a", resulttest.Options{}, nil)
	userDir := filepath.Join(home, "mine")
	err := os.Mkdir(userDir, 0o755)
	if err := errors.Join(err, os.WriteFile(filepath.Join(userDir, "index.html"), []byte("hello"), 0o644)); err != nil {
		t.Fatal(err)
	}
	full := filepath.Join(home, "full")
	publish(t, full, site.Options{}, a)
	sameName := makeResult(t, t.TempDir(), "a", resulttest.Options{Seed: 9}, nil)
	for name, c := range map[string]struct {
		out      string
		dirs     []string
		o        site.Options
		wantText string
	}{
		"no arguments":   {filepath.Join(home, "n1"), nil, site.Options{}, "no result"},
		"not a result":   {filepath.Join(home, "n2"), []string{t.TempDir()}, site.Options{}, "manifest.json is missing"},
		"foreign index":  {userDir, []string{a}, site.Options{}, "raftmark did not write"},
		"into a result":  {a, []string{a}, site.Options{}, "is a result"},
		"name in use":    {full, []string{sameName}, site.Options{}, "a different result named a"},
		"duplicate name": {filepath.Join(home, "n3"), []string{a, sameName}, site.Options{}, "has the same name as"},
		"invalid name": {
			filepath.Join(home, "n4"), []string{makeResult(t, home, "x y", resulttest.Options{}, nil)}, site.Options{},
			"letters",
		},
		"reserved": {
			filepath.Join(home, "n5"), []string{makeResult(t, home, "trends", resulttest.Options{}, nil)}, site.Options{},
			"is reserved",
		},
		"no such pair": {full, nil, site.Options{Compare: [][2]string{{"a", "z"}}}, "no result named z"},
	} {
		_, err := site.Publish(c.out, c.dirs, c.o)
		if !errors.Is(err, site.ErrSource) || !strings.Contains(err.Error(), c.wantText) {
			t.Errorf("%s: got %v, want %q", name, err, c.wantText)
		}
	}
	if problems, err := site.Check(full); err != nil || len(problems) > 0 {
		t.Errorf("a rejected publish changed the site: %q, %v", problems, err)
	}
}

// A thin copy omits the per-operation records. It keeps its report page, and counts as the same result if the full
// result is published later. Operation histories are copied only if Options.Histories is set.
func TestThinCopyKeepsReportPage(t *testing.T) {
	home := t.TempDir()
	a := makeResult(t, home, "a", resulttest.Options{}, nil)
	if err := errors.Join(os.Mkdir(filepath.Join(a, "history"), 0o755),
		os.WriteFile(filepath.Join(a, "history", "logs.csv"), []byte("arm,run\n"), 0o644)); err != nil {
		t.Fatal(err)
	}
	fullSite, thin := filepath.Join(home, "whole"), filepath.Join(home, "thin")
	publish(t, fullSite, site.Options{}, a)
	publish(t, thin, site.Options{Thin: true, Histories: true}, a)
	if p := publish(t, thin, site.Options{}, a); len(p.Added) != 0 || p.Results != 1 {
		t.Errorf("the full result was added next to its thin copy: %+v", p)
	}
	for name, want := range map[string]bool{
		"timeline.csv": false, "timeline.csv.gz": true, "ops.csv.gz": false, "trials.csv": true, "history/logs.csv": true,
	} {
		if _, err := os.Stat(filepath.Join(thin, "a", name)); (err == nil) != want {
			t.Errorf("%s exists in the thin copy: got %v, want %v", name, err == nil, want)
		}
		if _, err := os.Stat(filepath.Join(fullSite, "a", "history")); err == nil {
			t.Error("histories were published without Options.Histories")
		}
	}
	figure := "fig-slowest"
	if !strings.Contains(read(t, fullSite, "a/report/index.html"), figure) ||
		!strings.Contains(read(t, thin, "a/report/index.html"), figure) {
		t.Error("the timeline chart is missing from the full or the thin copy")
	}
	if err := os.WriteFile(filepath.Join(thin, "go.mod"), []byte("module results\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	if problems, err := site.Check(thin); err != nil || len(problems) > 0 {
		t.Errorf("site.Check: got problems %q, %v; want none", problems, err)
	}
}

func TestPublishSkipsFilesThatAreNotPartOfResult(t *testing.T) {
	home := t.TempDir()
	a := makeResult(t, home, "a", resulttest.Options{}, nil)
	if err := os.WriteFile(filepath.Join(a, "notes.txt"), []byte("secret"), 0o644); err != nil {
		t.Fatal(err)
	}
	out := filepath.Join(home, "site")
	publish(t, out, site.Options{}, a)
	if _, err := os.Stat(filepath.Join(out, "a", "notes.txt")); err == nil {
		t.Error("a file that does not belong to the result was published")
	}
	if strings.Contains(read(t, out, "a/report/index.html"), ".png\"") {
		t.Error("the report links to PNG files that were not published")
	}
}

// The index flags diverged logs as prominently as a non-linearizable history. It also shows undecided checks.
func TestIndexShowsSafetyCheckOutcomes(t *testing.T) {
	for _, c := range []struct{ from, to, want string }{
		{`"logs": "ok"`, `"logs": "violation"`, ">LOGS DIFFER<"},
		{`"linearizable": "ok"`, `"linearizable": "violation"`, ">NOT LINEARIZABLE<"},
		{`"logs": "ok"`, `"logs": "unknown"`, " lost, logs not decided<"},
		{`"linearizable": "ok"`, `"linearizable": "unknown"`, " lost, linearizability not decided<"},
	} {
		home := t.TempDir()
		dir := makeResult(t, home, "a", resulttest.Options{}, nil)
		summary := filepath.Join(dir, result.SummaryFile)
		changed := strings.Replace(read(t, summary), c.from, c.to, 1)
		if err := errors.Join(os.WriteFile(summary, []byte(changed), 0o644),
			os.Remove(filepath.Join(dir, result.ChecksumsFile))); err != nil {
			t.Fatal(err)
		}
		publish(t, filepath.Join(home, "site"), site.Options{}, dir)
		if page := read(t, home, "site", "index.html"); !strings.Contains(page, c.want) {
			t.Errorf("%s: the index does not contain %q", c.to, c.want)
		}
	}
}

// Like the report, the index shows the number of lost writes out of the number of writes that could be checked.
func TestIndexCountsCheckedWrites(t *testing.T) {
	home := t.TempDir()
	dir := makeResult(t, home, "a", resulttest.Options{Amend: func(s *result.Summary, _ *[]result.Trial) {
		s.Arms[0].Safety.Checkable, s.Arms[1].Safety.Checkable = 30, 12
	}}, nil)
	publish(t, filepath.Join(home, "site"), site.Options{}, dir)
	if page := read(t, home, "site", "index.html"); !strings.Contains(page, ">0 of 42 lost<") {
		t.Error("the index does not report 42 checked writes")
	}
}
