package stats

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
)

func TestBucketsOfSeveralHistogramsAddUpToTheHistogramOfAllValues(t *testing.T) {
	const highest = int64(time.Minute)
	random := rand.New(rand.NewPCG(1, 2))

	for _, lowest := range []int64{1, 100} {
		want := hdrhistogram.New(lowest, highest, 3)
		got := hdrhistogram.New(lowest, highest, 3)
		for _, n := range []int{0, 1, 5000} {
			part := hdrhistogram.New(lowest, highest, 3)
			for range n {
				value := max(lowest, highest>>random.IntN(40)-random.Int64N(1000))
				_ = part.RecordValue(value)
				_ = want.RecordValue(value)
			}
			BucketsOf(part).AddTo(got)
		}

		if !got.Equals(want) || got.TotalCount() != 5001 {
			t.Errorf("lowest value %d: got %d values, want the same 5001 in the same buckets", lowest, got.TotalCount())
		}
	}
}
