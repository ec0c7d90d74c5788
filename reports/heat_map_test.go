package reports_test

import (
	"encoding/csv"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
)

// chartRows returns the CSV rows of a chart, without the header.
func chartRows(t *testing.T, dir, name string) [][]string {
	t.Helper()
	text := reporttest.Read(t, dir, result.ReportDir, "figures", name+".csv")
	rows, err := csv.NewReader(strings.NewReader(text)).ReadAll()
	if err != nil || len(rows) < 2 {
		t.Fatalf("%s: got %d CSV rows, %v; want a header and at least one data row", name, len(rows), err)
	}
	return rows[1:]
}

// The heat map counts every operation once, and the scatter plot shows the operations of the worst trials.
func TestHeatMapAndScatterPlotData(t *testing.T) {
	dir := reporttest.WriteTrials(t, reporttest.Small())
	reporttest.Render(t, dir)
	r, err := result.Open(dir)
	if err != nil {
		t.Fatal(err)
	}

	want := 0
	for op, err := range r.Ops() {
		if err != nil {
			t.Fatal(err)
		}
		want += op.SampledOneIn
	}

	got := 0
	for _, row := range chartRows(t, dir, "latency-heat-map") {
		count, err := strconv.Atoi(row[5])
		if err != nil || count < 1 {
			t.Errorf("got row %v (parse error: %v), want a row with a positive operation count", row, err)
		}
		got += count
	}

	if got != want {
		t.Errorf("the heat map has %d operations, want %d", got, want)
	}
	panels := map[string]int{}
	for _, row := range chartRows(t, dir, "scatter-leader-kill") {
		panels[row[0]]++
	}
	if len(panels) != 2 {
		t.Errorf("got panels %v, want one per arm", panels)
	}
	if err := os.Remove(filepath.Join(dir, result.ChecksumsFile)); err != nil {
		t.Fatal(err)
	}
	if err := os.Remove(filepath.Join(dir, result.IntervalsFile)); err != nil {
		t.Fatal(err)
	}
	if text := reporttest.Read(t, reporttest.Render(t, dir).Markdown); strings.Contains(text, "latency-heat-map") {
		t.Error("the report has a heat map although the intervals file was removed")
	}
}
