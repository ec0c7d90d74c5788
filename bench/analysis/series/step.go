package series

import (
	"math"
	"slices"

	"github.com/raftmark/raftmark/internal/stats"
)

const (
	// partsMax is the number of parts of a run among which a step is located.
	partsMax = 120
	// sideMin is the minimum number of parts before and after a step.
	sideMin = 6
	// scoreMin is the minimum size of a step in standard errors. It is far above a normal quantile, because the step is
	// the best of many candidates. TestStepsAreFoundAndNotInvented measures the false alarms.
	scoreMin = 4.5
	// correlationMax limits the estimated autocorrelation. A second change raises it to almost 1, which would hide a step
	// of any size.
	correlationMax = 0.9
	// A step of at least grossFactor is significant if its sides do not overlap. A short run overestimates the noise.
	grossFactor = 2
)

// Step is a lasting change from one level to another.
type Step struct {
	AtUs          int64
	Before, After float64 // the medians over the parts on each side
}

// stepOf returns the step that fits the logarithms of a quantity best, or nil if noise or a steady change can explain
// it. The fit minimizes absolute deviations, so spikes do not move it.
func stepOf(intervals []Interval, value func([]Interval) float64, steady bool) *Step {
	logs, fromUs := logsOf(intervals, value)
	at := 0
	cost := math.Inf(1)
	for k := sideMin; k <= len(logs)-sideMin; k++ {
		if c := deviation(logs[:k]) + deviation(logs[k:]); c < cost {
			at = k
			cost = c
		}
	}

	if steady {
		cost *= 1.25 // with noise, a step can fit a ramp slightly better than a line does
	}
	if at == 0 || cost >= deviation(detrended(logs)) {
		return nil
	}

	before := median(logs[:at])
	after := median(logs[at:])
	size := math.Abs(after - before)

	// A rise must last until the end of the run, and a fall must end below its start. Otherwise it belongs to an episode.
	last := median(logs[len(logs)-sideMin:])
	remaining := last - before
	if after < before {
		remaining = min(before, median(logs[:sideMin])) - last
	}

	noise := standardError(centered(logs[:at]), centered(logs[at:]))
	gross := size >= math.Log(grossFactor) && separated(logs[:at], logs[at:])
	significant := gross || size >= scoreMin*noise
	if !significant || size < math.Log1p(ChangeMin) || remaining < size/3 {
		return nil
	}
	return &Step{AtUs: fromUs[at], Before: math.Exp(before), After: math.Exp(after)}
}

// logsOf returns the logarithm of the value and the start of each part of a run. It omits parts without a value, and
// uses longer parts if those are more than a tenth, as for p99 at a low rate.
func logsOf(intervals []Interval, value func([]Interval) float64) (logs []float64, fromUs []int64) {
	for n := min(partsMax, len(intervals)); n >= 2*sideMin; n = n * 3 / 4 {
		logs = nil
		fromUs = nil
		for _, part := range Split(intervals, n) {
			if v := value(part); v > 0 && !math.IsInf(v, 1) {
				logs = append(logs, math.Log(v))
				fromUs = append(fromUs, part[0].FromUs)
			}
		}
		if len(logs) >= n-n/10 {
			break
		}
	}
	return logs, fromUs
}

// standardError returns the standard error of the difference between two levels, from the residuals on each side. It
// models them as a first-order autoregressive process. Each side has its own variance, which often changes at a step.
func standardError(before, after []float64) float64 {
	residuals := slices.Concat(before, after)
	n := len(residuals)
	correlation := stats.Autocorrelation(residuals)
	if math.IsNaN(correlation) { // the residuals are constant
		return 0
	}
	correlation += 2 * (1 + 3*correlation) / float64(n) // each fitted level biases the estimate downwards
	correlation = min(max(0, correlation), correlationMax)

	variance := 0.0
	for _, side := range [][]float64{before, after} {
		var innovations []float64
		for k, r := range side[1:] {
			innovations = append(innovations, r-correlation*side[k])
		}
		sigma := math.Sqrt(math.Pi/2) * deviation(innovations) / float64(len(innovations)-1)
		variance += sigma * sigma / float64(len(side))
	}
	return math.Sqrt(variance) / (1 - correlation)
}

// separated reports whether the ranges of two samples are disjoint, without the extreme fifth of each.
func separated(a, b []float64) bool {
	a = slices.Sorted(slices.Values(a))
	b = slices.Sorted(slices.Values(b))
	below := func(low, high []float64) bool { return low[len(low)-1-len(low)/5] < high[len(high)/5] }
	return below(a, b) || below(b, a)
}

func median(values []float64) float64 { return stats.Median(slices.Sorted(slices.Values(values))) }

// centered subtracts the median.
func centered(values []float64) (residuals []float64) {
	center := median(values)
	for _, v := range values {
		residuals = append(residuals, v-center)
	}
	return residuals
}

// deviation returns the sum of the absolute deviations from the median.
func deviation(values []float64) (sum float64) {
	for _, r := range centered(values) {
		sum += math.Abs(r)
	}
	return sum
}

// detrended subtracts a line with the Theil-Sen slope.
func detrended(values []float64) (residuals []float64) {
	slope := slopeOf(values)
	for k, v := range values {
		residuals = append(residuals, v-slope*float64(k))
	}
	return residuals
}

// slopeOf returns the Theil-Sen slope: the median of the slopes between all pairs.
func slopeOf(values []float64) float64 {
	var slopes []float64
	for i, v := range values {
		for k, earlier := range values[:i] {
			slopes = append(slopes, (v-earlier)/float64(i-k))
		}
	}
	return median(slopes)
}
