package result_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/reports/resulttest"
)

// writeElectionStudy writes a study with three trials per arm. In its second arm, one trial elects no leader.
func writeElectionStudy(dir string) error {
	w, err := result.Create(dir)
	if err != nil {
		return err
	}

	var study result.Elections
	var trials []result.ElectionTrial
	summary := result.Summary{Verdict: result.VerdictOK}
	for name, lastUs := range map[string]int64{"election=150ms..300ms": 250_000, "election=150ms..150ms": -1} {
		for i, us := range []int64{170_000, 200_000, lastUs} {
			trials = append(trials, result.ElectionTrial{Arm: name, Trial: i + 1, ElectUs: us})
		}
		study.Arms = append(study.Arms, result.ElectionArm{
			Name:   name,
			MinMs:  150,
			MaxMs:  300,
			TimeMs: result.Quantiles{N: 3, P50: new(200.0)},
		})
		summary.Arms = append(summary.Arms, result.Arm{Name: name})
	}

	return errors.Join(w.WriteManifest(result.Manifest{Name: "elections"}), w.WriteElections(study, trials, nil),
		w.WriteSummary(summary), w.WriteCI(summary, analysis.Tabulate(&result.Result{Summary: summary})), w.Close())
}

// exportAgain writes the exports of a stored result with the current code.
func exportAgain(from, dir string) error {
	r, err := result.Open(from)
	if err != nil {
		return err
	}

	w, err := result.Create(dir)
	if err != nil {
		return err
	}

	intervals, err := w.NewIntervalsWriter()
	if err != nil {
		return err
	}

	for i, err := range r.Intervals() {
		if err == nil {
			err = intervals.Write(i)
		}
		if err != nil {
			return err
		}
	}

	return errors.Join(intervals.Close(), w.WriteManifest(r.Manifest), w.WriteTrials(r.Trials),
		w.WriteExchange(r.Exchange), w.WriteSaturation(r.Saturation), w.WriteSummary(r.Summary),
		w.WriteCI(r.Summary, analysis.Tabulate(r)), w.Close())
}

// Every kind of result has measurements for benchstat and CI actions, and HdrHistogram's reader reads its intervals.
func TestExportsOfEveryKindWorkInTheirTools(t *testing.T) {
	race.SkipSequential(t)
	need.FullSuite(t)
	type kind struct {
		write     func(dir string) error
		benchstat string   // a part of the name of a row
		ci        []string // parts of the names of entries
	}

	kinds := map[string]kind{
		"trials": {
			func(dir string) error {
				return resulttest.Write(dir, resulttest.Options{Trials: 1, Noops: 1, RatePS: 20})
			},
			"LeaderKill", []string{"tcp / response p50"},
		},
		"in-process": {
			writeClosedLoopResult, "Open/", []string{"64 proposers, 128 B / rate", "open loop, 500 op/s / response p99"},
		},
		"saturation": {
			func(dir string) error { return resulttest.WriteSaturation(dir, resulttest.SaturationOptions{}) },
			"Knee", []string{"quic / highest rate", "quic / 0.8 of the highest rate / response p99"},
		},
		"transport": {
			func(dir string) error { return resulttest.WriteExchange(dir, resulttest.ExchangeOptions{}) },
			"Echo", []string{
				"quic / echo, 64 B, 1 in flight / round trip p50", "quic / echo, 64 B, 1 in flight / round trip p99",
				"quic / echo, 64 B, 1 in flight / cpu", "quic / stream, 64 B, 1024 in flight / rate",
				"quic / heartbeat, append / round trip p99", "quic / connect, fresh / p50",
			},
		},
		"operational": {
			func(dir string) error {
				return resulttest.WriteCourse(dir, resulttest.CourseOptions{Runs: 2, RatePS: 20})
			},
			"/step=5.catch-up", []string{"step 2.catch-up / duration", "step 6.replace / outage"},
		},
		"elections": {writeElectionStudy, "Election/election=150ms..300ms", []string{"150ms..300ms / election time p50"}},
	}

	stored, _ := filepath.Glob("../../reports/testdata/*/*/summary.json") // absent from a downloaded module
	for _, path := range stored {
		from := filepath.Dir(path)
		kinds[filepath.Base(from)] = kind{write: func(dir string) error { return exportAgain(from, dir) }}
	}

	for name, k := range kinds {
		t.Run(name, func(t *testing.T) {
			dir := filepath.Join(t.TempDir(), "result")
			if err := k.write(dir); err != nil {
				t.Fatal(err)
			}

			r, err := result.Open(dir)
			if err != nil {
				t.Fatal(err)
			}

			checkIntervalLog(t, r)
			var rows []string
			for _, column := range benchstatColumns(t, dir, "/gomaxprocs") {
				for row := range column {
					rows = append(rows, row)
				}
			}

			wantOneContaining(t, rows, k.benchstat)
			entries := slices.Concat(ciNames(t, dir, result.SmallerIsBetterFile), ciNames(t, dir, result.BiggerIsBetterFile))
			for _, arm := range r.Summary.Arms {
				wantOneContaining(t, entries, arm.Name+" / ")
			}

			for _, want := range k.ci {
				wantOneContaining(t, entries, want)
			}
		})
	}
}

func TestBenchfmtOmitsElectionsWithoutLeader(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "result")
	if err := writeElectionStudy(dir); err != nil {
		t.Fatal(err)
	}
	if got := benchstatColumns(t, dir, "/election"); len(got) != 1 || got["150ms..300ms"]["Election-1 sec/op"] != 3 {
		t.Errorf("got %v, want only the three trials of the arm that always elected a leader", got)
	}
}

func wantOneContaining(t *testing.T, names []string, part string) {
	t.Helper()
	if !slices.ContainsFunc(names, func(name string) bool { return strings.Contains(name, part) }) {
		t.Errorf("got names %q, want one that contains %q", names, part)
	}
}

// ciNames checks a CI file against the custom format of github-action-benchmark, and returns the names of its entries.
// The action matches the entries of two commits by name, and compares their values by ratio.
func ciNames(t *testing.T, dir, file string) (names []string) {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(dir, file))
	if err != nil {
		t.Fatal(err)
	}

	var entries []struct {
		Name, Unit, Range, Extra string
		Value                    *float64
	}
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&entries); err != nil || len(entries) == 0 {
		t.Fatalf("%s: got %d entries and error %v, want a list with entries", file, len(entries), err)
	}

	for _, e := range entries {
		if e.Name == "" || e.Unit == "" || e.Value == nil || *e.Value < 0 || slices.Contains(names, e.Name) {
			t.Errorf("%s: got entry %+v, want a unique name, a unit and a value that is not negative", file, e)
		}
		names = append(names, e.Name)
	}
	return names
}

// checkIntervalLog requires HdrHistogram's reader to find all operations of a time range, if the result has intervals.
func checkIntervalLog(t *testing.T, r *result.Result) {
	t.Helper()
	const fromS, toS = 2, 4
	var got, want int64
	var last result.Interval
	for i, err := range r.Intervals() {
		if err != nil || i.From < last.From {
			t.Fatalf("got an interval at %v after one at %v, and error %v; want them sorted", i.From, last.From, err)
		}
		last = i
		if i.From.Seconds() >= fromS && i.From.Seconds() <= toS {
			want += i.Histogram.TotalCount()
		}
	}

	if last.Histogram == nil {
		return
	}
	data, err := os.ReadFile(filepath.Join(r.Dir, result.IntervalsFile))
	if err != nil {
		t.Fatal(err)
	}

	for reader := hdrhistogram.NewHistogramLogReader(bytes.NewReader(data)); ; {
		h, err := reader.NextIntervalHistogramWithRange(fromS, toS, true)
		if err != nil {
			t.Fatal(err)
		}
		if h == nil {
			break
		}
		got += h.TotalCount()
	}

	if got != want || want == 0 {
		t.Errorf("HdrHistogram's reader found %d operations, want %d and more than 0", got, want)
	}
}
