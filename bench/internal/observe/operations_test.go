package observe

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/stats"
)

// The check of the lab's late packets asks for thousands of quantiles, so a lookup must not sort the values again.
func TestQuantilesAreExactAndSortOnce(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	var d distribution
	var all []int64
	for range 3 {
		for range 333 {
			us := random.Int64N(500)
			all = append(all, us)
			d.add(time.Duration(us) * time.Microsecond)
		}
		slices.Sort(all)
		for _, q := range []float64{0, .001, .5, .9, .99, 1} {
			if got, want := d.quantile(q), stats.Quantile(all, q); got != want {
				t.Errorf("quantile %g of %d values: got %d, want %d", q, len(all), got, want)
			}
		}
	}

	if n := testing.AllocsPerRun(10, func() { d.quantile(.9) }); n > 0 {
		t.Errorf("got %g allocations per lookup, want 0", n)
	}
}
