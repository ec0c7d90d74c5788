package overview

import (
	"fmt"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
)

func TestCurveReachesTheLimitOfEachArm(t *testing.T) {
	for name, c := range map[string]struct {
		sustained []float64
		want      string
	}{
		"one arm":      {[]float64{93_136}, "[9300/s 23000/s 47000/s 70000/s 93000/s] 400ms"},
		"similar arms": {[]float64{90_000, 100_000}, "[10000/s 25000/s 50000/s 75000/s 100000/s] 400ms"},
		"distant arms": {
			[]float64{4000, 100_000},
			"[400/s 1000/s 2000/s 3000/s 4000/s 10000/s 25000/s 50000/s 75000/s 100000/s] 1.3s",
		},
		"very slow": {[]float64{3}, "[1/s 2/s 3/s] 3s"},
	} {
		s := scenario.Scenario{Open: &scenario.Open{Duration: scenario.Duration(400 * time.Millisecond)}}
		setCurveRates(&s, c.sustained)
		if got := fmt.Sprint(s.Open.Rates, s.Open.Duration); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestLoadedRateFollowsTheSlowestValidArm(t *testing.T) {
	summary := result.Summary{Findings: []result.Finding{{Arm: "broken", Severity: result.SeverityInvalid}}}
	for name, perS := range map[string]float64{"fast": 90_000, "slow": 8000, "broken": 10} {
		summary.Arms = append(summary.Arms, result.Arm{Name: name, Closed: []result.ClosedPoint{{PerS: perS}}})
	}

	var s scenario.Scenario
	if err := setLoadedRate(&s, throughputs(summary)); err != nil || s.Load.Rate != 4000 {
		t.Errorf("got the rate %v and the error %v, want 4000/s", s.Load.Rate, err)
	}
}
