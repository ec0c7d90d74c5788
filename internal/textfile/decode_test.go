package textfile

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"
)

// customSize is a type with its own text parser, which accepts any input.
type customSize int

func (s *customSize) UnmarshalText([]byte) error { return nil }

type Limits struct {
	Keys int `yaml:"keys"`
}

type settings struct {
	Runs    int               `yaml:"runs"`
	Seed    uint64            `yaml:"seed"`
	Share   float64           `yaml:"share" unit:"share"`
	Shares  []float64         `yaml:"shares" unit:"share"`
	Factor  float64           `yaml:"factor"`
	Payload customSize        `yaml:"payload"`
	Wait    time.Duration     `yaml:"wait"`
	Points  []int             `yaml:"points"`
	Closed  *Limits           `yaml:"closed"`
	Peers   map[string]Limits `yaml:"peers"`
	Names   map[string]string `yaml:"names"`
	Machine string            `yaml:"machine" choice:"mem,null"`
	Words   []string          `yaml:"words"`
	Bytes   int               `yaml:"tail_bytes"`
	Nodes   map[uint8]Limits  `yaml:"nodes"`
	Limits  `yaml:",inline"`
}

func TestUnmarshalReadsEverySpelling(t *testing.T) {
	for text, want := range map[string]settings{
		"{runs: 1_000, seed: 1.5e3, keys: '7'}":        {Runs: 1000, Seed: 1500, Limits: Limits{Keys: 7}},
		"{seed: 18446744073709551615, runs: 0x10}":     {Seed: 1<<64 - 1, Runs: 16},
		"{factor: 3e-05, wait: 0, payload: 1.5}":       {Factor: 3e-05},
		"words: [/kv?a=1, (b)?c, :80]":                 {Words: []string{"/kv?a=1", "(b)?c", ":80"}},
		"points: [1,64,0]":                             {Points: []int{1, 64, 0}},
		"names: {1: a1,2: 1.10}":                       {Names: map[string]string{"1": "a1", "2": "1.10"}},
		"words: ['0,01', 1, 010]":                      {Words: []string{"0,01", "1", "010"}},
		"{machine: null, words: [mem, null, no]}":      {Machine: "null", Words: []string{"mem", "null", "no"}},
		"{tail_bytes: &x 1KiB, words: [*x]}":           {Bytes: 1024, Words: []string{"1KiB"}},
		"{<<: [{runs: 1e3, keys: 1}], keys: 2}":        {Runs: 1000, Limits: Limits{Keys: 2}},
		`{"nodes": {"1": {"keys": 2}}, "names": null}`: {Nodes: map[uint8]Limits{1: {Keys: 2}}},
	} {
		var got settings
		if err := Unmarshal([]byte(text), &got); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %+v and error %v, want %+v", text, got, err, want)
		}
	}
}

// The library would accept most of these inputs, and read something that the author did not mean.
func TestUnmarshalRefusesInputThatTheLibraryMisreads(t *testing.T) {
	for _, c := range []struct {
		text string
		line int
		want string
	}{
		{"seed: 1\nruns: 2.5\n", 2, "runs: 2.5, want a whole number"},
		{"runs: 25e-1", 1, "runs: 25e-1, want a whole number"},
		{"seed: 1.0e30", 1, "seed: 1.0e30, want a whole number"},
		{"seed: -1", 1, "seed: -1, want a whole number from 0 to 2^64-1"},
		{"wait: 0.5", 1, "wait: 0.5, want a duration"},
		{"points:\n  - 1\n  - 1.5\n", 3, "points: 1.5, want a whole number"},
		{"peers: {a: &x {keys: 1.5}}", 1, "peers.a.keys: 1.5, want a whole number"},
		{"share: &x 1.5\nruns: *x", 2, "runs: 1.5, want a whole number"},
		{"closed: {<<: {keys: 1.5}}", 1, "closed.keys: 1.5, want a whole number"},
		{"tail_bytes: 64K", 1, `tail_bytes: "64K", want a number of bytes`},
		{"runs: 010", 1, `runs: "010" could be octal or decimal`},
		{"nodes: {010: {}}", 1, `nodes: "010" could be octal or decimal`},
		{"keys: 10.000", 1, `keys: "10.000" is ambiguous`},

		{"seed: 1\nruns:\n", 2, "runs: no value, want a whole number"},
		{"payload: null", 1, "payload: no value"},
		{"machine:", 1, "machine: no value"},
		{"points: [1, ~]", 1, "points: no value"},
		{"closed:\n  # keys: 1\n", 1, "closed: no value, want a mapping"},
		{"closed: [1]", 1, "closed: a list, want a mapping"},
		{"payload: {a: 1}", 1, "payload: a mapping, want a single value"},

		{"runs: 1\nclosed: {keys: 20,000}", 2, `"20,000": ` + commaHint},
		{"{share: 0,5, runs: 1}", 1, `"0,5": ` + commaHint},
		{"{wait: 0,5ms}", 1, `"0,5ms": ` + commaHint},
		{"names: {a: 1,500}", 1, `"1,500": ` + commaHint},
		{"points: [1,000]", 1, `"1,000": ` + commaHint},
		{"closed: {keys: 20, 000}", 1, `"20,000": ` + commaHint},

		{"runs: 1\nruns: 2", 2, `the key "runs" is already defined in line 1`},
		{"closed:\n\tkeys: 1", 2, "found character that cannot start any token (indent with spaces"},
		{"```yaml\nruns: 1\n```", 1, "found character that cannot start any token (remove the ```"},
		{"runs: 1\n7: 1", 2, `unknown field "7"`},
		{"closed: {null: 1}", 1, `closed: unknown field "null"`},
		{"names: &x {1: 2}\nclosed: {<<: *x}", 1, `closed: unknown field "1"`},
	} {
		err := Unmarshal([]byte(c.text), &settings{})
		if err == nil || ErrorLine(err) != c.line || !strings.HasPrefix(err.Error(), c.want) {
			t.Errorf("%q: got error %v in line %d, want %s in line %d", c.text, err, ErrorLine(err), c.want, c.line)
		}
	}
}

// Only fields with the tag unit:"share", which marks a fraction, may be written as a percentage.
func TestOnlyFractionFieldsAcceptPercentages(t *testing.T) {
	var s settings
	err := Unmarshal([]byte("share: 0.07%\nshares: [30%, 0.5, '1 %']"), &s)
	if err != nil || s.Share != 0.0007 || !slices.Equal(s.Shares, []float64{0.3, 0.5, 0.01}) {
		t.Errorf("got share %v, shares %v and error %v, want 0.0007 and [0.3 0.5 0.01]", s.Share, s.Shares, err)
	}
	for _, text := range []string{"factor: 150%", "runs: 100%", "share: '%'", "share: 1%%", "other: 1", "", "# comment"} {
		if err := Unmarshal([]byte(text), &s); err == nil {
			t.Errorf("Unmarshal accepted %q, want an error", text)
		}
	}
}

func FuzzUnmarshal(f *testing.F) {
	for _, text := range []string{"{share: 0,5}", "shares: [1%,0]", "closed: &x {<<: *x}", "? [1]\n: 2", "{1,"} {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, raw []byte) {
		if _, err := Load(raw, 1, &settings{}); err != nil && strings.Contains(err.Error(), "\n") {
			t.Errorf("got %q, want one line", err)
		}
	})
}
