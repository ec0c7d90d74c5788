package reports_test

import (
	"os"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
)

// The stored result belongs to a release that did not separate reads from writes.
func TestReportSeparatesReadsFromWrites(t *testing.T) {
	need.FullSuite(t)
	rendered := reporttest.Render(t, reporttest.Write(t, func(dir string) error {
		return os.CopyFS(dir, os.DirFS("testdata/ea6dfe55/20261226T172033Z-standard"))
	}))
	for _, path := range []string{rendered.Page, rendered.Markdown} {
		reporttest.Contains(t, reporttest.Read(t, path), "read response", "write response", "of reads and of writes",
			"comes from the interval log")
	}

	_, console, _ := strings.Cut(rendered.Headline, "Steady state by operation:\n")
	console, _, _ = strings.Cut(console, "\n\n")
	reporttest.Contains(t, console, " read ", " write ")
	for line := range strings.SplitSeq(console, "\n") {
		if utf8.RuneCountInString(line) > 80 {
			t.Errorf("%q has more than 80 columns", line)
		}
	}
	if text := reporttest.Read(t, cachedReport(t, reporttest.Small()).Markdown); strings.Contains(text, "by operation") {
		t.Error("a result without a split has a table by operation")
	}
}
