package site_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/reports/resulttest"
	"github.com/raftmark/raftmark/reports/site"
)

func TestResultsWithoutACommitGetAWarning(t *testing.T) {
	need.FullSuite(t)
	race.SkipSequential(t)
	baseDir := t.TempDir()
	p := publish(t, filepath.Join(baseDir, "site"), site.Options{},
		makeResult(t, baseDir, "a", resulttest.Options{}, func(m *result.Manifest) { m.Commit = "" }),
		makeResult(t, baseDir, "b", resulttest.Options{}, func(m *result.Manifest) { m.Dirty = true }),
		makeResult(t, baseDir, "c", resulttest.Options{}, nil))
	if p.Results != 3 || len(p.Warnings) != 2 || !strings.HasPrefix(p.Warnings[0], "a records no commit") ||
		!strings.HasPrefix(p.Warnings[1], "b was measured with uncommitted changes") {
		t.Errorf("got %d results and warnings %q, want 3 results and warnings about results a and b", p.Results, p.Warnings)
	}
}

func TestOlderResultOfAnotherProgramIsNotBlamedOnItsBuild(t *testing.T) {
	need.FullSuite(t)
	race.SkipSequential(t)
	baseDir := t.TempDir()
	older := func(m *result.Manifest) { m.Programs = map[string]string{"old": strings.Repeat("a", 64)} }

	p := publish(t, filepath.Join(baseDir, "site"), site.Options{},
		makeResult(t, baseDir, "a", resulttest.Options{}, older))
	if len(p.Warnings) != 1 || !strings.Contains(p.Warnings[0], "measure again with this release") {
		t.Errorf("got warnings %q, want the advice to use this release", p.Warnings)
	}
}

// The stored hour has pauses of the host, which do not change its median outage.
func TestCardLeadsWithNumbersAndShortensCaveats(t *testing.T) {
	need.FullSuite(t)
	race.SkipSequential(t)
	need.Checkout(t, "../..")
	siteDir := filepath.Join(t.TempDir(), "site")
	publish(t, siteDir, site.Options{}, "../testdata/releases/20261231T164102Z-hour")
	_, card, _ := strings.Cut(read(t, siteDir, "index.html"), `<ul class="cards">`)
	numbers, caveats, _ := strings.Cut(card, `<p class="caution">`)
	if !strings.Contains(numbers, `<dl class="numbers">`) || !strings.Contains(caveats, "Tail latencies include host") ||
		strings.Contains(caveats, "The host paused all processes") {
		t.Errorf("want key numbers, and then one sentence about the pauses:\n%s", card)
	}
}
