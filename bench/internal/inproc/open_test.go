package inproc

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
)

// If one arm sustains a rate, another arm's failure to sustain it is a valid result. If no arm sustains a rate, the
// measurement at that rate is invalid.
func TestRateThatNoArmSustainedIsInvalid(t *testing.T) {
	type arm struct {
		rates              []scenario.Rate
		sustainedRunCounts []int // for each rate, the number of runs (out of 3) that sustained it
	}
	findUnsustainedRates := func(arms ...arm) map[scenario.Rate]bool {
		k := &Kind{arms: map[*experiment.Arm]*armRuns{}}
		for _, a := range arms {
			runResults := &armRuns{}
			for run := range 3 {
				var points []result.OpenPoint
				for _, n := range a.sustainedRunCounts {
					p := result.OpenPoint{OfferedPerS: 100, P99Us: float64(run + 1), Runs: 1}
					if run < n {
						p.Held = 1
					} else {
						p.Why = "too slow"
					}
					points = append(points, p)
				}
				runResults.Open = append(runResults.Open, points)
			}
			k.arms[experiment.NewArm(scenario.Arm{
				Scenario: scenario.Scenario{Open: &scenario.Open{Rates: a.rates}},
			})] = runResults
		}
		return k.unsustainedRates()
	}

	rates := []scenario.Rate{100, 200, 400}
	if got := findUnsustainedRates(arm{rates, []int{3, 1, 0}}, arm{rates, []int{0, 1, 2}}); len(got) != 1 || !got[200] {
		t.Errorf("got unsustained rates %v, want only 200/s, which each arm sustained in just 1 of 3 runs", got)
	}

	// Arms with different rates are matched by rate, not by position.
	if got := findUnsustainedRates(arm{rates[:2], []int{3, 3}}, arm{[]scenario.Rate{300}, []int{0}}); len(got) != 1 ||
		!got[300] {
		t.Errorf("got unsustained rates %v, want only 300/s, which one arm offered and did not sustain", got)
	}
}

// A run that did not sustain its rate ranks as the slowest run regardless of its p99, because the run may have shed
// slow operations.
func TestMedianLatencyCountsUnsustainedRuns(t *testing.T) {
	sustainedRun := func(p99 float64) []result.OpenPoint { return []result.OpenPoint{{P99Us: p99, Runs: 1, Held: 1}} }
	overloadedRun := []result.OpenPoint{{P99Us: 1, Runs: 1, Why: "too slow"}}
	p := result.OpenMedians([][]result.OpenPoint{sustainedRun(10), overloadedRun, sustainedRun(30)})[0]
	if p.Runs != 3 || p.Held != 2 || p.P99Us != 30 || p.Why != "too slow" || !p.Valid() {
		t.Errorf("got %+v, want a median p99 of 30 µs, from the slower of the 2 sustained runs", p)
	}
}

// If the p99.9 of a sustained run is far above its p99, a warning states the ratio. An unsustained run gets no such
// warning.
func TestHighTailLatencyRatioCausesWarning(t *testing.T) {
	arm := &experiment.Arm{}
	p999Us := 9000.0
	point := result.OpenPoint{OfferedPerS: 100, P99Us: 1000, P999Us: &p999Us, TailMax: 3, Held: 1}
	judgeTail(arm, 2, 100, point)
	const want = "warning: run 2: open loop of 100/s: the p99.9 is 9.00 times the p99, above 3"
	if len(arm.Findings) != 1 || !strings.Contains(arm.Findings[0].Line(), want) {
		t.Errorf("got findings %q, want one warning about the ratio of p99.9 to p99", arm.Findings)
	}
	point.Held = 0 // the rate was not sustained, so the tail is not checked
	judgeTail(arm, 3, 100, point)
	point.Held = 1
	point.TailMax = 10
	judgeTail(arm, 4, 100, point)
	if len(arm.Findings) != 1 {
		t.Errorf("got findings %q, want no new warning for an unsustained run or a tail within the limit", arm.Findings)
	}
}

func TestQuotaIsFirstReadAfterTheWarmUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for ran, want := range map[time.Duration]time.Duration{time.Minute: time.Second, 5: 5} {
			start := time.Now()
			get := readAfter(time.Second, func() time.Duration { return time.Since(start) })
			<-time.After(ran)
			if got := get(); got != want {
				t.Errorf("run of %v: got a reading at %v, want one at %v", ran, got, want)
			}
		}
	})
}
