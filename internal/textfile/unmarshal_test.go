package textfile

import (
	"errors"
	"slices"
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
	Limits  `yaml:",inline"`
}

// The YAML decoder would silently truncate 2.5 to an integer, or split 20,000 at the comma. Unmarshal must reject such
// input. A case with an empty want is valid input.
func TestUnmarshalRejectsInputThatDecoderMisreads(t *testing.T) {
	const invalidKeyHint = ": a key must be the name of a setting"
	for _, c := range []struct {
		text string
		line int
		want string
	}{
		{"runs: 2\nseed: 1.5e3\nshare: 0.5\npayload: 1.5\nnames: {a: 1.5}\n", 0, ""},
		{"%YAML 1.2\n---\npoints: [1,64,0]\npeers: {1: {keys: 1},2: {keys: 2}}\nnames: {1: a1,2: b}", 0, ""},
		{"names: {a: '0,01', b: 1}\nclosed: {<<: {keys: 1}}", 0, ""},
		{"seed: 1\nruns: 2.5\n", 2, "runs: 2.5, want a whole number"},
		{"runs: 25e-1", 1, "runs: 25e-1, want a whole number"},
		{"seed: 1.0e30", 1, "seed: 1.0e30, want a whole number"},
		{"wait: 0.5", 1, "wait: 0.5, want a whole number"},
		{"points:\n  - 1\n  - 1.5\n", 3, "points: 1.5, want a whole number"},
		{"closed: {keys: 1.5}", 1, "closed.keys: 1.5, want a whole number"},
		{"peers: {a: &x {keys: 1.5}}", 1, "peers.a.keys: 1.5, want a whole number"},
		{"keys: 1.5", 1, "keys: 1.5, want a whole number"},
		{"share: &x 1.5\nruns: *x", 1, "runs: 1.5, want a whole number"},

		{"runs: 1\nclosed: {keys: 20,000}", 2, `"20,000": ` + commaHint},
		{"{share: 0,5, runs: 1}", 1, `"0,5": ` + commaHint},
		{"{wait: 0,5ms}", 1, `"0,5ms": ` + commaHint},
		{"names: {a: 1,500}", 1, `"1,500": ` + commaHint},
		{"shares: [0,01]", 1, `"0,01": ` + commaHint},
		{"closed: {keys: 20, 000}", 1, `unknown key "closed.000": ` + commaHint},
		{"runs: 1\n7: 1", 2, `unknown key "7"` + invalidKeyHint},
		{"closed:\n  keys: 1\n  true: 1", 3, `unknown key "closed.true"` + invalidKeyHint},
		{"closed: {null: 1}", 1, `unknown key "closed.null"` + invalidKeyHint},
		{"closed:\n  ? 1.5\n  : 1", 2, `unknown key "closed.1.5"` + invalidKeyHint},
		{"peers: {1: {2: 3}}", 1, `unknown key "peers.1.2"` + invalidKeyHint},
		{"closed: !!map {1: 2}", 1, `unknown key "closed.1"` + invalidKeyHint},
		{"names: &x {1: 2}\nclosed: *x", 1, `unknown key "closed.1"` + invalidKeyHint},
		{"names: &x {1: 2}\nclosed: {<<: *x}", 1, `unknown key "closed.1"` + invalidKeyHint},
		{"closed: &x {<<: *x}", 0, errMultiplied.Error()},
	} {
		err := Unmarshal([]byte(c.text), &settings{})
		var fileErr *Error
		if c.want == "" && err == nil {
			continue
		}
		if !errors.As(err, &fileErr) || fileErr.Line != c.line || fileErr.Error() != c.want {
			t.Errorf("%q: got error %v, want an error in line %d with the message %s", c.text, err, c.line, c.want)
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
	f.Fuzz(func(_ *testing.T, raw []byte) {
		if text, err := Document(raw, 1); err == nil {
			_ = Unmarshal(text, &settings{}) // must neither panic nor hang
		}
	})
}
