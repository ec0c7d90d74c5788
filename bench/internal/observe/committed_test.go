package observe

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/internal/benchtest"
	"github.com/raftmark/raftmark/loadgen"
)

func TestCommitRateIsTheMeanOfTheRunsThatHaveOne(t *testing.T) {
	var runs []Period
	for i, perS := range []float64{100, 0, 300} {
		phase := SteadyPhase{Ops: OpsOf(benchtest.Ops(0, time.Second, func(*loadgen.Entry) {})), To: time.Second}
		runs = append(runs, phase.Record(i+1, nil))
		runs[i].Amend(perS, nil)
	}
	if sum, _ := Pool(runs...).Summary(); sum.CommittedPerS != 200 {
		t.Errorf("got %v commits per second, want 200", sum.CommittedPerS)
	}
}
