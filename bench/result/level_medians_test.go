package result

import (
	"reflect"
	"testing"
)

// In these runs, the one with the median throughput has the worst p99 and the best p50.
func closedRunsWithOutlier() [][]ClosedPoint {
	run := func(perS, p50, p99, cpu float64) []ClosedPoint {
		return []ClosedPoint{{Proposers: 4, PerS: perS, N: 1000, P50Us: p50, P99Us: &p99, CPUUsPerOp: cpu}}
	}
	return [][]ClosedPoint{run(100, 30, 200, 5), run(200, 10, 9000, 9), run(300, 20, 100, 7)}
}

func TestClosedLoopHasMedianOfEachMetric(t *testing.T) {
	runs := closedRunsWithOutlier()
	r := &Result{}
	r.Summary.Arms = []Arm{{Name: "a", Closed: runs[1], ClosedRuns: runs}} // as earlier releases stored it
	r.correctMedians()

	want := []ClosedPoint{{Proposers: 4, PerS: 200, N: 1000, P50Us: 20, P99Us: new(200.0), CPUUsPerOp: 7}}
	if got := r.Summary.Arms[0].Closed; !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v with a p99 of %v, want %+v with 200", got, *got[0].P99Us, want)
	}
	if !reflect.DeepEqual(runs, closedRunsWithOutlier()) {
		t.Error("the runs changed")
	}
}

func TestClosedLoopHasP99OnlyIfMostRunsDo(t *testing.T) {
	runs := closedRunsWithOutlier()
	runs[1][0].P99Us = nil
	if got := ClosedMedians(runs)[0].P99Us; got == nil || *got != 200 {
		t.Errorf("two of three runs: got %v, want 200, because the third ranks last", got)
	}

	runs[0][0].P99Us = nil
	if got := ClosedMedians(runs)[0].P99Us; got != nil {
		t.Errorf("one of three runs: got %v, want none", *got)
	}
}

func TestOpenLoopHasMedianOfEachLatency(t *testing.T) {
	run := func(p50, p99, p999 float64) []OpenPoint {
		return []OpenPoint{{P50Us: p50, P99Us: p99, P999Us: &p999, Runs: 1, Held: 1}}
	}
	runs := [][]OpenPoint{run(20, 100, 400), run(90, 200, 9000), run(10, 300, 500)}
	r := &Result{}
	r.Summary.Arms = []Arm{{Name: "a", Open: runs[1], OpenRuns: runs}}
	r.correctMedians()

	want := []OpenPoint{{P50Us: 20, P99Us: 200, P999Us: new(500.0), Runs: 3, Held: 3}}
	if got := r.Summary.Arms[0].Open; !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v with a p99.9 of %v, want %+v with 500", got, *got[0].P999Us, want)
	}
}
