package site

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/tools/stored"
)

func entryOf(r *result.Result) *entry { return &entry{Result: factsOf(r)} }

func trendOf(f *family) *trend {
	newestFirst := slices.Clone(f.entries)
	slices.Reverse(newestFirst)
	return trendsOf(newestFirst)[0]
}

func TestTrendsKeepTheHealthyArmsOfAResult(t *testing.T) {
	for severity, status := range map[result.Severity]result.Status{
		result.SeverityOverload: result.StatusOverloaded,
		result.SeverityInvalid:  result.StatusInvalid,
	} {
		healthy := stored.OverviewPart(t, stored.Sixth, "latency")
		failed := *healthy
		arm := healthy.Summary.Arms[1].Name
		failed.Summary.Verdict = result.VerdictInvalid
		failed.Summary.Findings = append([]result.Finding{{Arm: arm, Severity: severity}}, healthy.Summary.Findings...)

		f := family{entries: []*entry{entryOf(healthy), entryOf(&failed)}}
		_, lines := f.lines()
		for _, l := range lines {
			if joined := l.count() == 2; joined == (l.arm == arm) {
				t.Errorf("%s: %s of %s: got joined = %v", status, l.quantity.Name, l.arm, joined)
			}
		}

		section, _ := trendOf(&f).section()
		value, _ := analysis.Tabulate(healthy).Arms[0].Value(metric.ResponseP50, "")
		reporttest.Contains(t, page.Markdown(page.Document{Sections: []page.Section{section}}),
			format.Value(value), string(status))
	}
}

func TestLinesOfOneArmAreNamedByTheirSettings(t *testing.T) {
	var f family
	for _, delay := range []string{"1ms", "5ms"} {
		r := stored.OverviewPart(t, stored.Sixth, "latency")
		r.Summary.Arms[0].Config["link"] = map[string]any{"delay": delay}
		f.entries = append(f.entries, entryOf(r))
	}

	_, lines := f.lines()
	labels := format.DistinctOf(lines, func(l *line) string { return l.label })
	reporttest.Contains(t, strings.Join(labels, "\n")+"\n",
		"fsync, link.delay 1ms\n", "fsync, link.delay 5ms\n", "fsync\n")
}

// Each night has another rate in the first arm, so that arm has as many lines as the trend has results.
func TestLongTrendKeepsEveryPointAndPrintsTheNewest(t *testing.T) {
	const nights = 100
	r := stored.OverviewPart(t, stored.Sixth, "latency")
	var f family
	for night := range nights {
		r.Manifest.Started = r.Manifest.Started.AddDate(0, 0, 1)
		r.Summary.Arms[0].Config["link"] = map[string]any{"delay": fmt.Sprint(night, "ms")}
		f.entries = append(f.entries, entryOf(r))
	}

	section, figures := trendOf(&f).section()
	if got, want := bytes.Count(figures[0].CSV(), []byte("\n"))-1, nights*len(r.Summary.Arms); got != want {
		t.Errorf("the chart has %d points, want %d", got, want)
	}
	if got := strings.Count(figures[0].HTML(), "<li>"); got != linesMax+1 {
		t.Errorf("the legend has %d entries, want %d and one for the others", got, linesMax)
	}
	text := page.HTML(page.Document{Sections: []page.Section{section}})
	if got, want := strings.Count(text, `<th scope="row"`), (len(figures)+1)*printedMax; got != want {
		t.Errorf("the tables have %d rows, want %d", got, want)
	}
}
