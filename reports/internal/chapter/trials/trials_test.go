package trials_test

import (
	"flag"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/reports/resulttest"
)

var update = flag.Bool("update", false, "rewrite the golden files")

// The title states the injected fsync delay, and the report notes that the calibrated fsync time excludes that delay.
// The key numbers are geometric means of the runs, and a caution gives their range.
func TestSlowDiskReportWithoutFaultTrials(t *testing.T) {
	t.Parallel()
	o := reporttest.Small()
	o.Arms = []string{"transport=tcp"}
	o.Runs = 3
	o.Amend = func(s *result.Summary, trials *[]result.Trial) {
		a := &s.Arms[0]
		*trials, a.Faults, a.Config["sync_delay"] = nil, nil, "40ms"
		a.Steady.ResponseUs = result.Quantiles{N: 3000, P50: new(50_000.0), P99: new(410_000.0)}
		for i, p99 := range []float64{80_000, 900_000, 90_000} {
			a.SteadyRuns[i].ResponseUs = result.Quantiles{N: 1000, P50: new(50_000.0), P99: &p99}
		}
	}
	r := reporttest.Render(t, reporttest.WriteTrials(t, o))
	reporttest.Contains(t, r.Document.Title, "With a 40 ms disk sync delay, p50 latency is 50.0 ms and p99 is 186 ms")
	reporttest.Contains(t, r.Headline, "p99 latency: 186 ms", "80 to 900 ms", "!410 ms")
	reporttest.Contains(t, reporttest.Read(t, r.Markdown), "410 ms", "raw fsync of 512 B, without the injected delay",
		"!| fsync of 512 B", "!outage is")
}

func TestGolden(t *testing.T) {
	t.Parallel()
	dir := reporttest.WriteTrials(t, resulttest.Options{})
	rendered := reporttest.RenderAll(t, dir)
	reporttest.Golden(t, *update, "headline.golden.txt", rendered.Headline)
	reporttest.Golden(t, *update, "report.golden.md", reporttest.Read(t, rendered.Markdown))
	reporttest.Golden(t, *update, "outage-cdf.golden.svg",
		reporttest.Read(t, dir, "report", "figures", "outage-cdf-leader-kill.svg"))
}
