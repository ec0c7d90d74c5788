package site_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/reports/resulttest"
	"github.com/raftmark/raftmark/reports/site"
)

func TestTwoOverviewsAreCompared(t *testing.T) {
	need.FullSuite(t)
	race.SkipSequential(t)
	before := filepath.Join(t.TempDir(), "before")
	after := filepath.Join(before, "..", "after")
	err := errors.Join(reporttest.Overview{Compared: true}.Write(before), os.CopyFS(after, os.DirFS(before)))
	if err != nil {
		t.Fatal(err)
	}

	out := t.TempDir()
	publish(t, out, site.Options{Thin: true, Compare: [][2]string{{"before", "after"}}}, before, after)
	reporttest.Contains(t, reporttest.Read(t, out, "compare", "before..after", "compare.md"), overview.QuestionLatency,
		"(../../before/report/report.md)", "(../../after/report/report.md)")
	if problems, err := site.Check(out); len(problems) > 0 || err != nil {
		t.Errorf("got the problems %q and error %v, want none", problems, err)
	}

	_, err = site.Publish(t.Context(), out, nil, site.Options{Compare: [][2]string{{"before", "a-latency"}}})
	if !errors.Is(err, site.ErrSource) {
		t.Errorf("an overview and a result: got error %v, want %v", err, site.ErrSource)
	}
}

// Result "old" is from a release that recorded only the checksum of a program.
func TestPagesNameTheBuildThatTheNodesRan(t *testing.T) {
	need.FullSuite(t)
	race.SkipSequential(t)
	dir := t.TempDir()
	measured := func(name string, builds map[string]result.Build) string {
		return makeResult(t, dir, name, resulttest.Options{}, func(m *result.Manifest) {
			m.Programs = map[string]string{"./other": strings.Repeat("5", 64)}
			m.Builds = builds
		})
	}

	out := t.TempDir()
	p := publish(t, out, site.Options{Compare: [][2]string{{"old", "new"}}},
		measured("old", nil), measured("new", map[string]result.Build{"./other": {Commit: "abcdef012345"}}))

	for file, want := range map[string][]string{
		"README.md":                   {"abcdef012345", "SHA-256 555555555555"},
		"new/report/report.md":        {"./other build `abcdef012345`", "measured by"},
		"compare/old..new/compare.md": {"commit abcdef0, not SHA-256 555555555555"},
	} {
		reporttest.Contains(t, reporttest.Read(t, out, file), want...)
	}

	if len(p.Warnings) != 1 {
		t.Errorf("got the warnings %q, want one about the unknown commit", p.Warnings)
	}
}
