package causes_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/analysis/diagnosis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
)

func TestSummaryNamesMainLatencyCause(t *testing.T) {
	dir := reporttest.WriteTrials(t, reporttest.Small())
	r, err := result.Open(dir)
	if err != nil {
		t.Fatal(err)
	}

	recordings, err := diagnosis.Read("../../../tools/blind/testdata/disk/" + result.TelemetryFile)
	if err != nil {
		t.Fatal(err)
	}

	recordings[0].Arm = r.Summary.Arms[0].Name
	data, err := diagnosis.Encode(recordings)
	if err == nil {
		err = os.WriteFile(filepath.Join(dir, result.TelemetryFile), data, 0o644)
	}
	if err != nil {
		t.Fatal(err)
	}

	rendered := reporttest.Render(t, dir)
	if !strings.Contains(rendered.Headline, "main cause is disk") {
		t.Errorf("the summary does not name the disk as the main cause of latency:\n%s", rendered.Headline)
	}
	if !strings.Contains(reporttest.Read(t, rendered.Markdown), "log write and fsync") {
		t.Error("the report lacks the evidence for the cause")
	}
}
