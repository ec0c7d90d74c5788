package reports_test

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/reports/resulttest"
)

// manyArmsAndFaults returns options with so many fault kinds that the page collapses their charts, and so many arms
// that the verdict does not list each one.
func manyArmsAndFaults() resulttest.Options {
	return resulttest.Options{
		Arms:    []string{"transport=tcp", "transport=tls", "transport=quic", "transport=udp"},
		Trials:  6,
		Noops:   1,
		RatePS:  50,
		SteadyS: 2,
		More:    []string{faultkind.LeaderPause, faultkind.PowerLoss, faultkind.FollowerKill, faultkind.Flapping},
	}
}

// The verdict and the list of sections stay short, however many arms and faults there are.
func TestPageStaysShort(t *testing.T) {
	rendered := cachedReport(t, manyArmsAndFaults())
	verdict := strings.Join(rendered.Document.Verdict, "\n")
	if d := rendered.Document; len(verdict) > 1000 || len(d.Sections) > 8 || len(d.First) > 4 {
		t.Errorf("got %d sections and %d charts, want at most 8 sections, 4 charts and 1000 bytes in the verdict:\n%s",
			len(d.Sections), len(d.First), verdict)
	}
	reporttest.Contains(t, verdict, "leader-kill outage", "none was lost")
}

// The verdict reports safety violations before any measurement.
func TestVerdictStartsWithLostWrites(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	o := manyArmsAndFaults()
	o.Verdict = result.VerdictUnsafe
	if got := reporttest.Render(t, reporttest.WriteTrials(t, o)).Document.Verdict; !strings.Contains(got[0],
		"writes are lost") || len(got) > 5 {
		t.Errorf("got verdict %q, want at most 5 sentences, the first about lost writes", got)
	}
}

// With many fault kinds, the page has one overview chart and table, and the charts of each kind are collapsed. With few
// kinds, all charts are expanded.
func TestManyFaultKindsGetOverviewChart(t *testing.T) {
	rendered := cachedReport(t, manyArmsAndFaults())
	html := reporttest.Read(t, rendered.Page)
	overviewOffset := strings.Index(html, `id="fig-outages-by-fault"`)
	firstChartOffset := strings.Index(html, "<figure")
	if overviewOffset < 0 || overviewOffset > firstChartOffset+60 {
		t.Error("the overview is not the first chart")
	}

	for _, kind := range []string{"leader-pause", "power-loss", "follower-kill", "flapping"} {
		if !strings.Contains(html, `<a href="#`+kind+`">`+kind+`</a>`) || !strings.Contains(html, `id="`+kind+`"`) {
			t.Errorf("the section for %s, or the link to that section, is missing", kind)
		}
	}

	collapsedOffset := strings.Index(html, `<details class="figures">`)
	if chartOffset := strings.Index(html, `id="fig-overlay-leader-pause"`); collapsedOffset < 0 ||
		chartOffset < collapsedOffset {
		t.Error("the charts of leader-pause are not collapsed")
	}
	if got, want := len(chartRows(t, rendered.dir, "outages-by-fault")), 4*(5*6+1); got != want {
		t.Errorf("the overview has %d trials, want %d", got, want)
	}

	singleFaultPage := reporttest.Read(t, cachedReport(t, reporttest.Small()).Page)
	if strings.Index(singleFaultPage, "fig-overlay-leader-kill") > strings.Index(singleFaultPage,
		`<details class="figures">`) ||
		strings.Contains(singleFaultPage, "fig-outages-by-fault") {
		t.Error("with a single fault kind, want expanded charts and no overview")
	}
}

// The report shows short labels. The charts' CSV files use the full arm names, like the other files of the result.
func TestChartDataUsesFullArmNames(t *testing.T) {
	rendered := cachedReport(t, reporttest.Small())
	if text := reporttest.Read(t, rendered.Markdown); strings.Contains(text, "transport=tcp") {
		t.Error("the report shows a full arm name, want the short label")
	}
	for _, name := range []string{"outage-cdf-leader-kill", "latency-heat-map", "percentiles"} {
		if data := reporttest.Read(t, rendered.dir, "report", "figures", name+".csv"); !strings.Contains(data,
			"transport=tcp,") {
			t.Errorf("%s.csv lacks the full arm names", name)
		}
	}
}
