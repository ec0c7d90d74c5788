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
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/reports"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/versus"
)

// compactOf returns the compact summary on one line, with single spaces.
func compactOf(r reports.Rendered) string { return strings.Join(strings.Fields(r.Compact), " ") }

// renderOverview renders an overview that stores its families, and returns it with its directory.
func renderOverview(t *testing.T, o reporttest.Overview) (reports.Rendered, string) {
	t.Helper()
	o.Families = true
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

func TestFirstScreenHasOneTableOfTheTransports(t *testing.T) {
	t.Parallel()
	r, _ := renderOverview(t, reporttest.Overview{
		Peak:    .8,
		Latency: func(a *result.Arm) { a.Config["election"] = map[string]any{"min": "150ms", "max": "300ms"} },
	})

	reporttest.Contains(t, compactOf(r),
		"QUIC has 25% higher median commit latency than TLS and 20% lower peak throughput, so TLS is faster.",
		"transport commit p50 commit p99 peak ops/s", "QUIC 1.00 ms 3.00 ms 2,0", "QUIC ÷ TLS 1.25 [1.21, 1.29] 0.80 [",
		"headline family, joint 95% intervals", "!second family", "sustains", "with batching and pipelining",
		"commit: ", "CPU: ", "fsync: ", "election timeout: 150 ms to 300 ms", "Acknowledged writes lost")

	top, rest, _ := strings.Cut(reporttest.Read(t, r.Page), `<div class="answers">`)
	tables := strings.Count(top, "<table>")
	caveats := strings.Count(top, `class="caution"`)
	if tables != 1 || caveats > 3 {
		t.Errorf("got %d tables and %d caveats before the first answer, want 1 and at most 3", tables, caveats)
	}

	reporttest.Contains(t, top, "election timeout", "QUIC ÷ TLS", "Headline family: 4 ratios", "second family")
	reporttest.Contains(t, rest, "Ratios of the second family", "!>commit p50<")

	_, others, _ := strings.Cut(rest, "Ratios of the second family")
	others, _, _ = strings.Cut(others, "</table>")
	if rows := strings.Count(others, `scope="row"`); rows == 0 || rows > overview.OtherLatenciesMax {
		t.Errorf("got %d rows of other ratios, but their family allows for %d", rows, overview.OtherLatenciesMax)
	}
}

func TestTitleSaysWhichTransportIsFaster(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	for want, o := range map[string]reporttest.Overview{
		"QUIC has 20% lower median commit latency than TLS and 25% higher peak throughput, so QUIC is faster": {
			QUIC: .8,
			Peak: 1.25,
		},
		"QUIC has 25% higher median commit latency than TLS, but 25% higher peak throughput":  {Peak: 1.25},
		"QUIC has 3.0 times the median commit latency of TLS, but 25% higher peak throughput": {QUIC: 3, Peak: 1.25},
		"QUIC has 25% higher median commit latency than TLS, so TLS is faster under a light load; the peak throughput " +
			"is equivalent within 10%": {},
		"QUIC has 20% lower peak throughput than TLS, so TLS is faster at the peak; the difference in median commit " +
			"latency is inconclusive": {Latency: scatter, Peak: .8},
		"TLS and QUIC are about equally fast: the median commit latency and the peak throughput are equivalent within " +
			"10%": {QUIC: 1},
		"This run does not decide whether TLS or QUIC is faster: the difference in median commit latency is " +
			"inconclusive, and the peak throughput is equivalent within 10%": {Latency: scatter},
		"QUIC has 25% higher median commit latency than TLS, so TLS is faster under a light load; the peak throughput " +
			"is not ranked, because the client may be the limit": {
			Peak:     1.25,
			Findings: found(overview.Capacity, "tls", finding.GeneratorLimit, result.SeverityWarning),
		},
		"TLS is faster than QUIC, which did not keep up with 100 ops/s": {
			QUIC:     .8,
			Findings: found(overview.Latency, "quic", finding.ClientLimit, result.SeverityOverload),
		},
	} {
		t.Run("", func(t *testing.T) {
			t.Parallel()
			if r, _ := renderOverview(t, o); r.Document.Title != want {
				t.Errorf("got the title\n%s\nwant\n%s", r.Document.Title, want)
			}
		})
	}
}

func TestMissingPartLeavesTheOtherRatiosAsTheyWere(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	dir := reporttest.Write(t, reporttest.Overview{Families: true}.Write)
	if err := os.RemoveAll(filepath.Join(dir, "..", "a-capacity")); err != nil {
		t.Fatal(err)
	}

	reporttest.Contains(t, compactOf(reporttest.Render(t, dir)), "so TLS is faster under a light load",
		"the peak throughput could not be compared", "QUIC 1.00 ms 3.00 ms no result", "QUIC ÷ TLS 1.25 [1.21, 1.29]",
		"headline family")
}

func TestDisturbedNumbersKeepTheirMarks(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	r, _ := renderOverview(t, reporttest.Overview{
		Latency: func(a *result.Arm) { a.Steady.Disturbed = true },
		Capacity: func(a *result.Arm) {
			for _, run := range a.ClosedRuns {
				run[0].Disturbed = true
			}
		},
	})
	reporttest.Contains(t, compactOf(r), "QUIC ≤ 1.00 ms ≤ 3.00 ms ≥ 2,5")
}

// The overview, the part's own report, and compare must give one ratio the same interval.
func TestPartsAgreeWithTheHeadline(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	r, dir := renderOverview(t, reporttest.Overview{Peak: .8})
	ratios := r.Document.First[0].(page.Table).Rows[3:]

	for part, column := range map[string]int{overview.Latency: 1, overview.Capacity: 3} {
		path := filepath.Join(dir, "..", "a-"+part)
		interval := func(row int) string { return strings.Join(strings.Fields(ratios[row][column].Text)[1:], " ") }

		stored, err := result.Open(path)
		if err != nil {
			t.Fatal(err)
		}

		if part == overview.Capacity { // the fixture's part latency has faults, and its report compares those
			peak, _ := analysis.PeakRatio(stored, &stored.Summary.Arms[1], &stored.Summary.Arms[2], metric.Throughput)
			reporttest.Contains(t, peak.Bounds(), interval(1))
			reporttest.Contains(t, reporttest.Read(t, filepath.Join(path, "report", "report.md")),
				format.Significant(peak.Low)+" – "+format.Significant(peak.High))
		}

		c, err := versus.CompareArms(stored, versus.Options{})
		if err != nil {
			t.Fatal(err)
		}

		i := slices.IndexFunc(c.Rows, func(row versus.Row) bool {
			return row.Arm == "transport=tls" && (row.Metric == "commit p50" || strings.HasPrefix(row.Metric, "time a command"))
		})
		low := c.Rows[i].Low
		high := c.Rows[i].High
		if part == overview.Capacity { // a row has the time per command
			low, high = 1/high, 1/low
		}
		if got := fmt.Sprintf("[%.2f, %.2f]", low, high); got != interval(0) {
			t.Errorf("%s: compare gives TLS ÷ TCP the interval %s, and the overview %s", part, got, interval(0))
		}
	}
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
			"so TLS is faster under a light load", "TCP invalid invalid 2,5", "TLS 800 µs",
			"QUIC ÷ TLS 1.25 [1.21, 1.29]", "headline family", "latency: INVALID: “TCP”",
		}},
		"QUIC in both parts": {reporttest.Overview{Findings: invalid("quic", overview.Latency, overview.Capacity)}, []string{
			"TCP and TLS are about equally fast", "no valid result for QUIC", "QUIC invalid invalid invalid", "!QUIC ÷",
		}},
		"TLS in both parts": {reporttest.Overview{Findings: invalid("tls", overview.Latency, overview.Capacity)}, []string{
			"The transports could not be compared; there is no valid result for TLS", "TCP 800 µs", "QUIC 1.00 ms", "!÷",
		}},
		"the first of the compared sides": {
			reporttest.Overview{Compared: true, Findings: invalid("tcp", overview.Latency)},
			[]string{"Compared with TCP,", "the latency could not be compared", "800 µs TLS · 1.0 ms QUIC", "!25% higher"},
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

func TestCapacityReportGivesThePeakOfSeveralLevelsTheHeadlineInterval(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	r, dir := renderOverview(t, reporttest.Overview{
		Capacity: levels([3]float64{1000, 4000, 500}, [3]float64{3000, 2000, 1500}),
	})
	reporttest.Contains(t, compactOf(r), "25% lower peak throughput", "Peak with 8 to 64 clients")

	report := reporttest.Read(t, filepath.Join(dir, "..", "a-capacity", "report", "report.md"))
	reporttest.Contains(t, report, "from TLS to QUIC lowers peak throughput by 25%")
}

func TestTableHasTheOutageOfEachKilledTransport(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	for want, killed := range map[string][]string{
		`in total, QUIC ÷ TCP is \d`:                        {"tcp", "quic"},
		`in total, TLS ÷ TCP is [^÷]* and QUIC ÷ TLS is \d`: {"tcp", "tls", "quic"},
	} {
		r, _ := renderOverview(t, reporttest.Overview{Killed: killed})
		if !regexp.MustCompile(want).MatchString(unwrapped(r)) {
			t.Errorf("%v: got no match of %q in:\n%s", killed, want, r.Headline)
		}

		for _, row := range r.Document.First[0].(page.Table).Rows[:3] {
			outage := row[len(row)-1].Text
			if ran := slices.Contains(killed, strings.ToLower(row[0].Text)); strings.HasSuffix(outage, " ms") != ran {
				t.Errorf("%v: got the outage %q for %s", killed, outage, row[0].Text)
			}
		}
	}
}

func TestPeakIsABoundWhicheverRunWasUndisturbed(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	r, _ := renderOverview(t, reporttest.Overview{Capacity: func(a *result.Arm) {
		for _, run := range a.ClosedRuns[:len(a.ClosedRuns)-1] {
			run[0].Disturbed = true
		}
	}})
	reporttest.Contains(t, compactOf(r), "QUIC 1.00 ms 3.00 ms ≥ 2,5")
}

func TestOverloadedTransportHasBoundsAndNoLatencyRatio(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	r, _ := renderOverview(t, reporttest.Overview{
		QUIC:     .8,
		Findings: found(overview.Latency, "quic", finding.ClientLimit, result.SeverityOverload),
	})

	reporttest.Contains(t, compactOf(r), "QUIC ≥ 640 µs ≥ 1.9", "TLS ÷ TCP 1.00 [")
	reporttest.Contains(t, unwrapped(r), "!0.80 [")
}

func TestResponseTimesAreNotCalledHeadlineRatios(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	r, _ := renderOverview(t, reporttest.Overview{Latency: func(a *result.Arm) {
		a.StagesUs = nil
		a.Steady.CommitUs = result.Quantiles{}
	}})

	reporttest.Contains(t, compactOf(r), "response p50", "Ratios have 95% confidence intervals", "!headline family")
	reporttest.Contains(t, unwrapped(r), "Their ratios belong to the second family", "!Headline family: 4")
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
