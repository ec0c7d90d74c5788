package stats

import (
	"math"
	"slices"
)

// AdjustedMeans returns the geometric mean of each group, corrected for the rounds that it lacks. A group that left
// before the host slowed down would otherwise look better than the others. The means are the least-squares fit of a
// factor per group and a factor per round, so they are the plain means if all groups have the same rounds. Groups
// without rounds, and lower bounds, keep their plain means and affect no others.
func AdjustedMeans(groups []Group) []float64 {
	means := make([]float64, len(groups))
	var fitted []int
	for i, g := range groups {
		means[i] = g.Mean()
		if g.Rounds != nil && !g.LowerBound {
			fitted = append(fitted, i)
		}
	}
	otherRounds := func(i int) bool { return !slices.Equal(groups[i].Rounds, groups[fitted[0]].Rounds) }
	if !slices.ContainsFunc(fitted, otherRounds) {
		return means
	}

	// Alternate between the two kinds of factors until the means settle.
	const passesMax, tolerance = 1000, 1e-9
	for range passesMax {
		slowdown := roundEffects(groups, fitted, means)
		change := 0.0
		for _, i := range fitted {
			sum := 0.0
			for j, round := range groups[i].Rounds {
				sum += math.Log(groups[i].Values[j]) - slowdown[round]
			}
			mean := math.Exp(sum / float64(len(groups[i].Rounds)))
			change = max(change, math.Abs(mean/means[i]-1))
			means[i] = mean
		}
		if change < tolerance {
			break
		}
	}
	return means
}

// roundEffects returns the logarithm of each round's factor, given the groups' means. The logarithms average 0.
func roundEffects(groups []Group, fitted []int, means []float64) []float64 {
	last := 0
	for _, i := range fitted {
		last = max(last, slices.Max(groups[i].Rounds))
	}

	effects := make([]float64, last+1)
	counts := make([]float64, last+1)
	for _, i := range fitted {
		for j, round := range groups[i].Rounds {
			effects[round] += math.Log(groups[i].Values[j] / means[i])
			counts[round]++
		}
	}

	var sum, rounds float64
	for round, n := range counts {
		if n > 0 {
			effects[round] /= n
			sum += effects[round]
			rounds++
		}
	}
	for round := range effects {
		effects[round] -= sum / rounds
	}
	return effects
}

// Around returns the comparison with another estimate of the same ratio. If the estimate lies outside of the interval,
// the interval grows to include it, and an outcome that it then no longer supports becomes inconclusive.
func (r Rule) Around(c Comparison, ratio float64) Comparison {
	c.Ratio = ratio
	if c.Low <= ratio && ratio <= c.High {
		return c
	}

	c.Low = min(c.Low, ratio)
	c.High = max(c.High, ratio)
	withinMargin := max(-math.Log(c.Low), math.Log(c.High)) <= r.margin()
	if (c.Differs() && c.Low <= 1 && 1 <= c.High) || (c.Outcome == Equivalent && !withinMargin) {
		c.Outcome = Inconclusive
	}
	return c
}
