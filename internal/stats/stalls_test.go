package stats

import (
	"slices"
	"testing"
)

func TestGroupsWithDifferentStallsAreNotEquivalent(t *testing.T) {
	for stalls, want := range map[[2]int]Outcome{
		{0, 0}:   Equivalent,
		{20, 21}: Equivalent,
		{0, 1}:   Inconclusive,
		{14, 10}: Inconclusive,
	} {
		values := []float64{100, 101, 100, 99}
		c := Rule{}.Compare(Group{Values: values, Stalls: stalls[0]}, Group{Values: values, Stalls: stalls[1]})
		if c.Outcome != want || c.StallsDiffer != (want == Inconclusive) {
			t.Errorf("stalls %v: got %+v, want %s", stalls, c, want)
		}
	}
}

func TestMoreOftenCountsRounds(t *testing.T) {
	none := make([]int, 10)
	for _, c := range []struct {
		counts []int
		want   bool
	}{{slices.Repeat([]int{1}, 6), true}, {slices.Repeat([]int{1}, 5), false}, {[]int{100}, false}, {none, false}} {
		if got := MoreOften(none, c.counts, 1); got != c.want || MoreOften(c.counts, none, 1) {
			t.Errorf("counts %v: got %v, want %v, and never the reverse", c.counts, got, c.want)
		}
	}
}
