package overview_test

import (
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	index "github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/reports/internal/answer"
	"github.com/raftmark/raftmark/reports/internal/chapter/overview"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/reports/internal/steady"
)

// simulateParts returns seven paired rounds of the parts latency and capacity, in which QUIC is slower by a factor.
// Each value has its own noise of 10%, so that equivalence rarely hides a false difference.
func simulateParts(random *rand.Rand, quic float64) (latency, capacity overview.Part) {
	var hosts []float64
	for range 7 {
		hosts = append(hosts, math.Exp(.2*random.NormFloat64()))
	}

	light := &result.Result{Summary: result.Summary{Verdict: result.VerdictOK}}
	closed := new(*light)
	for i, transport := range []string{"tcp", "tls", "quic"} {
		a := result.Arm{Name: "transport=" + transport, Config: map[string]any{"interleave": "slices"}}
		b := a
		a.Steady = &result.Steady{}
		for round, host := range hosts {
			noisy := func(v float64) float64 {
				return v * host * []float64{1, 1, quic}[i] * math.Exp(.1*random.NormFloat64())
			}
			a.SteadyRuns = append(a.SteadyRuns, result.SteadyRun{
				Run:        round + 1,
				CommitUs:   result.Quantiles{N: 1000, P50: new(noisy(400)), P99: new(noisy(2000))},
				ResponseUs: result.Quantiles{N: 1000, P50: new(noisy(600)), P99: new(noisy(3000))},
			})
			b.ClosedRuns = append(b.ClosedRuns,
				[]result.ClosedPoint{{Proposers: 256, PerS: 1e6 / noisy(10), CPUUsPerOp: noisy(20)}})
		}

		b.Closed = result.ClosedMedians(b.ClosedRuns)
		light.Summary.Arms = append(light.Summary.Arms, a)
		closed.Summary.Arms = append(closed.Summary.Arms, b)
	}
	return overview.Part{Name: index.Latency, Study: model.New(light)},
		overview.Part{Name: index.Capacity, Study: model.New(closed)}
}

// countClaims returns how many of n simulated titles of each kind claim a difference.
func countClaims(n int, quic float64) map[string]int {
	random := rand.New(rand.NewPCG(1, 2))
	deployment := index.Index{
		Parts:      map[string]string{index.Latency: "latency"},
		Compared:   "transport",
		Deployment: &index.Deployment{},
	}
	usual := index.Index{Parts: deployment.Parts}

	claims := map[string]int{}
	for range n {
		latency, capacity := simulateParts(random, quic)
		for kind, title := range map[string]string{
			"overview":   overview.New([]overview.Part{latency, capacity}, usual).Title,
			"deployment": overview.New([]overview.Part{latency}, deployment).Title,
			"part":       answer.Of(latency.Study, steady.Metrics(latency.Study)).Title,
		} {
			claims[kind] += strings.Count(title, " beats ")
		}
	}
	return claims
}

// Without the correction, about 20% of the titles would claim a difference.
func TestTitlesOfIdenticalArmsRarelyClaimADifference(t *testing.T) {
	race.SkipSequential(t)
	t.Parallel()
	const results, controls = 400, 10
	for kind, n := range countClaims(results, 1) {
		t.Logf("%s: %d of %d titles claim a difference", kind, n, results)
		if n > results*5/100 {
			t.Errorf("%s: got a difference in %d of %d titles of identical arms, want at most 5%%", kind, n, results)
		}
	}
	for kind, n := range countClaims(controls, 1.6) {
		if n < controls {
			t.Errorf("%s: got a difference of 60%% in %d of %d titles, want all", kind, n, controls)
		}
	}
}

func TestTitleIgnoresADifferenceInAnotherRow(t *testing.T) {
	t.Parallel()
	r, _ := renderOverview(t, reporttest.Overview{QUIC: 1, Latency: func(a *result.Arm) {
		for _, run := range a.SteadyRuns {
			if a.Name == "transport=quic" {
				*run.CommitUs.P99 *= 2
			}
		}
	}})
	reporttest.Contains(t, r.Document.Title, "equal within 10% in p50 commit latency", "!p99")
	reporttest.Contains(t, r.Document.Lead, "TLS beats QUIC, whose p99 commit latency")
}

func TestTitleSaysWhyItDoesNotClaimADifferenceOfTheTable(t *testing.T) {
	t.Parallel()
	r, _ := renderOverview(t, reporttest.Overview{Latency: func(a *result.Arm) {
		for i, run := range a.SteadyRuns {
			if a.Name == "transport=quic" {
				*run.CommitUs.P50 *= []float64{.85, 1 / .85}[i%2]
			}
		}
	}})
	reporttest.Contains(t, cell(t, r, "p50 commit latency", "QUIC ÷ TLS"), "1.25 [1.0", "worse")
	reporttest.Contains(t, r.Document.Title,
		"The difference in p50 commit latency between TLS and QUIC may be chance, given 4 comparisons")
}
