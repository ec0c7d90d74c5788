package reports_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
)

func TestTitleThatRanksSystemsSaysHowTheyDiffer(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	const prefix = "20270102T043433Z-"
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("testdata/systems")); err != nil {
		t.Fatal(err)
	}
	r := reporttest.Render(t, filepath.Join(dir, prefix+"overview"))
	reporttest.Contains(t, r.Document.Title, "raftmark beats etcd, with 0.466 times the p50 latency",
		"protocols differ")
	reporttest.Contains(t, oneLine(r.Headline), "!Choose", "raftmark: with 256 clients: the load generator may have",
		"possibly pipelined", "1000 ms for etcd and 150 ms for raftmark")
	if n := strings.Count(oneLine(r.Headline), "its median write takes"); n != 1 {
		t.Errorf("got the clients' latency %d times, want it in the latency part, but not the outage", n)
	}
	reporttest.Contains(t, listedCaveats(t, r), "latency: The latencies include the benchmark's client",
		"!standard: The lat")
	reporttest.Contains(t, reporttest.Read(t, r.Page), "Geometric means of runs")
}
