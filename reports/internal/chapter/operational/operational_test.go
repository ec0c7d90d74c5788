package operational_test

import (
	"flag"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/reports/resulttest"
)

var update = flag.Bool("update", false, "rewrite the golden files")

func writeResult(t *testing.T, o resulttest.CourseOptions) string {
	t.Helper()
	return reporttest.Write(t, func(dir string) error { return resulttest.WriteCourse(dir, o) })
}

func TestOperationalScenarioReportGolden(t *testing.T) {
	for _, o := range []resulttest.CourseOptions{{Kind: "members", Runs: 2}, {Kind: "snapshot-catch-up"}} {
		dir := writeResult(t, o)
		rendered := reporttest.Render(t, dir)
		reporttest.Golden(t, *update, o.Kind+".headline.golden.txt", rendered.Headline)
		reporttest.Golden(t, *update, o.Kind+".golden.md", reporttest.Read(t, rendered.Markdown))
		if o.Kind == "snapshot-catch-up" { // this chart has every element: event marks, an axis break and phases
			reporttest.Golden(t, *update, o.Kind+".golden.svg",
				reporttest.Read(t, dir, "report", "figures", "course-snapshot-catch-up-run-1.svg"))
		}
	}
}

// The chart's time axis skips the phase in which the follower falls behind, and the axis break is labeled.
func TestScenarioChartOmitsBacklogPhase(t *testing.T) {
	dir := writeResult(t, resulttest.CourseOptions{Kind: "snapshot-catch-up"})
	reporttest.Render(t, dir)
	svg := reporttest.Read(t, dir, "report", "figures", "course-snapshot-catch-up-run-1.svg")
	for _, want := range []string{"hatched: 1.0 million entries in 4 s", "kill follower 2", "start follower 2"} {
		if !strings.Contains(svg, want) {
			t.Errorf("the chart does not contain %q", want)
		}
	}
	if strings.Contains(svg, ">7<") {
		t.Error("the chart has a tick at 7 s, inside the axis break")
	}
}
