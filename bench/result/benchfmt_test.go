package result_test

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/perf/benchfmt"
	"golang.org/x/perf/benchproc"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/resulttest"
)

// If the nodes ran on remote hosts, the "cpu:" line of the Go benchmark output describes those hosts.
func TestBenchfmtNamesCPUOfRemoteHosts(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "hosts")
	if err := resulttest.Write(dir, resulttest.Options{Hosts: []string{"vm1", "vm2"}}); err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(filepath.Join(dir, result.BenchfmtFile))
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(string(text), "\ncpu: Example CPU of a host @ 2.40GHz\n") {
		t.Errorf("got benchmark output\n%.400s\nwant a cpu line with the processor of the nodes' hosts", text)
	}
}

// benchstatColumns parses the result's Go benchmark output as "benchstat -col axis" does. It returns the number of
// values in each table cell, keyed by column (the axis value) and then by row (the rest of the benchmark name, and the
// unit).
func benchstatColumns(t *testing.T, dir, axis string) map[string]map[string]int {
	t.Helper()
	file, err := os.Open(filepath.Join(dir, result.BenchfmtFile))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = file.Close() }()

	matchAll, err := benchproc.NewFilter("*")
	if err != nil {
		t.Fatal(err)
	}

	var parser benchproc.ProjectionParser
	col, err1 := parser.Parse(axis, matchAll)
	row, unit, err2 := parser.ParseWithUnit(".fullname", matchAll)
	table, err3 := parser.Parse(".config", matchAll)
	if err := errors.Join(err1, err2, err3); err != nil {
		t.Fatal(err)
	}

	valueCounts := map[string]map[string]int{}
	tables := map[benchproc.Key]bool{}
	reader := benchfmt.NewReader(file, result.BenchfmtFile)
	for reader.Scan() {
		switch record := reader.Result().(type) {
		case *benchfmt.SyntaxError:
			t.Errorf("benchstat cannot parse this: %v", record)
		case *benchfmt.Result:
			tables[table.Project(record)] = true
			name := col.Project(record).StringValues()
			if valueCounts[name] == nil {
				valueCounts[name] = map[string]int{}
			}
			for _, key := range row.ProjectValues(record) {
				valueCounts[name][key.StringValues()]++
				if u := key.Get(unit); reader.Units().GetBetter(u) == 0 {
					t.Errorf("the unit %s has no better=higher or better=lower metadata", u)
				}
			}
		}
	}

	if err := reader.Err(); err != nil {
		t.Fatal(err)
	}
	if len(tables) != 1 {
		t.Errorf("benchstat would split the result into %d tables, want 1", len(tables))
	}
	return valueCounts
}

// writeClosedLoopResult writes a closed-loop result. The names of its arms (benchmark configurations) contain
// characters that must be escaped in Go benchmark names.
func writeClosedLoopResult(dir string) error {
	w, err := result.Create(dir)
	if err != nil {
		return err
	}

	p99 := 900.0
	run := []result.ClosedPoint{
		{Proposers: 1, PayloadBytes: 128, PerS: 1000, N: 5000, P50Us: 400, P99Us: &p99, CPUUsPerOp: 20, AllocsPerOp: 3},
		{Proposers: 64, PayloadBytes: 128, PerS: 9000, N: 5000, P50Us: 700, CPUUsPerOp: 9, AllocsPerOp: 1},
	}
	var arms []result.Arm
	for _, name := range []string{"transport=tcp,disk=a/b, election=12-24", "transport=quic,disk=a/b, election=12-24"} {
		arms = append(arms, result.Arm{
			Name:       name,
			Closed:     run,
			ClosedRuns: [][]result.ClosedPoint{run, run, run},
			Open:       []result.OpenPoint{{OfferedPerS: 500, AchievedPerS: 499, P50Us: 300, P99Us: 900, N: 5000}},
		})
	}

	summary := result.Summary{Verdict: result.VerdictOK, Arms: arms}
	return errors.Join(w.WriteManifest(result.Manifest{Name: "closed: a name\nof two lines"}),
		w.WriteSummary(summary), w.WriteCI(summary, analysis.Tabulate(&result.Result{Summary: summary})), w.Close())
}

// benchstat parses every kind of result and knows all units. Each run is one sample, and each axis value is one column.
func TestBenchstatReadsBenchmarkText(t *testing.T) {
	for _, c := range []struct {
		name       string
		write      func(dir string) error
		axis       string
		arms       []string
		row        string
		wantValues int
	}{
		{"fault trials by transport", func(dir string) error {
			return resulttest.Write(dir,
				resulttest.Options{Trials: 3, Noops: 1})
		},
			"/transport", []string{"quic", "tcp"}, "LeaderKill-2 outage-sec", 3},
		{"closed loop by transport", writeClosedLoopResult, "/transport", []string{"quic", "tcp"},
			"Closed/disk=a_b/election=12-24/proposers=64/payload=128-1 service-p50-sec", 3},
		{"closed loop by election timeout", writeClosedLoopResult, "/election", []string{"12-24"},
			"Closed/transport=tcp/disk=a_b/proposers=1/payload=128-1 service-p99-sec", 3},
		{"open loop by GOMAXPROCS", writeClosedLoopResult, "/gomaxprocs", []string{"1"},
			"Open/transport=tcp/disk=a_b/election=12-24/rate=500 response-p99-sec", 1},
		{"transport benchmark", func(dir string) error { return resulttest.WriteExchange(dir, resulttest.ExchangeOptions{}) },
			"/transport", []string{"quic", "tcp", "tls"}, "Echo/size=64/inflight=1-2 p50-sec", 6},
		{"maximum sustainable rate", func(dir string) error {
			return resulttest.WriteSaturation(dir,
				resulttest.SaturationOptions{})
		},
			"/transport", []string{"quic", "tcp"}, "Knee-2 op/s", 6},
		{"fractions of the maximum sustainable rate",
			func(dir string) error { return resulttest.WriteSaturation(dir, resulttest.SaturationOptions{}) },
			"/transport", []string{"quic", "tcp"}, "Share/share=0.8-2 response-p99-sec", 6},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir := filepath.Join(t.TempDir(), "result")
			if err := c.write(dir); err != nil {
				t.Fatal(err)
			}
			valueCounts := benchstatColumns(t, dir, c.axis)
			var arms []string
			for arm, rows := range valueCounts {
				arms = append(arms, arm)
				if got := rows[c.row]; got != c.wantValues {
					t.Errorf("column %s, row %s: got %d values, want %d; all rows: %v", arm, c.row, got, c.wantValues, rows)
				}
			}
			slices.Sort(arms)
			if !slices.Equal(arms, c.arms) {
				t.Errorf("got columns %q, want %q", arms, c.arms)
			}
		})
	}
}

// Two results from the same scenario have identical configuration lines, so that benchstat compares them in one table.
func TestResultsWithDifferentSeedsShareBenchstatConfiguration(t *testing.T) {
	configLines := func(seed uint64) (lines string) {
		dir := filepath.Join(t.TempDir(), "result")
		if err := resulttest.Write(dir, resulttest.Options{Trials: 1, Noops: 1, Seed: seed}); err != nil {
			t.Fatal(err)
		}
		text, err := os.ReadFile(filepath.Join(dir, result.BenchfmtFile))
		if err != nil {
			t.Fatal(err)
		}
		for line := range strings.Lines(string(text)) {
			if key, _, ok := strings.Cut(line, ": "); ok && strings.ToLower(key) == key && !strings.Contains(key, " ") {
				lines += line
			}
		}
		return lines
	}
	if a, b := configLines(1), configLines(2); a != b || !strings.Contains(a, "verdict: ok\n") {
		t.Errorf("got configuration lines\n%s\nand\n%s\nwant them identical, with verdict ok", a, b)
	}
}
