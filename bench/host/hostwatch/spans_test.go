package hostwatch

import (
	"slices"
	"testing"
	"time"
)

func TestSpans(t *testing.T) {
	all := Merge([]Span{{50, 60}, {10, 20}, {15, 30}, {40, 40}})
	if want := (Spans{{10, 30}, {50, 60}}); !slices.Equal(all, want) {
		t.Fatalf("Merge: got %v, want %v", all, want)
	}
	if got, want := all.Gaps(20, 70), (Spans{{30, 50}, {60, 70}}); !slices.Equal(got, want) {
		t.Errorf("Gaps: got %v, want %v", got, want)
	}
	for at, want := range map[time.Duration]bool{9: false, 10: true, 30: false, 59: true, 60: false} {
		if all.Contain(at) != want {
			t.Errorf("Contain(%d): want %v", at, want)
		}
	}
}
