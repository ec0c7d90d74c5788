package analysis

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
)

// Decide compares the arms (configurations) of a benchmark in pairs. It must pair two arms only if they ran under the
// same network conditions, here the same packet loss.
func TestDecideComparesAlternativesUnderEqualConditions(t *testing.T) {
	r := &result.Result{Summary: result.Summary{Sequential: &result.Sequential{}}}
	for i, name := range []string{"loss=0,v=a", "loss=0,v=b", "loss=1%,v=a", "loss=1%,v=b"} {
		arm := result.Arm{Name: name, Steady: &result.Steady{}}
		for run := 1; run <= 12; run++ {
			hostLatency := float64(1000*run) * (1 + 0.01*math.Sin(float64(run*(i+1))))
			steadyRun := result.SteadyRun{Run: run, TailMeanUs: hostLatency * []float64{3, 3, 9, 6}[i]}
			steadyRun.ResponseUs = result.Quantiles{P50: new(hostLatency), P99: new(2 * hostLatency)}
			if run == i+1 { // one run with an unreliable (inflated) p99 must not exclude the whole metric
				steadyRun.Inflated = "p99"
			}
			arm.SteadyRuns = append(arm.SteadyRuns, steadyRun)
		}
		r.Summary.Arms = append(r.Summary.Arms, arm)
	}

	Decide(r)
	var got []string
	for _, p := range r.Summary.Sequential.Pairs {
		got = append(got, fmt.Sprintf("%s %s %s %.1f %s", p.Metric, p.From, p.To, p.Ratio, p.Outcome))
	}
	if want := []string{
		"response.p50 loss=0,v=a loss=0,v=b 1.0 equivalent", "response.p50 loss=1%,v=a loss=1%,v=b 1.0 equivalent",
		"tail_mean loss=0,v=a loss=0,v=b 1.0 equivalent", "tail_mean loss=1%,v=a loss=1%,v=b 0.7 better",
	}; !slices.Equal(got, want) {
		t.Errorf("got pairs %q, want %q", got, want)
	}

	// The ranking compares the same two arms as the last pair, but in the opposite direction.
	_, rankings := EffectsAmong(r, func(arm string) bool { return strings.HasPrefix(arm, "loss=1%") })
	i := slices.IndexFunc(rankings, func(k Ranking) bool { return k.Name == metric.TailMean })
	if lastPair := r.Summary.Sequential.Pairs[3]; math.Abs(rankings[i].Others[0].Low**lastPair.High-1) > 1e-9 {
		t.Errorf("got ranking %+v, want a lower confidence limit that is the reciprocal of the pair's upper limit %g",
			rankings[i], *lastPair.High)
	}

	// Packet loss is only modeled for TCP but is real for QUIC, so these two arms must not be paired.
	for i, transport := range []string{"tcp", "quic"} {
		r.Summary.Arms[2+i].Config = map[string]any{"transport": transport, "link": map[string]any{"loss": 0.01}}
	}

	Decide(r)
	if len(r.Summary.Sequential.Pairs) != 2 {
		t.Errorf("TCP and QUIC with packet loss: got pairs %+v, want only the pairs without packet loss",
			r.Summary.Sequential.Pairs)
	}
	if got := Conditions([]string{"rtt=1ms,v=a", "rtt=2ms,v=a"}); got != nil {
		t.Errorf("got conditions %q, want none, because the round-trip time is the only parameter left to compare", got)
	}
}

// roundsResult returns a result with two arms whose latencies have the given ratio in each round. The rounds that long
// lists have enough operations for a long run.
func roundsResult(s *result.Sequential, ratios []float64, long ...int) *result.Result {
	r := &result.Result{Summary: result.Summary{Sequential: s}}
	for i, name := range []string{"v=a", "v=b"} {
		arm := result.Arm{Name: name, Steady: &result.Steady{}}
		for round, ratio := range ratios {
			us := float64(1000+500*(round%7)) * math.Pow(ratio*(1+0.01*math.Sin(float64(round))), float64(i))
			run := result.SteadyRun{Run: round + 1, TailMeanUs: 3 * us}
			run.ResponseUs = result.Quantiles{N: LongRunOperations - 1, P50: new(us), P99: new(2 * us)}
			if slices.Contains(long, round+1) {
				run.ResponseUs.N++
			}
			arm.SteadyRuns = append(arm.SteadyRuns, run)
		}
		r.Summary.Arms = append(r.Summary.Arms, arm)
	}
	return r
}

func TestTailIsEquivalentOnlyIfLongRunsAgree(t *testing.T) {
	quiet := func(n int) []float64 { return slices.Repeat([]float64{1}, n) }
	for _, c := range []struct {
		name      string
		precision float64
		ratios    []float64
		long      []int
		outcome   string
		needsLong bool
	}{
		{"earlier release", 0, quiet(20), nil, "equivalent", false},
		{"short rounds", 0.05, quiet(20), nil, "inconclusive", true},
		{"short rounds that differ", 0.05, slices.Repeat([]float64{2}, 20), nil, "worse", false},
		{"one long round", 0.05, quiet(20), []int{7}, "equivalent", false},
		{"a stall and 60 short rounds", 0.05, append(quiet(60), 30), []int{61}, "inconclusive", false},
		{"a stall and 900 short rounds", 0.05, append(quiet(900), 30), []int{901}, "inconclusive", true},
	} {
		r := roundsResult(&result.Sequential{Precision: c.precision}, c.ratios, c.long...)
		Decide(r)
		tail := r.Summary.Sequential.Pairs[1]
		if tail.Outcome != c.outcome || tail.NeedsLongRun != c.needsLong || r.Summary.Sequential.Pairs[0].NeedsLongRun {
			t.Errorf("%s: got %+v, want %s and NeedsLongRun = %t, for the tail only", c.name, r.Summary.Sequential.Pairs,
				c.outcome, c.needsLong)
		}
		effects, _ := Effects(r)
		for _, e := range effects {
			if e.Metric != metric.ResponseP50 && (e.Outcome != c.outcome || e.NeedsLongRun != c.needsLong) {
				t.Errorf("%s: got effect %+v, want %s and NeedsLongRun = %t", c.name, e, c.outcome, c.needsLong)
			}
		}
	}
}

func TestDecidedPairStaysOpenUntilItIsPrecise(t *testing.T) {
	for precision, want := range map[float64]int{0: 0, 0.05: 2, 0.5: 0} {
		r := roundsResult(&result.Sequential{Precision: precision}, slices.Repeat([]float64{1.8, 2.2}, 6))
		Decide(r)
		if pairs := r.Summary.Sequential.Pairs; len(Open(pairs)) != want || len(Inconclusive(pairs)) > 0 {
			t.Errorf("precision %g: got %+v, want both pairs decided and %d open", precision, pairs, want)
		}
	}
}

// Without a precision, only the outcome ends the rounds. The printed interval excludes 1 before the corrected one does.
func TestPairStaysOpenUntilItsCorrectedIntervalDecides(t *testing.T) {
	unconfirmed := 0
	for rounds := 3; rounds < 30; rounds++ {
		r := roundsResult(&result.Sequential{}, slices.Repeat([]float64{1.1, 1.9}, 15)[:rounds])
		Decide(r)
		table := Tabulate(r)
		p := r.Summary.Sequential.Pairs[0]
		from, _ := table.Arm(p.From).Value(p.Metric, p.At)
		to, _ := table.Arm(p.To).Value(p.Metric, p.At)

		decided := Quotient(stats.Rule{Comparisons: len(r.Summary.Sequential.Pairs)}, from, to).Differs()
		if open := len(Open([]result.Pair{p})) > 0; open == decided {
			t.Errorf("%d rounds: got %+v, want it open: %t", rounds, p, !decided)
		}
		if !decided && Comparison(p.Estimate).Differs() {
			unconfirmed++
		}
	}
	if unconfirmed == 0 {
		t.Error("got no round in which only the printed interval excludes 1")
	}
}

func TestSlicesAndRoundsWithoutBudgetArePaired(t *testing.T) {
	for interleave, want := range map[string]string{"slices": "worse", "rounds": "worse", "runs": "inconclusive"} {
		r := roundsResult(nil, []float64{1.2, 1.2, 1.2})
		for i := range r.Summary.Arms {
			r.Summary.Arms[i].Config = map[string]any{"interleave": interleave}
		}
		if effects, _ := Effects(r); effects[0].Outcome != want {
			t.Errorf("%s: got %+v, want %s", interleave, effects[0], want)
		}
	}
}

func TestOverloadedArmIsRuledOutAfterTwoRounds(t *testing.T) {
	for _, c := range []struct {
		rounds     int
		overloaded []string
		wantPaired bool
	}{{1, []string{"v=b"}, true}, {2, []string{"v=b"}, false}, {2, []string{"v=a", "v=b", "v=c"}, true}} {
		r := &result.Result{Summary: result.Summary{Sequential: &result.Sequential{}, Verdict: result.VerdictInvalid}}
		for _, name := range []string{"v=a", "v=b", "v=c"} {
			arm := result.Arm{Name: name, Steady: &result.Steady{}}
			for run := 1; run <= c.rounds; run++ {
				arm.SteadyRuns = append(arm.SteadyRuns,
					result.SteadyRun{Run: run, OfferedPerS: 100, AchievedPerS: 50, ResponseUs: result.Quantiles{P50: new(1e3)}})
			}
			r.Summary.Arms = append(r.Summary.Arms, arm)
		}
		for _, name := range c.overloaded {
			r.Summary.Findings = append(r.Summary.Findings, result.Finding{Arm: name, Severity: result.SeverityOverload})
		}

		Decide(r)
		pairs := r.Summary.Sequential.Pairs
		paired := slices.ContainsFunc(pairs, func(p result.Pair) bool { return p.From == "v=b" || p.To == "v=b" })
		if paired != c.wantPaired || len(pairs) == 0 {
			t.Errorf("%+v: got the pairs %+v", c, pairs)
		}
	}
}
