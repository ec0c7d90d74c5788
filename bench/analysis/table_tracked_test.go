package analysis

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
)

type ciEntry struct {
	Name, Unit, Extra string
	Value             float64
}

// ciEntries returns the entries of both CI files by name.
func ciEntries(t *testing.T, r *result.Result) map[string]ciEntry {
	t.Helper()
	r.Summary.FillFindings()
	w, err := result.Create(t.TempDir())
	if err == nil {
		err = w.WriteCI(r.Summary, Tabulate(r))
	}
	if err != nil {
		t.Fatal(err)
	}

	byName := map[string]ciEntry{}
	for _, name := range []string{result.SmallerIsBetterFile, result.BiggerIsBetterFile} {
		var entries []ciEntry
		data, err := os.ReadFile(filepath.Join(w.Dir(), name))
		if err == nil {
			err = json.Unmarshal(data, &entries)
		}
		if err != nil {
			t.Fatal(err)
		}
		for _, e := range entries {
			byName[e.Name] = e
		}
	}
	return byName
}

func TestCIFilesFormatTheTable(t *testing.T) {
	arm := steadyArm("a", 100, 400)
	arm.ClosedRuns = [][]result.ClosedPoint{
		{{Proposers: 8, PerS: 900, N: 50, P50Us: 70}},
		{{Proposers: 8, PerS: 100, N: 50, P50Us: 70, Disturbed: true}},
	}
	arm.Closed = result.ClosedMedians(arm.ClosedRuns)
	arm.Open = []result.OpenPoint{
		{OfferedPerS: 500, P50Us: 30, N: 9}, {OfferedPerS: 900, P50Us: 60, N: 9, Disturbed: true},
	}
	arm.Exchange = &result.Exchange{Cells: []result.ExchangeCell{{Mode: result.ModeEcho, InFlight: 1}}}
	arm.Faults = []result.FaultSummary{
		{Kind: faultkind.LeaderKill, OutageMs: result.Quantiles{N: 2, P50: new(250.0), P95: new(400.0)}},
		{Kind: faultkind.NoOp, OutageMs: result.Quantiles{N: 6, P50: new(3.0)}},
	}
	arm.Faults[0].OutageLowMs.P95 = new(4.5)
	arm.Courses = []result.Course{
		{Steps: []result.Step{{Kind: "replace", DoneUs: 1000, OutageMs: 10}}},
		{Steps: []result.Step{{Kind: "replace", DoneUs: 4000, OutageMs: 40}}},
	}
	shares := func(us float64) []result.SaturationShares {
		return []result.SaturationShares{{Share: 0.3, P50Us: result.Median{N: 1, Median: &us}}}
	}
	arm.Saturation = &result.Saturation{
		MaxPerS:     1000,
		Runs:        []result.SaturationRun{{KneePerS: new(1000.0), Bound: result.BoundGenerator}},
		Shares:      shares(1000),
		WholeShares: shares(5000),
	}
	other := steadyArm("b", 100)
	other.Workload = "ycsb-b"

	r := resultOf(arm, other)
	r.Trials = []result.Trial{
		{Arm: "a", Kind: faultkind.LeaderKill, OutageMs: 100}, {Arm: "a", Kind: faultkind.LeaderKill, OutageMs: 400},
	}
	r.Exchange = []result.ExchangeRow{
		{Arm: "a", Mode: result.ModeEcho, InFlight: 1, PerS: 900},
		{Arm: "a", Mode: result.ModeEcho, InFlight: 1, PerS: 100, Foreign: 1},
	}

	got := ciEntries(t, r)
	for _, want := range []ciEntry{
		{"a / response p50", "us", "n=1000", 200},
		{"a / 8 proposers, 0 B / rate", "op/s", "inconclusive; 900 op/s in the undisturbed time", 300},
		{"a / 8 proposers, 0 B / service p50", "us", "n=50", 70},
		{"a / open loop, 500 op/s / response p50", "us", "n=9", 30},
		{
			"a / open loop, 900 op/s / response p50", "us",
			"inconclusive; n=9; only an upper bound, because a host was busy or paused", 60,
		},
		{"a / echo, 0 B, 1 in flight / rate", "op/s", "inconclusive; 900 op/s in the undisturbed time", 300},
		{"a / leader-kill / outage", "ms", "n=2", 200},
		{"a / leader-kill / outage p50", "ms", "n=2", 250},
		{
			"a / leader-kill / outage p95", "ms",
			"n=2; only an upper bound, because the load is too sparse to resolve it (at least 4 ms)", 400,
		},
		{"a / noop / outage p50", "ms", "n=6", 3},
		{"a / step 1.replace / duration", "us", "n=2", 2000},
		{"a / step 1.replace / outage", "ms", "n=2", 20},
		{"a / highest rate", "op/s", "only a lower bound, because " + result.BySearchEnd.Reason(), 1000},
		{"a / 0.3 of the highest rate / response p50", "us", "inconclusive; n=1; 1000 us in the undisturbed time", 5000},
		{"b / response p50", "us", "n=1000; workload ycsb-b", 100},
		{"faults of the measurement", "faults", "", 0},
		{"the measurement holds", "yes", "", 1},
	} {
		if e := got[want.Name]; e.Unit != want.Unit || e.Extra != want.Extra || !near(e.Value, want.Value) {
			t.Errorf("got %+v, want %+v", e, want)
		}
	}
}

func TestValidityEntriesOfTheCIFiles(t *testing.T) {
	valid := func() *result.Result { return resultOf(steadyArm("a", 100)) }
	unverified := valid()
	unverified.Summary.Findings = []result.Finding{
		{Arm: "a", Code: finding.KeysSkipped, Severity: result.SeverityWarning},
	}
	lowered := resultOf(result.Arm{Saturation: &result.Saturation{
		MaxPerS: 1000,
		Runs:    []result.SaturationRun{{KneePerS: new(1000.0), WholePerS: new(900.0)}},
	}})

	for why, c := range map[string]struct {
		r        *result.Result
		measured bool
	}{
		"invalid":            {withFinding(valid(), "a", result.SeverityInvalid), false},
		"overloaded":         {withFinding(valid(), "a", result.SeverityOverload), false},
		"not fully verified": {unverified, true},
		"inconclusive":       {lowered, true},
	} {
		got := ciEntries(t, c.r)
		faults := got["faults of the measurement"]
		if faults.Value != 1 || got["the measurement holds"].Value != 0 || !strings.HasPrefix(faults.Extra, why+": ") ||
			(len(got) > 2) != c.measured {
			t.Errorf("%s: got %+v, want validity entries that fail, and measurements: %t", why, got, c.measured)
		}
	}
}

func TestCIFilesShowAStallInOneRun(t *testing.T) {
	entries := ciEntries(t, resultOf(steadyArm("a", 100, 100, 100, 1_000_000)))
	typical := entries["a / response p99"].Value
	pooled := entries["a / response p99 of all operations"].Value
	if !near(typical, 2000) || !near(pooled, 2_000_000) {
		t.Errorf("got a p99 of %v, and of %v for all operations; want 2000 and 2000000", typical, pooled)
	}
}
