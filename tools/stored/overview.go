package stored

import (
	"path/filepath"
	"testing"

	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
)

// OverviewPart opens a part of the overview that a release published.
func OverviewPart(t *testing.T, release, part string) *result.Result {
	t.Helper()
	dir := t.TempDir()
	if err := Unpack(release+"-overview", dir); err != nil {
		t.Fatal(err)
	}
	dir = filepath.Join(dir, overview.Name)

	index, err := overview.Read(dir)
	if err != nil {
		t.Fatal(err)
	}

	r, err := result.Open(filepath.Join(dir, index.Parts[part]))
	if err != nil {
		t.Fatal(err)
	}
	return r
}
