package closedloop_test

import (
	"flag"
	"strconv"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/reports/resulttest"
)

var update = flag.Bool("update", false, "rewrite the golden files")

func writeResult(t *testing.T, o resulttest.ClosedOptions) string {
	t.Helper()
	return reporttest.Write(t, func(dir string) error { return resulttest.WriteClosed(dir, o) })
}

func TestClosedLoopReportGolden(t *testing.T) {
	dir := writeResult(t, resulttest.ClosedOptions{})
	rendered := reporttest.Render(t, dir)
	text := reporttest.Read(t, rendered.Markdown)
	reporttest.Golden(t, *update, "closed.golden.md", text)
	reporttest.Golden(t, *update, "closed-throughput.golden.svg",
		reporttest.Read(t, dir, "report", "figures", "closed-throughput.svg"))
	html := reporttest.Read(t, rendered.Page)
	t.Run("self-contained", func(t *testing.T) { reporttest.SelfContained(t, dir, html) })
}

// A closed-loop benchmark that adds clients until saturation may stop below its configured maximum (here at 9 of 32
// clients).
func TestSaturatedClosedLoopShowsActiveClientCount(t *testing.T) {
	m := reporttest.Matrix{
		Axes: []string{"batching=off,on"},
		Runs: 3,
		Edit: func(a *result.Arm) {
			a.Config["closed"] = map[string]any{"saturate": true}
			for _, run := range a.ClosedRuns {
				run[0].Active = 9
			}
		},
	}
	text := reporttest.Read(t, reporttest.Render(t, reporttest.Write(t, m.Write)).Markdown)
	reporttest.Contains(t, text, " 9 |", "! 32 |", "throughput (up to 32 clients", "!(32 clients")
}

func TestSlowOutliersQualifyTheThroughputOfAClosedLoop(t *testing.T) {
	for meanPerMedian, want := range map[float64]bool{2: false, 6: true} {
		m := reporttest.Matrix{
			Axes: []string{"batching=off,on"},
			Runs: 3,
			Edit: func(a *result.Arm) {
				a.Config["capacity"] = map[string]any{"clients": []any{32}}
				for _, run := range a.ClosedRuns {
					run[0].P50Us /= meanPerMedian
				}
			},
		}
		d := reporttest.Render(t, reporttest.Write(t, m.Write)).Document
		cautioned := strings.Contains(strings.Join(d.Cautions, " "), "A minority of slow operations")
		if cautioned != want {
			t.Errorf("mean %g times the median: got the cautions %q", meanPerMedian, d.Cautions)
		}
	}
}

// A mix of reads and writes is skewed by nature. Each arm's own mix decides, whatever the others have.
func TestSlowOutliersAreJudgedForEachArm(t *testing.T) {
	m := reporttest.Matrix{
		Axes: []string{"read_share=0,0.5,1"},
		Runs: 3,
		Edit: func(a *result.Arm) {
			share, _ := strconv.ParseFloat(strings.TrimPrefix(a.Name, "read_share="), 64)
			a.Config["load"] = map[string]any{"read_share": share}
			a.Config["capacity"] = map[string]any{"clients": []any{32}}
			for _, run := range a.ClosedRuns {
				run[0].P50Us /= 6
			}
		},
	}

	cautions := strings.Join(reporttest.Render(t, reporttest.Write(t, m.Write)).Document.Cautions, " ")
	reporttest.Contains(t, cautions, "A minority of slow operations", " 0 with 32 clients", " 1 with 32 clients", "!0.5")
}

// With disconnect hints, followers start an election as soon as the leader's connection closes. Hints shorten outages
// only after a crash, so the report labels every outage measured with hints. The row without hints comes first.
func TestLibraryComparisonLabelsHints(t *testing.T) {
	need.FullSuite(t)
	for _, options := range []resulttest.ClosedOptions{{}, {Hints: true}, {Hints: true, Default: true}} {
		rendered := reporttest.Render(t, writeResult(t, options))
		text := reporttest.Read(t, rendered.Markdown)
		if labeled := strings.Contains(text, "raftmark with hints"); labeled != options.Hints {
			t.Errorf("%+v: the report has an arm with hints = %v", options, labeled)
		}
		if mentioned := strings.Contains(text, "falls silent"); mentioned != options.Hints {
			t.Errorf("%+v: the report mentions silent failures = %v, want true only if hints were measured",
				options, mentioned)
		}
		defaultRow := strings.LastIndex(rendered.Headline, "\nraftmark  ")
		hintsRow := strings.LastIndex(rendered.Headline, "\nraftmark "+
			"with hints ")
		if (hintsRow >= 0) != options.Hints || (options.Default && (defaultRow < 0 || defaultRow > hintsRow)) {
			t.Errorf("%+v: want a row with hints only if hints were measured, and after the row without hints; got:\n%s",
				options, rendered.Headline)
		}
	}
}

// The report must not flatter raftmark by comparing it only with the slowest system, or by showing an outage without
// saying that disconnect hints were enabled.
func TestReportComparesRaftmarkWithEverySystem(t *testing.T) {
	text := reporttest.Read(t, reporttest.Render(t, writeResult(t, resulttest.ClosedOptions{Hints: true})).Markdown)
	reporttest.Contains(t, text, "| etcd-raft", "| hashicorp-raft", "| raftmark with hints", "Safety: not checked")
}

// The index page of a results site quotes a report's verdict without the rest of the report, so it must state
// the conditions of the measurement.
func TestVerdictStatesMeasurementConditions(t *testing.T) {
	const (
		inProcessCaveat = "stopped in-process, which is not a crash"
		hintsCaveat     = "costs an election timeout. The other systems may wait"
		noPlainArm      = "turn disconnect_hints off"
	)

	for _, test := range []struct {
		options   resulttest.ClosedOptions
		mentioned map[string]bool
	}{
		{resulttest.ClosedOptions{}, map[string]bool{inProcessCaveat: true, hintsCaveat: false, noPlainArm: false}},
		{resulttest.ClosedOptions{Hints: true}, map[string]bool{
			inProcessCaveat: true,
			hintsCaveat:     true,
			noPlainArm:      true,
		}},
		{resulttest.ClosedOptions{Hints: true, Default: true}, map[string]bool{hintsCaveat: true, noPlainArm: false}},
	} {
		rendered := reporttest.Render(t, writeResult(t, test.options))
		for phrase, want := range test.mentioned {
			for _, words := range [][]string{strings.Fields(rendered.Headline), rendered.Document.Verdict} {
				text := strings.Join(words, " ")
				if strings.Contains(text, phrase) != want {
					t.Errorf("%+v: want contains(%q) = %v for the text %q", test.options, phrase, want, text)
				}
			}
		}
	}
}

// The report shows the ratio of p99.9 to p99 latency and the limit for that ratio. It calls a ratio above the
// limit a "cliff". The report also lists the nodes' background work.
func TestLatencyCliffIsReported(t *testing.T) {
	normalReport := reporttest.Read(t, reporttest.Render(t, writeResult(t, resulttest.ClosedOptions{})).Markdown)
	cliffReport := reporttest.Read(t, reporttest.Render(t, writeResult(t, resulttest.ClosedOptions{Cliff: true})).Markdown)
	for text, want := range map[string][2]string{
		normalReport: {"1.33, at most 3", "a cliff"},
		cliffReport:  {"5.33, a cliff: above 3", "at most 3"},
	} {
		if !strings.Contains(text, want[0]) || strings.Contains(text, want[1]) {
			t.Errorf("want %q and not %q in the report", want[0], want[1])
		}
		if !strings.Contains(text, "Background work of all nodes") {
			t.Error("the report lacks the nodes' background work")
		}
	}
}

// The baseline is a replicated log without Raft. A system may match or exceed it without causing a warning.
func TestExceedingBaselineAddsNoCaution(t *testing.T) {
	need.FullSuite(t)
	reference := reporttest.Render(t, writeResult(t, resulttest.ClosedOptions{}))
	for _, o := range []resulttest.ClosedOptions{{Beaten: true}, {Near: true}} {
		rendered := reporttest.Render(t, writeResult(t, o))
		if text := reporttest.Read(t, rendered.Markdown); !strings.Contains(text, "It is a reference, not a limit.") ||
			len(rendered.Document.Cautions) != len(reference.Document.Cautions) {
			t.Errorf("%+v: got cautions %q, want a note about the baseline and no additional caution", o,
				rendered.Document.Cautions)
		}
	}
}

// At a rate that was not sustained, latency only measures the queue length, so it is not shown.
func TestUnsustainedRateHidesLatencies(t *testing.T) {
	text := reporttest.Read(t, reporttest.Render(t, writeResult(t, resulttest.ClosedOptions{})).Markdown)
	if !strings.Contains(text, "NO (0 of 3 runs): achieved 6000.0/s of 20000.0/s offered: below 99 %") {
		t.Error("an unsustained rate is not marked as invalid")
	}
	if strings.Contains(text, "433 ms") || strings.Contains(text, "877 ms") {
		t.Error("the report shows the latencies of an unsustained rate")
	}
}

// The throughput of batched commands is not comparable to that of single commands, so the report states the batch size.
func TestBatchSizeIsReported(t *testing.T) {
	for batch, want := range map[int]bool{0: false, 100: true} {
		text := reporttest.Read(t, reporttest.Render(t, writeResult(t, resulttest.ClosedOptions{Batch: batch})).Markdown)
		if got := strings.Contains(text, "commands of 128 B in batches of 100"); got != want {
			t.Errorf("batch of %d: batch size shown: got %v, want %v", batch, got, want)
		}
	}
}
