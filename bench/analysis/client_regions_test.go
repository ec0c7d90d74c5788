package analysis

import (
	"fmt"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/analysis/gate"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
)

// acrossTheUS returns an arm with two nodes in virginia, two in ohio and one in oregon, and the leader in virginia. Its
// writes take 14 ms from virginia and 77 ms from oregon.
func acrossTheUS(virginia float64) result.Arm {
	arm := steadyArm("", 14e3, 14e3)
	arm.Config = map[string]any{"load": map[string]any{"read_share": 0.0}, "lost_region": "virginia"}
	arm.Leaders = []result.RunLeader{{Run: 1, Nodes: []uint64{1}}, {Run: 2, Nodes: []uint64{2}}}
	arm.Topology = &result.Topology{Clients: "virginia", Places: []result.Place{
		{Name: "virginia", Nodes: []uint64{1, 2}, RoundTripsUs: []float64{1e3, 12e3, 64e3}},
		{Name: "ohio", Nodes: []uint64{3, 4}, RoundTripsUs: []float64{12e3, 1e3, 52e3}},
		{Name: "oregon", Nodes: []uint64{5}, RoundTripsUs: []float64{64e3, 52e3, 1e3}},
	}}
	if virginia < 1 {
		arm.Topology.Clients = ""
		arm.Topology.ClientShares = []result.ClientShare{
			{Name: "virginia", Share: virginia}, {Name: "oregon", Share: 1 - virginia},
		}
	}

	arm.Steady.Regions = []result.RegionLatencies{
		{Name: "virginia", ResponseUs: result.Quantiles{N: 500, P50: new(14e3)}},
		{Name: "oregon", ResponseUs: result.Quantiles{N: 500, P50: new(77e3)}},
	}
	for i := range arm.SteadyRuns {
		arm.SteadyRuns[i].Regions = arm.Steady.Regions
	}
	arm.Faults = []result.FaultSummary{{Kind: faultkind.RegionLoss, Trials: 1, Under: arm.Steady}}
	return arm
}

func TestLatenciesHaveTheirRoundTrips(t *testing.T) {
	p50 := Key{Name: metric.ResponseP50}
	lost := Key{Name: metric.ResponseP50, At: faultkind.RegionLoss}
	for _, c := range []struct {
		virginia   float64
		newLeaders []uint64
		key        Key
		want       string
	}{
		{1, nil, p50, "13 0"},
		{1, []uint64{3}, lost, "64 0"},      // 12 + 52
		{1, []uint64{3, 5}, lost, "64 116"}, // or 64 + 52
		{.7, nil, p50, "13 0"},
		{.7, nil, Key{Name: metric.ResponseP99}, "76 0"},
		{.3, nil, p50, "76 0"},
		{.5, nil, p50, "13 76"},
		{.5, nil, p50.From("virginia"), "13 0"},
		{.5, nil, p50.From("oregon"), "76 0"},
		{.7, []uint64{4}, lost.From("oregon"), "104 0"}, // 52 + 52
	} {
		r := resultOf(acrossTheUS(c.virginia))
		for _, node := range c.newLeaders {
			r.Trials = append(r.Trials, result.Trial{Kind: faultkind.RegionLoss, OutageMs: 1, NewLeader: node})
		}

		v, _ := TabulateValues(r).Arms[0].ValueOrDetail(c.key.Name, c.key.At)
		if got := fmt.Sprint(v.RoundTripsUs/1000, v.RoundTripsUpToUs/1000); got != c.want {
			t.Errorf("%v in virginia, %s: got round trips of %s ms, want %s", c.virginia, c.key, got, c.want)
		}
	}
}

func TestRegionHasItsOwnLatencyWithTheBoundsOfItsArm(t *testing.T) {
	arm := acrossTheUS(.7)
	arm.SteadyRuns[0].Inflated = "p50"
	values := TabulateValues(resultOf(arm)).Arms[0]
	for region, wantUs := range map[string]float64{"virginia": 14e3, "oregon": 77e3} {
		v, _ := values.Value(metric.ResponseP50, "region="+region)
		if !near(v.Value, wantUs) || v.Bound != result.AtMost || len(v.PerRun) != 2 {
			t.Errorf("%s: got %+v, want at most %v µs in two runs", region, v, wantUs)
		}
	}
	if v, ok := values.ValueOrDetail(metric.CommitP50, "region=oregon"); ok {
		t.Errorf("got the commit latency %v for a region, want none", v.Value)
	}
}

func TestThresholdAppliesToAllClientsTogether(t *testing.T) {
	thresholds, err := gate.ParseThresholds([]string{"response.p50<20ms"})
	if err != nil {
		t.Fatal(err)
	}

	got := gate.Check(TabulateValues(resultOf(acrossTheUS(.7))), thresholds)
	if len(got.Checks) != 1 || got.Outcome != result.GatePassed {
		t.Errorf("got %+v, want one check that passes, although oregon is slower", got)
	}
}

func TestThresholdCanNameARegion(t *testing.T) {
	table := TabulateValues(resultOf(acrossTheUS(.7)))
	for region, want := range map[string]result.GateOutcome{"virginia": result.GatePassed, "oregon": result.GateFailed} {
		threshold, err := gate.ParseThreshold("response.p50[region=" + region + "]<20ms")
		if err != nil {
			t.Fatal(err)
		}
		if got := gate.Check(table, []gate.Threshold{threshold}); len(got.Checks) != 1 || got.Outcome != want {
			t.Errorf("%s: got %+v, want one check with the outcome %s", region, got, want)
		}
	}

	for _, name := range []string{"commit.p99[region=oregon]", "response.p99[region=oregon,proposers=8]"} {
		if _, err := gate.ParseThreshold(name + "<1s"); !strings.Contains(fmt.Sprint(err), "one of response.p50, ") {
			t.Errorf("%s: got the error %v, want the metrics of a region", name, err)
		}
	}
}
