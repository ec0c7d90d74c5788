package overview_test

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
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

	reporttest.Contains(t, answer, "the median commit takes 800 µs over TCP", "!\n")
	reporttest.Contains(t, reporttest.Read(t, page), "In progress: 1 of 2 parts", "capacity is not measured yet",
		"25% higher median commit", "!NO RESULT", "!no valid result", "!could not be compared")
	wantLinkTargetsExist(t, page)

	finished, err := growing.Finish()
	if err != nil {
		t.Fatal(err)
	}

	again := reporttest.Render(t, dir)
	if finished.Headline != again.Headline || finished.Compact != again.Compact {
		t.Errorf("got\n%s\nwant the same as from one rendering:\n%s", finished.Headline, again.Headline)
	}
	reporttest.Contains(t, finished.Compact, "worse: 1.25 [", "peak throughput", "!In progress")
}

func TestFirstScreenHasTheQuestionsThatTheTableLacks(t *testing.T) {
	t.Parallel()
	r := reporttest.Render(t, reporttest.Write(t, reporttest.Overview{Standard: result.VerdictInvalid}.Write))

	top, _, _ := strings.Cut(reporttest.Read(t, r.Page), `<div class="answers">`)
	if n := strings.Count(top, "<dt>"); n != 3 {
		t.Errorf("got %d numbers before the first answer, want the sustained rate, batching and the loaded outage", n)
	}
	reporttest.Contains(t, compactOf(r), "TCP 800 µs", "standard: INVALID", "no valid result for standard",
		"!after a leader kill")
}
