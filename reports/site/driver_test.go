package site

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/tools/stored"
)

func TestTrendsKeepClientDriversApart(t *testing.T) {
	ratios := 0
	for _, part := range []string{"latency", "capacity"} {
		var f family
		for _, driver := range []string{"http", "grpc"} {
			r := stored.OverviewPart(t, stored.Sixth, part)
			r.Manifest.Systems = []result.System{{Arm: r.Summary.Arms[0].Name, Driver: driver}}
			f.entries = append(f.entries, entryOf(r))
		}

		metrics, lines := f.lines()
		isRatio := map[quantity]bool{}
		for _, m := range metrics {
			if m.Unit == "multiples" {
				isRatio[m] = true
				ratios++
			}
		}

		for _, l := range lines {
			dependsOnDriver := l.arm == f.entries[0].Result.Arms[0].Name || isRatio[l.quantity]
			if joined := l.count() == 2; l.count() > 0 && joined == dependsOnDriver {
				t.Errorf("%s: %s of %s: got joined = %v, want the opposite", part, l.quantity.Name, l.arm, joined)
			}
		}
	}

	if ratios == 0 {
		t.Error("the stored results have no ratio")
	}
}

func TestTrendsKeepSlicesAndWholeRunsApart(t *testing.T) {
	sliced := stored.OverviewPart(t, stored.Sixth, "latency")
	whole := *sliced
	whole.Summary.Findings = nil
	if trendsOf([]*entry{entryOf(sliced), entryOf(&whole)})[0].id != "" {
		t.Error("a line connects a result in slices with one in whole runs")
	}
}

func TestTrendsSayWhereTheMethodChanged(t *testing.T) {
	sliced := stored.OverviewPart(t, stored.Sixth, "latency")
	whole := *sliced
	whole.Summary.Findings = nil

	f := family{entries: []*entry{entryOf(&whole), entryOf(&whole), entryOf(sliced)}}
	section, _ := trendOf(&f).section()
	text := page.Markdown(page.Document{Sections: []page.Section{section}})
	if strings.Count(text, "The method changed") != 1 || !strings.Contains(text, "idle clusters, not whole runs") {
		t.Errorf("got no single remark on the change to slices in:\n%s", text)
	}
}
