package changepoint

import (
	"math"
	"slices"

	"github.com/raftmark/raftmark/internal/stats"
)

const (
	// historyMin is the number of values that only serve to estimate the level and the noise.
	historyMin = 7
	// lastingMin is the minimum number of values after a change.
	lastingMin = 3
	// ValuesMin is the length of the shortest series that can have a change.
	ValuesMin = historyMin + lastingMin

	// window is the number of preceding values from which the level and the noise are estimated.
	window = 60
	// step is the factor to which the test is tuned. A value counts against a change if it differs by less than half.
	step = 1.2
	// The threshold aims at a false alarm in a share falseShare of the sites, within horizon values.
	falseShare = 0.05
	horizon    = 100
)

// Change is a lasting change from one level to another.
type Change struct {
	// Last and First are the positions of the last value at the old level, and of the first at the new one.
	Last, First   int
	Before, After float64 // the medians of the two levels
}

// Find returns the changes in a series, oldest first. It skips the values that are not positive and finite, so NaN is a
// gap. lines is the number of series that a reader sees together, and that share the rate of false alarms.
func Find(values []float64, lines int) (changes []Change) {
	var logs []float64
	var positions []int
	for at, value := range values {
		if Usable(value) {
			logs, positions = append(logs, math.Log(value)), append(positions, at)
		}
	}

	edges := slices.Concat([]int{0}, alarms(logs, lines), []int{len(logs)})
	for i := 1; i < len(edges)-1; i++ {
		first := edges[i]
		before := median(logs[max(edges[i-1], first-window):first])
		after := median(logs[first:min(edges[i+1], first+window)])
		if math.Abs(after-before) >= math.Log(step)/2 { // otherwise, the later values have refuted the alarm
			changes = append(changes, Change{positions[first-1], positions[first], math.Exp(before), math.Exp(after)})
		}
	}
	return changes
}

// Usable reports whether [Find] considers a value.
func Usable(value float64) bool { return value > 0 && !math.IsInf(value, 1) }

// side is the test for one direction.
type side struct {
	sign  float64
	sum   float64
	first int // the position since which the sum has been positive
}

// alarms returns the position of the first value of each new level.
func alarms(logs []float64, lines int) (firsts []int) {
	// With normal noise, a side raises a false alarm at most once in exp(threshold) values on average. Real noise has
	// heavier tails, for which TestRatesWithRealNoise has shown this margin to suffice.
	const margin = 2
	sides := [...]side{{sign: 1}, {sign: -1}}
	threshold := math.Log(margin * float64(len(sides)*max(1, lines)) * horizon / falseShare)
	shift := math.Log(step)

	from := 0 // of the current level
	for at := historyMin; at < len(logs); at++ {
		// The history omits the latest values, with which a change may have begun.
		end := max(at-lastingMin+1, from+lastingMin, historyMin)
		level, variance := predict(logs[max(0, end-window):end], min(end-from, window))
		evidenceMax := threshold / valuesNeeded(variance)

		for i := range sides {
			s := &sides[i]
			if s.sum == 0 {
				s.first = at
			}
			evidence := shift * (s.sign*(logs[at]-level) - shift/2) / variance
			s.sum = max(0, s.sum+min(max(evidence, -evidenceMax), evidenceMax))
			if s.sum >= threshold {
				from = s.first + onset(logs[s.first:at+1], level)
				firsts = append(firsts, from)
				sides[0].sum, sides[1].sum = 0, 0
			}
		}
	}
	return firsts
}

// valuesNeeded returns the number of extreme values that a change must exceed, so that a few outliers can neither cause
// nor hide one. A noisy series has more outliers: it needs one more value for every 3% of its standard deviation.
func valuesNeeded(variance float64) float64 {
	const noisyMax = 7
	return min(max(math.Sqrt(variance)/0.03, lastingMin-0.5), noisyMax-0.5)
}

// predict returns the mean and the variance of the value that follows a history, whose last n values have one level.
func predict(history []float64, n int) (level, variance float64) {
	const (
		outlier = 4  // in standard deviations
		settled = 15 // with this many values, the true variance can still be twice its estimate
	)

	// The error of the level affects all values of a change alike.
	doubt := settled / float64(len(history))
	variance = noiseOf(history) * (1 + doubt*doubt) * (1 + lastingMin/float64(n))

	// The median would not do as the level: the values of a skewed metric, such as p99, exceed it on average.
	current := history[len(history)-n:]
	center, limit := median(current), outlier*math.Sqrt(variance)
	for _, x := range current {
		level += min(max(x, center-limit), center+limit) / float64(n)
	}
	return level, variance
}

// noiseOf estimates the variance of a value from the differences between neighbors, which a step hardly affects.
func noiseOf(logs []float64) float64 {
	const sigmaMin = 0.001 // a constant series has no noise
	const outlier = 10     // in medians, which is about 7 standard deviations of a normal distribution

	var differences []float64
	for i, x := range logs[1:] {
		differences = append(differences, math.Abs(x-logs[i]))
	}

	// The median alone would ignore a heavy tail, and the mean square alone would follow a single outlier.
	limit := outlier * median(differences)
	squares := 0.0
	for _, d := range differences {
		squares += min(d, limit) * min(d, limit)
	}
	return max(squares/float64(2*len(differences)), sigmaMin*sigmaMin)
}

// onset returns the number of leading values that are closer to the old level than to the new one. Noise can start the
// sum before a change.
func onset(logs []float64, old float64) (n int) {
	fresh := median(logs[len(logs)-lastingMin:])
	for n < len(logs)-lastingMin && math.Abs(logs[n]-old) < math.Abs(logs[n]-fresh) {
		n++
	}
	return n
}

func median(values []float64) float64 { return stats.Median(slices.Sorted(slices.Values(values))) }
