package ab

import (
	"math"

	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/loadgen/connpool"
)

// observedMin is how many seconds the new build must be under load before Stalls can pass: seven default blocks.
const observedMin = 35

// stallsOwn is the alternative hypothesis of the test of stalls: the probability that a block in which one cluster
// stalls alone has that stall in the new build. Between identical builds, it is 1/3.
const stallsOwn = 0.95

// Observation says how much a comparison could see of stalls.
type Observation struct {
	// Seconds is the time under load of the new build, and Rate the mean rate of the open loop.
	Seconds float64 `json:"seconds"`
	Rate    float64 `json:"rate"`
	// Responses is the mean number of the new build's operations in one open loop.
	Responses float64 `json:"responses"`
	// PausedSeconds is how long the host was paused or its disk stalled.
	PausedSeconds float64 `json:"paused_seconds"`
	// Stalled is the number of blocks with a stall in each arm.
	Stalled [arms]int `json:"stalled"`
	// Connections describes the concurrent phase of all clusters.
	Connections connpool.Usage `json:"connections,omitzero"`
}

func observe(blocks []Block) (o Observation) {
	for i := range blocks {
		b := &blocks[i]
		for _, round := range b.Concurrent.Rounds {
			for _, turn := range round.Turns {
				o.Connections.Add(turn.Connections)
			}
		}

		if b.Rate == 0 {
			continue
		}

		o.Rate += b.Rate / float64(len(blocks))
		o.PausedSeconds += b.PausedSeconds
		ok, failed := b.Open.operations(New)
		o.Responses += float64(ok+failed) / float64(len(blocks))
		for _, p := range b.phases() {
			o.Seconds += p.seconds(New)
		}

		for arm, totals := range b.Open.Totals {
			if totals.Values[metric.Stalls] > 0 {
				o.Stalled[arm]++
			}
		}
	}

	return o
}

// gateStalls decides the row of the metric Stalls, and returns its outcome. A rare stall is absent from most blocks, so
// a mean of logarithms would dilute it and a t test does not apply. The row compares the pooled shares instead.
//
// The row passes only if an upper bound of the share is within the limit, so that a chance dip does not end the
// comparison. The bound treats the blocks in which the new build stalls alone as a Poisson count.
//
// An estimate beyond the limit is suspected. It is a regression once a sequential sign test shows that the new build
// stalls alone more often than the copies of the base. The test needs only that identical arms are exchangeable.
func gateStalls(row *Row, m gated, blocks []Block, comparisons int) Outcome {
	var pooled [arms]float64
	count := 0
	excess := 0.0
	seconds := observe(blocks).Seconds
	evidence := 1.0 // a likelihood ratio; by Ville's inequality, it reaches 1/alpha with a probability of at most alpha
	for i := range blocks {
		share := func(arm Arm) float64 { return blocks[i].Open.Totals[arm%arms].Values[metric.Stalls] }
		for arm := range arms {
			pooled[arm] += share(arm) / float64(len(blocks))
			switch alone := share(arm) > (1+row.Limit)*max(m.AB.Minimum, share(arm+1), share(arm+2)); {
			case alone && arm == New:
				evidence *= stallsOwn / (1.0 / 3)
				count, excess = count+1, excess+(share(New)-(share(Base)+share(Control))/2)/float64(len(blocks))
			case alone:
				evidence *= (1 - stallsOwn) / (2.0 / 3)
			}
		}
	}

	row.Base, row.New = (pooled[Base]+pooled[Control])/2, pooled[New]
	row.Ratio = max(m.AB.Minimum, row.New) / max(m.AB.Minimum, row.Base)
	row.Low = 0
	row.High = 0
	row.Detectable = 0

	// Unless the metric is named, the margin is one standard error, so that one chance stall does not cost minutes.
	margin := math.Sqrt(float64(count))
	if row.Required {
		_, high := stats.Poisson(count)
		margin = high - float64(count)
	}

	perStall := max(excess/float64(max(1, count)), 100*StallMin.Seconds()/max(seconds, observedMin))
	switch {
	case len(blocks) < stats.BlocksMin:
		return Inconclusive
	case seconds >= observedMin && row.New+margin*perStall <= (1+row.Limit)*max(m.AB.Minimum, row.Base):
		return Pass
	case row.Ratio <= 1+row.Limit:
		return Inconclusive
	case evidence >= float64(comparisons)/stats.FalseAlarmRate:
		return Regression
	}

	return Suspected
}
