package reports_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/reports/resulttest"
)

// If a result has a single arm, the report names it once instead of in every table row.
func TestSingleArmTablesOmitArmColumn(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "fixture")
	if err := resulttest.WriteCourse(dir, resulttest.CourseOptions{Kind: "members", Runs: 2}); err != nil {
		t.Fatal(err)
	}
	text := reporttest.Read(t, reporttest.Render(t, dir).Markdown)
	if !strings.Contains(text, "\n| segment |") || strings.Contains(text, "| transport | segment") {
		t.Error("the segment table has an arm column, although there is only one arm")
	}
	if twoArmReport := reporttest.Read(t, cachedReport(t, reporttest.Small()).Markdown); !strings.Contains(twoArmReport,
		"| transport | latency") {
		t.Error("the latency table has no arm column, although there are two arms")
	}
}
