package overview

import (
	"errors"
	"math"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/exit"
)

// loadedShare is the load of the part failover-loaded, as a share of the sustained throughput. It leaves the two
// remaining nodes enough capacity to serve the backlog of an outage.
const loadedShare = 0.5

// curveShares returns the rates of the latency curve, as shares of the sustained throughput.
func curveShares() []float64 { return []float64{0.1, 0.25, 0.5, 0.75, 1} }

// plannedRates stand for the rates of the curve until they are known. A scenario file keeps its own.
func plannedRates() (rates []scenario.Rate) {
	for _, share := range curveShares() {
		rates = append(rates, scenario.Rate(share))
	}
	return rates
}

const (
	// Rates that are less than curveStepMin apart would give the same point twice.
	curveStepMin = 1.25
	// A point lasts long enough for curveOperations, which give a p99, but at most for curveLengthMax.
	curveOperations, curveLengthMax = 500, 3 * time.Second
)

// throughputs returns the throughput of each quotable arm of a closed loop, in ascending order.
func throughputs(summary result.Summary) (perS []float64) {
	for i := range summary.Arms {
		arm := &summary.Arms[i]
		if peak := analysis.Peak(arm).PerS; peak > 0 && !summary.Has(arm.Name, result.SeverityInvalid) {
			perS = append(perS, peak)
		}
	}
	slices.Sort(perS)
	return perS
}

// setCurveRates gives the open loop of a part its rates, or removes it if no throughput is known. All arms get the same
// rates. If the arms differ much, each contributes its own shares, so that each curve reaches its arm's limit.
func setCurveRates(s *scenario.Scenario, sustained []float64) {
	var candidates []scenario.Rate
	for _, perS := range sustained {
		for _, share := range curveShares() {
			candidates = append(candidates, roundRate(share*perS))
		}
	}
	if len(candidates) == 0 {
		s.Open = nil
		return
	}

	open := *s.Open // the caller's scenario shares the section
	open.Rates = nil
	for _, rate := range slices.Backward(slices.Sorted(slices.Values(candidates))) {
		if len(open.Rates) == 0 || rate*curveStepMin <= open.Rates[0] {
			open.Rates = slices.Insert(open.Rates, 0, rate)
		}
	}

	enough := time.Duration(curveOperations / float64(open.Rates[0]) * float64(time.Second))
	open.Duration = max(open.Duration, scenario.Duration(min(enough, curveLengthMax).Round(100*time.Millisecond)))
	s.Open = &open
}

// setLoadedRate sets the scenario's rate to loadedShare of the lowest sustained throughput.
func setLoadedRate(s *scenario.Scenario, sustained []float64) error {
	if len(sustained) == 0 {
		return exit.Error{
			Code: exit.Invalid,
			Err:  errors.New("skipped, because " + overview.Sustained + " has no valid throughput"),
		}
	}
	s.Load.Rate = roundRate(loadedShare * sustained[0])
	return nil
}

// roundRate rounds to a whole number of two significant digits, so that repeats often get the same rate.
func roundRate(perS float64) scenario.Rate {
	unit := math.Pow(10, max(0, math.Floor(math.Log10(perS))-1))
	return scenario.Rate(min(1e6, max(1, math.Round(perS/unit)*unit)))
}
