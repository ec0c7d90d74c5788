package main

import (
	"cmp"
	"encoding"
	"fmt"
	"go/ast"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/cmd/raftmark/internal/ab/report"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/reports"
	"github.com/raftmark/raftmark/server"
)

// Users' scripts and dashboards depend on the names in results and in the admin port's replies. The golden file lists
// them, so that a removed name shows in review. Such a name needs an upgrade step in the changelog.
func TestResultNames(t *testing.T) {
	need.FullSuite(t)
	need.Checkout(t, repoRoot)
	race.SkipSequential(t)
	got := slices.Concat(jsonKeyNames(), fileAndColumnNames(t), metricNames(), findingNames(), armNames(t), chartNames(t))
	slices.Sort(got)
	got = slices.Compact(got)

	const golden = "testdata/result_names.golden.txt"
	if *update {
		if err := os.WriteFile(golden, []byte(strings.Join(got, "\n")+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	text, err := os.ReadFile(golden)
	if err != nil {
		t.Fatal(err)
	}

	want := strings.Split(strings.TrimSpace(string(text)), "\n")
	for _, name := range want {
		if !slices.Contains(got, name) {
			t.Errorf("%q was removed: restore it, or run with -update and add an upgrade step to the changelog", name)
		}
	}
	for _, name := range got {
		if !slices.Contains(want, name) {
			t.Errorf("%q is new: run with -update", name)
		}
	}
}

func jsonKeyNames() []string {
	var names []string
	for document, value := range map[string]any{
		result.SummaryFile:     result.Summary{},
		result.ManifestFile:    result.Manifest{},
		result.CalibrationFile: result.Calibration{},
		result.ElectionsFile:   result.Elections{},
		result.EventsFile:      result.Event{},
		report.ReportFile:      report.Report{},
		"overview.json":        overview.Index{},
		"/status":              server.Status{},
		"/members":             server.MembersAnswer{},
		"/stages":              server.StagesAnswer{},
		"of any quantiles":     result.Quantiles{},
	} {
		names = append(names, keyPaths("key "+document+" ", reflect.TypeOf(value), nil)...)
	}
	return names
}

// keyPaths returns the dotted paths of a type's JSON keys. It skips the keys of nested quantiles, which occur in
// dozens of places.
func keyPaths(prefix string, typ reflect.Type, parents []reflect.Type) []string {
	for typ.Kind() == reflect.Pointer || typ.Kind() == reflect.Slice || typ.Kind() == reflect.Map {
		typ = typ.Elem()
	}

	isObject := typ.Kind() == reflect.Struct && !typ.Implements(reflect.TypeFor[encoding.TextMarshaler]())
	isNestedQuantiles := typ == reflect.TypeFor[result.Quantiles]() && len(parents) > 0
	if !isObject || isNestedQuantiles || slices.Contains(parents, typ) {
		return nil
	}

	var paths []string
	parents = append(parents, typ)
	for field := range typ.Fields() {
		key, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		switch {
		case key == "" && field.Anonymous:
			paths = append(paths, keyPaths(prefix, field.Type, parents)...)
		case key != "-" && field.IsExported():
			path := prefix + cmp.Or(key, field.Name)
			paths = append(paths, path)
			paths = append(paths, keyPaths(path+".", field.Type, parents)...)
		}
	}
	return paths
}

// fileAndColumnNames reads the source of package result, because no single result has all files.
func fileAndColumnNames(t *testing.T) []string {
	t.Helper()
	var names []string
	for _, file := range []string{
		report.ReportFile, report.RoundsFile, report.MarkdownFile, report.JUnitFile, report.FlameGraphFile,
	} {
		names = append(names, "file of ab "+file)
	}

	source := readResultSource(t, "bench/result")
	for constant, file := range source.constants {
		if ast.IsExported(constant) && strings.HasSuffix(constant, "File") {
			names = append(names, "file "+file)
		}
	}

	csvFile := regexp.MustCompile(`[\w-]+\.csv`)
	for name, row := range source.structs {
		for _, field := range row.Fields.List {
			if column := tagOf(field, "csv"); column != "" {
				names = append(names, "column "+cmp.Or(csvFile.FindString(source.docs[name]), name)+" "+column)
			}
		}
	}
	return names
}

func metricNames() []string {
	var names []string
	for _, m := range metric.All() {
		names = append(names, "metric "+m.Name)
		if m.AB != nil {
			names = append(names, "metric of ab "+m.Name)
		}
	}

	sources := [metric.Sources]string{
		metric.Steady:   "steady",
		metric.Closed:   "closed",
		metric.Knee:     "knee",
		metric.Fault:    "fault",
		metric.Open:     "open",
		metric.Share:    "share",
		metric.Exchange: "exchange",
		metric.Step:     "step",
	}
	for source := range metric.Sources {
		for _, f := range source.Fields() {
			names = append(names, fmt.Sprintf("export %s %s in %q: benchfmt %q, csv %q, ci %q",
				sources[source], f.Name, f.Unit, f.Benchfmt, f.CSV, f.CI))
		}
	}
	return names
}

// findingNames returns each code, the values in its message, and the values that any finding may have.
func findingNames() []string {
	var names []string
	placeholder := regexp.MustCompile(`\{(\w+)`)
	for _, kind := range finding.Catalog() {
		names = append(names, "finding "+kind.Code)
		for _, match := range placeholder.FindAllStringSubmatch(kind.Message, -1) {
			names = append(names, "finding "+kind.Code+" value "+match[1])
		}
	}

	for _, value := range []string{
		finding.Fault, finding.Trial, finding.At, finding.Host, finding.Detail, finding.Text, finding.Refused,
		finding.Replied, finding.Noisy, finding.Undisturbed, finding.Paused, finding.AfterFault, finding.Backlog,
		finding.Abandoned, finding.WaitedP50, finding.WaitedP99,
	} {
		names = append(names, "finding * value "+value)
	}
	return names
}

// armNames returns the arms of the built-in scenarios and of the overview's parts.
func armNames(t *testing.T) []string {
	t.Helper()
	builtin, err := bench.Builtin()
	if err != nil {
		t.Fatal(err)
	}

	scenarios := map[string]scenario.Scenario{}
	for _, s := range builtin {
		scenarios[s.Name] = s
	}
	parts, _ := overviewParts(t)
	for name, part := range parts {
		scenarios["overview/"+name] = part.Scenario
	}

	var names []string
	for name, s := range scenarios {
		arms, err := scenario.Arms(s)
		if err != nil {
			t.Fatal(err)
		}
		for _, arm := range arms {
			names = append(names, "arm "+name+" "+arm.Name)
		}
	}
	return names
}

// chartNames renders one stored result of each published scenario, and returns its charts' data files and columns.
func chartNames(t *testing.T) []string {
	t.Helper()
	var names []string
	for _, stored := range []string{
		"ea6dfe55/20261226T172033Z-standard", // has all operations of several runs, which some charts need
		"releases/20270102T081659Z-hour",
		"releases/20270104T024743Z-batching-pipelining",
		"releases/20270104T024743Z-latency",
		"releases/20270104T024743Z-standard",
		"releases/20270104T024743Z-throughput",
		"releases/20270104T203940Z-failover-loaded",
		"releases/20270104T204801Z-transport",
	} {
		dir := t.TempDir()
		if err := os.CopyFS(dir, os.DirFS(filepath.Join(repoRoot, "reports", "testdata", stored))); err != nil {
			t.Fatal(err)
		}
		rendered, err := reports.RenderVectors(dir)
		if err != nil {
			t.Fatal(err)
		}

		files, _ := filepath.Glob(filepath.Join(filepath.Dir(rendered.Page), "figures", "*.csv")) // the pattern is valid
		for _, file := range files {
			data, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			columns, _, _ := strings.Cut(string(data), "\n")
			names = append(names, "chart "+filepath.Base(file)+" "+columns)
		}
	}
	return names
}
