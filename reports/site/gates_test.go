package site_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/reports/resulttest"
	"github.com/raftmark/raftmark/reports/site"
)

// gated returns the options of a result whose first arm used that much memory, against a limit of 100 MiB.
func gated(mebibytes float64) resulttest.Options {
	return resulttest.Options{Amend: func(s *result.Summary, _ *[]result.Trial) {
		outcome := result.GatePassed
		if mebibytes > 100 {
			outcome = result.GateFailed
		}
		s.Gate = &result.Gate{Outcome: outcome, Checks: []result.Check{{
			Threshold: "peak_memory<100MiB", Arm: s.Arms[0].Name, Metric: "peak_memory", Outcome: outcome,
			Limit: 100 << 20, Unit: metric.Bytes, Value: new(mebibytes * (1 << 20)),
		}}}
	}}
}

// splitIndex returns the text of the index before the cards, the cards, and what follows them.
func splitIndex(t *testing.T, siteDir string) (top string, cards []string, rest string) {
	t.Helper()
	_, body, _ := strings.Cut(strings.ReplaceAll(read(t, siteDir, "index.html"), "\u00a0", " "), "<body>")
	top, body, _ = strings.Cut(body, `<ul class="cards">`)
	top, _, _ = strings.Cut(top, "Each headline links")
	list, rest, _ := strings.Cut(body, `id="results"`)
	return top, strings.Split(list, `<p class="kicker">`)[1:], rest
}

func TestIndexLeadsWithTheThresholdsOfRecentResults(t *testing.T) {
	race.SkipSequential(t)
	baseDir := t.TempDir()
	siteDir := filepath.Join(baseDir, "site")
	night := func(n int, o resulttest.Options) {
		publish(t, siteDir, site.Options{Thin: true}, makeResult(t, baseDir, fmt.Sprint("n", n), o, withNthCommit(n)))
	}

	night(0, gated(90))
	night(1, gated(125))
	top, cards, rows := splitIndex(t, siteDir)
	reporttest.Contains(t, top, "thresholds: 1 failed, 1 passed · measurements: 2 valid", "FAILED its thresholds",
		`href="n1/report/index.html"`, "peak_memory&lt;100MiB", "125 MiB", "25% above the limit", "!<details", "!n0/")
	reporttest.Contains(t, cards[0], "THRESHOLDS FAILED", "125 MiB, 25% above the limit")
	reporttest.Contains(t, cards[1], "thresholds passed", "!FAILED")
	reporttest.Contains(t, rows, ">failed<", ">passed<", ">valid<", "!>ok<")
	reporttest.Contains(t, read(t, siteDir, "trends", "index.html"), ">failed<", "limit peak_memory&lt;100MiB", "!>ok<")

	night(2, gated(91))
	top, _, _ = splitIndex(t, siteDir)
	reporttest.Contains(t, top, "met its thresholds. Earlier, 1 of 2 results did not pass.", "91 MiB",
		`href="n1/report/index.html"`, "25% above the limit", "!<details", "!n0/")

	night(3, resulttest.Options{})
	other := makeResult(t, baseDir, "other", gated(300), func(m *result.Manifest) { m.Name = "another" })
	publish(t, siteDir, site.Options{Thin: true}, other)
	top, _, _ = splitIndex(t, siteDir)
	reporttest.Contains(t, top, "The newest result of another", "3.00 times the limit", "has no thresholds")
}

func TestPassOfAnotherScenarioHidesNoFailure(t *testing.T) {
	race.SkipSequential(t)
	baseDir := t.TempDir()
	siteDir := filepath.Join(baseDir, "site")
	for i, name := range []string{"writes", "reads"} {
		dir := makeResult(t, baseDir, fmt.Sprintf("2027010%dT030000Z-nightly", i+1), gated(125-50*float64(i)),
			func(m *result.Manifest) {
				withNthCommit(i)(m)
				m.Name = name
			})
		publish(t, siteDir, site.Options{Thin: true}, dir)
	}

	top, _, _ := splitIndex(t, siteDir)
	reporttest.Contains(t, top, "nightly (writes)", "FAILED its thresholds", "nightly (reads)", "!PASSED")
}

func TestOverviewPassesOnlyIfAllItsPartsDo(t *testing.T) {
	race.SkipSequential(t)
	baseDir := t.TempDir()
	siteDir := filepath.Join(baseDir, "site")
	index := overview.Index{Parts: map[string]string{
		overview.Standard: "o-standard", overview.Loaded: "o-loaded", overview.Batching: "o-batching",
	}}
	makeResult(t, baseDir, "o-standard", gated(90), nil)
	makeResult(t, baseDir, "o-batching", resulttest.Options{}, nil)
	makeResult(t, baseDir, "o-loaded", gated(125), nil)
	if err := index.Write(filepath.Join(baseDir, "o")); err != nil {
		t.Fatal(err)
	}

	publish(t, siteDir, site.Options{Thin: true}, filepath.Join(baseDir, "o"))
	top, cards, _ := splitIndex(t, siteDir)
	reporttest.Contains(t, top, "FAILED its thresholds", overview.Loaded+": TCP", `href="o/report/index.html"`)
	reporttest.Contains(t, cards[0], "THRESHOLDS FAILED")

	if err := os.RemoveAll(filepath.Join(siteDir, "o-loaded")); err != nil {
		t.Fatal(err)
	}
	publish(t, siteDir, site.Options{})
	top, cards, _ = splitIndex(t, siteDir)
	reporttest.Contains(t, top, "INCONCLUSIVE", "no result")
	reporttest.Contains(t, cards[0], "THRESHOLDS INCONCLUSIVE")
}

func TestOverviewWithAnUnsafePartMeetsNoThresholds(t *testing.T) {
	race.SkipSequential(t)
	baseDir := t.TempDir()
	siteDir := filepath.Join(baseDir, "site")
	index := overview.Index{Parts: map[string]string{
		overview.Standard: "o-standard", overview.Loaded: "o-loaded", overview.Batching: "o-batching",
	}}
	makeResult(t, baseDir, "o-standard", gated(90), nil)
	makeResult(t, baseDir, "o-batching", resulttest.Options{}, nil)
	makeResult(t, baseDir, "o-loaded", resulttest.Options{Verdict: result.VerdictUnsafe}, nil)
	if err := index.Write(filepath.Join(baseDir, "o")); err != nil {
		t.Fatal(err)
	}

	publish(t, siteDir, site.Options{Thin: true}, filepath.Join(baseDir, "o"))
	top, _, _ := splitIndex(t, siteDir)
	reporttest.Contains(t, top, "INCONCLUSIVE", "the result is unsafe", "!met its thresholds")
	reporttest.Contains(t, read(t, siteDir, "o", "report", "index.html"), "the result is unsafe", "!PASSED")
}

func TestCopyKeepsItsThresholdsWithoutTheNames(t *testing.T) {
	race.SkipSequential(t)
	baseDir := t.TempDir()
	siteDir := filepath.Join(baseDir, "site")
	o := gated(125)
	o.Hosts = []string{"deployer@zeus.corp.example", "deployer@hera.corp.example", "deployer@10.9.8.7"}
	o.Arms = []string{"program=/home/Alice/old", "server=zeus.corp.example"}
	amend := o.Amend
	o.Amend = func(s *result.Summary, trials *[]result.Trial) {
		amend(s, trials)
		second := s.Gate.Checks[0]
		second.Arm, second.Note = s.Arms[1].Name, "host zeus.corp.example was busy"
		s.Gate.Checks = append(s.Gate.Checks, second)
	}
	original := open(t, makeResult(t, baseDir, "a", o, nil))

	publish(t, siteDir, site.Options{Thin: true}, original.Dir)
	wantAnonymousSite(t, siteDir)
	copied := open(t, siteDir, "a")
	want := slices.Clone(original.Summary.Gate.Checks)
	for i, got := range copied.Summary.Gate.Checks {
		want[i].Arm, want[i].Note = copied.Summary.Arms[i].Name, got.Note
		if got.String() != want[i].String() {
			t.Errorf("got the check %q, want %q", got, want[i])
		}
	}
}

func TestPagesDoesNotRunJekyllUnlessTheUserDoes(t *testing.T) {
	race.SkipSequential(t)
	source := makeResult(t, t.TempDir(), "a", resulttest.Options{}, nil)
	for own, want := range map[string]bool{"notes.txt": true, "_config.yml": false} {
		siteDir := t.TempDir()
		if err := os.WriteFile(filepath.Join(siteDir, own), nil, 0o644); err != nil {
			t.Fatal(err)
		}
		publish(t, siteDir, site.Options{Thin: true}, source)
		if _, err := os.Stat(filepath.Join(siteDir, ".nojekyll")); (err == nil) != want {
			t.Errorf("next to %s: got the error %v for .nojekyll, want the file: %v", own, err, want)
		}
	}
}
