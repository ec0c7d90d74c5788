package main

import (
	"encoding/json"
	"errors"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/scenario"
)

// correctlyDiagnosedRuns returns all planned runs for a system, each with a correct diagnosis. The field Plant
// describes the faults that are injected into a run, and Answer.Named lists the causes that the diagnosis reported.
// Control runs have no fault, and are sorted last.
func correctlyDiagnosedRuns(system string) (runs []run) {
	for _, p := range plan(system, 7) {
		r := run{Plant: p, Answer: answer{Healthy: len(p.Causes) == 0}}
		for _, code := range p.Causes {
			r.Answer.Named = append(r.Answer.Named, cause{Code: code})
		}
		runs = append(runs, r)
	}
	slices.SortFunc(runs, func(a, b run) int { return len(b.Plant.Causes) - len(a.Plant.Causes) })
	return runs
}

func TestPlanHasDocumentedRunCounts(t *testing.T) {
	allRuns := correctlyDiagnosedRuns("raftmark")
	faultRuns := where(allRuns, func(r run) bool { return !r.control() })
	externalFaultRuns := where(faultRuns, func(r run) bool { return r.Plant.Outside != faults{} })
	liveRuns := where(faultRuns, func(r run) bool { return r.Plant.Via != viaResult })
	names := distinct(append(allRuns, correctlyDiagnosedRuns("etcd")...), func(r run) string { return r.Plant.Name })
	if len(allRuns) != 112 || len(faultRuns) != 100 || len(externalFaultRuns) < 50 || len(liveRuns) < 50 ||
		len(names) != 140 {
		t.Errorf("got %d runs, %d with a fault, %d with an external fault, %d diagnosed on the live cluster, "+
			"and %d distinct run names for raftmark and etcd; want 112, 100, at least 50, at least 50 and 140", len(allRuns),
			len(faultRuns), len(externalFaultRuns), len(liveRuns), len(names))
	}
	if !reflect.DeepEqual(plan("raftmark", 1), plan("raftmark", 1)) {
		t.Error("the same seed produced two different plans")
	}

	for _, r := range where(allRuns, func(r run) bool { return r.Plant.Via == viaResult }) {
		s, err := scenario.Parse("blind.yaml", []byte(r.Plant.scenario()))
		if err == nil {
			err = s.Validate()
		}
		if err != nil {
			t.Errorf("%s: %v", r.Plant.Name, err)
		}
	}
}

func TestVerdictComparesReportedWithInjectedCauses(t *testing.T) {
	disk := cause{Code: "disk", Node: 2}
	pause := cause{Code: "pause"}
	oneCause := plant{Causes: []string{"disk"}}
	twoCauses := plant{Causes: []string{"disk", "pause"}}

	// Means lists the faults that were injected to provoke the cause. The diagnosis may report them too.
	election := plant{Causes: []string{"election"}, Means: []string{"pause"}}
	for i, c := range []struct {
		plant          plant
		member         uint64
		reportedCauses []cause
		want           verdict
	}{
		{plant{}, 0, nil, right},
		{plant{}, 0, []cause{disk}, wrong},
		{oneCause, 0, nil, missed},
		{oneCause, 0, []cause{disk, pause}, wrong},
		{oneCause, 2, []cause{disk}, right},
		{oneCause, 3, []cause{disk}, wrong},
		{oneCause, 3, []cause{{Code: "disk"}}, partial},
		{twoCauses, 0, []cause{pause, disk}, right},
		{twoCauses, 0, []cause{disk, disk}, partial},
		{election, 0, []cause{pause}, partial},
		{election, 0, []cause{pause, {Code: "election"}}, right},
	} {
		if r := (run{Plant: c.plant, Member: c.member, Answer: answer{Named: c.reportedCauses}}); r.verdict() != c.want {
			t.Errorf("case %d: got run %v, want a run with the verdict %s", i, r, c.want)
		}
	}

	if r := (run{Answer: answer{Error: "exit status 1"}}); r.verdict() != missed {
		t.Errorf("control run whose diagnosis failed: got run %v, want a run with the verdict \"missed\"", r)
	}
}

func TestScoreFailsAboveAllowedNumberOfIncorrectRuns(t *testing.T) {
	reportNoCause := func(r *run) { r.Answer.Named = nil }
	reportWrongCause := func(r *run) { r.Answer.Named = []cause{{Code: "db-size"}} }
	for i, c := range []struct {
		system        string
		makeIncorrect func(*run)
		maxIncorrect  int
	}{
		{"raftmark", reportNoCause, 10},
		{"raftmark", reportWrongCause, 3},
		{"etcd", reportNoCause, 4},
		{"etcd", func(r *run) { r.Answer.Healthy = true }, 0},
		{"etcd", reportWrongCause, 1},
		{"etcd", func(r *run) { r.Took = 31 * time.Second }, 0},
		{"etcd", func(r *run) { r.ExtraRevisions = 1 }, 0},
	} {
		runs := correctlyDiagnosedRuns(c.system)
		for n := range c.maxIncorrect + 2 {
			if err := score(io.Discard, runs); (err != nil) != (n > c.maxIncorrect) {
				t.Errorf("case %d with %d incorrect runs: got error %v, "+
					"want an error only if there are more incorrect runs than allowed", i, n, err)
			}
			c.makeIncorrect(&runs[n])
		}
	}

	if score(io.Discard, correctlyDiagnosedRuns("etcd")[1:]) == nil {
		t.Error("score accepted an incomplete set of runs")
	}
}

func TestEachEtcdVersionIsScoredSeparately(t *testing.T) {
	var runs []run
	for _, version := range []string{"3.7.5", "3.4.23"} {
		for _, r := range correctlyDiagnosedRuns("etcd") {
			r.Version = version
			runs = append(runs, r)
		}
	}
	if names := distinct(runs, run.name); len(names) != len(runs) {
		t.Errorf("got %d directories for %d runs, want one per run", len(names), len(runs))
	}

	runs[0].Answer.Named, runs[28].Answer.Named = []cause{{Code: "gc"}}, []cause{{Code: "gc"}}
	if err := score(io.Discard, runs); err != nil {
		t.Errorf("one wrong cause per version: got error %v, want none", err)
	}

	runs[1].Answer = answer{Healthy: true}
	var page strings.Builder
	err := score(&page, runs)
	const rows = "| 3.4.23 | 28 | 27 | 1 | 0 | 0 | 0 | 4 of 4 |\n| 3.7.5 | 28 | 26 | 1 | 0 | 1 | 1 | 4 of 4 |\n"
	if err == nil || !strings.Contains(page.String(), rows) {
		t.Errorf("got error %v and page\n%s\nwant an error and the rows\n%s", err, &page, rows)
	}
}

func TestOnlyFailedSetupIsRepeated(t *testing.T) {
	for _, c := range []struct {
		failures, wantAttempts int
		took                   time.Duration // of the diagnosis in a failed attempt
		wantError              bool
	}{{0, 1, 0, false}, {1, 2, 0, false}, {9, attemptsMax, 0, true}, {1, 1, time.Second, true}} {
		attempts := 0
		_, err := attempt(t.Context(), io.Discard, run{}, func(r *run) error {
			attempts++
			if attempts > c.failures {
				return nil
			}
			r.Took = c.took
			return errors.New("timeout")
		})
		if attempts != c.wantAttempts || (err != nil) != c.wantError {
			t.Errorf("%+v: got %d attempts and error %v", c, attempts, err)
		}
	}
}

func TestStoredRunIsDiagnosedAgain(t *testing.T) {
	dir := t.TempDir()
	runJSON, _ := json.Marshal(run{Plant: plant{Name: "a", Causes: []string{"window"}}, Version: "1"})
	_ = os.Mkdir(filepath.Join(dir, "a@1"), 0o755) // if this fails, the WriteFile calls below fail too
	for name, text := range map[string]string{
		"raftmark":         "#!/bin/sh\ncat \"${3:-/dev/null}\"\n",
		"a@1/" + runFile:   string(runJSON),
		"a@1/" + inputName: `[{"causes": [{"code": "disk"}, {"code": "window", "named": true}]}]`,
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o755); err != nil {
			t.Fatal(err)
		}
	}

	runs, err := readRuns(dir)
	if err == nil {
		err = diagnoseAgain(t.Context(), runs, dir, filepath.Join(dir, "raftmark"))
	}
	if err != nil || runs[0].verdict() != right {
		t.Fatalf("got runs %v and error %v, want a correct diagnosis", runs, err)
	}
}

func TestAdviceExcludesInjectedSettings(t *testing.T) {
	const key = "raft.uncommitted_entries_max"
	settings, _, err := advisedSettings(filepath.Join("testdata", "window"), map[string]int64{key: 4})
	if _, changesInjected := settings[key]; err != nil || settings == nil || changesInjected {
		t.Errorf("got advised settings %v and error %v, want advice that does not change the injected setting %s", settings,
			err, key)
	}
}
