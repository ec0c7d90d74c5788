package closedloop

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
)

// newTestLoops returns systems that were measured once with 1 and with 8 clients.
func newTestLoops(rates map[string][2]float64) *loops {
	r := &result.Result{}
	for system, perS := range rates {
		r.Summary.Arms = append(r.Summary.Arms, result.Arm{
			Name:   "system=" + system,
			Config: map[string]any{"system": system},
			Closed: []result.ClosedPoint{
				{Proposers: 1, PayloadBytes: 128, PerS: perS[0]}, {Proposers: 8, PayloadBytes: 128, PerS: perS[1]},
			},
		})
	}
	return newLoops(model.New(r))
}

// The first screen shows one load. It must not hide the loads at which raftmark is slower.
func TestCautionNamesLoadsWithAnotherWinner(t *testing.T) {
	for slowRate, want := range map[float64]string{
		500:  "At 1 of 2 loads, another system has a higher throughput than raftmark, such as a with 1 client, 128 B.",
		1500: "",
	} {
		l := newTestLoops(map[string][2]float64{"raftmark": {slowRate, 4000}, "a": {1000, 900}, "b": {600, 2000}})
		if got := strings.Join(l.otherWinners(l.busiest(l.points[0])), " "); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// A disturbed run counts too, and keeps its number in the chart's data.
func TestPeakRestsOnAllRuns(t *testing.T) {
	arm := result.Arm{Name: "transport=tcp"}
	for i, perS := range []float64{1000, 8000, 1000} {
		arm.ClosedRuns = append(arm.ClosedRuns, []result.ClosedPoint{
			{Proposers: 1, PayloadBytes: 128, PerS: 100, Disturbed: i == 1},
			{Proposers: 8, PayloadBytes: 128, PerS: perS, Disturbed: i == 1},
		})
	}
	arm.Closed = arm.ClosedRuns[0]

	l := newLoops(model.New(&result.Result{Summary: result.Summary{Arms: []result.Arm{arm}}}))
	at := l.busiest(l.points[0])
	if got := l.metrics(at, nil)[0]; got != peakKey() {
		t.Errorf("got the first metric %v, want the peak", got)
	}
	if got := l.opening(l.Arms[0], at).Title; !strings.Contains(got, "2,000/s") {
		t.Errorf("got the title %q, want the geometric mean 2,000/s", got)
	}

	data := string(l.bars().(page.Figure).CSV())
	for _, want := range []string{",all,2000,", ",1,1000,", ",2,8000,", ",3,1000,"} {
		if !strings.Contains(data, want) {
			t.Errorf("got %q, want %q", data, want)
		}
	}
}
