package overview_test

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/reports"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/table"
)

// compactOf returns the compact summary on one line, with single spaces.
func compactOf(r reports.Rendered) string { return strings.Join(strings.Fields(r.Compact), " ") }

// renderOverview renders an overview, and returns it with its directory.
func renderOverview(t *testing.T, o reporttest.Overview) (reports.Rendered, string) {
	t.Helper()
	dir := reporttest.Write(t, o.Write)
	r, err := reports.RenderVectors(dir)
	if err != nil {
		t.Fatal(err)
	}
	return r, dir
}

// found returns a finding about the arm of a transport in one part.
func found(part, transport string, code result.FindingCode, severity result.Severity) map[string][]result.Finding {
	f := result.NewFinding(code, 0, nil)
	f.Arm = "transport=" + transport
	f.Severity = severity
	return map[string][]result.Finding{part: {f}}
}

// scatter makes the commit latency of QUIC vary too much between the runs for a decision.
func scatter(a *result.Arm) {
	for i := range a.SteadyRuns {
		if a.Name == "transport=quic" {
			*a.SteadyRuns[i].CommitUs.P50 *= []float64{.5, 2}[i%2]
		}
	}
}

func firstTable(r reports.Rendered) *table.Table { return r.Document.First[0].(page.Table).Table }

// cell returns the text in a row and a column of the first screen's table.
func cell(t *testing.T, r reports.Rendered, row, column string) string {
	t.Helper()
	first := firstTable(r)
	i := slices.IndexFunc(first.Rows, func(cells []table.Cell) bool { return cells[0].Text == row })
	j := slices.IndexFunc(first.Columns, func(c table.Column) bool { return c.Name == column })
	if i < 0 || j < 0 {
		t.Fatalf("got no cell for %q and %q in:\n%s", row, column, first.Text())
	}
	return first.Rows[i][j].Text
}

func TestFirstScreenHasOneTableAndTheCurves(t *testing.T) {
	t.Parallel()
	r, _ := renderOverview(t, reporttest.Overview{
		Peak:    .8,
		Latency: func(a *result.Arm) { a.Config["election"] = map[string]any{"min": "150ms", "max": "300ms"} },
	})

	reporttest.Contains(t, compactOf(r), "TLS beats QUIC, whose p50 commit latency is 1.25 times as high.",
		"TLS is encrypted and TCP is not", "metric TCP TLS QUIC", "TLS ÷ TCP QUIC ÷ TLS", "1.25 [1.22, 1.28] worse",
		"!undisturbed")

	top, _, _ := strings.Cut(reporttest.Read(t, r.Page), `<div class="answers">`)
	_, top, _ = strings.Cut(top, "<header>")
	tables := strings.Count(top, "<table")
	caveats := strings.Count(top, `class="caution"`)
	if tables != 1 || caveats > 3 {
		t.Errorf("got %d tables and %d caveats before the first answer, want 1 and at most 3", tables, caveats)
	}

	reporttest.Contains(t, top, "percentiles", "election timeout", "verdict")
	if word := regexp.MustCompile(`\b(family|slices|parts?|slowest of 100)\b`).FindString(top + r.Compact); word != "" {
		t.Errorf("got the word %q on the first screen", word)
	}

	for _, cells := range firstTable(r).Rows {
		if strings.Contains(cells[0].Text, "÷") {
			t.Errorf("got the row %q, want ratios only in columns, which sorting does not move", cells[0].Text)
		}
	}
}

func TestFirstScreenFormatsTheTablesOfTheParts(t *testing.T) {
	t.Parallel()
	dir := reporttest.Write(t, reporttest.Overview{
		Latency:  scatter,
		Capacity: levels([3]float64{1000, 4000, 500}, [3]float64{3000, 2000, 1500}),
		Killed:   []string{"tcp", "tls", "quic"},
	}.Write)

	whole := reports.Overview{Dir: dir}
	r, err := whole.Finish()
	if err != nil {
		t.Fatal(err)
	}

	peak := analysis.Key{Name: metric.Throughput, At: analysis.BestLevel}
	for row, c := range map[string]struct {
		part, arms string
		key        analysis.Key
	}{
		"p50 commit latency": {overview.Latency, "transport=", analysis.Key{Name: metric.CommitP50}},
		"p99 commit latency": {overview.Latency, "transport=", analysis.Key{Name: metric.CommitP99}},
		"peak throughput":    {overview.Capacity, "transport=", peak},
		"leader-kill outage": {
			overview.Standard, "disconnect_hints=false,transport=", analysis.Key{Name: metric.Outage, At: faultkind.LeaderKill},
		},
	} {
		stored, err := result.Open(filepath.Join(dir, "..", "a-"+c.part))
		if err != nil {
			t.Fatal(err)
		}

		results := analysis.Tabulate(stored)
		tls, _ := results.Arm(c.arms+"tls").Value(c.key.Name, c.key.At)
		quic, _ := results.Arm(c.arms+"quic").Value(c.key.Name, c.key.At)
		ratio, _ := results.Ratio(c.key.Name, c.key.At, c.arms+"tls", c.arms+"quic")

		got := fmt.Sprint(cell(t, r, row, "TLS"), " ", cell(t, r, row, "QUIC"), " ", cell(t, r, row, "QUIC ÷ TLS"))
		reporttest.Contains(t, got, format.Value(tls)+" "+format.Value(quic)+" "+format.Ratio(ratio.Estimate),
			" "+format.Factor(quic.Value/tls.Value)+" [")
	}
}

func TestTitleIsTheFirstDifference(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	for name, c := range map[string]struct {
		overview    reporttest.Overview
		title, lead string
	}{
		"one winner": {reporttest.Overview{QUIC: .8, Peak: 1.25}, "QUIC beats TLS, with 0.80 times the p50", "!beats"},
		"two winners": {
			reporttest.Overview{Peak: 1.25}, "TLS beats QUIC, whose p50 commit latency", "times the throughput",
		},
		"equal": {reporttest.Overview{QUIC: 1}, "TLS and QUIC are equal within 10% in p50 commit latency", "!beats"},
		"only the peak differs": {
			reporttest.Overview{QUIC: 1, Latency: scatter, Peak: .8}, "TLS beats QUIC, whose throughput is 0.80 times",
			"More runs are needed",
		},
		"the client limits the loser": {reporttest.Overview{
			QUIC:     1,
			Peak:     1.25,
			Findings: found(overview.Capacity, "tls", finding.GeneratorLimit, result.SeverityWarning),
		}, "equal within 10%", "!QUIC beats"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r, _ := renderOverview(t, c.overview)
			reporttest.Contains(t, r.Document.Title, c.title)
			reporttest.Contains(t, r.Document.Lead, c.lead)
		})
	}
}

func TestLimitedClientLeavesThePeakUnranked(t *testing.T) {
	t.Parallel()
	r, _ := renderOverview(t, reporttest.Overview{
		Compared: true,
		QUIC:     1,
		Peak:     1.25,
		Findings: found(overview.Capacity, "tcp", finding.GeneratorLimit, result.SeverityWarning),
	})
	reporttest.Contains(t, cell(t, r, "throughput over 2 s", "QUIC ÷ TCP"), "1.25 [", "not ranked")
	reporttest.Contains(t, compactOf(r), "Not ranked, because the client may be the limit: throughput over 2 s")
	reporttest.Contains(t, unwrapped(r), "!beats")
}

func TestMissingPartLeavesTheOtherRatiosAsTheyWere(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	dir := reporttest.Write(t, reporttest.Overview{}.Write)
	if err := os.RemoveAll(filepath.Join(dir, "..", "a-capacity")); err != nil {
		t.Fatal(err)
	}

	reporttest.Contains(t, compactOf(reporttest.Render(t, dir)), "TLS beats QUIC", "no valid result for capacity",
		"1.25 [1.22, 1.28]", "!peak throughput")
}

func TestInvalidArmHidesNoOtherTransport(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	invalid := func(transport string, parts ...string) map[string][]result.Finding {
		all := map[string][]result.Finding{}
		for _, part := range parts {
			maps.Copy(all, found(part, transport, finding.LatencyDrift, result.SeverityInvalid))
		}
		return all
	}

	for name, c := range map[string]struct {
		overview reporttest.Overview
		want     []string
	}{
		"TCP in one part": {reporttest.Overview{Findings: invalid("tcp", overview.Latency)}, []string{
			"TLS beats QUIC", "p50 commit latency invalid 820 µs", "1.25 [1.22, 1.28]", "latency: INVALID: “TCP”",
		}},
		"QUIC in both parts": {reporttest.Overview{Findings: invalid("quic", overview.Latency, overview.Capacity)}, []string{
			"TCP and TLS are equal", "no valid result for latency (QUIC)", "820 µs 820 µs invalid", "!QUIC ÷",
		}},
		"TLS in both parts": {reporttest.Overview{Findings: invalid("tls", overview.Latency, overview.Capacity)}, []string{
			"no valid result for latency (TLS)", "820 µs invalid 1.02 ms", "!÷",
		}},
		"the first of the compared sides": {
			reporttest.Overview{Compared: true, Findings: invalid("tcp", overview.Latency)},
			[]string{"no valid result for latency (TCP)", "invalid 820 µs 1.02 ms", "!1.25 ["},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r, _ := renderOverview(t, c.overview)
			reporttest.Contains(t, compactOf(r), c.want...)
			if r.Stamp != page.StampInvalid {
				t.Errorf("got the stamp %q, want INVALID", r.Stamp)
			}
		})
	}
}

func TestOverloadedTransportHasNoLatencyRatio(t *testing.T) {
	t.Parallel()
	r, _ := renderOverview(t, reporttest.Overview{
		QUIC:     .8,
		Findings: found(overview.Latency, "quic", finding.ClientLimit, result.SeverityOverload),
	})

	reporttest.Contains(t, compactOf(r), "QUIC did not carry the load.", "1.00 [", "!0.80 [", "!no valid result")
	reporttest.Contains(t, cell(t, r, "p50 commit latency", "QUIC"), "≥ ")
	if verdict := r.Document.Facts[0].Value; r.Stamp != page.StampOverloaded || verdict != "overloaded" {
		t.Errorf("got the stamp %q and the verdict %q, want both to say overloaded", r.Stamp, verdict)
	}
}

func TestResponseTimesReplaceMissingCommitLatencies(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	r, _ := renderOverview(t, reporttest.Overview{Latency: func(a *result.Arm) {
		a.StagesUs = nil
		a.Steady.CommitUs = result.Quantiles{}
		for i := range a.SteadyRuns {
			a.SteadyRuns[i].CommitUs = result.Quantiles{}
		}
	}})
	reporttest.Contains(t, compactOf(r), "TLS beats QUIC, whose p50 latency", "!commit latency")
}

func TestBothSummariesHaveEverySafetyCaveat(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	for name, invalid := range map[string][]string{
		"valid":        nil,
		"invalid arm":  {"quic"},
		"invalid part": {"tcp", "tls", "quic"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			all := found(overview.Latency, "quic", finding.DeposedUntested, result.SeverityWarning)
			want := all[overview.Latency][0].String()[1:]
			for _, transport := range invalid {
				drift := found(overview.Latency, transport, finding.LatencyDrift, result.SeverityInvalid)
				all[overview.Latency] = append(all[overview.Latency], drift[overview.Latency]...)
			}

			r, _ := renderOverview(t, reporttest.Overview{Findings: all})
			reporttest.Contains(t, compactOf(r), want)
			reporttest.Contains(t, unwrapped(r), want)
		})
	}
}
