package stats

import (
	"slices"
	"testing"
)

func TestWeightedQuantiles(t *testing.T) {
	var w Weighted
	w.Add(10, 1)
	w.Add(1, 9)
	w.Add(5, 10)
	got := w.Quantiles([]float64{.1, .45, .5, .95, .96, 1})
	if want := []float64{1, 1, 5, 5, 10, 10}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
