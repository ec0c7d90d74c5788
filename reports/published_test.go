package reports_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
)

// pageBytesMax is the maximum size of the report page for the standard scenario, so that the page loads over slow
// connections.
const pageBytesMax = 300_000

// For a result written by an earlier release, the report shows the same numbers as the result's stored summary. The
// load levels are an exception: the summary has medians, and the report has the values of the table.
func TestPublishedResultsKeepTheirNumbers(t *testing.T) {
	need.FullSuite(t)
	need.Checkout(t, "..")
	publishedSummaries, err := filepath.Glob(filepath.Join("..", "docs", "results", "*", result.SummaryFile))
	if err != nil || len(publishedSummaries) == 0 {
		t.Fatalf("got %v, %v, want published results", publishedSummaries, err)
	}

	releaseSummaries, _ := filepath.Glob(filepath.Join("testdata", "releases", "*", result.SummaryFile))
	oldestSummaries, _ := filepath.Glob(filepath.Join("testdata", "ea6dfe55", "*", result.SummaryFile))
	for _, summary := range slices.Concat(publishedSummaries, releaseSummaries, oldestSummaries) {
		sourceDir := filepath.Dir(summary)
		t.Run(filepath.Base(filepath.Dir(sourceDir))+"/"+filepath.Base(sourceDir), func(t *testing.T) {
			t.Parallel()
			dir := reporttest.Write(t, func(dir string) error { return os.CopyFS(dir, os.DirFS(sourceDir)) })
			rendered := reporttest.Render(t, dir)
			r, err := result.Open(dir)
			wantStamp := ""
			if err == nil && r.Manifest.Name == "lossy-link" { // its finding is which stacks are overloaded
				wantStamp = "OVERLOADED"
			}
			if err != nil || rendered.Stamp != wantStamp {
				t.Fatalf("got error %v and warning stamp %q, want no error and the stamp %q", err, rendered.Stamp, wantStamp)
			}
			for i, values := range rendered.Results.Arms {
				arm := &r.Summary.Arms[i]
				reporttest.Contains(t, reporttest.Read(t, rendered.Markdown), formattedKeyNumbers(arm, values)...)
			}
			if n := len(reporttest.Read(t, rendered.Page)); n > pageBytesMax && r.Manifest.Name == "standard" {
				t.Errorf("the page has %d bytes, want at most %d", n, pageBytesMax)
			}
		})
	}
}

// formattedKeyNumbers returns the key numbers of an arm, formatted as in the report's tables.
func formattedKeyNumbers(a *result.Arm, values result.TableArm) (texts []string) {
	formatted := format.Duration
	if values.Status == result.StatusOverloaded { // its latencies are lower bounds
		formatted = format.AtLeast
	}
	addDurations := func(unitUs float64, values ...*float64) {
		for _, v := range values {
			if v != nil {
				texts = append(texts, formatted(unitUs**v))
			}
		}
	}
	if a.Steady != nil {
		q := a.Whole().Steady.ResponseUs
		addDurations(1, q.P50, q.P99, q.P999, q.Max)
	}

	for _, f := range a.Faults {
		addDurations(1e3, f.OutageMs.P50, f.OutageMs.Min, f.OutageMs.Max)
	}
	for _, v := range values.Values {
		ofLevel := strings.HasPrefix(v.Point, "proposers=") || strings.HasPrefix(v.Point, "mode=echo")
		if ofLevel && !v.Definition().Secondary {
			texts = append(texts, format.Value(v))
		}
	}
	if a.Saturation != nil {
		texts = append(texts, format.RateCell(*a.Saturation.Knee.Median).Text)
	}
	return texts
}
