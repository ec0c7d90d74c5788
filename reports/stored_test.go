package reports_test

import (
	"archive/zip"
	"crypto/sha256"
	"encoding/csv"
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/reports"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/reports/network"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/table"
	"github.com/raftmark/raftmark/reports/versus"
)

var update = flag.Bool("update", false, "rewrite the golden files")

// outputs maps the name of a report output (an export, a table or a chart) to the data in that output, without wording
// or layout.
type outputs map[string]string

// Every stored result yields the same exports, table values, chart data, effects and comparisons as when its golden
// file was written. A golden file has one checksum per output. To see a difference, run the test with -artifacts before
// and after the change, and compare the two directories.
func TestStoredResultsKeepTheirData(t *testing.T) {
	need.FullSuite(t)
	artifacts := t.ArtifactDir()
	studies := t.TempDir()
	archives, _ := filepath.Glob("testdata/*/study*.zip")
	for _, path := range archives {
		archive, err := zip.OpenReader(path)
		if err == nil {
			dir := filepath.Join(studies, strings.TrimSuffix(filepath.Base(path), ".zip"))
			err = errors.Join(os.CopyFS(dir, archive), archive.Close())
		}
		if err != nil {
			t.Fatal(err)
		}
	}

	for _, pattern := range []string{
		"testdata/systems/*/summary.json",
		"testdata/releases/*/summary.json", "../cmd/raftmark/testdata/result-*/summary.json",
		"../bench/result/testdata/*/summary.json", "../docs/network/cells", "testdata/ea6dfe55/*/summary.json",
		filepath.Join(studies, "*", "cells"),
	} {
		found, _ := filepath.Glob(pattern) // the nested modules are absent from a downloaded Go module
		for _, path := range found {
			sourceDir := filepath.Dir(path)
			t.Run(filepath.Base(sourceDir), func(t *testing.T) {
				t.Parallel()
				dir := reporttest.Write(t, func(dir string) error { return os.CopyFS(dir, os.DirFS(sourceDir)) })
				got := outputs{}
				if filepath.Base(path) == result.SummaryFile {
					got.addResult(t, dir)
				} else {
					got.addNetworkStudy(t, dir)
				}
				got.check(t, filepath.Base(sourceDir), artifacts)
			})
		}
	}
}

// addResult adds the outputs of a result.
func (o outputs) addResult(t *testing.T, dir string) {
	t.Helper()
	rendered, err := reports.RenderVectors(dir)
	if err != nil {
		t.Fatal(err)
	}

	if problems, _ := checkCharts(t, dir); len(problems) > 0 {
		t.Error(strings.Join(problems, "\n"))
	}

	o.addCharts(t, filepath.Dir(rendered.Page))
	d := rendered.Document
	values := tableValues(slices.Concat(d.First, d.Next), d.Sections)
	o["table-values"] = strings.Join(values, "\n") + "\n"

	r, err := result.Open(dir)
	if err != nil {
		t.Fatal(err)
	}

	o.addExports(t, r)

	effects, _ := analysis.Effects(r)
	for _, e := range effects {
		o["effects-"+e.Metric] += fmt.Sprintf("%s %s %s %s %.6g %s %s %s\n", e.At, e.Axis, e.From, e.To, e.Ratio,
			formatRounded(e.Low), formatRounded(e.High), e.Outcome)
	}
	if c, err := versus.CompareArms(r, versus.Options{}); err == nil {
		for i := range c.Rows {
			row := &c.Rows[i]
			o["compare"] += fmt.Sprintf("%s %s %.6g %.6g %.6g %s\n", row.Arm, row.Key, row.Ratio, row.Low, row.High,
				row.Outcome)
		}
	}
}

func (o outputs) addNetworkStudy(t *testing.T, dir string) {
	t.Helper()
	if _, err := network.Render(dir); err != nil {
		t.Fatal(err)
	}
	o.addCharts(t, dir)
}

// addExports writes a copy of the result, and adds the export files (CSV and benchmark formats) of that copy to o.
func (o outputs) addExports(t *testing.T, r *result.Result) {
	t.Helper()
	w, err := result.Create(t.TempDir())
	if err == nil {
		err = errors.Join(w.WriteManifest(r.Manifest), w.WriteTrials(r.Trials), w.WriteExchange(r.Exchange),
			w.WriteSaturation(r.Saturation), w.WriteSummary(r.Summary), w.WriteCI(r.Summary, analysis.Tabulate(r)))
	}
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{
		result.SummaryCSVFile, result.BenchfmtFile, result.SmallerIsBetterFile, result.BiggerIsBetterFile,
	} {
		o[name] = reporttest.Read(t, w.Dir(), name)
	}
}

// addCharts adds the numeric cells of each chart's CSV file.
func (o outputs) addCharts(t *testing.T, dir string) {
	t.Helper()
	paths, _ := filepath.Glob(filepath.Join(dir, "figures", "*.csv"))
	for _, path := range paths {
		reader := csv.NewReader(strings.NewReader(reporttest.Read(t, path)))
		reader.FieldsPerRecord = -1
		rows, err := reader.ReadAll()
		if err != nil {
			t.Fatal(err)
		}
		var text strings.Builder
		for _, row := range rows {
			for _, cell := range row {
				if _, err := strconv.ParseFloat(cell, 64); err == nil {
					text.WriteString(cell)
				}
				text.WriteByte(',')
			}
			text.WriteByte('\n')
		}
		o["chart-"+filepath.Base(path)] = text.String()
	}
}

// tableValues returns the numbers in the numeric columns of all tables.
func tableValues(blocks []page.Block, sections []page.Section) (values []string) {
	for _, s := range sections {
		values = append(values, tableValues(s.Blocks, s.Sections)...)
	}
	for _, block := range blocks {
		if details, ok := block.(page.Details); ok {
			values = append(values, tableValues(details.Blocks, nil)...)
		} else if t, ok := block.(page.Table); ok && t.Table != nil {
			for _, row := range t.Rows {
				for i, cell := range row {
					if !t.Columns[i].Text {
						values = append(values, cellValues(cell)...)
					}
				}
			}
		}
	}
	return values
}

var decimalPattern = regexp.MustCompile(`\d+(\.\d+)?`)

// cellValues returns the exact value of a cell. If the cell has no exact value, it returns the numbers in its text.
func cellValues(cell table.Cell) []string {
	if exact, err := strconv.ParseFloat(cell.Exact, 64); err == nil {
		return []string{formatRounded(&exact)}
	}
	return decimalPattern.FindAllString(cell.Text, -1)
}

// formatRounded drops the digits that differ between processor architectures.
func formatRounded(v *float64) string {
	if v == nil {
		return "-"
	}
	return strconv.FormatFloat(*v, 'g', 6, 64)
}

// check compares the outputs of a result with the result's golden file, and reports each output that differs.
func (o outputs) check(t *testing.T, id, artifacts string) {
	t.Helper()
	golden := filepath.Join("testdata", "stored", id+".golden")
	var got []string
	for _, name := range slices.Sorted(maps.Keys(o)) {
		sum := sha256.Sum256([]byte(o[name]))
		got = append(got, fmt.Sprintf("%s: %d lines, %x\n", name, strings.Count(o[name], "\n"), sum[:6]))
		if err := os.WriteFile(filepath.Join(artifacts, id+"-"+name), []byte(o[name]), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	if *update {
		if err := os.WriteFile(golden, []byte(strings.Join(got, "")), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	goldenText, _ := os.ReadFile(golden) // a new result has no golden file, and fails below
	want := slices.Collect(strings.Lines(string(goldenText)))
	for _, line := range got {
		if !slices.Contains(want, line) {
			t.Errorf("output %s is not in the golden file %s; run with -update to accept it", strings.TrimSpace(line), golden)
		}
	}

	for _, line := range want {
		if !slices.Contains(got, line) {
			t.Errorf("output %s is in the golden file, but was not produced", strings.TrimSpace(line))
		}
	}
}
