package reports_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/reports/resulttest"
)

// A single arm is named once, and not in each row of each table.
func TestSingleArmHasNoColumn(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "fixture")
	if err := resulttest.WriteCourse(dir, resulttest.CourseOptions{Kind: "members", Runs: 2}); err != nil {
		t.Fatal(err)
	}
	text := reporttest.Read(t, reporttest.Render(t, dir).Markdown)
	if !strings.Contains(text, "\n| segment |") || strings.Contains(text, "| transport | segment") {
		t.Error("the segment table has an arm column, although there is only one arm")
	}
	if two := reporttest.Read(t, reportOf(t, reporttest.Small()).Markdown); !strings.Contains(two,
		"| transport | latency") {
		t.Error("the table of two arms has no arm column")
	}
}
