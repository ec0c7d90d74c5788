package reports_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/raftmark/raftmark/internal/testkit/need"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
)

func TestTitleSaysHowSystemsDifferBeforeItRanksThem(t *testing.T) {
	need.FullSuite(t)
	need.Checkout(t, "..")
	t.Parallel()
	const prefix = "20270102T043433Z-"
	dir := t.TempDir()
	for _, part := range []string{"overview", "latency", "standard", "capacity"} {
		if err := os.CopyFS(filepath.Join(dir, prefix+part), os.DirFS("../docs/results/"+prefix+part)); err != nil {
			t.Fatal(err)
		}
	}
	title := reporttest.Render(t, filepath.Join(dir, prefix+"overview")).Document.Title
	reporttest.Contains(t, title, "Compared with etcd (the client protocols differ), raftmark has 53% lower")
}
