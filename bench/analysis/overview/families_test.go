package overview

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/internal/stats"
)

var transports = []string{"transport=tcp", "transport=tls", "transport=quic"}

// simulation describes the parts latency and capacity of an overview.
type simulation struct {
	levels []float64 // the true throughput of each level of the closed loop
	quic   float64   // the factor by which QUIC is slower
}

// run simulates five rounds. The host's speed varies by 20% between rounds, and each value by a further 3%.
func (s simulation) run(random *rand.Rand) (latency, capacity *result.Result) {
	const rounds = 5
	families := Families(map[string][]string{Latency: transports, Capacity: transports})
	latency = &result.Result{Summary: result.Summary{Families: families[Latency]}}
	capacity = &result.Result{Summary: result.Summary{Families: families[Capacity]}}

	var hosts []float64
	for range rounds {
		hosts = append(hosts, math.Exp(.2*random.NormFloat64()))
	}

	for i, name := range transports {
		light := result.Arm{Name: name, Config: map[string]any{"interleave": "slices"}}
		closed := light
		light.Steady = &result.Steady{}
		for round, host := range hosts {
			slowness := func() float64 { return host * []float64{1, 1, s.quic}[i] * math.Exp(.03*random.NormFloat64()) }
			light.SteadyRuns = append(light.SteadyRuns, result.SteadyRun{
				Run:        round + 1,
				CommitUs:   result.Quantiles{N: 1000, P50: new(400 * slowness())},
				ResponseUs: result.Quantiles{N: 1000, P50: new(600 * slowness())},
			})

			var points []result.ClosedPoint
			for level, perS := range s.levels {
				points = append(points, result.ClosedPoint{Proposers: 256 << level, PerS: perS / slowness()})
			}
			closed.ClosedRuns = append(closed.ClosedRuns, points)
		}

		closed.Closed = result.ClosedMedians(closed.ClosedRuns)
		latency.Summary.Arms = append(latency.Summary.Arms, light)
		capacity.Summary.Arms = append(capacity.Summary.Arms, closed)
	}

	return latency, capacity
}

// ratioOf returns the ratio of two transports in a result's table.
func ratioOf(r *result.Result, key analysis.Key, from, to int) (stats.Comparison, bool) {
	ratio, ok := analysis.Tabulate(r).Ratio(key.Name, key.At, transports[from], transports[to])
	return analysis.Comparison(ratio.Estimate), ok
}

func peakKey(r *result.Result) analysis.Key {
	if analysis.HasLevels(r) {
		return analysis.Key{Name: metric.Throughput, At: analysis.BestLevel}
	}
	return analysis.AtPeak(&r.Summary.Arms[0], metric.Throughput)
}

// headline returns the commit p50 and the peak as TLS ÷ TCP, and then as QUIC ÷ TLS.
func headline(t *testing.T, latency, capacity *result.Result) (all []stats.Comparison) {
	t.Helper()
	for i := range transports[1:] {
		commit, hasCommit := ratioOf(latency, analysis.Key{Name: metric.CommitP50}, i, i+1)
		peak, hasPeak := ratioOf(capacity, peakKey(capacity), i, i+1)
		if !hasCommit || !hasPeak {
			t.Fatalf("%s: got a commit ratio: %t, and a peak ratio: %t; want both", transports[i+1], hasCommit, hasPeak)
		}
		all = append(all, commit, peak)
	}
	return all
}

func excludesOne(c stats.Comparison) bool { return c.Low > 1 || c.High < 1 }

func TestHeadlineFamilyKeepsItsErrorRate(t *testing.T) {
	for name, levels := range map[string][]float64{
		"one level":          {200_000},
		"three equal levels": {200_000, 200_000, 200_000},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			need.FullSuite(t)
			race.SkipSequential(t)
			const overviews, controls = 400, 20
			random := rand.New(rand.NewPCG(1, 2))

			claims := 0
			for range overviews {
				latency, capacity := simulation{levels: levels, quic: 1}.run(random)
				if slices.ContainsFunc(headline(t, latency, capacity), excludesOne) {
					claims++
				}
			}

			found := 0
			for range controls {
				latency, capacity := simulation{levels: levels, quic: 1.23}.run(random)
				if all := headline(t, latency, capacity); all[2].Outcome == stats.Worse && all[3].Outcome == stats.Worse {
					found++
				}
			}

			// The bounds are 2.5 standard errors from 5%. Uncorrected intervals would give about 70 claims. Far fewer than 5%
			// would mean that the intervals are wider than the family needs.
			t.Logf("%d of %d false claims; %d of %d differences found", claims, overviews, found, controls)
			if claims < 9 || claims > 31 {
				t.Errorf("got a claim in %d of %d overviews without a difference, want about 5%%", claims, overviews)
			}
			if found < controls*9/10 {
				t.Errorf("got both ratios decided in %d of %d overviews with a difference of 23%%, want 90%%", found, controls)
			}
		})
	}
}

func TestHeadlineIntervalIsTheSameEverywhere(t *testing.T) {
	latency, _ := simulation{quic: 1.23}.run(rand.New(rand.NewPCG(3, 4)))
	key := analysis.Key{Name: metric.CommitP50}
	group := func(arm int) stats.Group {
		v, _ := analysis.Tabulate(latency).Arms[arm].Value(key.Name, key.At)
		return v.Sample
	}
	check := func(where string, got stats.Comparison, from, comparisons int) {
		t.Helper()
		want := stats.Rule{Comparisons: comparisons}.Compare(group(from), group(2))
		if math.Abs(got.Low-want.Low)+math.Abs(got.High-want.High) > 1e-9 {
			t.Errorf("%s: got %s, want %s, as for %d comparisons", where, got.Bounds(), want.Bounds(), comparisons)
		}
	}

	ratio := func(from int) stats.Comparison {
		c, _ := ratioOf(latency, key, from, 2)
		return c
	}

	check("QUIC ÷ TLS", ratio(1), 1, 4)
	check("QUIC ÷ TCP, which is not in the headline", ratio(0), 0, 8)

	// An invalid arm leaves both the family and the other pair as they were.
	invalid := result.NewFinding(finding.NothingMeasured, 0, nil)
	invalid.Arm = transports[0]
	latency.Summary.Findings = []result.Finding{invalid}
	check("without TCP", ratio(1), 1, 4)

	effects, rankings := analysis.EffectsAmong(latency, func(string) bool { return true })
	effect := effects[slices.IndexFunc(effects, func(e result.Effect) bool { return e.Metric == key.Name })]
	ranking := rankings[slices.IndexFunc(rankings, func(k analysis.Ranking) bool { return k.Key == key })]
	check("the stored effect", analysis.Comparison(effect.Estimate), 1, 4)
	check("the ranking", ranking.Others[0].Comparison, 1, 4)

	// A result of an earlier release has no families, and keeps its correction.
	latency.Summary.Findings = nil
	latency.Summary.Families = nil
	check("without families", ratio(1), 1, 6)
}

func TestLevelWithEveryPeakHasTheHeadlineInterval(t *testing.T) {
	_, capacity := simulation{levels: []float64{100_000, 200_000}, quic: 1.23}.run(rand.New(rand.NewPCG(5, 6)))
	arms := capacity.Summary.Arms
	peak, _ := ratioOf(capacity, peakKey(capacity), 1, 2)

	for i, level := range arms[1].Closed {
		key := analysis.Key{Name: metric.Throughput, At: analysis.ClosedPoint(level)}
		c, _ := ratioOf(capacity, key, 1, 2)
		isPeak := i == 1
		if (c == peak) != isPeak || analysis.InHeadline(capacity, key, transports[1], transports[2]) != isPeak {
			t.Errorf("%s: got %s next to the peak's %s; want them equal: %t", key.At, c.Bounds(), peak.Bounds(), isPeak)
		}
	}
}
