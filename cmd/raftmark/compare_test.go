package main

import (
	"bytes"
	"encoding/csv"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/reports/resulttest"
)

func TestCompareExitCodes(t *testing.T) {
	race.SkipSequential(t)
	dir := filepath.Join(t.TempDir(), "result")
	if err := resulttest.Write(dir, resulttest.Options{Trials: 8, Noops: 1, RatePS: 50, SteadyS: 1}); err != nil {
		t.Fatal(err)
	}

	noFsyncDir := filepath.Join(t.TempDir(), "other")
	noFsyncOptions := resulttest.Options{Trials: 8, Noops: 1, RatePS: 60, SteadyS: 1, Durability: "none"}
	if err := resulttest.Write(noFsyncDir, noFsyncOptions); err != nil {
		t.Fatal(err)
	}

	repeatDir := filepath.Join(t.TempDir(), "again")
	repeatOptions := resulttest.Options{Trials: 8, Noops: 1, RatePS: 50, SteadyS: 1, Seed: 99}
	if err := resulttest.Write(repeatDir, repeatOptions); err != nil {
		t.Fatal(err)
	}

	reportDir := filepath.Join(t.TempDir(), "page")
	const outageLimitPrefix = "outage[leader-kill]="
	for _, c := range []struct {
		args   []string
		want   exit.Code
		substr string
	}{
		{[]string{dir}, exit.OK, "--runs 3"},
		{[]string{dir, repeatDir}, exit.OK, "inconclusive: try bench --trials "},
		{[]string{dir, dir, "--max-regression", "0%"}, exit.OK, "is the same measurement as the base"},
		{[]string{dir, dir, "-o", reportDir}, exit.OK, "index.html"},
		{[]string{dir, repeatDir, "--max-regression", outageLimitPrefix + "900%"}, exit.OK, "quic"},
		{[]string{dir, repeatDir, "--max-regression", outageLimitPrefix + "0%"}, exit.Inconclusive,
			"a limit is inconclusive"},
		{[]string{dir, dir, "--threshold", "outage.p50<1ms"}, exit.Threshold, "failed with"},
		{[]string{dir, dir, "--threshold", "outage.p99<9s"}, exit.Inconclusive, "needs a sample of 368"},
		{[]string{dir, dir, "--max-regression", "outtage=5%"}, exit.UsageError, "no such metric"},
		{[]string{dir, dir, "--max-regression", "much"}, exit.UsageError, "10%"},
		{[]string{dir, dir, "--equivalence-margin", "2"}, exit.UsageError, "threshold = 2"},
		{[]string{dir, noFsyncDir}, exit.UsageError, "durability none, not fsync"},
		{[]string{dir, noFsyncDir, "--anyway"}, exit.OK, "WARNING"},
		{[]string{dir, t.TempDir()}, exit.UsageError, "not a result"},
		{[]string{dir, dir, "--noise-floor", t.TempDir()}, exit.UsageError, "not a result"},
		{[]string{dir, dir, "--noise-floor", dir}, exit.OK, "±0.0%"},
		{[]string{dir, repeatDir, "--max-regression", "outage=900%", "--threshold", "throughput>9/s"}, exit.OK, "quic"},
		{nil, exit.UsageError, "BASE NEW"},
	} {
		var stdout, stderr bytes.Buffer
		got := run(t.Context(), append([]string{"compare"}, c.args...), &stdout, &stderr)
		if output := stdout.String() + stderr.String(); got != int(c.want) || !strings.Contains(output, c.substr) {
			t.Errorf("%q: got exit code %d, want exit code %d and output that contains %q; output: %s", c.args, got, c.want,
				c.substr, output)
		}
	}
}

// The test makes every outage in a stored result 50% longer. compare --max-regression must report a regression for that
// result, but not for an unmodified repeat of the base run.
func TestCompareDetectsKnownRegression(t *testing.T) {
	race.SkipSequential(t)
	root := t.TempDir()
	options := resulttest.Options{Trials: 24, Noops: 1, RatePS: 40, SteadyS: 1}
	baseDir := filepath.Join(root, "base")
	repeatDir := filepath.Join(root, "again")
	slowerDir := filepath.Join(root, "slower")
	for dir, seed := range map[string]uint64{baseDir: 1, repeatDir: 2, slowerDir: 3} {
		options.Seed = seed
		if err := resulttest.Write(dir, options); err != nil {
			t.Fatal(err)
		}
	}

	editFile(t, slowerDir, result.TrialsFile, func(data []byte) []byte { return scaleColumn(t, data, "outage_ms", 1.5) })
	if err := os.Remove(filepath.Join(slowerDir, result.ChecksumsFile)); err != nil { // the checksums are now wrong
		t.Fatal(err)
	}

	const limit = "outage[leader-kill]=10%"
	for newDir, want := range map[string]exit.Code{slowerDir: exit.Threshold, repeatDir: exit.Inconclusive} {
		var stdout, stderr bytes.Buffer
		got := run(t.Context(), []string{"compare", baseDir, newDir, "--max-regression", limit}, &stdout, &stderr)
		if got != int(want) {
			t.Errorf("%s: got exit code %d, want %d; output: %s%s", filepath.Base(newDir), got, want, &stdout, &stderr)
		}
		if reportsWorse := strings.Contains(stdout.String(), "worse"); reportsWorse != (newDir == slowerDir) {
			t.Errorf("%s: want the word \"worse\" only for the slower result, got\n%s", filepath.Base(newDir), &stdout)
		}
	}
}

// scaleColumn multiplies the values of a CSV column.
func scaleColumn(t *testing.T, data []byte, column string, factor float64) []byte {
	t.Helper()
	rows, err := csv.NewReader(bytes.NewReader(data)).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	columnIndex := slices.Index(rows[0], column)
	for _, row := range rows[1:] {
		value, err := strconv.ParseFloat(row[columnIndex], 64)
		if err != nil {
			t.Fatal(err)
		}
		row[columnIndex] = strconv.FormatFloat(value*factor, 'g', -1, 64)
	}
	var b bytes.Buffer
	if err := csv.NewWriter(&b).WriteAll(rows); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}
