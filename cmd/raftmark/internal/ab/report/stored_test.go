package report

import (
	"bytes"
	"encoding/json"
	"math"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/raftmark/raftmark/cmd/raftmark/internal/ab"
	"github.com/raftmark/raftmark/tools/stored"
)

func TestStoredComparisonIsRead(t *testing.T) {
	for _, release := range stored.All()[2:] { // the first two releases had no ab
		t.Run(release, func(t *testing.T) { checkComparisonIsRead(t, release) })
	}
}

func checkComparisonIsRead(t *testing.T, release string) {
	results := t.TempDir()
	if err := stored.Unpack(release+"-results", results); err != nil {
		t.Fatal(err)
	}

	dir := filepath.Join(results, "ab")
	data, err := os.ReadFile(filepath.Join(dir, ReportFile))
	if err != nil {
		t.Fatal(err)
	}

	// Scripts read ab.json, so the current Report type must still have every key of the stored file.
	var got Report
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.DisallowUnknownFields()
	wantMetricCount := 19
	if release == stored.Third {
		wantMetricCount = 13
	}
	if err := decoder.Decode(&got); err != nil || got.Outcome != ab.Inconclusive || len(got.Metrics) != wantMetricCount {
		t.Fatalf("got report %+v and error %v, want an inconclusive report with all recorded metrics", got, err)
	}

	blocks, err := ReadRounds(dir)
	if err != nil || len(blocks) != 1 {
		t.Fatalf("got %d blocks and error %v, want one block", len(blocks), err)
	}

	rows := ab.Conclude(blocks, ab.Limits{All: 0.1}).Metrics
	for _, want := range got.Metrics {
		if !slices.ContainsFunc(rows, func(got ab.Row) bool {
			return got.Name == want.Name && math.Abs(got.Base-want.Base)+math.Abs(got.New-want.New) < 1e-6
		}) {
			t.Errorf("the stored row %+v is missing from the rows recomputed from rounds.json: %+v", want, rows)
		}
	}
}
