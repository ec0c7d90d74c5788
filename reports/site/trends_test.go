package site

import (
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

		f := family{entries: []*entry{{result: healthy}, {result: &failed}}}
		_, lines := f.lines()
		for _, l := range lines {
			if joined := l.count() == 2; joined == (l.arm == arm) {
				t.Errorf("%s: %s of %s: got joined = %v", status, l.quantity.name, l.arm, joined)
			}
		}

		section, _, _ := f.section(1)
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
		f.entries = append(f.entries, &entry{result: r})
	}

	_, lines := f.lines()
	labels := format.DistinctOf(lines, func(l *line) string { return l.label })
	reporttest.Contains(t, strings.Join(labels, "\n")+"\n",
		"fsync, link.delay 1ms\n", "fsync, link.delay 5ms\n", "fsync\n")
}
