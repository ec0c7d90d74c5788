package settings

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// textLength is a custom encoding.TextUnmarshaler. It stores the length of the text.
type textLength int64

func (l *textLength) UnmarshalText(text []byte) error { *l = textLength(len(text)); return nil }

type inner struct {
	Max int `yaml:"max"`
}

type config struct {
	Streams  int           `yaml:"streams,omitempty"`
	Pause    time.Duration `yaml:"pause"`
	Size     textLength    `yaml:"size"`
	Name     string        `yaml:"name"`
	Link     string        `yaml:"link"`
	On       bool          `yaml:"on"`
	Inner    inner         `yaml:"inner"`
	Internal int           `yaml:"-"`
}

func TestSetParsesValueByYAMLKey(t *testing.T) {
	var c config
	for key, text := range map[string]string{
		"streams":   "2",
		"pause":     "50ms",
		"size":      "off",
		"name":      "a b",
		"on":        "true",
		"inner.max": "7",
	} {
		if err := Set(&c, key, text, true); err != nil {
			t.Error(err)
		}
	}

	if want := (config{
		Streams: 2,
		Pause:   50 * time.Millisecond,
		Size:    3,
		Name:    "a b",
		On:      true,
		Inner:   inner{Max: 7},
	}); c != want {
		t.Errorf("got  %+v\nwant %+v", c, want)
	}
}

// A node prints its random seed so that the user can reproduce the run. Half of all seeds exceed the maximum int64.
func TestSetAcceptsMaximumUint64(t *testing.T) {
	var c struct {
		Seed uint64 `yaml:"seed"`
	}
	for text, want := range map[string]uint64{"18446744073709551615": 1<<64 - 1, "0x10": 16, "1_000": 1000, "1e3": 1000} {
		if err := Set(&c, "seed", text, false); err != nil || c.Seed != want {
			t.Errorf("%s: got %d, %v, want %d", text, c.Seed, err, want)
		}
	}
}

func TestSetRejectsInvalidInput(t *testing.T) {
	for _, c := range []struct{ key, text, want string }{
		{"stream", "2", "stream: unknown node setting"},
		{"inner.least", "2", "inner.least: unknown node setting"},
		{"streams.max", "2", "streams.max: unknown node setting"},
		{"-", "2", "-: unknown node setting"},
		{"", "2", ": unknown node setting"},
		{"name", "b", `name: "b", but it is set already`},
	} {
		if err := Set(&config{Name: "a"}, c.key, c.text, true); err == nil || err.Error() != c.want {
			t.Errorf("%s=%s: got %v, want %s", c.key, c.text, err, c.want)
		}
	}

	if err := Set(&config{}, "pause", "soon", false); err == nil || !strings.HasPrefix(err.Error(), `pause: "soon", `) {
		t.Errorf("got %v, want an error that names the key \"pause\"", err)
	}
	for _, text := range []string{"x", "2.5", "[1]", "{a: 1}", "1 2"} {
		c := config{Streams: 9}
		if err := Set(&c, "streams", text, false); err == nil {
			t.Errorf("streams=%s: got %d, want an error", text, c.Streams)
		} else if want := fmt.Sprintf("streams: %q, want a whole number", text); err.Error() != want {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}
