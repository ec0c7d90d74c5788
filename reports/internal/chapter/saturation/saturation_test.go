package saturation_test

import (
	"errors"
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/reports/resulttest"
)

var update = flag.Bool("update", false, "rewrite the golden files")

func writeResult(t *testing.T, o resulttest.SaturationOptions) string {
	t.Helper()
	return reporttest.Write(t, func(dir string) error { return resulttest.WriteSaturation(dir, o) })
}

func TestSaturationGolden(t *testing.T) {
	dir := writeResult(t, resulttest.SaturationOptions{})
	rendered := reporttest.Render(t, dir)
	reporttest.Golden(t, *update, "saturation.headline.golden.txt", rendered.Headline)
	reporttest.Golden(t, *update, "saturation.golden.md", reporttest.Read(t, rendered.Markdown))
	reporttest.Golden(t, *update, "saturation.golden.svg", reporttest.Read(t, dir, "report", "figures", "saturation.svg"))
	html := reporttest.Read(t, rendered.Page)
	t.Run("self-contained", func(t *testing.T) { reporttest.SelfContained(t, dir, html) })
}

// The knee is the maximum sustained rate. If the load generator was the bottleneck, the search did not find the
// system's limit, so the report must show the knee as a lower bound everywhere.
func TestGeneratorLimitedKneeIsLowerBound(t *testing.T) {
	rendered := reporttest.Render(t, writeResult(t, resulttest.SaturationOptions{LateGenerator: true}))
	reporttest.Contains(t, reporttest.Read(t, rendered.Markdown), "with QUIC is a lower bound, because",
		"the generator was late: send lag p99 90000 µs", "QUIC: the knee is at ≥ 5,243/s")
	reporttest.Contains(t, rendered.Headline, "≥ ", "an invalid attempt", "!beats")
	if rendered.Stamp != "" {
		t.Errorf("got warning stamp %q, want none", rendered.Stamp)
	}
}

// The maximum rate that a saturation search found is not a stable limit if the system later fails to sustain a lower
// rate.
func TestLimitIsStableOnlyIfLowerRatesAreSustained(t *testing.T) {
	reporttest.Contains(t, reporttest.Render(t, writeResult(t, resulttest.SaturationOptions{})).Headline,
		"8,389/s", "5,243/s", "!not stable", "!≥")
	reporttest.Contains(t, reporttest.Render(t, writeResult(t, resulttest.SaturationOptions{Unstable: true})).Headline,
		"The limit is not stable with QUIC (a miss at")
}

func TestLimitOnAFlatCurveGivesARange(t *testing.T) {
	rendered := reporttest.Render(t, writeResult(t, resulttest.SaturationOptions{Flat: true}))
	reporttest.Contains(t, strings.Join(strings.Fields(rendered.Compact), " "), "5,243 to 12,000/s", "TCP 8,389/s",
		"flat part of the curve with QUIC", "!beats")
}

func TestSingleRunHasNoInterval(t *testing.T) {
	reporttest.Contains(t, reporttest.Render(t, writeResult(t, resulttest.SaturationOptions{Runs: 1})).Headline,
		"[no interval]", "!/s [")
}

func TestResultWithoutSustainedRateIsStamped(t *testing.T) {
	rendered := reporttest.Render(t, writeResult(t, resulttest.SaturationOptions{NoKnee: true}))
	if rendered.Stamp == "" || len(rendered.Reasons) < 2 {
		t.Errorf("got warning stamp %q and reasons %q, want a warning stamp and at least 2 reasons", rendered.Stamp,
			rendered.Reasons)
	}
	if text := reporttest.Read(t, rendered.Markdown); !strings.Contains(text, "No rate was sustained") {
		t.Error("the findings do not state that no rate was sustained")
	}
}

// Validation rejects inconsistent data, such as a row for an unknown arm, an unknown outcome, or a knee above a rate
// that was not sustained.
func TestInconsistentSearchIsRejected(t *testing.T) {
	knee := 900.0
	nextRate := 800.0
	s := result.Summary{
		Schema:  result.SummarySchema,
		Verdict: result.VerdictOK,
		Arms: []result.Arm{{
			Name: "a",
			Saturation: &result.Saturation{
				Runs:   []result.SaturationRun{{Run: 1, KneePerS: &knee, NextPerS: &nextRate, Bound: "bogus"}},
				Points: []result.SaturationPoint{{OfferedPerS: 800, P50Us: 5, P99Us: 4}, {OfferedPerS: 500}},
			},
		}},
	}

	err := s.Validate()
	for _, want := range []string{
		`bound: "bogus"`, "the knee is not below", "p99_us: 4 is below p50 5", "offered_per_s: 500 is not above 800",
	} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}

	for want, edit := range map[string][2]string{
		"outcome":    {",held,", ",kept,"},
		"phase":      {",search,", ",find,"},
		"not an arm": {"transport=quic", "transport=ipx"},
	} {
		dir := writeResult(t, resulttest.SaturationOptions{Runs: 1})
		path := filepath.Join(dir, result.SaturationFile)
		text := reporttest.Read(t, path)
		if !strings.Contains(text, edit[0]) {
			t.Fatalf("%s has no %q", result.SaturationFile, edit[0])
		}
		if err := errors.Join(os.WriteFile(path, []byte(strings.ReplaceAll(text, edit[0], edit[1])), 0o644),
			os.Remove(filepath.Join(dir, result.ChecksumsFile))); err != nil {
			t.Fatal(err)
		}
		if _, err := result.Open(dir); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v: got %v, want an error about %s", edit, err, want)
		}
	}
}
