package reports_test

import (
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/analysis/series"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
)

// writeDay adds a day of intervals to the first arm. Node 2 leaks memory, and a compaction stalls one operation.
func writeDay(t *testing.T, dir string) {
	t.Helper()
	var file []byte
	random := rand.New(rand.NewPCG(1, 2))
	for n := range int64(2880) {
		from := n * 30e6
		h := series.NewHistogram()
		i := series.Interval{Run: 1, FromUs: from, ToUs: from + 30e6}
		i.Slowest = series.Span{FromUs: from, ToUs: from + 9000 + random.Int64N(9000)}
		if n == 1000 {
			i.Slowest.ToUs = from + 700_000
			i.NotOK = 7
			i.Add(series.Activity{Kind: series.WriteStall, Node: 3}, i.Slowest)
		}
		if n%10 == 5 {
			i.Add(series.Activity{Kind: series.Fault, Name: faultkind.LeaderKill}, i.Slowest)
			i.Add(series.Activity{Kind: series.Election, Node: 1}, i.Span)
		}

		for id := range uint64(3) {
			i.Nodes = append(i.Nodes, series.Node{
				ID:          id + 1,
				PID:         1,
				MemoryBytes: 100<<20 + random.Int64N(1<<20) + int64(id%2)*n<<16,
				DiskBytes:   n << 20,
			})
			for _, kind := range []series.Kind{series.Flush, series.Compaction, series.Snapshot} {
				i.Add(series.Activity{Kind: kind, Node: id + 1},
					series.Span{FromUs: from + 1e6, ToUs: from + 1e6 + random.Int64N(20e6)})
			}
		}

		err := errors.Join(h.RecordValues(1000, 9000), h.RecordValues(4000+random.Int64N(1000), 1000))
		line, lineErr := i.Line(h)
		if err := errors.Join(err, lineErr); err != nil {
			t.Fatal(err)
		}
		file = append(file, line...)
	}

	if err := os.WriteFile(filepath.Join(dir, result.SeriesFile), file, 0o644); err != nil {
		t.Fatal(err)
	}
}

func TestDayIsReportedWithItsTrendsAndWorstIntervals(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	dir := reporttest.WriteTrials(t, reporttest.Small())
	without := len(reporttest.Read(t, reporttest.Render(t, dir).Page))
	writeDay(t, dir)
	rendered := reporttest.Render(t, dir)
	html := reporttest.Read(t, rendered.Page)
	reporttest.Accessible(t, html)
	if added := len(html) - without; added > 500_000 {
		t.Errorf("a day adds %d bytes to the page, want at most 500,000", added)
	}
	reporttest.Contains(t, html, "hours since the start", "compactions (")
	text := strings.Join(strings.Fields(reporttest.Read(t, rendered.Markdown)), " ")
	reporttest.Contains(t, text, "| 24.0 h | 28,800,000 |", "| p99 | none detected |",
		"| memory of node 1 | none detected |", "| memory of node 2 | **rose** |",
		"| 8:20:00 | write stall on node 3 (700 ms) | 700 ms |", "leader-kill",
		"TCP: 7 of the operations were not acknowledged")
}

func TestFirstScreenOfAStoredHour(t *testing.T) {
	need.FullSuite(t)
	need.Checkout(t, "..")
	t.Parallel()
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("testdata/releases/20261231T164102Z-hour")); err != nil {
		t.Fatal(err)
	}
	first, _, _ := strings.Cut(reporttest.Read(t, reporttest.Render(t, dir).Markdown), "Conditions:")
	reporttest.Contains(t, first, "p50 rose in a step from 1.", "at about 0:06:", "p99 latency in the first 5 min",
		"2,875 of the operations had an unknown outcome")
	if strings.Contains(strings.ToLower(first), "without faults") {
		t.Errorf("the first five minutes stand for all the time without faults:\n%s", first)
	}
}
