package transports_test

import (
	"flag"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/resulttest"
)

var update = flag.Bool("update", false, "rewrite the golden files")

func writeResult(t *testing.T, o resulttest.ExchangeOptions) string {
	t.Helper()
	return reporttest.Write(t, func(dir string) error { return resulttest.WriteExchange(dir, o) })
}

func TestTransportReportGolden(t *testing.T) {
	dir := writeResult(t, resulttest.ExchangeOptions{})
	rendered := reporttest.Render(t, dir)
	reporttest.Golden(t, *update, "exchange.headline.golden.txt", rendered.Headline)
	reporttest.Golden(t, *update, "exchange.golden.md", reporttest.Read(t, rendered.Markdown))
	for _, name := range []string{"round-trip", "lane-isolation"} {
		reporttest.Golden(t, *update, "exchange-"+name+".golden.svg",
			reporttest.Read(t, dir, "report", "figures", name+".svg"))
	}
	html := reporttest.Read(t, rendered.Page)
	t.Run("self-contained", func(t *testing.T) { reporttest.SelfContained(t, dir, html) })
	t.Run("accessible", func(t *testing.T) { reporttest.Accessible(t, html) })
}

func TestCautionsNameWhatFavorsTCP(t *testing.T) {
	dir := writeResult(t, resulttest.ExchangeOptions{})
	d := reporttest.Render(t, dir).Document
	reporttest.Contains(t, strings.Join(d.Cautions, " "), "TCP is not encrypted", "Loopback favors TCP")
}

// If heartbeat latency exceeds its limit, the findings and the table row say so. The result stays valid.
func TestExceededHeartbeatLimitIsReported(t *testing.T) {
	withinLimitReport := reporttest.Render(t, writeResult(t, resulttest.ExchangeOptions{}))
	overLimitReport := reporttest.Render(t, writeResult(t, resulttest.ExchangeOptions{Late: true}))
	for _, c := range []struct {
		rendered reports.Rendered
		want     bool
	}{{withinLimitReport, false}, {overLimitReport, true}} {
		text := reporttest.Read(t, c.rendered.Markdown)
		if got := strings.Contains(text, "heartbeats EXCEED the limit"); got != c.want {
			t.Errorf("the findings report an exceeded limit: got %v, want %v", got, c.want)
		}
		if got := strings.Contains(c.rendered.Headline, "EXCEEDED"); got != c.want {
			t.Errorf("the table row is marked EXCEEDED: got %v, want %v", got, c.want)
		}
		if c.rendered.Stamp != "" {
			t.Errorf("got warning stamp %q, want none", c.rendered.Stamp)
		}
	}
}

func TestInvalidTransportResultIsStamped(t *testing.T) {
	rendered := reporttest.Render(t, writeResult(t, resulttest.ExchangeOptions{Verdict: result.VerdictInvalid}))
	reasons := strings.Join(rendered.Reasons, " ")
	if rendered.Stamp != page.StampInvalid || !strings.Contains(reasons, "other pro") {
		t.Errorf("got warning stamp %q and reasons %q, want INVALID and a reason about other processes", rendered.Stamp,
			rendered.Reasons)
	}
}

// The report omits counters that were not recorded. It also omits confidence intervals, because five runs are too few
// to compute them.
func TestMissingCountersAndIntervalsAreOmitted(t *testing.T) {
	dir := writeResult(t, resulttest.ExchangeOptions{Uncounted: true, Runs: 5})
	text := reporttest.Read(t, reporttest.Render(t, dir).Markdown)
	reporttest.Contains(t, text, "Cost per message", "!| bytes | segments", "!ms [", "!µs [")
}
