package overview_test

import (
	"testing"

	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/reports"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
)

func TestPageGrowsWithEachPart(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	dir := reporttest.Write(t, reporttest.Overview{Compared: true}.Write)
	growing := reports.Overview{Dir: dir}

	answer, page, err := growing.Add(overview.Latency)
	if err != nil {
		t.Fatal(err)
	}

	reporttest.Contains(t, answer, "beats QUIC, whose p50 commit latency is 1.25 times as high", "!\n")
	reporttest.Contains(t, reporttest.Read(t, page), "In progress: 1 of 2 scenarios", "capacity is not measured yet",
		"TCP beats QUIC", "!NO RESULT", "!no valid result", "!could not be compared")
	wantLinkTargetsExist(t, page)

	finished, err := growing.Finish()
	if err != nil {
		t.Fatal(err)
	}

	again := reporttest.Render(t, dir)
	if finished.Headline != again.Headline || finished.Compact != again.Compact {
		t.Errorf("got\n%s\nwant the same as from one rendering:\n%s", finished.Headline, again.Headline)
	}
	reporttest.Contains(t, finished.Compact, "1.25 [", "throughput over 2 s", "!In progress")
}
