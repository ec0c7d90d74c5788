package quantity

import (
	"testing"
	"time"
)

func TestDuration(t *testing.T) {
	for text, want := range map[string]time.Duration{
		"0":           0,
		"250ms":       250 * time.Millisecond,
		"1.5\u00a0ms": 1500 * time.Microsecond,
		"685 µs":      685 * time.Microsecond,
		"2min":        2 * time.Minute,
		"2 min 30 s":  150 * time.Second,
		"1d":          24 * time.Hour,
		"0.5d1h":      13 * time.Hour,
		"-1s":         -time.Second,
	} {
		if got, ok := Duration(text); !ok || got != want {
			t.Errorf("%q: got %v, %t; want %v", text, got, ok, want)
		}
	}

	for _, text := range []string{"", "5", "d", "1 5s", "1h1d", "1d-1h", "-1d", "1dd", "2 minutes", "999999d"} {
		if got, ok := Duration(text); ok {
			t.Errorf("%q: got %v, want an error", text, got)
		}
	}
}

func FuzzDuration(f *testing.F) {
	f.Add("1d 2 min")
	f.Fuzz(func(t *testing.T, text string) {
		got, ok := Duration(text)
		if want, err := time.ParseDuration(text); err == nil && (!ok || got != want) {
			t.Errorf("%q: got %v, %t; want %v, as from package time", text, got, ok, want)
		}
	})
}
