package observe

import (
	"slices"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
)

func TestMeasuredPhasesExistOnlyInTheirWindows(t *testing.T) {
	phases := newPhaseLog(span{PhaseWarmup, 0, 0}, span{PhaseSteady, 10, 0}, span{PhaseOpen, 50, 0},
		span{PhaseDrain, 70, 80})
	window := func(from, to time.Duration, phase string, step int) Window {
		return Window{hostwatch.Span{From: from, To: to}, Label{phase, step}}
	}

	got := NewLabels(phases, []Window{
		window(55, 70, PhaseOpen, 1), window(12, 40, PhaseSteady, 0), window(8, 20, "", 1), window(20, 30, "", 2),
		window(60, 65, PhaseOpen, 2),
	})
	want := Labels{
		{0, Label{PhaseWarmup, 0}}, {8, Label{PhaseWarmup, 1}}, {10, Label{PhaseUnmeasured, 1}},
		{12, Label{PhaseSteady, 1}}, {20, Label{PhaseSteady, 2}}, {30, Label{PhaseSteady, 0}},
		{40, Label{PhaseUnmeasured, 0}}, {55, Label{PhaseOpen, 1}}, {60, Label{PhaseOpen, 2}},
		{65, Label{PhaseOpen, 1}}, {70, Label{PhaseDrain, 0}},
	}
	if !slices.Equal(got[1:], want) {
		t.Errorf("got %v, want %v", got[1:], want)
	}
}
