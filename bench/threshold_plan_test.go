package bench

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/analysis/gate"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/scenario"
)

// A threshold on a metric that the scenario does not measure is an error.
func TestThresholdOnUnmeasuredMetricIsAnError(t *testing.T) {
	faultFree := scenario.Default()
	faultFree.Name = "fault-free"
	withFaults := faultFree
	withFaults.Faults = []scenario.FaultPlan{
		{Kind: faultkind.LeaderKill, Trials: 1}, {Kind: faultkind.NoOp, Trials: 1},
		{Kind: faultkind.FollowerKill, Trials: 1}, {Kind: faultkind.Chaos, Trials: 1},
	}

	for text, wantMeasurable := range map[string][2]bool{ // measurable without faults, and with faults
		"response.p99<5ms":                 {true, true},
		"outage.p50<1s":                    {false, true},
		"outage.p50[power-loss]<1s":        {false, false},
		"leaderless.max[noop]<1ms":         {false, true},
		"outage.p50[follower-kill]<1s":     {false, true},
		"leaderless.p50[follower-kill]<1s": {false, false},
		"leaderless.p50[chaos]<1s":         {false, false},
		"latency_debt<5":                   {false, true},
		"latency_debt[follower-kill]<5":    {false, true},
		"cpu<20us":                         {false, false},
	} {
		threshold := mustParse(t, text)
		for i, s := range []scenario.Scenario{faultFree, withFaults} {
			err := threshold.Possible(s)
			if (err == nil) != wantMeasurable[i] || err != nil && !errors.Is(err, gate.ErrNotMeasured) {
				t.Errorf("%s: Possible returned %v, want measurable = %v", text, err, wantMeasurable[i])
			}
		}
	}
}

func TestThresholdReportsRequiredSampleSize(t *testing.T) {
	s := scenario.Default()
	s.Name, s.Runs, s.Load.Rate, s.Steady = "small", 3, 100, scenario.Duration(10*time.Second)
	s.Faults = []scenario.FaultPlan{{Kind: faultkind.LeaderKill, Trials: 4}, {Kind: faultkind.NoOp, Trials: 1}}
	for text, want := range map[string]string{
		"outage<1s":        "",
		"outage.max<1s":    "",
		"response.p99<1s":  "",
		"throughput>1/s":   "",
		"outage.p95<1s":    "needs 72 trials of leader-kill per arm, and scenario small has 12; set --trials to 24",
		"outage[noop]<1s":  "needs 6 trials of noop",
		"response.p999<1s": "needs 3688 operations per arm, and scenario small has 3000; raise --duration",
	} {
		threshold := mustParse(t, text)
		if err := threshold.Decidable(s); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", text, err, want)
		}
	}
}

func TestThresholdOnReadsIsCheckedAgainstTheReadShare(t *testing.T) {
	threshold := mustParse(t, "read_response.p99<1ms")
	for _, c := range []struct {
		share float64
		want  string
	}{{0, "a load with reads"}, {1, ""}, {0.1, "368 reads"}, {0.5, ""}} {
		s := scenario.Default()
		s.Runs, s.Steady, s.Load.Rate, s.Load.ReadShare = 1, scenario.Duration(time.Second), 1000, c.share
		err := errors.Join(threshold.Possible(s), threshold.Decidable(s))
		if (err == nil) != (c.want == "") || (err != nil && !strings.Contains(err.Error(), c.want)) {
			t.Errorf("read_share %v: got %v, want %q", c.share, err, c.want)
		}
	}
}

func mustParse(t *testing.T, text string) Threshold {
	t.Helper()
	parsed, err := gate.ParseThreshold(text)
	if err != nil {
		t.Fatal(err)
	}
	return Threshold{Threshold: parsed}
}

func TestErrorRateNeedsAScenarioThatCountsErrors(t *testing.T) {
	for name, possible := range map[string]bool{
		"quick": true, "capacity": true, "saturation": false,
		"batching-pipelining": false,
	} {
		s, err := LoadScenario(name)
		if err != nil {
			t.Fatal(err)
		}
		if err := mustParse(t, "errors<1%").Possible(s); errors.Is(err, gate.ErrNotMeasured) == possible {
			t.Errorf("%s: got %v, want possible = %v", name, err, possible)
		}
	}
}

func TestErrorRateNeedsItsLevel(t *testing.T) {
	s := scenario.Default()
	s.Capacity = &scenario.Capacity{Clients: []int{64}}
	for text, possible := range map[string]bool{"errors[proposers=64]<1%": true, "errors[proposers=8]<1%": false} {
		if err := mustParse(t, text).Possible(s); errors.Is(err, gate.ErrNotMeasured) == possible {
			t.Errorf("%s: got %v, want possible = %v", text, err, possible)
		}
	}
}

func TestThresholdsAreNoSettingOfAnArm(t *testing.T) {
	s := scenario.Default()
	s.Thresholds = []string{"errors<1%"}
	if listed, ok := config(s)["thresholds"]; ok {
		t.Errorf("the arm's settings have the thresholds %v, which would split its trend", listed)
	}
}

func TestThresholdOnARegionNeedsItsClients(t *testing.T) {
	s, err := scenario.Parse("s.yaml", []byte("regions: {east: 2, west: 1}\nround_trips: {east: {west: 9ms}}\n"+
		"clients: {east: 98%, west: 2%}\nload: {rate: 200/s}\nsteady: 10s\nruns: 1"))
	if err != nil {
		t.Fatal(err)
	}

	for region, want := range map[string]string{
		"east":  "<nil>",
		"west":  "has 40; raise --duration",
		"north": "no arm with a steady phase whose clients are in north",
	} {
		threshold := mustParse(t, "response.p99[region="+region+"]<1s")
		if err := errors.Join(threshold.Possible(s), threshold.Decidable(s)); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got the error %v, want %q", region, err, want)
		}
	}
}
