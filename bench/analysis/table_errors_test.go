package analysis

import (
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/stats"
)

var attempts = flag.Int("attempts", 200, "results per design in the tests of the table's error rate")

// identicalArms returns the names of two to six arms on one or two axes. The second axis may be a condition.
func identicalArms(random *rand.Rand) (names []string) {
	if random.IntN(2) == 0 {
		for i := range 2 + random.IntN(5) {
			names = append(names, fmt.Sprint("v=", i))
		}
		return names
	}

	second := []string{"w", "rtt"}[random.IntN(2)]
	for i := range 4 + 2*random.IntN(2) {
		names = append(names, fmt.Sprintf("v=%d,%s=%d", i/2, second, i%2))
	}
	return names
}

// addRound adds a run to each running arm. The noise is large enough that equivalence rarely hides a false difference.
// One run in 20 has a stall that triples its p99.
func addRound(random *rand.Rand, r *result.Result, host float64, running func(arm int) bool) {
	noisy := func(us, deviation float64) float64 { return us * math.Exp(deviation*random.NormFloat64()) }
	for i := range r.Summary.Arms {
		if arm := &r.Summary.Arms[i]; running(i) {
			p50 := noisy(500*host, 0.1)
			p99 := noisy(4*p50, 0.2)
			if random.IntN(20) == 0 {
				p99 *= 3
			}
			arm.SteadyRuns = append(arm.SteadyRuns, result.SteadyRun{
				Run:        len(arm.SteadyRuns) + 1,
				ResponseUs: result.Quantiles{P50: &p50, P99: &p99},
			})
		}
	}
}

// simulateIdenticalArms returns the result of an A/A test. Paired rounds share a host whose speed drifts. With a
// budget, an arm leaves once its pairs are closed, which a wide precision makes frequent, or at a random round.
func simulateIdenticalArms(random *rand.Rand, design string) *result.Result {
	r := resultOf()
	rounds := 3 + random.IntN(10)
	var last []int
	for _, name := range identicalArms(random) {
		arm := result.Arm{Name: name, Steady: &result.Steady{}, Config: map[string]any{"interleave": "runs"}}
		if design != "unpaired" {
			arm.Config["interleave"] = "rounds"
		}
		r.Summary.Arms = append(r.Summary.Arms, arm)
		last = append(last, min(rounds, 3+random.IntN(2*rounds)))
	}
	if design == "budget" || design == "wide precision" {
		precision := map[string]float64{"budget": stats.DefaultPrecision, "wide precision": 0.3}[design]
		r.Summary.Sequential = &result.Sequential{Precision: precision, Metrics: DecisiveMetrics()}
	}

	host := 1.0
	for round := 1; round <= rounds; round++ {
		if design != "unpaired" {
			host *= math.Exp(0.2 * random.NormFloat64())
		}
		addRound(random, r, host, func(arm int) bool { return round <= last[arm] })
		if design != "wide precision" || round < stats.BlocksMin {
			continue
		}

		Decide(r)
		open := Open(r.Summary.Sequential.Pairs)
		for i, arm := range r.Summary.Arms {
			if !slices.ContainsFunc(open, func(p result.Pair) bool { return p.From == arm.Name || p.To == arm.Name }) {
				last[i] = min(last[i], round)
			}
		}
	}

	if s := r.Summary.Sequential; s != nil {
		for _, arm := range r.Summary.Arms {
			if len(arm.SteadyRuns) == rounds {
				s.Final = append(s.Final, arm.Name)
			}
		}
		Decide(r)
	}
	return r
}

// For a precise rate: go test ./bench/analysis -run IdenticalArms -v -attempts 5000
func TestIdenticalArmsRarelyDiffer(t *testing.T) {
	for i, design := range []string{"unpaired", "paired", "budget", "wide precision"} {
		random := rand.New(rand.NewPCG(1, uint64(i)))
		next := func() *result.Result { return simulateIdenticalArms(random, design) }
		missed := checkErrorRate(t, design, errorRate, next)

		// An early stop widens an interval. Otherwise, far fewer misses than 5% would reveal a correction.
		if fixed := design == "unpaired" || design == "paired"; missed > 1.3*errorRate || (fixed && missed < errorRate/2) {
			t.Errorf("%s: got %.1f%% of the intervals without 1, want about 5%%", design, 100*missed)
		}
	}
}
