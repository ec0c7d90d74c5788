package main

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/reports/resulttest"
)

// decodeOnly decodes text, which must be exactly one JSON value.
func decodeOnly[T any](t *testing.T, text string) (value T) {
	t.Helper()
	if err := json.Unmarshal([]byte(text), &value); err != nil {
		t.Fatalf("%v in\n%s", err, text)
	}
	return value
}

func writeSmallResult(t *testing.T, dir string, verdict result.Verdict) {
	t.Helper()
	o := resulttest.Options{Arms: []string{"transport=tcp"}, Trials: 1, Noops: 1, RatePS: 50, SteadyS: 1}
	o.Verdict = verdict
	if err := resulttest.Write(dir, o); err != nil {
		t.Fatal(err)
	}
}

func TestReportPrintsOnlyTheTableAsJSON(t *testing.T) {
	race.SkipSequential(t)
	for verdict, want := range map[result.Verdict]exit.Code{
		result.VerdictOK:      exit.OK,
		result.VerdictInvalid: exit.Invalid,
		result.VerdictUnsafe:  exit.Unsafe,
	} {
		dir := filepath.Join(t.TempDir(), "result")
		writeSmallResult(t, dir, verdict)

		code, stdout, stderr := runInProcess(t.Context(), "report", dir, "--json")
		table := decodeOnly[result.Table](t, stdout)
		if exit.Code(code) != want || len(table.Arms) != 1 || !strings.Contains(stderr, verdictLine(table.Status, nil)) {
			t.Errorf("%s: got exit code %d, the status %s and the summary\n%s", verdict, code, table.Status, stderr)
		}
	}
}

func TestOverviewHasATableForEachPartThatRan(t *testing.T) {
	dir := t.TempDir()
	index := overview.Index{Parts: map[string]string{}}
	for _, part := range overview.Parts() {
		index.Parts[part] = part
	}
	if err := index.Write(dir); err != nil {
		t.Fatal(err)
	}
	writeSmallResult(t, filepath.Join(dir, overview.Standard), result.VerdictOK)

	var out strings.Builder
	if err := printStoredTables(&out, dir); err != nil {
		t.Fatal(err)
	}
	if tables := decodeOnly[namedTables](t, out.String()); len(tables) != 1 || tables[overview.Standard] == nil {
		t.Errorf("got the tables %v, want only that of %s", tables, overview.Standard)
	}
}

func TestJSONWithoutAResultPrintsNothing(t *testing.T) {
	for args, want := range map[string]string{
		"quick --dry-run":                 "quick: ",
		"quick --dry-run --progress json": `"note":"quick: `,
		"quick quick --dry-run":           "two scenarios have the name quick",
	} {
		_, stdout, stderr := runInProcess(t.Context(), strings.Fields("bench --json "+args)...)
		if stdout != "" || !strings.Contains(stderr, want) {
			t.Errorf("%s: got the output %q and the errors %q, want only %q in the errors", args, stdout, stderr, want)
		}
	}
}

func TestBenchPrintsOnlyTheTableAsJSON(t *testing.T) {
	need.FullSuite(t)
	server := startRESPServer(t)
	dir := filepath.Join(t.TempDir(), "result")
	_, stdout, stderr := runInProcess(t.Context(), "bench", "capacity", "--targets", server.Addr(), "--leader-of",
		"echo "+server.Addr(), "-c", "4", "-d", "500ms", "-w", "0s", "--runs", "1", "--live", "--json", "-o", dir)
	t.Log(stderr)

	table := decodeOnly[result.Table](t, stdout)
	if !strings.Contains(stderr, verdictLine(table.Status, nil)) {
		t.Errorf("got the status %s, but another verdict", table.Status)
	}

	var stored strings.Builder
	if err := printStoredTables(&stored, dir); err != nil || stored.String() != stdout {
		t.Errorf("got the table\n%s\nbut the stored result has\n%s\n(error: %v)", stdout, &stored, err)
	}
}
