package observe

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/internal/benchtest"
	"github.com/raftmark/raftmark/loadgen"
)

func TestCommitRateIsTheMeanOfTheRunsThatHaveOne(t *testing.T) {
	s := NewSteady()
	for i, perS := range []float64{100, 0, 300} {
		s.Add(i+1, SteadyPhase{Ops: OpsOf(benchtest.Ops(0, time.Second, func(*loadgen.Entry) {})), To: time.Second})
		s.Amend(perS, nil)
	}
	if sum, _ := s.Summary(); sum.CommittedPerS != 200 {
		t.Errorf("got %v commits per second, want 200", sum.CommittedPerS)
	}
}
