package stats

import (
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
)

// factorial simulates a full factorial experiment: it returns one cell for each combination of the levels of all axes
// (factors). sizes has the number of levels per axis. Each cell has three runs, scattered around the value that center
// returns.
func factorial(r *rand.Rand, sizes []int, spread noise, center func(levels []int) float64) []Cell {
	var cells []Cell
	total := 1
	for _, size := range sizes {
		total *= size
	}
	for i := range total {
		var levels []int
		var names []string
		for _, size := range sizes {
			levels, names, i = append(levels, i%size), append(names, strconv.Itoa(i%size)), i/size
		}
		cells = append(cells, Cell{names, simulateGroup(r, 3, center(levels), spread)})
	}
	return cells
}

func effectsOf(cells []Cell) []Effect {
	return NewMatrix(cells).Effects(Rule{HigherIsBetter: true})
}

// Each simulated matrix has two or three axes with two or three levels each. The runs have 3% to 15% noise, and include
// outliers.
func TestLargestInjectedEffectRanksFirst(t *testing.T) {
	const matrices = 200
	r := rand.New(rand.NewPCG(40, 1))
	rankedFirstCount := 0
	falsePositives := 0

	for range matrices {
		sizes := make([]int, 2+r.IntN(2))
		injectedRatios := make([]float64, len(sizes))
		largestAxis := r.IntN(len(sizes))
		for axis := range sizes {
			sizes[axis], injectedRatios[axis] = 2+r.IntN(2), 1+.3*r.Float64()
		}

		injectedRatios[largestAxis] = 1.6 + r.Float64()
		sigma := .03 + .12*r.Float64()
		spread := func(r *rand.Rand) float64 { return logNormal(sigma)(r) * withOutliers(r) }
		effects := effectsOf(factorial(r, sizes, spread, func(levels []int) float64 {
			center := 1000.0
			for axis, level := range levels {
				center *= math.Pow(injectedRatios[axis], float64(level)/float64(sizes[axis]-1))
			}
			return center
		}))
		if effects[0].Axis == largestAxis && effects[0].Outcome == Better && effects[0].Confirmed {
			rankedFirstCount++
		}

		nullEffects := effectsOf(factorial(r, sizes, spread, func([]int) float64 { return 1000 }))
		if slices.ContainsFunc(nullEffects, func(e Effect) bool { return e.Confirmed }) {
			falsePositives++
		}
	}

	t.Logf("the largest effect ranks first and is significant in %d of %d matrices; %d matrices have a false positive",
		rankedFirstCount, matrices, falsePositives)
	if rankedFirstCount < matrices*95/100 || falsePositives > matrices*5/100 {
		t.Fail()
	}
}

// Changing either of the first two axes removes the same bottleneck, so their effects interact: Effect.Given lists the
// effect of one axis at each level of the other. The third axis has no effect.
func TestInteractingAxesHaveConditionalEffects(t *testing.T) {
	cells := factorial(rand.New(rand.NewPCG(1, 1)), []int{2, 2, 2}, logNormal(.02), func(levels []int) float64 {
		if levels[0]+levels[1] > 0 {
			return 2500
		}
		return 100
	})

	effects := effectsOf(cells)
	for _, e := range effects[:2] {
		if e.From != "0" || math.Abs(e.Ratio-5) > .2 || len(e.Given) != 2 || e.Given[0].Axis != 1-e.Axis ||
			math.Abs(e.Given[0].Ratio-25) > 1 || e.Given[1].Outcome != Equivalent {
			t.Errorf("got effect %+v, want a ratio of 5 overall, 25 at the other axis's level 0, and no effect at its level 1",
				e)
		}
	}

	if e := effects[2]; e.Axis != 2 || e.Outcome != Equivalent || len(e.Given) > 0 {
		t.Errorf("got effect %+v, want the levels of the third axis to be equivalent", e)
	}
	var best []int
	for _, r := range NewMatrix(cells).Ranking(Rule{HigherIsBetter: true}) {
		if r.Outcome != Worse {
			best = append(best, r.Cell)
		}
	}

	slices.Sort(best)
	if !slices.Equal(best, []int{1, 2, 3, 5, 6, 7}) {
		t.Errorf("got best cells %v, want all cells except 0 and 4", best)
	}
}

func TestMissingCellIsNotAnEffect(t *testing.T) {
	cells := factorial(rand.New(rand.NewPCG(1, 1)), []int{2, 2}, logNormal(.01), func(levels []int) float64 {
		return 100 + 900*float64(levels[0])
	})
	effects := effectsOf(cells[1:])
	if len(effects) != 2 || math.Abs(effects[0].Ratio-10) > .3 || effects[1].Outcome != Equivalent {
		t.Errorf("got effects %+v, want a ratio of 10 for the first axis and no effect of the second", effects)
	}
}

// A cell with LowerBound set has true values that are at least the measured ones.
func TestTwoLowerBoundsAreNotCompared(t *testing.T) {
	cells := factorial(rand.New(rand.NewPCG(1, 1)), []int{2, 2}, logNormal(.01), func(levels []int) float64 {
		return 100 + 900*float64(levels[0])
	})
	cells[1].LowerBound, cells[3].LowerBound = true, true
	effects := effectsOf(cells)
	if !effects[0].Differs() || !math.IsInf(effects[0].High, 1) || effects[1].Outcome != Equivalent {
		t.Errorf("got effects %+v, want an effect of the first axis without an upper limit, and no effect of the second",
			effects)
	}
}

func TestNoisyLevelPreventsEquivalence(t *testing.T) {
	effects := effectsOf([]Cell{
		{[]string{"a"}, Group{Values: []float64{99.9, 100, 100.1}}},
		{[]string{"b"}, Group{Values: []float64{50, 101, 202}}},
		{[]string{"c"}, Group{Values: []float64{101.9, 102, 102.1}}},
	})
	if effects[0].Outcome != Inconclusive {
		t.Errorf("got effects %+v, want an inconclusive outcome", effects)
	}
}

func TestOppositeEffectsAreNotEquivalent(t *testing.T) {
	cells := factorial(rand.New(rand.NewPCG(1, 1)), []int{2, 2}, logNormal(.01), func(levels []int) float64 {
		return 100 + 900*float64(levels[0]^levels[1])
	})
	for _, e := range effectsOf(cells) {
		if e.Outcome != Inconclusive || len(e.Given) != 2 {
			t.Errorf("got effect %+v, want an inconclusive outcome with two conditional effects", e)
		}
	}
}

func TestLowerBoundDoesNotRankFirst(t *testing.T) {
	m := NewMatrix([]Cell{
		{[]string{"a"}, Group{Values: []float64{9, 10, 11}, LowerBound: true}},
		{[]string{"b"}, Group{Values: []float64{19, 20, 21}}},
	})
	if best := m.Ranking(Rule{}); best[0].Cell != 1 || best[1].Outcome != Inconclusive {
		t.Errorf("got ranking %v, want cell b first and an inconclusive outcome for cell a", best)
	}
}
