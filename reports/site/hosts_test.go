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

// Multi-host results can be published and checked. A trend includes only the results whose hosts have the same
// settings.
func TestPublishMultiHostResults(t *testing.T) {
	need.FullSuite(t)
	race.SkipSequential(t)
	baseDir := t.TempDir()
	multiHost := resulttest.Options{Hosts: []string{"me@vm1", "me@vm2", "vm3"}}
	a := makeResult(t, baseDir, "a", multiHost, withNthCommit(0))
	b := makeResult(t, baseDir, "b", multiHost, withNthCommit(1))
	bbrResult := makeResult(t, baseDir, "other", multiHost, func(m *result.Manifest) {
		withNthCommit(2)(m)
		m.Hosts[1].Network.Congestion = "bbr"
	})
	siteDir := filepath.Join(baseDir, "site")
	publish(t, siteDir, site.Options{Compare: [][2]string{{"a", "b"}}, Thin: true}, a, b, bbrResult)
	if problems, err := site.Check(siteDir); err != nil || len(problems) > 0 {
		t.Errorf("site.Check: got problems %q, %v; want none", problems, err)
	}
	if page := read(t, siteDir, "index.html"); !strings.Contains(page, "3 hosts, the first 4 × Example") {
		t.Error("the index does not mention the three hosts")
	}

	trends := read(t, siteDir, "trends", "README.md")
	if !strings.Contains(trends, ", 2 results") || strings.Contains(trends, ", 3 results") {
		t.Errorf("want one trend, with the two results whose hosts have the same settings:\n%.2000s", trends)
	}

	for _, page := range []string{"index.html", "a/report/index.html", "compare/a..b/index.html"} {
		if matches, err := filepath.Glob(filepath.Join(siteDir, page)); err != nil || len(matches) != 1 {
			t.Errorf("the site has no page %s", page)
		} else if strings.Contains(read(t, siteDir, page), "me@") {
			t.Errorf("%s contains a login name", page)
		}
	}
}
