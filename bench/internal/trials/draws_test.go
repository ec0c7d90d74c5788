package trials

import (
	"math"
	"reflect"
	"slices"
	"testing"
)

func TestElectionDrawsAreStratifiedWithinEachKind(t *testing.T) {
	kinds := slices.Repeat([]string{"kill", "pause"}, 6)
	for _, followers := range []int{1, 2, 4} {
		draws := electionDraws(7, kinds, followers)
		if !reflect.DeepEqual(draws, electionDraws(7, kinds, followers)) {
			t.Errorf("%d followers: the same seed gave other draws", followers)
		}

		strata := map[string][]int{}
		for trial, kind := range kinds {
			share := 1 - math.Pow(1-slices.Min(draws[trial]), float64(followers))
			strata[kind] = append(strata[kind], int(6*share))
		}
		for kind, got := range strata {
			if slices.Sort(got); !slices.Equal(got, []int{0, 1, 2, 3, 4, 5}) {
				t.Errorf("%d followers, %s: got the strata %v, want each one once", followers, kind, got)
			}
		}
	}
}

// The draws of one trial must not be distinguishable from those of the nodes, or the outage would be biased.
func TestElectionDrawsOfATrialAreIndependentAndUniform(t *testing.T) {
	const seeds, bins = 20_000, 5
	var counts [bins][bins]float64
	for seed := range uint64(seeds) {
		first := electionDraws(seed, []string{"pause", "pause", "pause"}, 2)[0]
		counts[int(bins*first[0])][int(bins*first[1])]++
	}

	const want = seeds / (bins * bins)
	for a, row := range counts {
		for b, got := range row {
			if math.Abs(got-want) > 4*math.Sqrt(want) {
				t.Errorf("got %v draws in the bins %d and %d, want about %v", got, a, b, want)
			}
		}
	}
}
