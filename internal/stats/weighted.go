package stats

import (
	"cmp"
	"math"
	"slices"
)

// Weighted is a sample with weights: an operation that was sampled at a rate of one in k has the weight k.
// Its size depends on the number of distinct values.
type Weighted struct {
	weights map[float64]float64 // the sum for each value
	n       int
}

// Add adds a value with its weight.
func (w *Weighted) Add(x, weight float64) { w.AddN(x, weight, 1) }

// AddN is like n calls of Add.
func (w *Weighted) AddN(x, weight float64, n int) {
	if n > 0 {
		w.add(x, weight*float64(n))
		w.n += n
	}
}

func (w *Weighted) add(x, weight float64) {
	if w.weights == nil {
		w.weights = map[float64]float64{}
	}
	w.weights[x] += weight
}

// Merge adds all values of another sample.
func (w *Weighted) Merge(other *Weighted) {
	for x, weight := range other.weights {
		w.add(x, weight)
	}
	w.n += other.n
}

// Len is the number of values that were added.
func (w *Weighted) Len() int { return w.n }

// Quantiles returns the weighted quantiles for qs, which must be in ascending order. The caller must check [MinSample].
func (w *Weighted) Quantiles(qs []float64) []float64 {
	if w.n == 0 {
		return nil
	}

	type weightedValue struct{ x, weight float64 }
	values := make([]weightedValue, 0, len(w.weights))
	for x, weight := range w.weights {
		values = append(values, weightedValue{x, weight})
	}

	slices.SortFunc(values, func(a, b weightedValue) int { return cmp.Compare(a.x, b.x) })
	total := 0.0
	for _, v := range values {
		total += v.weight
	}

	var (
		result = make([]float64, 0, len(qs))
		i      = 0
		sum    = values[0].weight
	)

	for _, q := range qs {
		for i < len(values)-1 && sum < math.Min(q*total, total) {
			i++
			sum += values[i].weight
		}
		result = append(result, values[i].x)
	}
	return result
}
