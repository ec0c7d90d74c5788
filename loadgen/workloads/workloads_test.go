package workloads

import (
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/loadgen"
)

func TestBuiltInWorkloadsMatchYCSBMixes(t *testing.T) {
	builtIns, err := Presets()
	if err != nil {
		t.Fatal(err)
	}

	want := map[string]loadgen.Workload{
		"ycsb-a": {ReadShare: 0.5, KeyDist: loadgen.KeysScrambled},
		"ycsb-b": {ReadShare: 0.95, KeyDist: loadgen.KeysScrambled},
		"ycsb-c": {ReadShare: 1, KeyDist: loadgen.KeysScrambled},
		"ycsb-d": {ReadShare: 0.95, KeyDist: loadgen.KeysLatest},
		"ycsb-f": {ReadShare: 0.5, CASShare: 0.5, KeyDist: loadgen.KeysScrambled},
	}

	wantSetShares := map[string]float64{"ycsb-a": 0.5, "ycsb-b": 0.05, "ycsb-c": 0, "ycsb-d": 0.05, "ycsb-f": 0}
	for _, p := range builtIns {
		w, ok := want[p.Name]
		got := p.Workload
		if !ok || got.ReadShare != w.ReadShare || got.CASShare != w.CASShare || got.KeyDist != w.KeyDist ||
			math.Abs(got.SetShare()-wantSetShares[p.Name]) > 1e-9 || !got.Preload || got.PayloadBytes != 1000 {
			t.Errorf("%s: got %+v, want the YCSB operation mix with a preload and 1000 B values", p.Name, got)
		}
		if !strings.HasPrefix(p.Description, "YCSB "+strings.ToUpper(p.Name[5:])) {
			t.Errorf("%s: got the description %q, want it to start with the YCSB workload's name", p.Name, p.Description)
		}
		if loaded, err := load(p.Name); err != nil || loaded.KeyDist != got.KeyDist {
			t.Errorf("load(%s) = %+v, %v; want the built-in workload", p.Name, loaded, err)
		}
	}

	if len(builtIns) != len(want) {
		t.Errorf("got %d built-in workloads, want %d", len(builtIns), len(want))
	}
}

func TestLoadReadsAllFieldsFromFile(t *testing.T) {
	file := filepath.Join(t.TempDir(), "w.yaml")
	text := `
mix: {get: 0.4, set: 0.3, incr: 0.2, cas: 0.1}
keys: 77
key_dist: uniform
hot_share: 0.25
sizes: 64B..4KiB
filler: text
`
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}

	w, err := load(file)
	if err != nil {
		t.Fatal(err)
	}
	if w.ReadShare != 0.4 || w.IncrShare != 0.2 || w.CASShare != 0.1 || w.Keys != 77 || w.HotShare != 0.25 ||
		w.Sizes.Dist != loadgen.SizesUniform || w.Sizes.Max != 4096 || w.Filler != loadgen.FillerText {
		t.Errorf("got %+v, want the values from the file", w)
	}
}

func load(name string) (loadgen.Workload, error) {
	m, err := Merge(name)
	return m.Workload, err
}

func TestBadFilesAreRefused(t *testing.T) {
	for text, want := range map[string]string{
		"":                                 "empty",
		"preload: true\nkeys: 2.5":         `w:2: keys: 2.5, want a whole number`,
		"mixture: {get: 1}":                `w:1: unknown field "mixture"`,
		"keys: 5\nmix: {scan: 1}":          `w:2: mix: unknown field "scan"`,
		"keys: 5\nversion: 2\nmixes: 1":    "w:2: version: found 2, this raftmark reads version 1",
		"mix: {get: 0.5}":                  "the shares add up to 0.5",
		"mix: {get: 1.5, set: -0.5}":       "mix.set = -0.5",
		"mix: {get: .nan, set: 1}":         "add up to",
		"keys: 1\nhotspot_ops: 0":          "w:2: hotspot_ops = 0",
		"hotspot_keys: 150%":               "w:1: hotspot_keys = 1.5",
		"keys: 0":                          "keys = 0",
		"keys: many":                       "w:1:",
		"zipf_s: 0.99":                     "zipf_s = 0.99",
		"key_dist: odd":                    `w:1: key_dist = "odd"`,
		"filler: odd":                      `w:1: filler = "odd"`,
		"sizes: 3B":                        "w:1: sizes = 3",
		"sizes: 0B":                        "sizes = 0B",
		"sizes: large":                     `sizes "large"`,
		"sizes: 64B..16B":                  "w:1: sizes: Min = 64",
		"sizes: lognormal(128B,9,1KiB)":    "w:1: sizes: Sigma = 9",
		"hot_share: 0.5\nkey_dist: latest": "w:1: hot_share = 0.5",
	} {
		if _, _, err := parse("w", []byte(text)); err == nil || !strings.Contains(err.Error(), want) ||
			strings.Contains(err.Error(), "\n") {
			t.Errorf("%q: got %v, want %q on one line", text, err, want)
		}
	}

	if w, _, err := parse("w", []byte("version: 1\nkeys: 5")); err != nil || w.Keys != 5 {
		t.Errorf("file with version 1: got workload %+v and error %v, want 5 keys and no error", w, err)
	}
	if _, err := load("ycsb-e"); err == nil || !strings.Contains(err.Error(), "ycsb-a, ycsb-b") {
		t.Errorf("load(ycsb-e) returned %v, want an error that lists the built-in workloads", err)
	}
	if _, err := load("/nowhere/w.yaml"); err == nil {
		t.Error("Load of a missing file succeeded")
	}
}
