package proberecord

import (
	"math"
	"slices"

	"github.com/raftmark/raftmark/internal/stats"
)

// half is the threshold for rounding an estimate to a whole number of fsyncs or round trips.
const half = 0.5

// Estimate computes all estimates from the samples. Each [Count] must have enough rounds for a confidence interval.
func (p *Probe) Estimate() {
	for _, path := range p.Paths {
		for i := range path.Counts {
			path.Counts[i].estimate(p.DelaysUs)
		}
	}

	switch own := p.Write().Count(LeaderFsyncs); {
	case own == nil:
		p.LeaderDisk = ""
	case !own.Linear():
		p.LeaderDisk = Inconclusive
	case own.Low > half:
		p.LeaderDisk = Yes
	case own.High < half:
		p.LeaderDisk = No
	default:
		p.LeaderDisk = Inconclusive
	}

	if p.Load != nil {
		p.Load.estimate()
	}
}

// estimate computes the slope of latency over injected delay for each round, and takes the median, which is robust to
// host stalls. The slope excludes the sample without a delay: parallel work hides the first part of a delay, which
// would bias the count downward on a slow or busy host.
func (c *Count) estimate(delays []int64) {
	var slopes []float64
	byDelay := make([][]float64, len(delays))
	for _, round := range c.RoundsUs {
		for i, delay := range delays {
			extra := float64(round[i+1]) - float64(round[0])
			byDelay[i] = append(byDelay[i], extra/float64(delay))
		}
		last := len(delays) - 1
		slopes = append(slopes, (float64(round[last+1])-float64(round[1]))/float64(delays[last]-delays[0]))
	}

	c.Estimate = medianOf(slopes)
	c.ByDelay = nil
	for _, one := range byDelay {
		c.ByDelay = append(c.ByDelay, medianOf(one))
	}
}

func (l *Load) estimate() {
	l.WritesPerFsync = nil
	var ratios []float64
	for _, w := range l.Windows {
		if w.Fsyncs <= 0 {
			return
		}
		ratios = append(ratios, float64(w.Writes)/float64(w.Fsyncs))
	}
	if len(ratios) >= stats.MinSample(0.5) {
		l.WritesPerFsync = new(medianOf(ratios))
	}
}

func medianOf(values []float64) Estimate {
	slices.Sort(values)
	low, high, _ := stats.QuantileInterval(values, 0.5)
	round := func(x float64) float64 { return math.Round(100*x)/100 + 0 } // adding 0 turns -0 into 0
	return Estimate{round(stats.Median(values)), round(low), round(high)}
}

// Whole rounds the count to the nearest integer. ok is true if the entire confidence interval rounds to that integer
// and the count is [Count.Linear].
func (c *Count) Whole() (n int, ok bool) {
	nearest := max(0, math.Round(c.Value))
	return int(min(nearest, math.MaxInt32)), c.Low > nearest-half && c.High < nearest+half && c.Linear()
}

// Linear reports whether the small and large delays give consistent counts. They differ if, for example, a timer is on
// the critical path.
func (c *Count) Linear() bool {
	for _, a := range c.ByDelay {
		for _, b := range c.ByDelay {
			if a.Low > b.High && a.Value-b.Value > half {
				return false
			}
		}
	}
	return true
}
