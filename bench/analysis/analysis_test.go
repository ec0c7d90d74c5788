package analysis

import (
	"fmt"
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/stats"
)

// comparedRuns is what a comparison takes from a series.
type comparedRuns struct {
	Key
	stats.Group
	Missing int
}

// comparedOf returns the series of an arm that have anything to compare, with the runs that of selects.
func comparedOf(r *result.Result, arm *result.Arm, of func(*result.Series) result.Runs) (all []comparedRuns) {
	for _, s := range Samples(r, arm) {
		if runs := of(s); s.Compared && len(runs.Values) > 0 {
			all = append(all, comparedRuns{Key{s.Metric, s.Point}, runs.Group, runs.Missing})
		}
	}
	return all
}

func TestMetricsOfEachExperimentKind(t *testing.T) {
	metricOf := func(name, pointName string, values ...float64) comparedRuns {
		return comparedRuns{Key: Key{name, pointName}, Values: values}
	}
	const closedLoopPoint, leaderKill = "proposers=8,payload=128B", faultkind.LeaderKill
	point := result.ClosedPoint{Proposers: 8, PayloadBytes: 128, PerS: 900, P50Us: 70}

	for name, c := range map[string]struct {
		arm  result.Arm
		r    result.Result
		want []comparedRuns
	}{
		"steady load with one run and too few samples for a p99": {
			arm:  result.Arm{Steady: &result.Steady{AchievedPerS: 100, ResponseUs: result.Quantiles{P50: new(5.0)}}},
			want: []comparedRuns{metricOf(metric.ResponseP50, "", 5)},
		},
		"closed loop": {
			arm: result.Arm{ClosedRuns: [][]result.ClosedPoint{{point}, {point}}},
			want: []comparedRuns{metricOf(metric.Throughput, closedLoopPoint, 900, 900),
				metricOf(metric.ServiceP50, closedLoopPoint, 70, 70)},
		},
		"saturation search": {
			arm: result.Arm{Saturation: &result.Saturation{
				Step: 1.2,
				Runs: []result.SaturationRun{
					{KneePerS: new(500.0), Bound: result.BoundGenerator}, {Bound: result.BoundSystem},
				},
			}},
			want: []comparedRuns{{
				Key:    Key{metric.Throughput, Knee},
				Values: []float64{500}, LowerBound: true, Step: 1.2,
				Missing: 1,
			}},
		},
		"fault trials": {
			arm: result.Arm{Faults: []result.FaultSummary{{Kind: leaderKill}, {Kind: faultkind.NoOp}}},
			r: result.Result{Trials: []result.Trial{
				{Kind: leaderKill, OutageMs: 3, LeaderlessMs: 2}, {Kind: leaderKill, OutageMs: 9, NoFailoverMs: 7},
				{Kind: faultkind.NoOp, OutageMs: 1}, {Arm: "other", Kind: leaderKill, OutageMs: 1},
			}},
			want: []comparedRuns{
				{Key: Key{metric.Outage, leaderKill}, Values: []float64{3000, 7000}, LowerBound: true},
				{Key: Key{metric.Leaderless, leaderKill}, Values: []float64{2000}, Missing: 1},
			},
		},
		"transport benchmark": {
			r: result.Result{Exchange: []result.ExchangeRow{
				{Mode: "echo", SizeBytes: 1, InFlight: 1, P50Us: 20}, {Mode: "echo", SizeBytes: 1, InFlight: 8, PerS: 99},
				{Mode: "echo", SizeBytes: 1, InFlight: 8, PerS: 1, Foreign: 0.5}, {Mode: "connect", P50Us: 1},
			}},
			want: []comparedRuns{
				metricOf(metric.ServiceP50, ExchangePoint("echo", 1, 1), 20),
				metricOf(metric.Throughput, ExchangePoint("echo", 1, 8), 99),
			},
		},
	} {
		if got := comparedOf(&c.r, &c.arm, (*result.Series).Undisturbed); !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}

// syntheticMatrix returns a result with one arm for each of the 2×2×2 combinations of the parameters (axes) a, b and c.
// Each measurement has 10% noise, and b=1 multiplies the latencies by factor.
func syntheticMatrix(random *rand.Rand, runs int, factor float64) *result.Result {
	r := &result.Result{}
	for i := range 8 {
		arm := result.Arm{Name: fmt.Sprintf("a=%d,b=%d,c=%d", i&1, i>>1&1, i>>2), Steady: &result.Steady{}}
		withNoise := func(v float64) *float64 {
			return new(v * math.Pow(factor, float64(i>>1&1)) * math.Exp(0.1*random.NormFloat64()))
		}
		for range runs {
			arm.SteadyRuns = append(arm.SteadyRuns, result.SteadyRun{
				AchievedPerS: 1e6 / *withNoise(1000),
				ResponseUs:   result.Quantiles{P50: withNoise(500), P99: withNoise(2000)},
			})
		}
		r.Summary.Arms = append(r.Summary.Arms, arm)
	}
	return r
}

func TestEffectsFalsePositiveAndDetectionRates(t *testing.T) {
	const matrices = 200
	random := rand.New(rand.NewPCG(1, 2))
	falsePositives := 0
	detections := 0
	for i := range matrices {
		if _, best := Effects(syntheticMatrix(random, 3+i%4, 1)); len(best) > 0 {
			falsePositives++
		}
		effects, _ := Effects(syntheticMatrix(random, 3+i%4, 1.5))
		if e := effects[0]; e.Axis == "b" && e.To == "1" && e.Outcome == string(stats.Worse) {
			detections++
		}
	}
	t.Logf("of %d matrices, %d report a false effect and %d rank the injected effect first", matrices, falsePositives,
		detections)
	if falsePositives > matrices*5/100 || detections < matrices*95/100 {
		t.Error("want a false effect in at most 5% and the injected effect ranked first in at least 95%")
	}
}

func TestInvalidArmsAreExcludedAndOverloadedArmsAreLowerBounds(t *testing.T) {
	effectsWithFinding := func(severity result.Severity) ([]result.Effect, []result.Best) {
		r := syntheticMatrix(rand.New(rand.NewPCG(3, 4)), 4, 10)
		for _, arm := range r.Summary.Arms {
			if strings.Contains(arm.Name, "b=1") {
				r.Summary.Findings = append(r.Summary.Findings, result.Finding{Arm: arm.Name, Severity: severity})
			}
		}
		return Effects(r)
	}

	for _, severity := range []result.Severity{result.SeverityInvalid, result.SeverityUnsafe} {
		if effects, _ := effectsWithFinding(severity); slices.ContainsFunc(effects,
			func(e result.Effect) bool { return e.Axis == "b" }) {
			t.Errorf("arms with a finding of severity %s were compared, want them excluded: %v", severity, effects)
		}
	}

	// The arms with b=1 are overloaded, so their measured latency is only a lower bound. The arms with b=0 keep up with
	// the offered load, so their measured throughput is only a lower bound on their capacity.
	effects, best := effectsWithFinding(result.SeverityOverload)
	if slices.ContainsFunc(effects, func(e result.Effect) bool { return e.Axis == "b" }) {
		t.Errorf("got effects %v, want none that averages over the overloaded arms", effects)
	}
	if best[0].Metric != metric.Throughput || !strings.Contains(best[0].Arm, "b=0") {
		t.Errorf("got best arm %+v, want an arm with b=0 as the best arm for throughput", best[0])
	}
}

// The throughput of an overloaded arm is only a lower bound if a run was abandoned or kept up with the offered load.
func TestOverloadedThroughputIsLowerBoundIfRunIsAbandonedOrKeepsUp(t *testing.T) {
	for _, c := range []struct {
		firstRunPerS    float64
		abandoned, want bool
	}{{500, false, false}, {500, true, true}, {1000, false, true}} {
		arm := result.Arm{
			Steady: &result.Steady{},
			SteadyRuns: []result.SteadyRun{
				{OfferedPerS: 1000, AchievedPerS: c.firstRunPerS}, {OfferedPerS: 1000, AchievedPerS: 500},
			},
		}
		r := result.Result{Summary: result.Summary{Findings: []result.Finding{
			{Severity: result.SeverityOverload, Values: finding.Values{finding.Abandoned: c.abandoned}},
		}}}
		if m := comparedOf(&r, &arm, (*result.Series).Whole)[0]; m.Name != metric.Throughput || m.LowerBound != c.want {
			t.Errorf("case %+v: got metric %+v, want the throughput with the expected LowerBound flag", c, m)
		}
	}
}

func TestOversizedMatrixIsNotAnalyzed(t *testing.T) {
	for _, arms := range []int{sizeMax, sizeMax + 1} {
		var r result.Result
		for i := range arms {
			r.Summary.Arms = append(r.Summary.Arms, result.Arm{
				Name:   fmt.Sprint("a=", i),
				Steady: &result.Steady{ResponseUs: result.Quantiles{P50: new(5.0)}},
			})
		}
		if effects, _ := Effects(&r); (len(effects) > 0) != (arms == sizeMax) {
			t.Errorf("%d arms: got effects %v, want effects only for a matrix with at most sizeMax arms", arms, effects)
		}
	}
}

// Under overload, the recorded median latency (10 s) is just the request timeout. The metric must instead report the
// time that the requests actually waited (1.5 s), as a lower bound.
func TestOverloadedLatencyUsesActualWaitInsteadOfTimeout(t *testing.T) {
	arm := result.Arm{Steady: &result.Steady{ResponseUs: result.Quantiles{P50: new(10e6)}}}
	r := result.Result{Summary: result.Summary{Findings: []result.Finding{
		{Severity: result.SeverityOverload, Run: 1, Values: finding.Values{finding.WaitedP50: 1.5e6}},
	}}}
	m := comparedOf(&r, &arm, (*result.Series).Whole)[0]
	if m.Name != metric.ResponseP50 || !m.LowerBound || m.Values[0] != 1.5e6 {
		t.Errorf("got metric %+v, want the median response time with a lower bound of 1.5 s", m)
	}
}
