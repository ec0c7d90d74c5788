package steady_test

import (
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/reports/resulttest"
)

var update = flag.Bool("update", false, "rewrite the golden files")

func TestRunChartShowsOnePointPerRun(t *testing.T) {
	dir := reporttest.WriteTrials(t, resulttest.Options{Trials: 2, Noops: 1, RatePS: 400, SteadyS: 6, Runs: 6})
	reporttest.Render(t, dir)
	reporttest.Golden(t, *update, "run-to-run.golden.svg", reporttest.Read(t, dir, "report", "figures", "run-to-run.svg"))
	data := reporttest.Read(t, dir, "report", "figures", "run-to-run.csv")
	if got, want := strings.Count(data, "\n"), 1+2*2*6; got != want {
		t.Errorf("got %d CSV lines, want %d (a header, and one line per metric, arm and run):\n%s", got, want, data)
	}
	for _, metric := range []string{"p50", "p99"} { // scripts that read the CSV file rely on these short names
		if !strings.Contains(data, "\n"+metric+",") {
			t.Errorf("the CSV data has no metric %s:\n%s", metric, data)
		}
	}
}

func TestSingleArmHasRunChartButNoEffects(t *testing.T) {
	dir := reporttest.WriteTrials(t, resulttest.Options{Arms: []string{"transport=tcp"}, Trials: 2, Noops: 1, Runs: 2})
	text := reporttest.Read(t, reporttest.Render(t, dir).Markdown)
	if !strings.Contains(text, "run-to-run.svg") || strings.Contains(text, "## Effects") {
		t.Error("want a run-to-run chart and no Effects section for a single arm")
	}
}

func TestSingleRunShowsNoRunToRunVariation(t *testing.T) {
	dir := reporttest.WriteTrials(t, resulttest.Options{Trials: 2, Noops: 1, Runs: 1})
	reporttest.Render(t, dir)
	if _, err := os.Stat(filepath.Join(dir, "report", "figures", "run-to-run.svg")); !os.IsNotExist(err) {
		t.Errorf("stat of run-to-run.svg: got %v, want a not-exist error for a single run", err)
	}
	if strings.Contains(reporttest.Read(t, dir, "report", "figures", "percentiles.csv"), "lowest run") {
		t.Error("the percentile chart shows a run-to-run range although there is only one run")
	}
}
