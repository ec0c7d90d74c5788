package site_test

import (
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"testing"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/reports/resulttest"
	"github.com/raftmark/raftmark/reports/site"
)

func exists(parts ...string) bool {
	_, err := os.Stat(filepath.Join(parts...))
	return err == nil
}

func wantNoDeadLinks(t *testing.T, dir string) {
	t.Helper()
	for name, text := range contents(t, dir) {
		if filepath.Ext(name) != ".html" {
			continue
		}
		for _, m := range linkPattern.FindAllStringSubmatch(text, -1) {
			if m[1] != "data:," && !exists(dir, filepath.Dir(name), m[1]) {
				t.Errorf("%s has the dead link %s", name, m[1])
			}
		}
	}
}

func TestKeepRawDeletesOnlyOldRawDataOfTheSite(t *testing.T) {
	race.SkipSequential(t)
	t.Parallel()
	dir := t.TempDir()
	results := writeResultSeries(t, 3)
	sources := contents(t, filepath.Dir(results[0]))
	whole := publish(t, dir, site.Options{Compare: [][2]string{{"a", "b"}}}, results...)
	trends := contents(t, filepath.Join(dir, "trends"))
	writeUserFiles(t, dir, "a/notes.txt")

	p := publish(t, dir, site.Options{KeepRaw: 2}, results[2])
	if len(whole.Pruned) > 0 || !slices.Equal(p.Pruned, []string{"a"}) || p.Results != 3 || p.Bytes >= whole.Bytes {
		t.Errorf("got %+v and then %+v, want only the second call to prune the oldest result", whole, p)
	}
	for name, want := range map[string]bool{"a": false, "b": true, "c": true} {
		if got := exists(dir, name, result.OpsFile); got != want {
			t.Errorf("%s has its operations: got %v, want %v", name, got, want)
		}
	}
	if !reflect.DeepEqual(contents(t, filepath.Dir(results[0])), sources) {
		t.Error("the sources changed")
	}
	wantUserFiles(t, dir, "a/notes.txt")
	wantNoDeadLinks(t, dir)
	wantSiteCheckPasses(t, dir)

	if p := publish(t, dir, site.Options{KeepRaw: 2}, results...); len(p.Added)+len(p.Pruned) > 0 {
		t.Errorf("publishing again: got %+v, want no change", p)
	}
	if !reflect.DeepEqual(contents(t, filepath.Join(dir, "trends")), trends) {
		t.Error("the trends changed")
	}
}

func TestKeepRawCountsAnOverviewOnceAndKeepsTheNumbers(t *testing.T) {
	need.FullSuite(t)
	race.SkipSequential(t)
	need.Checkout(t, "../..")
	t.Parallel()
	dir := t.TempDir()
	const releases = "../testdata/releases/"
	const transport = "20270104T204801Z-transport" // its table needs exchange.csv
	p := publish(t, dir, site.Options{KeepRaw: 2}, releases+"20270104T024743Z-overview", releases+transport)
	if len(p.Pruned) > 0 {
		t.Errorf("pruned %q, want the overview and the other result to keep their raw data", p.Pruned)
	}

	newest := makeResult(t, t.TempDir(), "a", resulttest.Options{}, func(m *result.Manifest) {
		m.Started = m.Started.AddDate(100, 0, 0)
		m.Finished = m.Finished.AddDate(100, 0, 0)
	})
	p = publish(t, dir, site.Options{KeepRaw: 1}, newest)
	if len(p.Pruned) != p.Results-1 {
		t.Errorf("got %+v, want all but the newest result to be pruned", p)
	}
	if !exists(dir, transport, "exchange.csv.gz") || exists(dir, transport, "timeline.csv.gz") {
		t.Error("want only the raw data that the table needs to remain")
	}
	for _, name := range p.Pruned {
		if !reflect.DeepEqual(analysis.Tabulate(open(t, dir, name)), analysis.Tabulate(open(t, releases, name))) {
			t.Errorf("the table of %s changed", name)
		}
	}
	wantNoDeadLinks(t, dir)
	wantSiteCheckPasses(t, dir)
}
