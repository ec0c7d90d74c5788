package saturation

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/internal/benchtest"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/loadgen"
)

func TestWholeKneeNeedsAnAttemptThatMetTheLimitThroughout(t *testing.T) {
	held := func(rate float64, stall time.Duration) *heldPoint {
		p := &heldPoint{phase: result.SaturationSearch, outcome: result.OutcomeHeld, confirm: true, rate: rate}
		ops := benchtest.Ops(0, time.Second, func(e *loadgen.Entry) { e.Done = max(e.Done, stall) })
		p.wholeStats = new(observe.OpsOf(ops).Stats(0, time.Second))
		return p
	}
	burst := held(4000, 0)
	burst.confirm = false
	points := []*heldPoint{burst, held(1000, 10*time.Millisecond), held(2000, 300*time.Millisecond)}

	o := &scenario.Saturation{SLOP99: scenario.Duration(50 * time.Millisecond), Confirm: scenario.Duration(time.Second)}
	if got := wholeKnee(points, o, 2000); got != 1000 {
		t.Errorf("got %v/s, want 1000/s", got)
	}
}
