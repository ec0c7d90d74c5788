package quantity

import (
	"slices"
	"testing"
	"time"
)

func TestSpreadParsesAndFormats(t *testing.T) {
	for text, want := range map[string]string{
		"2ms": "2ms", "0": "0s", "1ms..4ms": "1ms..4ms", "0 .. 0.5 ms": "0s..500µs", "3ms..3ms": "3ms",
	} {
		if got, ok := ParseSpread(text); !ok || got.String() != want {
			t.Errorf("%s: got %v, %t, want %s", text, got, ok, want)
		}
	}
	for _, text := range []string{"", "..", "1ms..", "..4ms", "1..4ms", "4ms..1ms", "0...4ms", "1ms..2ms..3ms"} {
		if got, ok := ParseSpread(text); ok {
			t.Errorf("%q: got %v, want it rejected", text, got)
		}
	}
}

// The bound on the mean is 18 standard errors.
func TestSpreadDrawsItsMeanAndRange(t *testing.T) {
	const ms, slack = time.Millisecond, 50 * time.Microsecond
	s := Spread{ms, 4 * ms}
	draws := make([]time.Duration, 100_000)
	draw := s.Draws("node1")
	var sum time.Duration
	for i := range draws {
		draws[i] = draw()
		sum += draws[i]
	}

	if mean := sum / time.Duration(len(draws)); s.Mean() != 5*ms/2 || (mean-s.Mean()).Abs() > slack {
		t.Errorf("got the mean %v, and %v of the draws, want 2.5ms", s.Mean(), mean)
	}
	if low, high := slices.Min(draws), slices.Max(draws); low < ms || low > ms+slack || high > 4*ms || high < 4*ms-slack {
		t.Errorf("got draws from %v to %v, want 1ms to 4ms", low, high)
	}
	if s.Draws("node1")() != draws[0] || s.Draws("node2")() == draws[0] {
		t.Error("want the same sequence only from the same seed")
	}
	if got := Fixed(ms).Draws("")(); got != ms {
		t.Errorf("got %v from a fixed 1ms", got)
	}
}
