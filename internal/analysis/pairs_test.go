package analysis

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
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
			steadyRun.ResponseUs = result.Quantiles{P50: ptr(hostLatency), P99: ptr(2 * hostLatency)}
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
	i := slices.IndexFunc(rankings, func(k Ranking) bool { return k.Name == TailMean })
	if lastPair := r.Summary.Sequential.Pairs[3]; math.Abs(rankings[i].Others[0].Low**lastPair.High-1) > 1e-9 {
		t.Errorf("got ranking %+v, want a lower confidence limit that is the reciprocal of the pair's upper limit %g",
			rankings[i], *lastPair.High)
	}
	// Packet loss is only modeled for TCP but is real for QUIC, so these two arms must not be paired.
	for i, transport := range []string{"tcp", "quic"} {
		r.Summary.Arms[2+i].Config = map[string]any{"transport": transport, "link": map[string]any{"loss": 0.01}}
	}
	if Decide(r); len(r.Summary.Sequential.Pairs) != 2 {
		t.Errorf("TCP and QUIC with packet loss: got pairs %+v, want only the pairs without packet loss",
			r.Summary.Sequential.Pairs)
	}
	if got := Conditions([]string{"rtt=1ms,v=a", "rtt=2ms,v=a"}); got != nil {
		t.Errorf("got conditions %q, want none, because the round-trip time is the only parameter left to compare", got)
	}
}
