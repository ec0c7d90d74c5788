package saturation

import (
	"testing"

	"github.com/raftmark/raftmark/bench/result"
)

// A row stores -1 for a quantile that has too few operations. A summary with such a value cannot be written.
func TestAttemptWithTooFewOperationsGivesItsMaximumAsP99(t *testing.T) {
	for p99Us, want := range map[float64]float64{-1: 900, 700: 700} {
		if got := p99OrMax(&result.SaturationRow{P50Us: 300, P99Us: p99Us, MaxUs: 900}); got != want {
			t.Errorf("with a stored p99 of %v: got %v, want %v", p99Us, got, want)
		}
	}
}
