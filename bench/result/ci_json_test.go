package result

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/internal/finding"
)

// The two JSON files for CI benchmark actions list entries that each have a unique name, a unit and a value. If the
// result is invalid, the files contain no measurements.
func TestCIFilesListMeasurementsOnlyForValidResults(t *testing.T) {
	pointerTo := func(v float64) *float64 { return &v }
	arm := Arm{
		Name:   "transport=tcp",
		Steady: &Steady{ResponseUs: Quantiles{N: 100, P50: pointerTo(900)}}, // too few samples for a p99
		Closed: []ClosedPoint{{Proposers: 8, PayloadBytes: 128, PerS: 5000, N: 1000, P50Us: 1500, P99Us: pointerTo(4000)}},
		Faults: []FaultSummary{{Kind: faultkind.LeaderKill, Trials: 10, OutageMs: Quantiles{N: 10, P50: pointerTo(310)}}},
	}

	arm.Validity = []string{"run 2: the generator was late", "warning: steal"}
	writeAndReadEntries := func(verdict Verdict, name string) (entries []map[string]any) {
		w, err := Create(filepath.Join(t.TempDir(), "r"))
		if err != nil {
			t.Fatal(err)
		}
		if err := w.WriteSummary(Summary{Verdict: verdict, Arms: []Arm{arm}}); err != nil {
			t.Fatal(err)
		}
		data, err := os.ReadFile(filepath.Join(w.Dir(), name))
		if err == nil {
			err = json.Unmarshal(data, &entries)
		}
		if err != nil || entries == nil {
			t.Fatalf("reading %s: got error %v for content %s, want a JSON list", name, err, data)
		}
		return entries
	}

	for name, want := range map[string]map[string]float64{
		SmallerIsBetterFile: {
			"transport=tcp / response p50":                     900,
			"transport=tcp / 8 proposers, 128 B / service p50": 1500,
			"transport=tcp / 8 proposers, 128 B / service p99": 4000,
			"transport=tcp / leader-kill / outage p50":         310,
			"faults of the measurement":                        0,
		},
		BiggerIsBetterFile: {"transport=tcp / 8 proposers, 128 B / rate": 5000, "the measurement holds": 1},
	} {
		got := writeAndReadEntries(VerdictOK, name)
		if len(got) != len(want) {
			t.Errorf("%s: got entries %v, want %v", name, got, want)
		}

		for _, e := range got {
			label, _ := e["name"].(string)
			unit, _ := e["unit"].(string)
			if e["value"] != want[label] || unit == "" {
				t.Errorf("%s: got entry %v, want a unit and the value %v", name, e, want[label])
			}
		}

		// For an invalid result, each file has a single entry, which reports the validity. The entry's value signals a
		// regression, and its field "extra" gives the reason.
		regressionValue := map[string]float64{SmallerIsBetterFile: 1, BiggerIsBetterFile: 0}[name]
		const wantReason = "invalid: transport=tcp: run 2: the generator was late"
		if got := writeAndReadEntries(VerdictInvalid, name); len(got) != 1 || got[0]["value"] != regressionValue ||
			got[0]["extra"] != wantReason {
			t.Errorf("%s for an invalid result: got entries %v, want one entry with value %v and reason %q", name, got,
				regressionValue, wantReason)
		}
	}
}

func TestUnverifiedHistoryFailsTheValidityEntries(t *testing.T) {
	for _, code := range []FindingCode{finding.KeysSkipped, finding.LinearizabilityUndecided} {
		var c ciEntries
		c.judge(Summary{Verdict: VerdictOK, Findings: []Finding{{Code: code, Severity: SeverityWarning}}})
		if c.smaller[0].Value != 1 || c.bigger[0].Value != 0 {
			t.Errorf("%s: got %+v and %+v, want entries that fail", code, c.smaller, c.bigger)
		}
	}
}

func TestCIEntryMarksCoarseOutage(t *testing.T) {
	for lowMs, want := range map[float64]string{
		4.5: "n=10; only an upper bound: the load is too sparse (at least 4 ms)",
		455: "n=10",
	} {
		c := ciEntriesOfArms([]Arm{{Faults: []FaultSummary{{
			Kind:        faultkind.LeaderKill,
			OutageMs:    Quantiles{N: 10, P50: new(458.0)},
			OutageLowMs: Quantiles{N: 10, P50: &lowMs},
		}}}})
		if len(c.smaller) != 1 || c.smaller[0].Value != 458 || c.smaller[0].Extra != want {
			t.Errorf("got %+v, want one entry of 458 ms with the text %q", c.smaller, want)
		}
	}
}

func TestCIEntryNamesItsWorkload(t *testing.T) {
	point := []ClosedPoint{{Proposers: 8, PayloadBytes: 128, PerS: 5000, N: 1000, P50Us: 1500}}
	c := new(Writer).ciEntriesOf(Summary{Arms: []Arm{
		{Name: "a", Workload: "ycsb-b", Closed: point},
		{Name: "b", Closed: point},
	}})

	var got []string
	for _, e := range slices.Concat(c.smaller, c.bigger) {
		got = append(got, e.Extra)
	}
	if want := []string{"n=1000; workload ycsb-b", "n=1000", "workload ycsb-b", ""}; !slices.Equal(got, want) {
		t.Errorf("got the texts %q, want %q", got, want)
	}
}
